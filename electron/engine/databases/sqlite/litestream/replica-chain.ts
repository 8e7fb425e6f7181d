/**
 * Selects the files needed to restore a Litestream replica to its latest transaction, based on file names only.
 *
 *   0.3   generations/ID/snapshots/INDEX.snapshot.lz4, generations/ID/wal/INDEX_OFFSET.wal.lz4
 *   0.5   ltx/LEVEL/FIRST-LAST.ltx (000LEVEL/FIRST-LAST.ltx in an object store), one transaction range per file
 */
import { basename } from 'node:path';
import { type FoundFile, listFiles, latestTime } from '../../../base/files/file-access.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import { faultCorrupt, faultEmpty, type FoundFault } from '../../../backups/core/fault.ts';

const OF_GENERATION = String.raw`generations/(?<generation>[\da-f]{16})/(?:snapshots/[\da-f]{8}\.snapshot|wal/[\da-f]{8}_[\da-f]{8,}\.wal)\.lz4`;
const OF_LEVEL = String.raw`(?:ltx/|000)(?<level>\d)/[\da-f]{16}-[\da-f]{16}\.ltx`;
/** The hidden directory next to a live database has the same layout but is not a replica. */
export const REPLICA_FILE = new RegExp(String.raw`(?<!/\.[^/]+-litestream)/(?:${OF_GENERATION}|${OF_LEVEL})$`, 'u');

export interface ReplicaFile extends FoundFile {
  generation: string | undefined;
  level: string | undefined;
  /** WAL index and offset (0.3), or first and last transaction ID (0.5). */
  first: number;
  second: number;
}

export type ReplicaChain =
  | { layout: 'wal'; files: ReplicaFile[]; snapshot: ReplicaFile; logs: ReplicaFile[][] }
  | { layout: 'ltx'; files: ReplicaFile[] };

function listReplica(folder: string): ReplicaFile[] {
  return listFiles(folder).flatMap((file) => {
    const found = REPLICA_FILE.exec(toSlashes(file.path).slice(toSlashes(folder).replace(/\/$/u, '').length));
    if (found?.index !== 0) return [];
    const [first = 0, second = 0] = basename(file.path)
      .split(/[-_.]/u)
      .map((digits) => Number.parseInt(digits, 16) || 0);
    return [{ ...file, generation: found.groups?.['generation'], level: found.groups?.['level'], first, second }];
  });
}

/** Uses the most recently written generation or layout, and never falls back to an older one. */
export function findChain(folder: string): ReplicaChain | FoundFault {
  const [files] = [...Map.groupBy(listReplica(folder), ({ generation = '' }) => generation).values()].toSorted(
    (a, b) => latestTime(b) - latestTime(a),
  );
  if (files === undefined) return faultEmpty('the replica is empty: it contains no Litestream files');
  const chain = files[0]?.generation === undefined ? chainOfTransactions(files) : chainOfLogs(files);
  const empty = 'fault' in chain ? undefined : chain.files.find(({ size }) => size === 0);
  return empty === undefined ? chain : faultCorrupt(`the replica is corrupt: ${basename(empty.path)} is empty`);
}

const NO_SNAPSHOT = faultCorrupt('the replica has no Litestream snapshot, so its changes cannot be restored');
const gapAt = (what: string): FoundFault =>
  faultCorrupt(`the replica has a gap: ${what} is missing, so later changes cannot be restored`);

function chainOfLogs(all: readonly ReplicaFile[]): ReplicaChain | FoundFault {
  const sorted = all.toSorted((a, b) => a.first - b.first || a.second - b.second);
  const snapshot = sorted.findLast(({ path }) => path.endsWith('.snapshot.lz4'));
  if (snapshot === undefined) return NO_SNAPSHOT;
  const segments = sorted.filter(({ path, first }) => path.endsWith('.wal.lz4') && first >= snapshot.first);
  const logs = [...Map.groupBy(segments, ({ first }) => first).values()];
  const gap = logs.findIndex(([start], index) => start?.first !== snapshot.first + index || start.second !== 0);
  if (gap >= 0) return gapAt(`the start of WAL ${(snapshot.first + gap).toString(16).padStart(8, '0')}`);
  return { layout: 'wal', files: [snapshot, ...segments], snapshot, logs };
}

/**
 * Compaction levels overlap. Picks the file that reaches the latest transaction, and breaks ties by the highest level.
 */
function chainOfTransactions(all: readonly ReplicaFile[]): ReplicaChain | FoundFault {
  const files: ReplicaFile[] = [];
  const furthestFirst = all.toSorted((a, b) => b.second - a.second || Number(b.level) - Number(a.level));
  for (let reached = 0; reached < (furthestFirst[0]?.second ?? 0);) {
    const wanted = reached + 1;
    const next = furthestFirst.find(({ first, second }) => first <= wanted && wanted <= second);
    if (next === undefined)
      return reached === 0 ? NO_SNAPSHOT : gapAt(`transaction ${wanted.toString(16).padStart(16, '0')}`);
    files.push(next);
    reached = next.second;
  }
  return { layout: 'ltx', files };
}
