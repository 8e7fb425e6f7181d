/** The fields for the new cluster of a rebuild, and for what differs there from the old one. */
import { useState } from 'react';
import type { ClusterParams } from '../../../../../electron/contract/cluster-address.ts';
import type { RebuildCheck } from '../../../../../electron/contract/rebuild.ts';
import type { ParamQuestion } from '../../../../../electron/contract/run-methods.ts';
import { SelectField, TextField, type TextFieldProps } from '../../../components/Fields.tsx';
import { useQuery } from '../../../engine-context.ts';
import { type ParamValues, withValue } from '../param-values.ts';
import { replacementOf, withReplacement } from './replacements.ts';
import { CLUSTER } from './texts.ts';

interface Values {
  typed: ParamValues;
  setTyped(values: ParamValues): void;
  setJudged(values: ParamValues): void;
}

function apply({ typed, setTyped, setJudged }: Values, name: string, value: string | undefined): void {
  setTyped(withValue(typed, name, value));
  setJudged(withValue(typed, name, value));
}

/** Half a host name could be another host, so the text is only applied on blur or Enter. */
function DelayedField({ value, onChange, ...field }: TextFieldProps) {
  const [text, setText] = useState<string | null>(null);
  const leave = (): void => {
    if (text !== null) onChange(text.trim());
    setText(null);
  };
  return (
    <div onKeyDownCapture={({ key }) => key === 'Enter' && leave()}>
      <TextField mono {...field} value={text ?? value} onChange={setText} onBlur={leave} />
    </div>
  );
}

interface NewClusterProps {
  names: ClusterParams;
  values: Values;
  questions: readonly ParamQuestion[];
}

export function NewCluster({ names, values, questions }: NewClusterProps) {
  const field = (name: string) => {
    const question = questions.find((one) => one.name === name);
    return {
      value: values.typed[name] ?? question?.value ?? '',
      problem: name in values.typed ? (question?.problem ?? null) : null,
      onChange: (text: string) => apply(values, name, text),
    };
  };
  const { result } = useQuery('cluster.contexts', { kubeconfig: field(names.kubeconfig).value });
  const chosen = values.typed[names.context] ?? '';
  const contexts = new Set(['', ...(result?.contexts ?? []).map(({ name }) => name), chosen]);
  return (
    <div className="cluster-fields">
      <SelectField
        label={CLUSTER.context}
        problem={result?.contexts.length === 0 ? CLUSTER.noContexts : null}
        options={[...contexts].map((name) => ({ value: name, label: name || CLUSTER.select }))}
        value={chosen}
        onChange={(name) => apply(values, names.context, name || undefined)}
      />
      <DelayedField required label={CLUSTER.namespace} {...field(names.namespace)} />
      <DelayedField label={CLUSTER.registry} placeholder={CLUSTER.registryExample} {...field('registry')} />
      <DelayedField label={CLUSTER.kubeconfig} placeholder={CLUSTER.defaultKubeconfig} {...field(names.kubeconfig)} />
    </div>
  );
}

export function Replacements({ values, choices }: { values: Values; choices: RebuildCheck['cluster'] }) {
  // Each answer repeats the check, and the fields must stay meanwhile.
  const [shown, setShown] = useState(choices);
  if (choices !== undefined && choices !== shown) setShown(choices);
  if (shown === undefined) return null;
  const field = (name: string, old: string, proposed: string) => ({
    value: replacementOf(values.typed[name], old) ?? proposed,
    onChange: (now: string) => apply(values, name, withReplacement(values.typed[name], old, now)),
  });
  return (
    <div className="cluster-fields">
      {(['storage_classes', 'ingress_classes'] as const).flatMap((kind) =>
        shown[kind].map(({ old, new: proposed, options }) => {
          const choice = field(kind, old, proposed ?? '');
          const names = [...new Set([choice.value, ...options])].toSorted();
          return (
            <SelectField
              key={`${kind} ${old}`}
              label={CLUSTER.replace(kind, old)}
              options={names.map((name) => ({ value: name, label: name || CLUSTER.select }))}
              {...choice}
            />
          );
        }),
      )}
      {shown.database_hosts.map((old) => (
        <DelayedField key={old} label={CLUSTER.database(old)} placeholder={old} {...field('addresses', old, '')} />
      ))}
    </div>
  );
}
