/** Finds out which of a system's listening ports answer from this laptop. It connects to no other port, and sends nothing. */
import { findSshRoute } from '../base/tool/ssh/ssh-route.ts';
import type { Reachability } from '../baselines/host/measured.ts';
import { answers } from '../rebuild/old-site.ts';
import { type HostAccess, sshLoginOf } from '../snapshots/sources/host-access.ts';
import type { Instances } from '../snapshots/sources/measure/services/instance.ts';
import { isLoopback, type SocketAddress } from '../snapshots/sources/socket-address.ts';

const MAX_PORTS = 1_000;
const AT_ONCE = 100;

export function listTcpSockets(instances: Instances): SocketAddress[] {
  if ('unmeasured' in instances) return [];
  return instances.flatMap<SocketAddress>(({ addresses, listeners, published }) =>
    addresses === null ? (listeners ?? []).filter(({ protocol }) => protocol === 'tcp') : published,
  );
}

async function probe(host: string, ports: readonly number[], signal: AbortSignal): Promise<Reachability> {
  if (ports.length > MAX_PORTS) return { unmeasured: `it listens on more than ${MAX_PORTS} ports` };
  const results: (boolean | null)[] = [];
  while (results.length < ports.length) {
    const batch = ports.slice(results.length, results.length + AT_ONCE);
    results.push(...(await Promise.all(batch.map((port) => answers(host, port, signal)))));
    signal.throwIfAborted();
  }
  if (results.includes(null)) return { unmeasured: 'this laptop has no route to it' };
  return {
    open: ports.filter((_, index) => results[index] === true),
    closed: ports.filter((_, index) => results[index] === false),
  };
}

/** Returns undefined if there is nothing to probe. */
export async function probePorts(
  access: HostAccess,
  sockets: readonly SocketAddress[],
  signal: AbortSignal,
): Promise<Reachability | undefined> {
  const exposed = new Set(sockets.filter(({ address }) => !isLoopback(address)).map(({ port }) => port));
  const login = sshLoginOf(access);
  if (login === null || exposed.size === 0) return undefined;
  const route = await findSshRoute(login, access.folder.options.env);
  if ('obstacle' in route) return { unmeasured: route.obstacle };
  // Behind a forwarded SSH port, the other ports are the laptop's own.
  if (route.host === 'localhost' || isLoopback(route.host)) return undefined;
  // The login has shown that this port answers, and a connection without a login can get the laptop banned.
  exposed.delete(route.port);
  return probe(
    route.host,
    [...exposed].toSorted((a, b) => a - b),
    signal,
  );
}
