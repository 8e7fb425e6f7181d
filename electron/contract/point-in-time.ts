/** Point-in-time recovery: the parameter for its time, and the times that a WAL archive covers. */
import { z } from 'zod';
import type { BackupFormatId } from './check.ts';
import { Timestamp } from './scalars.ts';

/** The parameter of a run that applies to all of its `restore` steps. */
export const RECOVERY_TIME = 'recovery_time';

/** @param path The name of a parameter, after the calls that lead to it. */
export const isRecoveryTime = (path: string): boolean => path.split('/').at(-1) === RECOVERY_TIME;

/** Litestream is omitted because a replica is dated by its latest segment, which is already the recoverable time. */
export function hasWalArchive(engine: BackupFormatId | null | undefined, wal: string | undefined): boolean {
  return engine === 'pgbackrest' || engine === 'barman' || (engine === 'postgres-files' && wal !== undefined);
}

/** The times to which one base backup can be recovered on one timeline. */
export const CoveredRange = z.object({
  copy: z.string(),
  timeline: z.int(),
  from: Timestamp,
  to: Timestamp,
  /** Position of the last WAL record in the range, or null if it could not be read. */
  end_lsn: z.number().nullable(),
  /** The archive continues after missing segments. */
  ends_at_gap: z.boolean(),
});
export type CoveredRange = z.infer<typeof CoveredRange>;
