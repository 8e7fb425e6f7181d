/** The throwaway hosts of one rehearsal on one machine: one for each production host, on a private network. */
import { isIP } from 'node:net';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import type { Machine } from './machine.ts';
import { type Guest, startHost, type SystemHost } from './rebuild-host.ts';
import { MissingPrerequisiteError, type ThrowawayHost } from './throwaway-host.ts';
import { SANDBOX_ADDRESS } from '../../contract/application.ts';
import { DNS_PORT } from '../../contract/links.ts';
import { shellCommand } from '../../contract/quoting.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { LOCAL_RESOLVER } from './scripts/host-scripts.ts';
import { runOnLaptop } from './sandbox-server.ts';
import { type Network, SiteNetwork } from './site-network.ts';

export interface PlannedHost extends HostIdentity {
  guests: Guest[];
}

/** Each function wraps a command of the sandbox's machine, and returns one for this laptop. */
export interface SandboxClient {
  /** Such as "this laptop". */
  machine: string;
  outside(argv: readonly string[]): string[];
  /** The command uses the network of the system's own host, so its firewall does not apply. */
  inside(argv: readonly string[]): string[];
}

export interface GuestHost extends Pick<SystemHost, 'path' | 'connect'> {
  client: SandboxClient | undefined;
}

/** The rest of a site whose hosts are on several machines. */
export interface OtherMachines {
  network: SiteNetwork;
  hosts: readonly HostIdentity[];
}

export class HostGroup {
  readonly #machine: Machine;
  readonly #plans: readonly PlannedHost[];
  readonly #clientAddress: string | undefined;
  readonly #others: OtherMachines | undefined;
  readonly #site: SiteNetwork;
  readonly #running: ThrowawayHost[] = [];
  /** Each system's host, or what the machine lacks for it. */
  readonly #places = new Map<string, GuestHost | string>();
  readonly #admitted: Guest[] = [];
  #start: Promise<void> | undefined;
  /** A site has one client, because a firewall may only admit its address. */
  #clientNetwork: Network | undefined;

  /** @param clientAddress Set if a client must be able to reach the hosts. */
  constructor(machine: Machine, plans: readonly PlannedHost[], clientAddress?: string, others?: OtherMachines) {
    this.#others = others;
    this.#site = others?.network ?? new SiteNetwork();
    this.#machine = machine;
    this.#plans = plans;
    this.#clientAddress = clientAddress;
  }

  /**
   * The first call starts all hosts.
   * @throws MissingPrerequisiteError for this laptop, or EngineError `refused` for a sandbox server.
   */
  async hostOf(system: string): Promise<GuestHost> {
    this.#start ??= this.#startAll();
    await this.#start;
    const place = this.#places.get(system);
    if (place === undefined) throw new Error(`no host was planned for ${system}`);
    if (typeof place === 'string') throw this.#machine.toError(place);
    return place;
  }

  /** @throws EngineError if anything is left. */
  async stop(): Promise<void> {
    await Promise.allSettled([this.#start]);
    const removals = [this.#site.close(), ...this.#running.splice(0).map((host) => host.stop())];
    await Promise.allSettled(removals);
    await Promise.all(removals);
  }

  async #startAll(): Promise<void> {
    for (const { guests } of this.#plans)
      await this.#machine.server?.refuseProduction(guests.flatMap(({ snapshots }) => snapshots));
    const needsNetwork = this.#plans.length > 1 || (this.#clientAddress ?? this.#others) !== undefined;
    const network = needsNetwork ? await this.#startNetwork() : undefined;
    for (const plan of this.#plans) await this.#startHost(plan, network);
  }

  async #startNetwork(): Promise<ThrowawayHost> {
    try {
      const network = await this.#machine.start({ kind: 'network', mounts: [] });
      this.#running.push(network);
      // A standby is an empty server, so it lacks the programs of the health checks.
      const isStandby = this.#plans.some(({ guests }) => guests.some(({ is_standby }) => is_standby));
      if (isStandby && this.#clientAddress !== undefined) await this.#site.includeLaptop(this.#machine.laptop);
      const centre = await this.#site.join({ machine: this.#machine, host: network });
      if (this.#clientAddress !== undefined) {
        await connectClient(centre, this.#clientAddress, this.#listHosts());
        this.#clientNetwork = centre;
      }
      return network;
    } catch (thrown) {
      throw thrown instanceof MissingPrerequisiteError ? this.#machine.toError(thrown.message) : thrown;
    }
  }

  #listHosts(): HostIdentity[] {
    return [...this.#plans, ...(this.#others?.hosts ?? [])];
  }

  async #startHost(own: PlannedHost, network: ThrowawayHost | undefined): Promise<void> {
    const { guests } = own;
    const { host, lacking } = await startHost(this.#machine, {
      guests,
      network: network?.path,
      neighbours: this.#admitted,
      isTrial: true,
    });
    for (const [{ system }, need] of lacking) this.#places.set(system, need);
    if (host === null) return;
    this.#running.push(host);
    const peers = this.#listHosts().filter((plan) => plan !== own);
    if (this.#clientAddress !== undefined) peers.push({ addresses: [this.#clientAddress], names: [] });
    const client = this.#clientOf(host);
    const need = await configureNetwork(this.#machine, host, { own, peers, guests });
    for (const guest of guests.filter((one) => !lacking.has(one))) {
      this.#admitted.push(guest);
      this.#places.set(guest.system, need ?? { path: host.path, connect: this.#connectorOf(host, guest, own), client });
    }
  }

  #clientOf(host: ThrowawayHost): SandboxClient | undefined {
    if (this.#clientNetwork === undefined) return undefined;
    const { machine, host: network } = this.#clientNetwork;
    return {
      machine: machine.name,
      outside: (argv) => machine.inNetwork(network, argv),
      inside: (argv) => this.#machine.inNetwork(host, argv),
    };
  }

  #connectorOf(host: ThrowawayHost, { snapshots }: Guest, { addresses }: HostIdentity): GuestHost['connect'] {
    const latest = snapshots.at(-1);
    const [, project] = (latest && runtimeFacts(latest).containerLookup) ?? [];
    const connect = this.#machine.connectorOf(host, project);
    // The system's proxy may only listen on one of production's addresses.
    return (target) => connect({ ...target, addresses: [...target.addresses, ...addresses] });
  }
}

// Gives a throwaway host production's addresses and names, and a route to each other host of its rehearsal.

const RESOLVER = scriptFile(new URL('./scripts/resolver.sh', import.meta.url));
const CONNECT_MS = 120_000;

/** How a production host was reached. */
interface HostIdentity {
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
async function configureNetwork(machine: Machine, host: ThrowawayHost, plan: NetworkPlan): Promise<string | null> {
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
async function connectClient(
  { machine, host: network }: Network,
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
