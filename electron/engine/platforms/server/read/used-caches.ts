/** Finds the folders that are called a cache, although a service, job, process or setting uses them. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Service } from '../../systemd/read/read-service.ts';

const OF_SERVICE = /^\/var\/cache\/(?:private\/)?[^/]+/u;
/** An environment, such as one of Poetry's, is needed without the downloads beside it. */
const OF_ACCOUNT = /^\/(?:root|home\/[^/]+)\/\.(?:cache|npm)\/(?:.+?(?=\/(?:bin|lib|node_modules)\/)|[^/]+)/u;

export const cacheAround = (path: string): string | undefined => (OF_SERVICE.exec(path) ?? OF_ACCOUNT.exec(path))?.[0];

/** What a service merely writes is no evidence, because that is what a real cache has too. */
async function listUsedPaths(host: ProductionHost, { name, commands, process }: Service): Promise<string[]> {
  const programs = commands.flatMap((command) => command.slice(0, 1));
  if (process === null) return programs;
  const { stdout } = await host.ask('working_folder', [name]);
  return [...programs, process.program, stdout.toString().trim()];
}

export async function findUsedCaches(
  host: ProductionHost,
  services: readonly Service[],
  jobs: readonly HostJob[],
): Promise<string[]> {
  const ofServices = await Promise.all(services.map((service) => listUsedPaths(host, service)));
  const used = (await host.ask('used_caches')).stdout.toString();
  const code = used.match(/(?<=^code )\/.+/gmu) ?? [];
  const named = used.match(/(?<=^named )\/.+/gmu) ?? [];
  const paths = [...ofServices.flat(), ...jobs.flatMap(({ files }) => files), ...code];
  return [...new Set([...paths.flatMap((path) => cacheAround(path) ?? []), ...named])].sort();
}
