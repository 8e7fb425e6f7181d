/** The readers of one namespace. */
import { COMPARISON_LIMITS } from '../../../../contract/production-comparison.ts';
import type { Measurement } from '../../../comparison/measurement.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import { maskedLines } from '../../../snapshots/sources/measure/services/read-log.ts';
import type { Readers } from '../../measuring.ts';
import { measureClaims } from './claims.ts';
import { measureDatabases } from './databases.ts';
import { listRunning, type MeasuredNamespace, type Running } from './namespace.ts';
import { PodShells } from './pod-shells.ts';
import { measureSites } from './sites.ts';
import { describeWorkloads, PodWatch } from './workloads.ts';

/** Returns production's entries if none of them was measured. The rebuild is then left alone, for the same reason. */
function findUnmeasured({ site, references: [production] }: MeasureRequest): Measurement | undefined {
  if (site === 'production' || production === undefined) return undefined;
  const entries = [...production.files, ...production.databases];
  return entries.every(({ kind }) => kind === 'unmeasured') ? production : undefined;
}

export async function withNamespaceReaders<T>(
  target: MeasuredNamespace,
  work: (readers: Readers) => Promise<T>,
): Promise<T> {
  const shells = new PodShells(target);
  const watch = new PodWatch();
  let running: Running | undefined;
  const latest = async (): Promise<Running> => (running ??= await listRunning(target));
  const states: Readers['states'] = (request, instances) => describeWorkloads(request, instances, running?.pods ?? []);
  const readers: Readers = {
    async instances(request) {
      // A rebuild is watched, but one look at production is enough.
      if (request.site !== 'production') running = undefined;
      return watch.describe(request, (await latest()).pods);
    },
    states,
    services: async (request, instances) => states(request, 'unmeasured' in instances ? [] : instances),
    sites: async (request) => measureSites(target, await latest(), request),
    files: async (request) => findUnmeasured(request)?.files ?? measureClaims(shells, (await latest()).pods, request),
    databases: async (request) =>
      findUnmeasured(request)?.databases ?? measureDatabases(shells, await latest(), request),
    async log({ id, diagnosis }, mask) {
      const [pod = '', container = ''] = id.split('/');
      const options = [`--container=${container}`, `--tail=${5 * COMPARISON_LIMITS.logLines}`];
      const { stdout } = await target.kubectl.ask([
        'logs',
        `--namespace=${target.namespace}`,
        `pod/${pod}`,
        ...options,
      ]);
      return maskedLines(`${stdout}\n${diagnosis}`, mask);
    },
  };
  try {
    return await work(readers);
  } finally {
    await shells.close();
  }
}
