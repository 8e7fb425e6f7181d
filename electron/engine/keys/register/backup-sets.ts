/** Manages the backups of a key, both those registered by a user and those of systems that declare the key. */
import { isAbsolute } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KeyRoute, SystemBackup } from './backup-access.ts';
import { RegisteredBackupSet } from './events.ts';
import type { KeyRegisterState, RegisteredKey } from './register-state.ts';
import { type KeyRegisterHost, requireKey, toKeyEvent } from './register.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { findFreeName } from '../../base/platform/free-name.ts';

export type NewBackupSet = Omit<Partial<RegisteredBackupSet>, 'id' | 'title' | 'answer'> & {
  id?: string | undefined;
  title?: string | undefined;
  answer?: unknown;
};

/**
 * Adds a set, or replaces the one with the same ID. Only the location is required: `{ samples: LOCATION }`.
 * @throws EngineError `usage` if the set is invalid or has no backup location
 */
export function defineBackupSet(
  host: KeyRegisterHost,
  key: string,
  set: NewBackupSet,
  by: string,
): RegisteredBackupSet {
  const checked = checkBackupSet(set, requireKey(host.registerState(), key).sets);
  host.journal.append(toKeyEvent('escrow.set', { key, set: checked, by }));
  return checked;
}

/**
 * @param sets the key's existing sets
 * @throws EngineError in the same cases as `defineBackupSet`
 */
export function checkBackupSet(set: NewBackupSet, sets: RegisteredKey['sets'] = new Map()): RegisteredBackupSet {
  const id = set.id ?? idForPlace(set, sets);
  const read = RegisteredBackupSet.safeParse({ ...set, id, title: set.title ?? id });
  if (!read.success)
    throw new EngineError(
      'usage',
      `Invalid backup: ${read.error.issues[0]?.path.join('.') ?? ''} ${read.error.issues[0]?.message ?? ''}.`,
      { hint: 'Correct this value.' },
    );
  const { samples, oldest, newest } = read.data;
  if (samples === null && (oldest === null || newest === null))
    throw new EngineError('usage', 'A backup location is required.', {
      hint: 'Specify a file, pattern, folder, repository or URL. On the command line, use --backups PLACE.',
    });
  const relative = [samples, oldest, newest].find((at) => at !== null && !isAbsolute(at) && !isRemoteLocation(at));
  if (relative !== undefined)
    throw new EngineError('usage', `"${relative ?? ''}" is not an absolute path.`, {
      hint: 'Specify an absolute path.',
    });
  return read.data;
}

/** Reuses the ID of an existing set with the same location, and never reuses the ID of a different location. */
function idForPlace({ samples, newest, stanza }: NewBackupSet, sets: RegisteredKey['sets']): string {
  const at = samples ?? newest ?? '';
  const same = [...sets.values()].find((one) => (one.samples ?? one.newest) === at && one.stanza === stanza);
  if (same !== undefined) return same.id;
  const names = at.split(/[/\\]/u).map((name) => /^[a-z][a-z-]{0,38}[a-z]/u.exec(name.toLowerCase())?.[0]);
  const stem = names.findLast((name) => name !== undefined) ?? 'backups';
  return findFreeName(stem, (id) => sets.has(id));
}

/**
 * Also removes sets that only appear in past results.
 * @throws EngineError `not-found` if the key has no such set
 */
export function removeBackupSet(host: KeyRegisterHost, key: string, set: string, reason: string, by: string): void {
  const { sets, versions } = requireKey(host.registerState(), key);
  if (!sets.has(set) && !versions.some(({ tried }) => tried.has(set)))
    throw new EngineError('not-found', `Key ${key} has no backup "${set}".`, {
      hint:
        sets.size === 0 ? 'No backups are registered.' : `Available backups: ${[...sets.keys()].sort().join(', ')}.`,
    });
  host.journal.append(toKeyEvent('escrow.set-removed', { key, set, reason, by }));
}

export const isSameSet = (own: RegisteredBackupSet, ofSystem: RegisteredBackupSet): boolean =>
  own.system === ofSystem.system || (own.samples === ofSystem.samples && own.stanza === ofSystem.stanza);

export function routeTo({ routes, needsKit }: SystemBackup, { key, opensKit }: RegisteredKey): KeyRoute | undefined {
  return routes.get(key) ?? (opensKit && needsKit ? { by: 'kit' } : undefined);
}

/** Returns a copy of the register in which each key also has the backups of the systems that declare it. */
export function withSystemSets(
  register: KeyRegisterState,
  listSystemBackups: () => readonly SystemBackup[],
): KeyRegisterState {
  if (register.keys.size === 0) return register;
  const backups = listSystemBackups();
  const keys = [...register.keys].map(([id, key]): [string, RegisteredKey] => {
    const sets = new Map(key.sets);
    for (const { set } of backups.filter((one) => routeTo(one, key) !== undefined))
      if (![...sets.values()].some((own) => isSameSet(own, set))) sets.set(set.id, set);
    return [id, { ...key, sets }];
  });
  return { ...register, keys: new Map(keys) };
}

/** Returns the key's own sets and those of the systems. An own set that is a system's backup is reached like that. */
export function listRoutedSets(host: KeyRegisterHost, id: string): { set: RegisteredBackupSet; route: KeyRoute }[] {
  const ofSystems = host.backups.listSystemBackups();
  const key = requireKey(
    withSystemSets(host.registerState(), () => ofSystems),
    id,
  );
  return [...key.sets.values()].map((set) => {
    for (const backup of ofSystems) {
      const route = isSameSet(set, backup.set) ? routeTo(backup, key) : undefined;
      if (route !== undefined && route.by !== 'decrypting')
        return { set: { ...set, system: backup.set.system }, route };
    }
    return { set, route: { by: 'decrypting' } };
  });
}
