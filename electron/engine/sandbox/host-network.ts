/** Gives a throwaway host production's addresses and names, and a route to each other host of its rehearsal. */
import { isIP } from 'node:net';
import { SANDBOX_ADDRESS } from '../../contract/application.ts';
import { DNS_PORT } from '../../contract/links.ts';
import { shellCommand } from '../../contract/quoting.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { lastWords } from '../base/tool/last-words.ts';
import type { Machine } from './machine.ts';
import type { Guest } from './rebuild-host.ts';
import { LOCAL_RESOLVER } from './scripts/host-scripts.ts';
import { runOnLaptop } from './sandbox-server.ts';
import { MissingPrerequisiteError, type ThrowawayHost } from './throwaway-host.ts';

const RESOLVER = scriptFile(new URL('./scripts/resolver.sh', import.meta.url));
const CONNECT_MS = 120_000;

/** How a production host was reached. */
export interface HostIdentity {
  addresses: string[];
  /** The first entry of a name counts. */
  names: { name: string; address: string }[];
}

interface NetworkPlan {
  own: HostIdentity;
  peers: readonly HostIdentity[];
  guests: readonly Guest[];
}

/** Returns what the machine lacks, or null if the host is connected. */
export async function configureNetwork(
  machine: Machine,
  host: ThrowawayHost,
  plan: NetworkPlan,
): Promise<string | null> {
  const { status, stderr } = await machine.shell(host, writeScript(plan));
  if (status !== 0) return describeNoNetwork(machine, stderr);
  const workloads = plan.guests.flatMap(({ snapshots }) => snapshots).flatMap((snapshot) => snapshot.workloads);
  const servesDns = workloads.some(({ ports }) => ports.some(({ port }) => port === DNS_PORT));
  if (servesDns || !plan.guests.some(({ runs }) => runs === 'containers')) return null;
  if (plan.guests.some(({ runs }) => runs === 'server')) await machine.shell(host, RESOLVER, LOCAL_RESOLVER);
  const resolver = await machine.shell(host, RESOLVER, SANDBOX_ADDRESS);
  return resolver.status === 0 ? null : `Program perl on ${machine.name}.`;
}

/**
 * Gives the bridge between the hosts an address, from which a client reaches all of them.
 * @throws MissingPrerequisiteError
 */
export async function connectClient(
  machine: Machine,
  network: ThrowawayHost,
  address: string,
  hosts: readonly HostIdentity[],
): Promise<void> {
  const peers = hosts.flatMap(({ addresses }) => addresses).filter((peer) => isIP(peer) === isIP(address));
  const script = [
    'PATH=$PATH:/usr/sbin:/sbin',
    'ip link set lo up',
    // A bridge otherwise changes its MAC address as hosts join it.
    'ip link set switch address 02:00:00:00:00:01',
    ...peers.map((peer) => addAddress(address, 'peer', peer, 'dev', 'switch')),
  ];
  const stages = [machine.inNetwork(network, ['sh', '-ec', script.join('\n')])];
  const { ok, stderr } = await runOnLaptop(machine.laptop, { stages, timeoutMs: CONNECT_MS });
  if (!ok) throw new MissingPrerequisiteError(describeNoNetwork(machine, stderr.text));
}

const describeNoNetwork = ({ name }: Machine, stderr: string): string =>
  `A private network for the sandbox on ${name}. Error: ${lastWords(stderr)}.`;

function writeScript({ own, peers }: NetworkPlan): string {
  const remote = peers.flatMap(({ addresses }) => addresses).filter((address) => !own.addresses.includes(address));
  // A point-to-point address also selects the source for containers, which a database may check.
  const links = remote.flatMap((peer) => {
    const source = findNearest(own.addresses, peer);
    return source === undefined ? [] : addAddress(source, 'peer', peer, 'dev', 'eth0');
  });
  const named = [own, ...peers].flatMap(({ names }) => names).filter(({ name }) => /^\w[\w.-]{0,252}$/u.test(name));
  const addressOf = new Map(named.toReversed().map(({ name, address }) => [name.toLowerCase(), address]));
  addressOf.delete('localhost');
  return [
    'set -e',
    ...own.addresses.map((address) => addAddress(address, 'dev', 'lo')),
    ...(peers.length === 0 ? [] : ['ip link set eth0 up']),
    ...links,
    ...[...addressOf].map(([name, address]) => `${shellCommand(['echo', address, name])} >>/etc/hosts`),
  ].join('\n');
}

/** The machine may have IPv6 turned off. */
function addAddress(address: string, ...options: string[]): string {
  const command = shellCommand(['ip', 'address', 'replace', address, ...options]);
  return isIP(address) === 6 ? `${command} nodad || true` : command;
}

/** Returns the address of the same family that has the longest prefix in common with the peer. */
function findNearest(addresses: readonly string[], peer: string): string | undefined {
  const groups = peer.split(/[.:]/u);
  const countCommon = (address: string): number =>
    address.split(/[.:]/u).findIndex((group, index) => group !== groups[index]);
  const ofFamily = addresses.filter((address) => isIP(address) === isIP(peer));
  return ofFamily.toSorted((a, b) => countCommon(b) - countCommon(a))[0];
}
