/** Which backup to open: where it is stored, what decrypts it, and how deep to test it. */
import type { BackupEngine, ProbeOf } from '../../../contract/check.ts';
import type { BackupSource } from '../../../contract/prove.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** It has the fields of a `backup` check, with the format resolved. */
export type BackupSpec = ProbeOf<'backup'> & {
  engine: BackupEngine;
  /** Set if `at` is one backup that was picked from a listing: its name there. It is dated by the same name as in the listing. */
  listedAs?: string | undefined;
};

/** The name of the passphrase or key that opens the backup. */
export const BACKUP_SECRET = 'backup_key';

export function specFor(
  { at, endpoint, region, credentials, database, stanza }: BackupSource,
  engine: BackupEngine,
): BackupSpec {
  return { kind: 'backup', engine, level: 'listed', at, endpoint, region, credentials, database, stanza };
}

/** The facts of a backup that was not even found. */
export function nothingProven({ at, level }: BackupSpec, path = at): BackupFacts {
  return { path, level: null, wanted: level, rungs: [] };
}
