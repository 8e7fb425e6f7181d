/**
 * The cases in which a database host cannot take a physical backup as its data directory, and gets a dump of it. Each is
 * known before the restore begins, and none is a failure. The functions return a clause, or null. No side effects.
 */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';

/** Earlier versions take their recovery settings from another file, and have no pg_checksums. */
const OLDEST_MAJOR = 12;

export const HAS_OTHER_DATA = 'the server already has other data';
export const PASSPHRASE_WITHHELD = "the target may not have the repository's passphrase without --fetch-on-target";

export function findCaseOfStep(
  { target, backup }: Pick<StageRequest, 'target'> & { backup: Pick<StageRequest['backup'], 'only' | 'database'> },
  { engine, cipher }: Pick<BackupSpec, 'engine' | 'cipher'>,
): string | null {
  const { only = '.', database = target } = backup;
  if (only !== '.' || database !== target) return 'the step renames a database, or selects a part of the backup';
  return engine !== 'pgbackrest' && cipher !== undefined ? 'the backup is an encrypted file' : null;
}

/** @param major That of the target's server. */
export function findCaseOfBackup(
  { dumped_from: source, is_live_copy: isLiveCopy }: BackupFacts,
  major: number,
): string | null {
  if (major < OLDEST_MAJOR) return `PostgreSQL is older than ${OLDEST_MAJOR}`;
  if (source !== undefined && source !== `PostgreSQL ${major}`)
    return `the backup is of ${source}, and the server has version ${major}`;
  // Such a copy can start with corrupt indexes. A dump reads every row, and its load builds them again.
  return isLiveCopy === true ? "the backup is a copy of a running server's files" : null;
}
