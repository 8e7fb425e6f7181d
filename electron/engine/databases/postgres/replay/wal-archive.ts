/** Access to a WAL archive during recovery. */
import { dirname, join } from 'node:path';
import { shellText } from '../../../../contract/quoting.ts';
import { makeFolderFor } from '../../../backups/contents/account.ts';
import type { PostgresCluster } from '../server/server.ts';
import { serverProgram, writePrivateFile } from './cluster-programs.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';

export interface WalArchive {
  /** Command that takes a file name and a destination path. It exits with 1 if the file does not exist. */
  fetch: readonly string[];
  names: readonly string[];
  /** The segment that recovery must reach. */
  newest: string | null;
  /** Null for the latest one. */
  timeline: number | null;
  /** Point-in-time recovery target, used instead of the last segment. */
  target?: RecoveryTarget | undefined;
  /** True if `fetch` may need network access. */
  needsNetwork?: boolean;
}

const RESTORE_WAL = scriptFile(new URL('./restore-wal.sh', import.meta.url));
/** Markers that the restore command writes to the server log. */
const ASKED = 'recovery asks for';
export const CREATES_TABLESPACE = 'the WAL creates a tablespace';

/**
 * Replaying CREATE TABLESPACE would write to the original path from the source server, so a segment that contains one
 * aborts recovery.
 * @returns the value for `restore_command`
 */
export function writeRestoreCommand(cluster: PostgresCluster, { fetch }: WalArchive): string {
  const fetched = makeFolderFor(cluster.account, join(dirname(cluster.folder.dataDir), 'fetched-wal'));
  const args = [fetched, serverProgram(cluster, 'pg_waldump'), ...fetch].map(shellText).join(' ');
  // The arguments are in the file, because older servers truncate a long restore_command.
  const path = writePrivateFile(cluster, 'restore-wal.sh', `set -- "$@" ${args}\n${RESTORE_WAL}\n`);
  return `/bin/sh ${shellText(path).replaceAll('%', '%%')} %f %p`;
}

/**
 * PostgreSQL silently ends recovery at the first missing or corrupt segment. The last segment was fully replayed only
 * if the server then requested a later one.
 * @returns the segment at which recovery stopped early, or null
 */
export function findEarlyEnd(log: string, { newest, target }: WalArchive): string | null {
  if (newest === null || target !== undefined) return null;
  const asked = [...log.matchAll(new RegExp(`^${ASKED} ([0-9A-F]{24})$`, 'gmu'))].map(([, name = '']) => name);
  const last = asked.toSorted().at(-1) ?? '(first segment)';
  return asked.length > 0 && last > newest ? null : last;
}
