/** Resolves an address as a container or a process of the host would. No side effects. */

import type { Location } from '../../../contract/links.ts';
import type { SnapshotHost } from '../../../contract/snapshot.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import { isRunning, type Neighbour } from './neighbours.ts';

export interface Address {
  /** In lower case. It is empty for a Unix socket. */
  host: string;
  port: number | null;
}

export const isLocal = (host: string): boolean => isLoopback(host) || ['', 'localhost', '0.0.0.0'].includes(host);

export const projectAt = (at: Location): string => ('project' in at ? at.project : '');

/** Returns the networks of `other` that `from` is attached to. */
export function sharedNetworks(from: Neighbour, other: Neighbour): NonNullable<Neighbour['networks']> {
  return (other.networks ?? []).filter(({ name }) => from.networks?.some((own) => own.name === name));
}

export function canReach(from: Neighbour, other: Neighbour): boolean {
  if (from.networks === null || sharedNetworks(from, other).length > 0) return true;
  return other.ports.some(({ address }) => !isLoopback(address));
}

export class ServerMap {
  readonly all: readonly Neighbour[];
  /** The containers or units of the system that is being read. */
  readonly own: readonly Neighbour[];
  /** Leaves out the operating system, what the system excludes, and a stopped container whose port is in use again. */
  readonly others: readonly Neighbour[];
  readonly #hostNames: ReadonlySet<string>;

  constructor(
    all: readonly Neighbour[],
    host: Pick<SnapshotHost, 'name' | 'ip_addresses'>,
    excluded: readonly string[],
  ) {
    this.all = all;
    this.own = all.filter(({ instance }) => instance !== undefined);
    const projects = this.own.map(({ at }) => projectAt(at)).filter((project) => project !== '');
    const isExcluded = ({ at }: Neighbour): boolean =>
      projects.includes(projectAt(at)) || ('unit' in at && excluded.includes(at.unit));
    const used = all.filter(isRunning).flatMap(({ ports }) => ports.map(({ port }) => port));
    const isReplaced = (other: Neighbour): boolean =>
      !isRunning(other) && other.ports.some(({ port }) => used.includes(port));
    this.others = all.filter(
      (other) => other.instance === undefined && !other.isOfOs && !isExcluded(other) && !isReplaced(other),
    );
    this.#hostNames = new Set([
      'host.docker.internal',
      'host.containers.internal',
      '172.17.0.1',
      host.name.toLowerCase(),
      ...host.ip_addresses,
      ...all.flatMap(({ networks }) => (networks ?? []).map(({ gateway }) => gateway)),
    ]);
  }

  isOnServer(host: string): boolean {
    return isLocal(host) || this.#hostNames.has(host);
  }

  /** Several containers can have the same alias. The caller's own project is preferred, then a running container. */
  resolve(from: Neighbour, address: Address): Neighbour | undefined {
    const scoreOf = ({ at, processes }: Neighbour): number =>
      2 * Number(projectAt(at) !== '' && projectAt(at) === projectAt(from.at)) + Number(processes.length > 0);
    return this.#candidates(from, address).toSorted((a, b) => scoreOf(b) - scoreOf(a))[0];
  }

  #candidates(from: Neighbour, { host, port }: Address): Neighbour[] {
    if (isLocal(host) && from.networks !== null) return [from];
    const named = this.all.filter(
      (other) =>
        sharedNetworks(from, other).some(({ aliases }) => aliases.includes(host)) ||
        other.networks?.some(({ address }) => address !== '' && address === host),
    );
    if (named.length > 0 || !this.isOnServer(host)) return named;
    return this.all.filter(({ ports }) => ports.some((open) => open.port === port));
  }
}
