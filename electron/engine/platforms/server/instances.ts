/** Lists the services and jobs of a whole server with their state. */
import type { Deployment } from '../../../contract/snapshot.ts';
import type { Instances } from '../../snapshots/sources/measure/services/instance.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { listJobInstances } from '../jobs/measure-jobs.ts';
import { jobsOf } from '../jobs/paused-state.ts';
import { listUnitInstances } from '../systemd/measure/services.ts';

export function listServiceInstances(host: ProductionHost, deployment: Deployment): Promise<Instances> {
  const jobs = jobsOf(deployment).map(({ name }) => name);
  const workloads = deployment.workloads.filter(({ name }) => !jobs.includes(name));
  return listUnitInstances(host, { ...deployment, workloads });
}

/** The services are polled until they settle. The jobs do not change meanwhile. */
const JOBS = new WeakMap<ProductionHost, Instances>();

export async function listServerInstances(host: ProductionHost, deployment: Deployment): Promise<Instances> {
  const jobs = JOBS.get(host) ?? (await listJobInstances(host, deployment));
  JOBS.set(host, jobs);
  const services = await listServiceInstances(host, deployment);
  if ('unmeasured' in services) return services;
  return 'unmeasured' in jobs ? jobs : [...services, ...jobs];
}
