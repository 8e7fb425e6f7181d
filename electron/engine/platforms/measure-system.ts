/** Measures a running system with one login: production, a rehearsal or a rebuilt site. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { Deployment } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import type { Measurement } from '../comparison/measurement.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { WithReaders } from './measuring.ts';
import { platformOf } from './registry.ts';

/** @throws EngineError if the site cannot be read */
export function measureSystem(withReaders: WithReaders, request: MeasureRequest): Promise<Measurement> {
  return withReaders(request.signal, async (readers) => {
    const sites = await readers.sites(request, await readers.instances(request));
    // The requests have started the workers that only run on demand.
    const instances = await readers.instances(request);
    const services = await readers.services(request, instances);
    const databases = await readers.databases(request);
    const files = await readers.files(request);
    const host = await readers.host?.(request, instances);
    return { services, sites, databases, files, ...host };
  });
}

/** @throws EngineError if the site cannot be read */
export function measureData(
  withReaders: WithReaders,
  request: MeasureRequest,
): Promise<Pick<Measurement, 'files' | 'databases'>> {
  return withReaders(request.signal, async (readers) => {
    const databases = await readers.databases(request);
    const files = await readers.files(request);
    return { databases, files };
  });
}

/** @throws EngineError if the site cannot be read */
export function measureOnlySites(withReaders: WithReaders, request: MeasureRequest): Promise<Measurement['sites']> {
  return withReaders(request.signal, async (readers) => readers.sites(request, await readers.instances(request)));
}

/** Returns the parts that no rebuild can match, because production's side is unknown. */
export function listBaselineGaps(
  production: Measurement,
  deployment: Deployment,
  settings: SnapshotSettings,
): ComparisonRow['part'][] {
  return platformOf(settings).measuring.listGaps?.(production, deployment, settings) ?? [];
}
