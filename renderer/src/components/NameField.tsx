/** Who says it: a name for the record, of an enrolled person or of anybody else. */
import { useEffect, useEffectEvent, useState } from 'react';
import type { Person } from '../../../electron/contract/record.ts';
import { useQuery } from '../engine-context.ts';
import { TextField, type TextFieldProps } from './Fields.tsx';
import { FIELDS } from './texts.ts';

/** Those who are enrolled and were not revoked. */
/** @param run of a drill, which has people of its own */
export function useActivePeople(run?: string): Person[] {
  return (useQuery('people.list', run === undefined ? {} : { run }).result?.people ?? []).filter(
    ({ revoked_at }) => revoked_at === null,
  );
}

export function usePeopleNames(run?: string): string[] {
  return useActivePeople(run).map(({ name }) => name);
}

/**
 * The name of the person at this laptop, for a `NameField`: what they typed in the last form, also before a restart.
 * @param fallback while nobody has typed one
 */
export function useYourName(fallback = ''): [string, (name: string) => void] {
  const [kept, setKept] = useState('');
  const [typed, setTyped] = useState<string | null>(null);
  const keep = useEffectEvent(() => {
    if (typed !== null) window.blackstart?.keepName(typed);
  });
  useEffect(() => {
    void window.blackstart?.keptName().then(setKept);
    return () => keep();
  }, []);
  return [typed ?? (kept || fallback), setTyped];
}

type NameFieldProps = Omit<TextFieldProps, 'label'> & { label?: string; run?: string };

export function NameField({ label = FIELDS.yourName, run, ...field }: NameFieldProps) {
  return <TextField label={label} suggestions={usePeopleNames(run)} {...field} />;
}

export function personOption({ id, name, roles }: Person): { value: string; label: string } {
  return { value: id, label: [name, ...roles].join(', ') };
}
