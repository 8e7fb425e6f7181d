/** Finds a system by the name that a user typed. */
import type { Runbook } from '../../../contract/runbook.ts';
import { systemName } from '../../../contract/wording.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { type LibraryEntry, systemOfEntry } from '../../runbooks/format/library.ts';

export interface NamedSystem {
  id: string;
  isExample: boolean;
  /** Includes invalid runbooks, so the remaining one is never mistaken for the only one. */
  entries: LibraryEntry[];
}

/** The user's own system replaces a built-in example of the same name. */
export function listSystems(entries: readonly LibraryEntry[]): NamedSystem[] {
  return [...Map.groupBy(entries, systemOfEntry)].flatMap(([id, all]) => {
    const own = all.filter((entry) => !isExample(entry));
    return id === undefined ? [] : [{ id, isExample: own.length === 0, entries: own.length === 0 ? all : own }];
  });
}

/** Accepts the id or the displayed name, in any letter case. */
export function findSystem(systems: readonly NamedSystem[], name: string): NamedSystem | undefined {
  return systems.find(({ id }) => [id, systemName(id)].some((one) => one.toLowerCase() === name.toLowerCase()));
}

export function validRunbooksOf({ entries }: NamedSystem): Runbook[] {
  return entries.flatMap(({ runbook }) => runbook ?? []);
}
