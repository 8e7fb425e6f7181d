/** Finds the certificates that only come back with a volume or folder. No side effects. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';

/** Each `path` is on the host, or starts with the name of a volume. `inner` is the path in the workload. */
export function locateAuthorities({ links, workloads, data }: Deployment) {
  return (links?.proxies ?? []).flatMap(({ workload, authority }) => {
    if (authority === undefined) return [];
    const inner = authority.path;
    const mounts = workloads.find(({ name }) => name === workload)?.mounts ?? [];
    const mount = mounts.findLast(({ target }) => inner.startsWith(`${target}/`));
    const path = mount === undefined ? inner : mount.source + inner.slice(mount.target.length);
    return { workload, inner, path, holder: data.find(({ name }) => path.startsWith(`${name}/`)) };
  });
}

/** Returns what a person must know before they exclude the item. */
export function warnOfCertificates(deployment: Deployment, { id }: DataItem): string | undefined {
  const authority = locateAuthorities(deployment).find(({ holder }) => holder?.id === id);
  if (authority !== undefined)
    return `It holds the local CA of ${authority.workload}. Without a backup, clients must trust a new CA, and the TLS check fails even if you exclude it.`;
  if (!deployment.certificates.some(({ in_data, key_path }) => in_data === id && key_path !== null)) return undefined;
  return 'It holds a TLS certificate and its private key. If that is in use, the TLS check fails without a backup, even if you exclude it.';
}
