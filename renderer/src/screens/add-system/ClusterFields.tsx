/** Selects the namespace to scan among the contexts of a kubeconfig. */
import { useEffect } from 'react';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { PathField } from '../../components/PathField.tsx';
import { useQuery } from '../../engine-context.ts';
import { SOURCE } from './texts.ts';

interface Field {
  value: string;
  onChange(value: string): void;
}

export function ClusterFields({
  context,
  namespace,
  kubeconfig,
}: Record<'context' | 'namespace' | 'kubeconfig', Field>) {
  const { result } = useQuery('cluster.contexts', { kubeconfig: kubeconfig.value });
  const { contexts = [] } = result ?? {};
  const shown = contexts.find(({ name }) => name === context.value) ?? contexts[0];
  const name = shown?.name ?? '';
  useEffect(() => {
    if (result !== null && name !== context.value) context.onChange(name);
  });
  const none = kubeconfig.value.trim() === '' ? SOURCE.noContexts : SOURCE.noContextsIn;
  return (
    <>
      <SelectField
        label={SOURCE.context}
        problem={result !== null && shown === undefined ? none : null}
        options={contexts.map((one) => ({ value: one.name, label: one.name }))}
        value={name}
        onChange={context.onChange}
      />
      <TextField
        {...SOURCE.namespace}
        mono
        autoFocus
        suggestions={shown?.namespace ? [shown.namespace] : []}
        {...namespace}
      />
      <PathField {...SOURCE.kubeconfig} {...kubeconfig} />
    </>
  );
}
