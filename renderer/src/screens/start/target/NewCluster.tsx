/** The fields for the cluster that replaces an old one, and for what differs there. */
import { useState } from 'react';
import { addressOfCluster, parseClusterAddress } from '../../../../../electron/contract/cluster-address.ts';
import type { RebuildCheck } from '../../../../../electron/contract/rebuild.ts';
import type { RunPreparation } from '../../../../../electron/contract/run-methods.ts';
import { SelectField } from '../../../components/Fields.tsx';
import { useQuery } from '../../../engine-context.ts';
import { systemName } from '../../../wording.ts';
import { type RunbookValues, withValue } from '../param-values.ts';
import { DelayedField } from './DelayedField.tsx';
import type { NewSiteProps } from './NewServer.tsx';
import { replacementOf, withReplacement } from './replacements.ts';
import { CLUSTER } from './texts.ts';
import { formatServedRegistry, LAPTOP, parseServedRegistry } from '../../../../../electron/contract/image-server.ts';

export interface ClusterSystem {
  system: string;
  run: Pick<RunPreparation, 'questions' | 'rebuild'>;
  values: RunbookValues;
}

function apply({ typed, setJudged }: RunbookValues, name: string, value: string | undefined): void {
  setJudged(withValue(typed, name, value));
}

/** Binds one field to a parameter of each of the rebuilds. */
function bind(systems: readonly ClusterSystem[], what: 'namespace' | 'kubeconfig' | 'registry') {
  const params = systems.flatMap(({ run, values }) => {
    const names = run.rebuild?.cluster;
    return names === undefined ? [] : [{ run, values, name: what === 'registry' ? what : names[what] }];
  });
  const [first] = params;
  const question = first?.run.questions.find(({ name }) => name === first.name);
  const typed = first?.values.typed[first.name];
  return {
    value: typed ?? question?.value ?? '',
    problem: typed === undefined ? null : (question?.problem ?? null),
    onChange: (text: string): void => params.forEach(({ values, name }) => apply(values, name, text)),
  };
}

export function NewCluster({ site, address, onChange, systems }: NewSiteProps & { systems: readonly ClusterSystem[] }) {
  const { result } = useQuery('cluster.contexts', { kubeconfig: bind(systems, 'kubeconfig').value });
  const chosen = parseClusterAddress(address)?.context ?? '';
  const contexts = new Set(['', ...(result?.contexts ?? []).map(({ name }) => name), chosen]);
  return (
    <SelectField
      label={CLUSTER.context(site)}
      problem={result?.contexts.length === 0 ? CLUSTER.noContexts : null}
      options={[...contexts].map((name) => ({ value: name, label: name || CLUSTER.selectContext }))}
      value={chosen}
      onChange={(name) => onChange(name === '' ? '' : addressOfCluster(name))}
    />
  );
}

function ImageSource({ value, problem, onChange }: ReturnType<typeof bind>) {
  // A registry that has no address yet is an empty parameter, like no choice at all.
  const [wantsRegistry, setWantsRegistry] = useState(false);
  const address = parseServedRegistry(value);
  const isRegistry = address === null && (value !== '' || wantsRegistry);
  const otherwise = isRegistry ? 'registry' : '';
  const select = (source: string): void => {
    setWantsRegistry(source === 'registry');
    onChange(source === LAPTOP ? LAPTOP : '');
  };
  return (
    <>
      <SelectField
        label={CLUSTER.imageSource}
        options={CLUSTER.imageSources}
        value={address === null ? otherwise : LAPTOP}
        onChange={select}
      />
      {address !== null && (
        <DelayedField
          {...CLUSTER.laptopAddress}
          value={address}
          onChange={(text) => onChange(formatServedRegistry(text))}
        />
      )}
      {isRegistry && (
        <DelayedField
          required
          label={CLUSTER.registry}
          placeholder={CLUSTER.registryExample}
          value={value}
          problem={problem}
          onChange={onChange}
        />
      )}
    </>
  );
}

export function ClusterFields({ systems }: { systems: readonly ClusterSystem[] }) {
  return (
    <div className="cluster-fields">
      {systems.map((one) => (
        <DelayedField
          key={one.system}
          required
          label={CLUSTER.namespace(systemName(one.system))}
          {...bind([one], 'namespace')}
        />
      ))}
      <ImageSource {...bind(systems, 'registry')} />
      <DelayedField
        label={CLUSTER.kubeconfig}
        placeholder={CLUSTER.defaultKubeconfig}
        {...bind(systems, 'kubeconfig')}
      />
    </div>
  );
}

interface ReplacementsProps {
  values: RunbookValues;
  choices: RebuildCheck['cluster'];
  /** They include those of the servers that the incident rebuilds first. */
  addresses?: RebuildCheck['addresses'] | undefined;
}

export function Replacements({ values, choices, addresses = {} }: ReplacementsProps) {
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
        <DelayedField
          key={old}
          label={CLUSTER.database(old)}
          placeholder={addresses[old] ?? old}
          {...field('addresses', old, '')}
        />
      ))}
    </div>
  );
}
