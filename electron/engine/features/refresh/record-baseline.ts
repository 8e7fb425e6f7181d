/** Measures production, and stores the result as a baseline. */
import { hash, randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { iso } from '../../../contract/wording.ts';
import type { Baseline, MeasuredProduction } from '../../comparison/baseline.ts';
import { findUnneededBaselines, listBaselines } from '../../comparison/catalog.ts';
import { BaselineStore } from '../../comparison/store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { measureOnlySites, measureSystem } from '../../platforms/measure-system.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { MeasureRequest } from '../../snapshots/sources/measure/request.ts';
import { findSiteHints } from '../../snapshots/sources/site/site-address.ts';
import { fillerOf, type SourceRequest } from '../../snapshots/sources/source-request.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { mainUrlOf } from '../../runbooks/system-file/health-check-address.ts';

interface ProductionRequest {
  system: string;
  request: SourceRequest;
  isAdding?: boolean;
  reading: Reading;
  /** Replaces the URL of the health check in the system file. */
  healthUrl?: string | undefined;
  /** A measurement of the same reading. Only its sites are measured again. */
  earlier?: MeasuredProduction | null;
  signal: AbortSignal;
}

/**
 * Returns null if there is no production to measure.
 * @throws EngineError if production cannot be read
 */
export async function measureProduction(
  folder: Pick<DataFolder, 'dataDir' | 'journal' | 'options'>,
  { system, request, isAdding = false, reading, healthUrl, earlier, signal }: ProductionRequest,
): Promise<MeasuredProduction | null> {
  const { settings } = request;
  const withReaders = platformOf(settings).measuring.production(folder, request, isAdding);
  if (withReaders === null) return null;
  const previous = new BaselineStore(folder.dataDir).latest(system);
  const key = earlier?.key ?? previous?.key ?? randomBytes(32);
  const now = folder.options.clock.now();
  const url = healthUrl ?? mainUrlOf(request.definition);
  const catalog = new SnapshotCatalog(folder.dataDir);
  const wanted: MeasureRequest = {
    deployment: reading.deployment,
    settings,
    key,
    site: 'production',
    references: previous === null ? [] : [previous.measurement],
    siteHints: findSiteHints(reading, fillerOf(request)(url)),
    siteAddresses: catalog.systems().flatMap((known) => catalog.latest(known)?.host?.ip_addresses ?? []),
    addresses: new Map(),
    now,
    signal,
  };
  if (!earlier) return { measured_at: iso(now), key, measurement: await measureSystem(withReaders, wanted) };
  const sites = await measureOnlySites(withReaders, wanted);
  return { ...earlier, measurement: { ...earlier.measurement, sites } };
}

/**
 * @param latestPossible A baseline of the same snapshot with a later date is removed, because it would stay the latest.
 * @throws EngineError `refused` if the baseline exceeds a limit, or `disk`
 */
export function recordBaseline(
  folder: Pick<DataFolder, 'dataDir' | 'journal'>,
  baseline: Baseline,
  latestPossible = Infinity,
): void {
  const { dataDir, journal } = folder;
  const { system, snapshot, measured_at } = baseline;
  new BaselineStore(dataDir).save(baseline, (bytes) => {
    const data = { system, snapshot, measured_at, sha256: hash('sha256', bytes) };
    journal.append({ type: 'baseline.storing', run: null, actor: 'engine', data });
  });
  const { misdated = [], sound = [] } = Object.groupBy(listBaselines(dataDir, system), (one) =>
    one.snapshot === snapshot && one.measuredMs > latestPossible ? 'misdated' : 'sound',
  );
  const unneeded = [...misdated, ...findUnneededBaselines(sound, new SnapshotCatalog(dataDir).ids(system))];
  if (unneeded.length === 0) return;
  const files = unneeded.map(({ name }) => name);
  journal.append({ type: 'baseline.removing', run: null, actor: 'engine', data: { system, files } });
  for (const { path } of unneeded) rmSync(path, { force: true });
}
