/** Specifies a backup to open: its location, its decryption secret and the verification level. */
import type { BackupFormatId, ProbeOf } from '../../../contract/check.ts';
import { type BackupSource, locationOf } from '../../../contract/restore-test.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { StoredBytes } from './backup-input.ts';

/** The fields of a `backup` check, with the format resolved. */
export type BackupSpec = ProbeOf<'backup'> & {
  engine: BackupFormatId;
  /**
   * Set if `at` is a single backup selected from a listing. Its name in that listing is used to date it consistently.
   */
  listedAs?: string | undefined;
  /** When the restore points of that listing were created. A schedule is checked against them. */
  listedTimes?: readonly number[] | undefined;
  /** The bytes of a nested backup that is too large to be written to `at`. */
  stored?: StoredBytes | undefined;
  /** Makes a listing also read which times the WAL archive covers. */
  wantsCoverage?: boolean;
  /** Lets the WAL archive end before `restore.target`. */
  isCutoff?: boolean | undefined;
};

/** Returns true if a listing has selected one restore point of a repository, so that `stanza` has done its job. */
export const isListed = ({ listedAs, restore }: BackupSpec): boolean =>
  listedAs !== undefined && listedAs === restore?.set;

/** Secret name of the backup's passphrase or key. */
export const BACKUP_SECRET = 'backup_key';

export function specFor(source: BackupSource, engine: BackupFormatId): BackupSpec {
  return { kind: 'backup', engine, level: 'listed', ...locationOf(source), database: source.database };
}

/** Returns the evidence for a backup that was not found. */
export function emptyBackupFacts({ at, level }: BackupSpec, path = at): BackupFacts {
  return { path, level: null, wanted: level, rungs: [] };
}
