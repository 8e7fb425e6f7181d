/** Finds the folders that are called a cache, although a service, job, process or setting uses them. */
import { posix } from 'node:path';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { filesOn } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Service } from '../../systemd/read/read-service.ts';
import { ancestorsOf } from './disk-classes.ts';

const OF_SERVICE = /^\/var\/cache\/(?:private\/)?[^/]+/u;
/** An environment, such as one of Poetry's, is needed without the downloads beside it. */
const OF_ACCOUNT = /^\/(?:root|home\/[^/]+)\/\.(?:cache|npm)\/(?:.+?(?=\/(?:bin|lib|node_modules)\/)|[^/]+)/u;

export const cacheAround = (path: string): string | undefined => (OF_SERVICE.exec(path) ?? OF_ACCOUNT.exec(path))?.[0];

const CACHE_TAG = 'CACHEDIR.TAG';
const OF_PACKAGES = /^\/(?:s?bin|etc|lib\w*|usr(?!\/local\/))\//u;
const IN_ENVIRONMENT = /^(?:bin|lib|node_modules)\//u;

/** A program needs its whole environment, such as one of uv's, but not the rest of a build folder, such as Cargo's. */
export const partOfTagged = (folder: string, path: string): string =>
  IN_ENVIRONMENT.test(posix.relative(folder, path)) ? folder : path;

/** Backup programs have an option that leaves out each folder with a tag. */
async function findTagged(host: ProductionHost, used: readonly string[]): Promise<string[]> {
  const paths = used.filter((path) => path.startsWith('/') && !OF_PACKAGES.test(path) && !cacheAround(path));
  const tagged = new Set<string>();
  const look = async (folder: string): Promise<void> => {
    const { entries } = await filesOn(host).list(`${folder}/${CACHE_TAG}`, 0);
    if (entries.length > 0) tagged.add(folder);
  };
  // A job can have thousands of source files, and none of those is an environment.
  const folders = [...paths.flatMap(ancestorsOf), ...paths.filter((path) => posix.extname(path) === '')];
  await Promise.all([...new Set(folders)].map(look));
  return paths.flatMap((path) => {
    const folder = [...ancestorsOf(path), path].find((one) => tagged.has(one));
    return folder === undefined ? [] : partOfTagged(folder, path);
  });
}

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
  const tagged = await findTagged(host, paths);
  return [...new Set([...paths.flatMap((path) => cacheAround(path) ?? []), ...tagged, ...named])].sort();
}
