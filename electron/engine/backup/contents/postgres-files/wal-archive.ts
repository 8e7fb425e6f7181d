/** An archive of WAL, as a recovery reads it. */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { BackupContext } from '../../core/context.ts';
import { readCompressed, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { makeFolderFor } from '../postgres/account.ts';
import type { PostgresCluster } from '../postgres/server.ts';
import { handOver, runServerProgram, serverProgram, writePrivateFile } from './cluster-programs.ts';

export interface WalArchive {
  /** A command that takes the name of a file and the path to write it to. It ends with 1 for a file that is not there. */
  fetch: readonly string[];
  /** The segment that a recovery has to reach. */
  newest: string | null;
  /** A time at which to stop instead. */
  target?: string | undefined;
  /** Whether `fetch` may have to reach another machine. */
  needsNetwork?: boolean;
}

/** Lines that the command below writes into the server's log. */
const ASKED = 'recovery asks for';
export const CREATES_TABLESPACE = 'the WAL creates a tablespace';

const quote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** For an archive whose files lie unpacked in one folder. */
export const fetchFromFolder = (folder: string): string[] => ['/bin/sh', '-c', 'cp "$0/$1" "$2" 2>/dev/null', folder];

/**
 * A replayed CREATE TABLESPACE would write to the path that it had on the lost server, so such a segment ends the recovery:
 * PostgreSQL takes a status above 125 for fatal.
 * @returns the setting `restore_command`
 */
export function writeRestoreCommand(cluster: PostgresCluster, { fetch }: WalArchive): string {
  const fetched = makeFolderFor(cluster.account, join(dirname(cluster.folder.dataDir), 'fetched-wal'));
  const script = [
    'PATH=$PATH:/usr/bin:/bin',
    `echo "${ASKED} $1" >&2`,
    `file=${quote(fetched)}/$1`,
    `${fetch.map(quote).join(' ')} "$1" "$file" || exit 1`,
    `if ${quote(serverProgram(cluster, 'pg_waldump'))} -r Tablespace "$file" 2>/dev/null | grep -q 'desc: CREATE'; then`,
    `  echo "${CREATES_TABLESPACE}" >&2; exit 126`,
    'fi',
    'exec mv "$file" "$2"',
  ];
  const path = writePrivateFile(cluster, 'restore-wal.sh', `${script.join('\n')}\n`);
  return `/bin/sh ${quote(path).replaceAll('%', '%%')} %f %p`;
}

/**
 * PostgreSQL ends a recovery without complaint at the first segment that is missing or damaged. It has read the newest one to
 * its end only if it then asked for a later one.
 * @returns the segment at which it stopped too early, or null
 */
export function findEarlyEnd(log: string, { newest, target }: WalArchive): string | null {
  if (newest === null || target !== undefined) return null;
  const asked = [...log.matchAll(new RegExp(`^${ASKED} ([0-9A-F]{24})$`, 'gmu'))].map(([, name = '']) => name);
  const last = asked.toSorted().at(-1) ?? 'its first segment';
  return asked.length > 0 && last > newest ? null : last;
}

/** So many of the newest segments are searched for a commit. */
export const SEGMENTS_SEARCHED = 8;

/**
 * Without a replay.
 * @param segments of the archive, from the backup's last one on
 * @param fileOf the path of one of them, which may be compressed; null when it cannot be had
 * @returns the time of the last commit; -Infinity when none followed the backup; null when the newest segments do not tell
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
    handOver(cluster, file);
    const lastCommit = `"$0" "$1" 2>/dev/null | awk '/^rmgr: Transaction .*desc: COMMIT/ { last = $0 } END { print NR, last }'`;
    const argv = ['/bin/sh', '-c', lastCommit, serverProgram(cluster, 'pg_waldump'), file];
    const { stdout } = await runServerProgram(context, cluster, argv);
    rmSync(file);
    if (!/^[1-9]/u.test(stdout.text)) return null; // no record was read
    const [, day, time] = /(\d{4}-\d\d-\d\d) ([\d:.]+) UTC/u.exec(stdout.text) ?? [];
    if (day !== undefined) return Date.parse(`${day}T${time ?? ''}Z`);
  }
  return segments.length <= SEGMENTS_SEARCHED ? -Infinity : null;
}
