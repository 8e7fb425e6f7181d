/** Stores the baselines of a data folder. A file is never modified, so no lock is needed. A corrupt one is skipped. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS } from '../../contract/wording.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../base/files/durable-file.ts';
import { attempt } from '../base/platform/attempt.ts';
import { type Baseline, BASELINE_LIMITS, decodeBaseline, encodeBaseline } from './baseline.ts';
import { baselineFileName, baselinesFolder, listBaselines, type ListedBaseline } from './catalog.ts';
import type { Measurement } from './measurement.ts';

const HISTORY = { before: 5, after: 2 };

export interface SelectedBaseline {
  baseline: Baseline;
  /** Its neighbours that have the same key, oldest first. */
  history: Measurement[];
}

export class BaselineStore {
  readonly #dataDir: string;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  latest(system: string): Baseline | null {
    return loadFirst(system, listBaselines(this.#dataDir, system).toReversed());
  }

  /** Loads each baseline only when it is asked for. */
  *latestFirst(system: string): Generator<Baseline> {
    for (const listed of listBaselines(this.#dataDir, system).toReversed()) {
      const baseline = loadFirst(system, [listed]);
      if (baseline !== null) yield baseline;
    }
  }

  /**
   * Selects the baseline that describes production at a time, such as that of a restore point. One from the following day
   * is preferred, because it shows what still existed. Otherwise the nearest is selected.
   * @param snapshot If given, only a baseline of this snapshot is selected.
   */
  around(system: string, timeMs: number, snapshot?: string): SelectedBaseline | null {
    const all = listBaselines(this.#dataDir, system);
    const distanceOf = ({ measuredMs }: ListedBaseline): number =>
      measuredMs >= timeMs ? measuredMs - timeMs : timeMs - measuredMs + DAY_MS;
    const candidates = all.filter((listed) => snapshot === undefined || listed.snapshot === snapshot);
    const nearestFirst = candidates.toSorted((a, b) => distanceOf(a) - distanceOf(b));
    const baseline = loadFirst(system, nearestFirst);
    return baseline && { baseline, history: loadHistory(baseline, all) };
  }

  /**
   * @param beforeWriting Receives the content of the file, so that it can be journaled first.
   * @throws EngineError `refused` if the baseline exceeds a limit, or `disk`
   */
  save(baseline: Baseline, beforeWriting?: (bytes: Buffer) => void): void {
    const bytes = encodeBaseline(baseline);
    const folder = baselinesFolder(this.#dataDir, baseline.system);
    beforeWriting?.(bytes);
    withDiskErrors('saving the baseline', () => {
      createPrivateFolder(folder);
      writeFileDurably(join(folder, baselineFileName(baseline.measured_at, baseline.snapshot)), bytes);
    });
  }
}

/** Returns null if the file is missing or exceeds the limit. */
export function readBaselineFile(path: string, maxBytes: number = BASELINE_LIMITS.storedBytes): Buffer | null {
  return attempt(() => (statSync(path).size > maxBytes ? null : readFileSync(path)));
}

export function loadFirst(system: string, candidates: readonly ListedBaseline[]): Baseline | null {
  for (const { name, path } of candidates) {
    const bytes = readBaselineFile(path);
    const baseline = bytes && decodeBaseline(bytes);
    if (baseline?.system === system && baselineFileName(baseline.measured_at, baseline.snapshot) === name)
      return baseline;
  }
  return null;
}

function loadHistory({ system, measured_at, key }: Baseline, all: readonly ListedBaseline[]): Measurement[] {
  const time = Date.parse(measured_at);
  const before = all.filter(({ measuredMs }) => measuredMs < time).slice(-HISTORY.before);
  const after = all.filter(({ measuredMs }) => measuredMs > time).slice(0, HISTORY.after);
  return [...before, ...after].flatMap((listed) => {
    const neighbour = loadFirst(system, [listed]);
    return neighbour?.key.equals(key) === true ? neighbour.measurement : [];
  });
}
