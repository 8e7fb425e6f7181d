/** Decides from recorded tests whether a recovery key decrypts the backup of a system. No side effects. */
import { isInSet } from './backup-locations.ts';
import type { RegisteredBackupSet } from './events.ts';
import type { KeyVersion, RegisteredKey } from './register-state.ts';

export interface LocatedBackup {
  /** `RUNBOOK/CHECK`, which is also the ID of its implicit backup. */
  id: string;
  /** An absolute path, pattern or URL. */
  at: string;
  stanza?: string | undefined;
}

export interface KeyOnBackup {
  hasOpened: boolean;
  /** The latest test failed, or used a different key. */
  isOutdated: boolean;
  /** The latest restore test used this key, so it is also the one on this laptop. */
  isOnLaptop: boolean;
}

interface Observation {
  at: string;
  opens: boolean;
}

/** An older version only counts until a newer one has decrypted the backup. */
export function judgeKeyOnBackup(key: RegisteredKey, backup: LocatedBackup): KeyOnBackup {
  const histories = key.versions
    .filter(({ retired }) => retired === null)
    .map((version) => [...listVerifications(key, version, backup), ...listRestoreTests(version, backup)]);
  const lastOpened = (history: readonly Observation[]): string | undefined =>
    history
      .flatMap(({ at, opens }) => (opens ? [at] : []))
      .sort()
      .at(-1);
  const history = histories.findLast((one) => lastOpened(one) !== undefined) ?? histories.at(-1) ?? [];
  const openedAt = lastOpened(history);
  const isUsed = ({ used, otherKeyUses }: KeyVersion): boolean =>
    [...used.values()].some((use) => isAt(backup, use.at) && !otherKeyUses.has(use.backup));
  return {
    isOnLaptop: key.versions.some(isUsed),
    hasOpened: openedAt !== undefined,
    isOutdated: history.some(({ at, opens }) => !opens && at >= (openedAt ?? '')),
  };
}

const isAt = ({ at: samples }: LocatedBackup, path: string): boolean => isInSet({ samples, newest: null }, path);

function listVerifications({ sets }: RegisteredKey, version: KeyVersion, backup: LocatedBackup): Observation[] {
  return [...version.latestTried].flatMap(([id, results]) => {
    const set = sets.get(id);
    if ((set?.system ?? id) === backup.id) return results;
    if (set === undefined || (set.stanza !== undefined && set.stanza !== backup.stanza)) return [];
    // A folder may contain the backups of several systems, and only those that were tested count.
    return results.filter(({ name }) => (set.newest ?? set.samples) === backup.at || isAt(backup, pathOf(set, name)));
  });
}

/** A result has only the name of the backup. It is next to a file or pattern, and inside a folder or repository. */
function pathOf(set: RegisteredBackupSet, name: string): string {
  const place = (set.newest ?? set.samples ?? '').replaceAll('\\', '/').replace(/\/+$/u, '');
  const beside = `${place.slice(0, place.lastIndexOf('/'))}/${name}`;
  return isInSet(set, beside) ? beside : `${place}/${name}`;
}

function listRestoreTests({ used, otherKeyUses }: KeyVersion, backup: LocatedBackup): Observation[] {
  const uses = [...used.values(), ...[...otherKeyUses.values()].map((use) => ({ ...use, opens: false }))];
  // The stanzas of a pgBackRest repository can have different keys. The name of a tested backup ends with its stanza.
  return uses
    .filter(({ at, name }) => isAt(backup, at) && (backup.stanza === undefined || name.endsWith(`, ${backup.stanza}`)))
    .map(({ usedAt, opens }) => ({ at: usedAt, opens }));
}
