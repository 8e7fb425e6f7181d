/** Owns the throwaway hosts and namespaces of a joint rehearsal, and decides whether each system can be rebuilt there. */
import { join } from 'node:path';
import { isIP } from 'node:net';
import { dependenciesOf, dependsOnAll } from '../../../contract/recovery-order.ts';
import { listClientChecks } from '../../../contract/health-checks.ts';
import { TARGET_OPTION } from '../../../contract/ssh-target.ts';
import { systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { scheduleRemovalOnKill } from '../../base/tool/remove-when-killed.ts';
import { measuredUrls } from '../../comparison/measured-urls.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { hasRecoveredSystem, hasStartedServices } from '../../recovery/incident/admit-run.ts';
import type { RunState } from '../../recovery/run/state/state.ts';
import type { Placement } from '../../recovery/run/manager/shared-host.ts';
import { showArgv } from '../../recovery/run/rules/template-variables.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import { parseAddressMap, type AddressMap, reachedAddresses } from '../../rebuild/addresses.ts';
import { chooseClientAddress } from '../../health/client-address.ts';
import { HostGroup, type PlannedHost } from '../../sandbox/host-group.ts';
import { Machine } from '../../sandbox/machine.ts';
import { readGuest, type Guest } from '../../sandbox/rebuild-host.ts';
import { MissingPrerequisiteError } from '../../sandbox/throwaway-host.ts';
import { hostSpecOf, rebuildsServer, siteKeyOf } from './select-systems.ts';
import { NamespaceGroup, type RehearsedSystem } from './namespace-group.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import { needsOf, servicesUsedBy } from '../../../contract/links.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { isPrivate } from '../../base/platform/socket-address.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';
import { SiteNetwork } from '../../sandbox/site-network.ts';

/** Returns the run of a dependency, or why it could not start. */
type FindRun = (runbook: string) => RunState | string;

export class RehearsalHosts {
  readonly #folder: DataFolder;
  /** Those that need a host, in recovery order. */
  readonly #systems: readonly RehearsedSystem[];
  /** Both are keyed by system. */
  readonly #groups = new Map<string, HostGroup>();
  readonly #lacking = new Map<string, string>();
  readonly #namespaces: NamespaceGroup;
  readonly #isSpread: boolean;
  readonly #holders = new Set<symbol>();
  readonly #runs: string[] = [];
  readonly #cancelRemoval: () => void;
  /** The hosts are removed when this was called, and no run or rebuilt site holds them. */
  readonly release = this.#hold();

  constructor(folder: DataFolder, systems: readonly RehearsedSystem[]) {
    this.#folder = folder;
    this.#namespaces = new NamespaceGroup(folder, systems);
    const guests = systems.flatMap((system) => toGuest(folder, system) ?? []);
    const checked = systems.filter(({ runbook }) => listClientChecks(runbook.system?.definition).length > 0);
    // Each standby serves one server, so a site that has any is spread over several machines.
    this.#isSpread = guests.some(({ is_standby }) => is_standby);
    const sites = this.#isSpread ? [guests] : Map.groupBy(guests, machineKeyOf).values();
    for (const site of sites) this.#createGroups(site, new Set(checked.map(({ system }) => system)));
    this.#systems = systems.filter(({ system }) => this.#groups.has(system));
    // A host on a sandbox server lives as long as a temporary folder on this laptop.
    this.#cancelRemoval = scheduleRemovalOnKill({ scratchDir: join(folder.dataDir, 'scratch') });
  }

  /** @param checked The systems that have health checks from a client's position. */
  #createGroups(site: readonly SitedGuest[], checked: ReadonlySet<string>): void {
    const { dataDir, runs } = this.#folder;
    const all = planHosts(site);
    const client = chooseClientAddress(
      dataDir,
      site.flatMap(({ system }) => (checked.has(system) ? system : [])),
      all.flatMap(({ addresses }) => addresses),
    );
    const machines = [...Map.groupBy(site, machineKeyOf).values()];
    const network = new SiteNetwork();
    for (const own of machines) {
      const split = all.map((plan) => ({ ...plan, guests: own.filter((guest) => plan.guests.includes(guest)) }));
      const { plans = [], hosts = [] } = Object.groupBy(split, ({ guests }) => (guests.length > 0 ? 'plans' : 'hosts'));
      const others = machines.length > 1 ? { network, hosts } : undefined;
      const group = new HostGroup(new Machine(own[0]?.on, runs.sandboxAccess()), plans, client, others);
      for (const { system } of own) this.#groups.set(system, group);
    }
  }

  /**
   * Call it when the system's dependencies have their results. Returns undefined if it needs no host.
   * @throws EngineError for an unsuitable sandbox server, or for the problem of the system's plan.
   */
  async place(system: string, findRun: FindRun): Promise<Placement | undefined> {
    const planned = this.#systems.find((one) => one.system === system) ?? this.#namespaces.find(system);
    if (planned?.problem != null) throw planned.problem;
    const group = this.#groups.get(system);
    try {
      const site = await (group === undefined
        ? this.#inCluster(system, findRun)
        : this.#onHost(system, group, findRun));
      const isDependency = planned?.isDependency === true;
      return site && { host: { ...site, system, isDependency, hold: (run) => this.#hold(run) } };
    } catch (thrown) {
      if (!(thrown instanceof MissingPrerequisiteError)) throw thrown;
      this.#lacking.set(system, thrown.message);
      return { lacking: thrown.message };
    }
  }

  async #onHost(system: string, group: HostGroup, findRun: FindRun) {
    const needed = dependsOnAll(dependenciesOf(this.#systems), system);
    const dependencies = this.#systems.filter((one) => needed.has(one.system));
    const own = this.#systems.find((one) => one.system === system);
    const isOfSite = own !== undefined && rebuildsServer(own);
    for (const one of dependencies) {
      const isComparedLater = one.system === own?.server || (isOfSite && rebuildsServer(one));
      requirePassed(one.system, findRun(one.runbook.front.id), isComparedLater);
    }
    const host = await group.hostOf(system);
    for (const one of dependencies) this.#requireHosted(one.system, group, one.site !== own?.site);
    return { ...host, rehearsedWith: dependencies.map((one) => one.system) };
  }

  /** A system without neighbours creates and removes its namespace itself. */
  async #inCluster(system: string, findRun: FindRun) {
    const group = this.#namespaces;
    const own = group.find(system);
    if (own === undefined) return undefined;
    const neighbours = group.neighboursOf(own).map((one) => one.system);
    const rehearsedWith: string[] = [];
    for (const one of group.dependenciesOf(own))
      try {
        requirePassed(one.system, findRun(one.runbook.front.id));
        if (!neighbours.includes(one.system))
          throw missing(one.system, 'which does not run on the same sandbox cluster.');
        this.#requireRebuilt(one.system);
        rehearsedWith.push(one.system);
      } catch (thrown) {
        if (!(thrown instanceof MissingPrerequisiteError) || group.connectsTo(own, one)) throw thrown;
      }
    return neighbours.length === 0 ? undefined : { values: await group.start(own, rehearsedWith), rehearsedWith };
  }

  #requireHosted(dependency: string, group: HostGroup, isOtherServer: boolean): void {
    const isReached = this.#groups.get(dependency) === group || (this.#isSpread && isOtherServer);
    if (!isReached)
      throw missing(
        dependency,
        'which is rehearsed on another machine. Give both the same server with "blackstart system set SYSTEM --sandbox ADDRESS".',
      );
    this.#requireRebuilt(dependency);
  }

  #requireRebuilt(dependency: string): void {
    const lacking = this.#lacking.get(dependency);
    if (lacking !== undefined) throw missing(dependency, `which requires: ${lacking}`);
  }

  #hold(run?: string): () => Promise<void> {
    const holder = Symbol();
    this.#holders.add(holder);
    if (run !== undefined) this.#runs.push(run);
    return async () => {
      if (this.#holders.delete(holder) && this.#holders.size === 0) await this.#remove();
    };
  }

  async #remove(): Promise<void> {
    const removals = [...new Set(this.#groups.values()), this.#namespaces].map((group) => group.stop());
    const checked = (await Promise.allSettled(removals)).every(({ status }) => status === 'fulfilled');
    this.#cancelRemoval();
    for (const run of this.#runs)
      attempt(() => this.#folder.journal.append({ type: 'site.removed', run, actor: 'engine', data: { checked } }));
    await Promise.all(removals);
  }
}

const missing = (dependency: string, why: string): Error =>
  new MissingPrerequisiteError(`Its dependency ${systemName(dependency)}, ${why}`);

/** Without its dependency, a sound system would fail and take the blame. */
function requirePassed(dependency: string, run: RunState | string, isComparedLater = false): void {
  if (typeof run === 'string') throw missing(dependency, `which could not start. ${run}`.slice(0, 600));
  if (hasRecoveredSystem(run) || (isComparedLater && hasStartedServices(run))) return;
  const failed = run.order.find(({ state, attempts }) => state === 'failed' && attempts > 0);
  throw missing(
    dependency,
    failed === undefined ? 'whose rehearsal did not finish.' : `which failed at "${failed.plan.title}".`,
  );
}

/** Two system files may have different names for the same sandbox server. */
const machineKeyOf = ({ on = [] }: SitedGuest): string => on.filter((arg) => !arg.startsWith(TARGET_OPTION)).join(' ');

function toGuest({ dataDir, runs }: DataFolder, planned: RehearsedSystem): SitedGuest | undefined {
  const { runbook, params, system } = planned;
  const spec = hostSpecOf(runbook);
  if (spec === undefined) return undefined;
  const on = spec.on && showArgv(spec.on, { values: { ...defaultsOf(runbook.front), ...params }, captures: new Set() });
  return {
    ...readGuest({ ...spec, on, sizes: runs.sizesOf(runbook) }, dataDir),
    site: siteKeyOf(planned),
    moves: parseAddressMap(params['addresses'] ?? '') ?? {},
    urls: measuredUrls(dataDir, system),
  };
}

export interface SitedGuest extends Guest {
  site: string;
  /** The addresses that replace production's. */
  moves?: AddressMap;
  /** The sites that it serves. */
  urls: string[];
}

const latestOf = (guests: readonly Guest[]): Snapshot[] => guests.flatMap(({ snapshots }) => snapshots.slice(-1));

/** One server may have been added under two addresses. */
const isSameServer = (a: SitedGuest, b: SitedGuest): boolean =>
  a.site === b.site || isSameHost(a.snapshots.at(-1)?.host ?? null, b.snapshots.at(-1)?.host ?? null);

/** Assigns the systems of a rehearsal to throwaway hosts, with the addresses and names that production had. */
export function planHosts(all: readonly SitedGuest[]): PlannedHost[] {
  const servers = Map.groupBy(all, (guest) => all.find((other) => isSameServer(guest, other))?.site);
  return [...servers.values()].map((guests) => {
    const current = latestOf(guests).flatMap(reachedAddresses);
    // An older backup is rehearsed with an older snapshot, whose address may belong to another server by now.
    const taken = latestOf(all).flatMap(reachedAddresses);
    const former = guests.flatMap(({ snapshots }) => snapshots).flatMap(reachedAddresses);
    const addresses = [...new Set([...current, ...former.filter((address) => !taken.includes(address))])];
    const move = (address: string): string => guests[0]?.moves?.[address] ?? address;
    const names = [...listResolvedNames(all, addresses), ...listOwnNames(guests, addresses)]
      .filter(({ name }) => name !== '' && isIP(name) === 0 && !isServedBySite(name, all))
      .map(({ name, address }) => ({ name, address: move(address) }));
    return { guests, addresses: addresses.map(move), names };
  });
}

/** Such a name is left to the site's own DNS server, so that the rehearsal tests it. */
function isServedBySite(name: string, all: readonly Guest[]): boolean {
  const snapshots = latestOf(all);
  const servers = snapshots.filter((one) => modelOf(one).isWholeServer).flatMap(reachedAddresses);
  return snapshots.every((snapshot) => {
    const { servers: [first = ''] = [], search = [] } = snapshot.links?.resolver ?? {};
    return (
      modelOf(snapshot).isWholeServer && servers.includes(first) && search.some((domain) => name.endsWith(`.${domain}`))
    );
  });
}

/** Returns the names that production's systems resolved to one of these addresses. */
function listResolvedNames(clients: readonly Guest[], addresses: readonly string[]): PlannedHost['names'] {
  const needs = clients
    .flatMap(({ snapshots }) => snapshots.toReversed())
    .flatMap((snapshot) => [...needsOf(snapshot), ...servicesUsedBy(snapshot)]);
  return needs.flatMap(({ at }) => {
    if (!('host' in at)) return [];
    const own = at.addresses.filter((address) => addresses.includes(address));
    return own.toSorted((a, b) => isIP(a) - isIP(b)).map((address) => ({ name: at.host, address }));
  });
}

function listOwnNames(guests: readonly SitedGuest[], addresses: readonly string[]): PlannedHost['names'] {
  const ipv4 = addresses.filter((address) => isIP(address) === 4);
  const [first = addresses[0]] = ipv4;
  if (first === undefined) return [];
  const inner = ipv4.find(isPrivate) ?? first;
  const outer = ipv4.find((address) => !isPrivate(address)) ?? first;
  const ofHost = latestOf(guests).flatMap(({ host }) => [host?.name, parseHostAddress(host?.address ?? '')?.host]);
  const ofSites = guests.flatMap(({ urls }) => urls).map((url) => URL.parse(url)?.hostname);
  return [
    ...ofHost.map((name = '') => ({ name, address: inner })),
    ...ofSites.map((name = '') => ({ name, address: outer })),
  ];
}
