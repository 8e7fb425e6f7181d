/** Works out to which times each base backup can be recovered, on every timeline of a WAL archive. */
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { iso } from '../../../../contract/wording.ts';
import { follows, historyFileOf, parseLsn, positionOf, positionOfLsn, timelineOf } from './wal-names.ts';
import type { WalReader } from './wal-reader.ts';

export interface BaseBackup {
  name: string;
  endedMs: number;
  /** The segments that the backup needs to become consistent. */
  wal: { first: string; last: string };
}

/** The point at which `child` branched off. The segment at `position` belongs to the child. */
export interface Branch {
  parent: number;
  child: number;
  lsn: number;
  position: string;
}

const USUAL_SEGMENT_SIZE = 16 * 2 ** 20;

/** @param backups Latest first. The ranges of each timeline keep that order. */
export async function readCoverage(wal: WalReader, backups: readonly BaseBackup[]): Promise<CoveredRange[]> {
  const ranges: CoveredRange[] = [];
  for (const timeline of new Set(wal.segments.map(timelineOf))) {
    const branches = await readBranches(wal, timeline);
    const runs = splitAtGaps(segmentsOnPath(wal, timeline, branches));
    // A run that ends on an ancestor belongs to that timeline's own ranges.
    for (const run of runs.filter((one) => timelineOf(one.at(-1) ?? '') === timeline)) {
      const inRun = new Set(run);
      const usable = backups.filter(
        ({ wal: { first, last } }) => inRun.has(last) && positionOf(run[0] ?? '') <= positionOf(first),
      );
      const endsAtGap = run !== runs.at(-1);
      // Tools expire the WAL between older backups. Such a backup covers no span of time.
      if (usable.every(({ wal: { last } }) => endsAtGap && last === run.at(-1))) continue;
      const end = await wal.findEnd(run);
      const to = Math.max(end.at, ...usable.map(({ endedMs }) => endedMs));
      for (const { name: copy, endedMs, wal: own } of usable) {
        let from = endedMs;
        for (const branch of branches.filter(({ position }) => position > positionOf(own.last)))
          from = Math.max(from, await findStartOfBranch(wal, branch));
        if (from <= to)
          ranges.push({ copy, timeline, from: iso(from), to: iso(to), end_lsn: end.lsn, ends_at_gap: endsAtGap });
      }
    }
  }
  return ranges;
}

/** Returns the segments that a recovery to this timeline reads, in order. */
export async function listSegmentsOfTimeline(wal: WalReader, timeline: number): Promise<string[]> {
  return segmentsOnPath(wal, timeline, await readBranches(wal, timeline));
}

export async function readBranches(wal: WalReader, timeline: number): Promise<Branch[]> {
  const lines = [...(await wal.text(historyFileOf(timeline))).matchAll(/^(\d{1,9})\s+([0-9A-F]+\/[0-9A-F]+)\s/gmu)];
  if (lines.length === 0) return [];
  const size = (await wal.segment(wal.segments.at(-1) ?? ''))?.size ?? USUAL_SEGMENT_SIZE;
  return lines.map(([, parent, text = ''], index) => ({
    parent: Number(parent),
    child: Number(lines[index + 1]?.[1] ?? timeline),
    lsn: parseLsn(text),
    position: positionOfLsn(parseLsn(text), size),
  }));
}

export function segmentsOnPath({ segments }: WalReader, timeline: number, branches: readonly Branch[]): string[] {
  const ownerOf = (segment: string): number =>
    branches.find(({ position }) => positionOf(segment) < position)?.parent ?? timeline;
  return segments.filter((segment) => timelineOf(segment) === ownerOf(segment));
}

function splitAtGaps(segments: readonly string[]): string[][] {
  const runs: string[][] = [];
  for (const segment of segments) {
    const run = runs.at(-1);
    if (run !== undefined && follows(run.at(-1) ?? '', segment)) run.push(segment);
    else runs.push([segment]);
  }
  return runs;
}

/**
 * After an earlier point-in-time recovery, the parent has changes that the child lacks. The child then only holds the
 * data of production from the time of its promotion. After a clean failover it also holds all of the earlier history.
 */
async function findStartOfBranch(wal: WalReader, { parent, child, lsn, position }: Branch): Promise<number> {
  const fromBranch = (timeline: number): string[] =>
    wal.segments.filter((segment) => timelineOf(segment) === timeline && positionOf(segment) >= position);
  const firstTimeIn = async (segment = ''): Promise<number | undefined> =>
    (await wal.segment(segment))?.times.find((time) => time.lsn >= lsn)?.at;
  const abandoned = fromBranch(parent);
  if (abandoned.length <= 1 && (await firstTimeIn(abandoned[0])) === undefined) return -Infinity;
  return (await firstTimeIn(fromBranch(child)[0])) ?? Infinity;
}
