/** Reads the network file systems of a host, which a new server must mount too. */
import { posix } from 'node:path';
import type { NetworkMount } from '../../../contract/host-jobs.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { withoutCredentials } from '../../base/secrets/without-credentials.ts';
import { isInside } from './host-files.ts';
import type { ProductionHost } from './production-host.ts';

export async function readNetworkMounts(host: ProductionHost): Promise<NetworkMount[]> {
  const { stdout } = await host.ask('network_mounts');
  return parseNetworkMounts(stdout.toString());
}

export function parseNetworkMounts(output: string): NetworkMount[] {
  const mounts = [...output.matchAll(/^(\S+) (\/\S+) (\S+)$/gmu)].map(([, source = '', path = '', type = '']) => ({
    path: posix.resolve(path.replaceAll('\\040', ' ')),
    type,
    source: withoutCredentials(source) ?? type,
  }));
  // An entry of /etc/fstab is listed again while it is mounted.
  return [...Map.groupBy(mounts, ({ path }) => path).values()].flatMap((same) => same.slice(0, 1));
}

/** The container engine mounts a network volume by itself, so only folders count. */
export function mountsUsedBy({ workloads, data }: Deployment, mounts: readonly NetworkMount[]): NetworkMount[] {
  const bound = workloads.flatMap((workload) => workload.mounts).filter(({ kind }) => kind === 'bind');
  const folders = data.flatMap(({ kind, path }) => (kind === 'folder' ? (path ?? []) : []));
  const paths = [...bound.map(({ source }) => source), ...folders];
  const isUsed = ({ path }: NetworkMount): boolean =>
    paths.some((own) => isInside(own, path)) || folders.some((folder) => isInside(path, folder));
  return mounts.filter(isUsed);
}
