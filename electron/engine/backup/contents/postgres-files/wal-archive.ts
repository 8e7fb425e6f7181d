/** Access to a WAL archive during recovery. */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellText } from '../../../../contract/quoting.ts';
import type { BackupContext } from '../../core/context.ts';
import { readCompressed, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { makeFolderFor } from '../postgres/account.ts';
import type { PostgresCluster } from '../postgres/server.ts';
import { chownToServer, runServerProgram, serverProgram, writePrivateFile } from './cluster-programs.ts';

export interface WalArchive {
  /** Command that takes a file name and a destination path. It exits with 1 if the file does not exist. */
  fetch: readonly string[];
  /** The segment that recovery must reach. */
  newest: string | null;
  /** Point-in-time recovery target, used instead of the last segment. */
  target?: string | undefined;
  /** True if `fetch` may need network access. */
  needsNetwork?: boolean;
}

/** Markers that the restore command writes to the server log. */
const ASKED = 'recovery asks for';
export const CREATES_TABLESPACE = 'the WAL creates a tablespace';

/** Returns the fetch command for an archive of uncompressed files in a single folder. */
export const fetchFromFolder = (folder: string): string[] => ['/bin/sh', '-c', 'cp "$0/$1" "$2" 2>/dev/null', folder];

/**
 * Replaying CREATE TABLESPACE would write to the original path from the source server, so a segment that contains one
 * aborts recovery. PostgreSQL treats an exit code above 125 as fatal.
 * @returns the value for `restore_command`
 */
export function writeRestoreCommand(cluster: PostgresCluster, { fetch }: WalArchive): string {
  const fetched = makeFolderFor(cluster.account, join(dirname(cluster.folder.dataDir), 'fetched-wal'));
  const script = [
    'PATH=$PATH:/usr/bin:/bin',
    `echo "${ASKED} $1" >&2`,
    `file=${shellText(fetched)}/$1`,
    `${fetch.map(shellText).join(' ')} "$1" "$file" || exit 1`,
    `if ${shellText(serverProgram(cluster, 'pg_waldump'))} -r Tablespace "$file" 2>/dev/null | grep -q 'desc: CREATE'; then`,
    `  echo "${CREATES_TABLESPACE}" >&2; exit 126`,
    'fi',
    'exec mv "$file" "$2"',
  ];
  const path = writePrivateFile(cluster, 'restore-wal.sh', `${script.join('\n')}\n`);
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

/** Number of segments at the end of the archive that are searched for a commit. */
export const SEGMENTS_SEARCHED = 8;

/**
 * Finds the last commit without replaying the WAL.
 * @param segments archive segments, starting with the backup's last one
 * @param fileOf returns the path of a segment, which may be compressed, or null if it is not available
 * @returns the commit time, -Infinity if no commit followed the backup, or null if the latest segments are inconclusive
 */
export async function findLastCommit(
  context: BackupContext,
  cluster: PostgresCluster,
  segments: readonly string[],
  fileOf: (segment: string) => Promise<string | null>,
): Promise<number | null> {
  for (const segment of segments.toSorted().slice(-SEGMENTS_SEARCHED).toReversed()) {
    const [stored, file] = [await fileOf(segment), join(cluster.folder.socketDir, segment)];
    if (stored === null) return null;
    const read = await readOrDescribeFault(() => readCompressed(stored, { unpackTo: file }, context), context.signal);
    if ('fault' in read) return null;
    chownToServer(cluster, file);
    const lastCommit = `"$0" "$1" 2>/dev/null | awk '/^rmgr: Transaction .*desc: COMMIT/ { last = $0 } END { print NR, last }'`;
    const argv = ['/bin/sh', '-c', lastCommit, serverProgram(cluster, 'pg_waldump'), file];
    const { stdout } = await runServerProgram(context, cluster, argv);
    rmSync(file);
    if (!/^[1-9]/u.test(stdout.text)) return null; // No WAL record could be read.
    const [, day, time] = /(\d{4}-\d\d-\d\d) ([\d:.]+) UTC/u.exec(stdout.text) ?? [];
    if (day !== undefined) return Date.parse(`${day}T${time ?? ''}Z`);
  }
  return segments.length <= SEGMENTS_SEARCHED ? -Infinity : null;
}
