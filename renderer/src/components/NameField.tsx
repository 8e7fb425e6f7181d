/** Name input for audit log entries. It accepts any name, not only those of enrolled users. */
import { useEffect, useEffectEvent, useState } from 'react';
import type { Person } from '../../../electron/contract/audit-log.ts';
import { useQuery } from '../engine-context.ts';
import { TextField, type TextFieldProps } from './Fields.tsx';
import { FIELDS } from './texts.ts';

/** Returns the enrolled users who have not been revoked. */
/** @param run Run ID. The demo has its own set of users. */
export function useActivePeople(run?: string): Person[] {
  return (useQuery('people.list', run === undefined ? {} : { run }).result?.people ?? []).filter(
    ({ revoked_at }) => revoked_at === null,
  );
}

export function usePeopleNames(run?: string): string[] {
  return useActivePeople(run).map(({ name }) => name);
}

let shownName = '';

/** A typed name is only stored when its form closes, but a dialog above that form can already suggest it. */
export const lastShownName = (): string => shownName;

/**
 * Returns state for a `NameField`, prefilled with the name last entered in any form. The name persists across restarts.
 * @param fallback Used if no name has been entered yet.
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
  const name = typed ?? (kept || fallback);
  useEffect(() => {
    shownName = name || shownName;
  }, [name]);
  return [name, setTyped];
}

type NameFieldProps = Omit<TextFieldProps, 'label'> & { label?: string; run?: string };

export function NameField({ label = FIELDS.yourName, run, ...field }: NameFieldProps) {
  return <TextField label={label} suggestions={usePeopleNames(run)} {...field} />;
}

export function personOption({ id, name, roles }: Person): { value: string; label: string } {
  return { value: id, label: [name, ...roles].join(', ') };
}
