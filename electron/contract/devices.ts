/** The devices of the host that a system's services use. */
import type { Deployment } from './snapshot.ts';

export const GPU = 'GPU';

const ON_EVERY_HOST = /^\/dev\/(?:null|zero|full|u?random|shm|log|tty|pts|mqueue|std\w+)(?:\/|$)/u;

/** @param service Defaults to all that run in production. */
export function devicesOf({ workloads, links }: Pick<Deployment, 'workloads' | 'links'>, service?: string): string[] {
  const users = workloads.filter(({ name, is_running }) => (service === undefined ? is_running : name === service));
  const devices = users.flatMap(({ name, privileges, mounts }) => [
    ...privileges.flatMap((privilege) => /^device: (\/.*)/u.exec(privilege)?.[1] ?? []),
    ...mounts.flatMap(({ kind, source }) => (kind === 'bind' && source.startsWith('/dev/') ? source : [])),
    ...(links?.gpu_users?.includes(name) === true ? [GPU] : []),
  ]);
  return [...new Set(devices)].filter((device) => !ON_EVERY_HOST.test(device));
}
