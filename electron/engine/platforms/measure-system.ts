/** Measures a running system with one login: production, a rehearsal or a rebuilt server. */
import { type Measurement, NOTHING_MEASURED } from '../baselines/measurement.ts';
import type { HostAccess } from '../snapshots/sources/host-access.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import { measureServices } from '../snapshots/sources/measure/services/measure-services.ts';
import { measureSites } from '../snapshots/sources/measure/sites/measure-sites.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import { platformOf } from './registry.ts';

/** @throws EngineError if the host cannot be read */
export async function measureSystem(access: HostAccess, request: MeasureRequest): Promise<Measurement> {
  const { measuring } = platformOf(request.settings);
  if (measuring === undefined) return NOTHING_MEASURED;
  return ProductionHost.use(access, measuring.subject(request.settings), request.signal, async (host) => {
    const sites = await measureSites(host, request, await measuring.instances(host, request.deployment));
    // The requests have started the workers that only run on demand.
    const services = await measureServices(host, request, await measuring.instances(host, request.deployment));
    const databases = await measuring.databases(host, request);
    const files = await measuring.files(host, request);
    return { services, sites, databases, files };
  });
}

/** @throws EngineError if the host cannot be read */
export async function measureData(
  access: HostAccess,
  request: MeasureRequest,
): Promise<Pick<Measurement, 'files' | 'databases'>> {
  const { measuring } = platformOf(request.settings);
  if (measuring === undefined) return NOTHING_MEASURED;
  return ProductionHost.use(access, measuring.subject(request.settings), request.signal, async (host) => {
    const databases = await measuring.databases(host, request);
    const files = await measuring.files(host, request);
    return { databases, files };
  });
}

/** @throws EngineError if the host cannot be read */
export async function measureOnlySites(access: HostAccess, request: MeasureRequest): Promise<Measurement['sites']> {
  const { measuring } = platformOf(request.settings);
  if (measuring === undefined) return [];
  return ProductionHost.use(access, measuring.subject(request.settings), request.signal, async (host) =>
    measureSites(host, request, await measuring.instances(host, request.deployment)),
  );
}
