/** The throwaway hosts of one rehearsal on one machine: one for each production host, on a private network. */
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { configureNetwork, connectClient, type HostIdentity } from './host-network.ts';
import type { Machine } from './machine.ts';
import { type Guest, startHost, type SystemHost } from './rebuild-host.ts';
import { MissingPrerequisiteError, type ThrowawayHost } from './throwaway-host.ts';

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

export class HostGroup {
  readonly #machine: Machine;
  readonly #plans: readonly PlannedHost[];
  readonly #clientAddress: string | undefined;
  readonly #running: ThrowawayHost[] = [];
  /** Each system's host, or what the machine lacks for it. */
  readonly #places = new Map<string, GuestHost | string>();
  readonly #admitted: Guest[] = [];
  #start: Promise<void> | undefined;

  /** @param clientAddress Set if a client must be able to reach the hosts. */
  constructor(machine: Machine, plans: readonly PlannedHost[], clientAddress?: string) {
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
    const removals = this.#running.splice(0).map((host) => host.stop());
    await Promise.allSettled(removals);
    await Promise.all(removals);
  }

  async #startAll(): Promise<void> {
    for (const { guests } of this.#plans)
      await this.#machine.server?.refuseProduction(guests.flatMap(({ snapshots }) => snapshots));
    const needsNetwork = this.#plans.length > 1 || this.#clientAddress !== undefined;
    const network = needsNetwork ? await this.#startNetwork() : undefined;
    for (const plan of this.#plans) await this.#startHost(plan, network);
  }

  async #startNetwork(): Promise<ThrowawayHost> {
    try {
      const network = await this.#machine.start({ kind: 'network', mounts: [] });
      this.#running.push(network);
      if (this.#clientAddress !== undefined)
        await connectClient(this.#machine, network, this.#clientAddress, this.#plans);
      return network;
    } catch (thrown) {
      throw thrown instanceof MissingPrerequisiteError ? this.#machine.toError(thrown.message) : thrown;
    }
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
    const peers: HostIdentity[] = this.#plans.filter((plan) => plan !== own);
    if (this.#clientAddress !== undefined) peers.push({ addresses: [this.#clientAddress], names: [] });
    const client = this.#clientOf(host, network);
    const need = await configureNetwork(this.#machine, host, { own, peers, guests });
    for (const guest of guests.filter((one) => !lacking.has(one))) {
      this.#admitted.push(guest);
      this.#places.set(guest.system, need ?? { path: host.path, connect: this.#connectorOf(host, guest, own), client });
    }
  }

  #clientOf(host: ThrowawayHost, network: ThrowawayHost | undefined): SandboxClient | undefined {
    if (network === undefined || this.#clientAddress === undefined) return undefined;
    return {
      machine: this.#machine.name,
      outside: (argv) => this.#machine.inNetwork(network, argv),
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
