/** The sets of backups of a key: those that a person registered, and those of systems that name the key. */
import { isAbsolute } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { SystemBackup } from './backup-access.ts';
import { RegisteredBackupSet } from './events.ts';
import type { EscrowRegisterState, RegisteredKey } from './register-state.ts';
import { type EscrowRegisterHost, requireKey, toEscrowEvent } from './register.ts';

export type NewBackupSet = Omit<Partial<RegisteredBackupSet>, 'id' | 'title' | 'answer'> & {
  id?: string | undefined;
  title?: string | undefined;
  answer?: unknown;
};

/**
 * Replaces a set of the same id. A place is enough: `{ samples: PLACE }`.
 * @throws EngineError `usage` for a set that is invalid or names no backups
 */
export function defineBackupSet(
  host: EscrowRegisterHost,
  key: string,
  set: NewBackupSet,
  by: string,
): RegisteredBackupSet {
  const checked = checkBackupSet(set, requireKey(host.registerState(), key).sets);
  host.journal.append(toEscrowEvent('escrow.set', { key, set: checked, by }));
  return checked;
}

/** @param sets those that its key has already @throws EngineError as `defineBackupSet` */
export function checkBackupSet(set: NewBackupSet, sets: RegisteredKey['sets'] = new Map()): RegisteredBackupSet {
  const id = set.id ?? idForPlace(set, sets);
  const read = RegisteredBackupSet.safeParse({ ...set, id, title: set.title ?? id });
  if (!read.success)
    throw new EngineError(
      'usage',
      `The backup set is invalid: ${read.error.issues[0]?.path.join('.') ?? ''} ${read.error.issues[0]?.message ?? ''}.`,
      { hint: 'Correct this value.' },
    );
  const { samples, oldest, newest } = read.data;
  if (samples === null && (oldest === null || newest === null))
    throw new EngineError('usage', 'The place of the backups is missing.', {
      hint: 'Name a file, a pattern, a folder, a repository or an address. On the command line, use --backups PLACE.',
    });
  const relative = [samples, oldest, newest].find((at) => at !== null && !isAbsolute(at) && !at.includes('://'));
  if (relative !== undefined)
    throw new EngineError('usage', `"${relative ?? ''}" is not a full path.`, { hint: 'Write the full path.' });
  return read.data;
}

/** The same place gets the same id again, and another place never takes it. */
function idForPlace({ samples, newest, stanza }: NewBackupSet, sets: RegisteredKey['sets']): string {
  const at = samples ?? newest ?? '';
  const same = [...sets.values()].find((one) => (one.samples ?? one.newest) === at && one.stanza === stanza);
  if (same !== undefined) return same.id;
  const names = at.split(/[/\\]/u).map((name) => /^[a-z][a-z-]{0,38}[a-z]/u.exec(name.toLowerCase())?.[0]);
  const stem = names.findLast((name) => name !== undefined) ?? 'backups';
  let id = stem;
  for (let count = 2; sets.has(id); count += 1) id = `${stem}-${count}`;
  return id;
}

/** Also one that was only seen. @throws EngineError `not-found` for a set that the key does not have */
export function removeBackupSet(host: EscrowRegisterHost, key: string, set: string, reason: string, by: string): void {
  const { sets, versions } = requireKey(host.registerState(), key);
  if (!sets.has(set) && !versions.some(({ tried }) => tried.has(set)))
    throw new EngineError('not-found', `The key ${key} has no backup set "${set}".`, {
      hint:
        sets.size === 0
          ? 'No backup set is registered.'
          : `Use one of its backup sets: ${[...sets.keys()].sort().join(', ')}.`,
    });
  host.journal.append(toEscrowEvent('escrow.set-removed', { key, set, reason, by }));
}

/** A copy of the register in which each key also has the backups of the systems that name it. */
export function withSystemSets(
  register: EscrowRegisterState,
  listSystemBackups: () => readonly SystemBackup[],
): EscrowRegisterState {
  if (register.keys.size === 0) return register;
  const backups = listSystemBackups();
  const keys = [...register.keys].map(([id, key]): [string, RegisteredKey] => {
    const sets = new Map(key.sets);
    for (const { set } of backups.filter((one) => one.keys.includes(id))) {
      const isSame = (own: RegisteredBackupSet): boolean =>
        own.system === set.system || (own.samples === set.samples && own.stanza === set.stanza);
      if (![...sets.values()].some(isSame)) sets.set(set.id, set);
    }
    return [id, { ...key, sets }];
  });
  return { ...register, keys: new Map(keys) };
}
