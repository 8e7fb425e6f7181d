/** Verifies that a recovery to a point in time replayed nothing that belongs to a later transaction. */
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { TempPostgres } from '../server/temp-postgres.ts';
import { cannotReach, notCovered, type RecoveryTarget } from './recovery-target.ts';

/** DROP DATABASE sets this limit outside its transaction. PostgreSQL then treats the database as invalid. */
const HALF_DROPPED = 'SELECT datname FROM pg_database WHERE datconnlimit = -2 ORDER BY 1 LIMIT 1';

/** @throws InconclusiveError `time-not-covered` */
export async function requireStateAtTarget(
  server: TempPostgres,
  target: RecoveryTarget,
  lastCommitMs: number | null,
): Promise<void> {
  const dropped = await server.query(HALF_DROPPED);
  if (dropped === '' && (lastCommitMs ?? -Infinity) <= target.at) return;
  const why =
    dropped === ''
      ? 'recovery replayed a later transaction'
      : `recovery replayed part of DROP DATABASE ${toDisplayName(dropped)}, so that database is unusable`;
  throw notCovered(`${cannotReach(target)}: ${why}. Specify an earlier time.`);
}
