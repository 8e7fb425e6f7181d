/** Lists the stored baselines by their file names, without loading one. */
import { join } from 'node:path';
import { compareCodeUnits } from '../../contract/compare-code-units.ts';
import { DAY_MS } from '../../contract/wording.ts';
import { namesInFolder } from '../base/files/file-access.ts';

const FILE_NAME = /^(\d{1,14})_(\d{8}T\d{6}Z-[0-9a-f]{8})\.json\.gz$/u;
const KEPT = { latest: 3, days: 14, months: 12 };

export interface ListedBaseline {
  name: string;
  path: string;
  measuredMs: number;
  snapshot: string;
}

export const baselinesFolder = (dataDir: string, system: string): string => join(dataDir, 'baselines', system);

export const baselineFileName = (measuredAt: string, snapshot: string): string =>
  `${Date.parse(measuredAt)}_${snapshot}.json.gz`;

/** Oldest first, including corrupt baselines. The order of their snapshots decides, because no clock affects it. */
export function listBaselines(dataDir: string, system: string): ListedBaseline[] {
  const folder = baselinesFolder(dataDir, system);
  const listed = namesInFolder(folder).flatMap((name) => {
    const [, time, snapshot] = FILE_NAME.exec(name) ?? [];
    return snapshot === undefined ? [] : { name, path: join(folder, name), measuredMs: Number(time), snapshot };
  });
  return listed.toSorted((a, b) => compareCodeUnits(a.snapshot, b.snapshot) || a.measuredMs - b.measuredMs);
}

/**
 * Older restore points need fewer baselines. Only days and months with a baseline count, so a wrong clock removes none.
 * @param snapshots The ids of the stored snapshots. Each keeps its last baseline.
 */
export function findUnneededBaselines(all: readonly ListedBaseline[], snapshots: readonly string[]): ListedBaseline[] {
  const lastOfEach = (groupOf: (baseline: ListedBaseline) => number | string): ListedBaseline[] => [
    ...new Map(all.map((baseline) => [groupOf(baseline), baseline])).values(),
  ];
  const daily = lastOfEach(({ measuredMs }) => Math.floor(measuredMs / DAY_MS));
  const monthly = lastOfEach(({ measuredMs }) => Math.floor(measuredMs / (30 * DAY_MS)));
  const ofSnapshots = lastOfEach(({ snapshot }) => snapshot).filter(({ snapshot }) => snapshots.includes(snapshot));
  const kept = new Set([
    ...all.slice(-KEPT.latest),
    ...daily.slice(-KEPT.days),
    ...monthly.slice(-KEPT.months),
    ...ofSnapshots,
  ]);
  return all.filter((baseline) => !kept.has(baseline));
}
