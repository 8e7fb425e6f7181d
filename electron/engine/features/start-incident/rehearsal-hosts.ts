/** Owns the throwaway hosts of a joint rehearsal, and decides for each system whether it can be rebuilt on them. */
import { join } from 'node:path';
import { dependenciesOf, dependsOnAll } from '../../../contract/recovery-order.ts';
import { TARGET_OPTION } from '../../../contract/ssh-place.ts';
import { systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { scheduleRemovalOnKill } from '../../base/tool/remove-when-killed.ts';
import { measuredUrls } from '../../baselines/measured-urls.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { hasRecoveredSystem } from '../../recovery/incident/admit-run.ts';
import { runsOfMember } from '../../recovery/incident/next-starts.ts';
import type { IncidentRecord } from '../../recovery/incident/read-incidents.ts';
import type { Placement } from '../../recovery/run/manager/shared-host.ts';
import { showArgv } from '../../recovery/run/rules/template-variables.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import { HostGroup } from '../../sandbox/host-group.ts';
import { Machine } from '../../sandbox/machine.ts';
import { readGuest } from '../../sandbox/rebuild-host.ts';
import { MissingPrerequisiteError } from '../../sandbox/throwaway-host.ts';
import { planHosts, type SitedGuest } from './plan-hosts.ts';
import type { PlannedSystem } from './plan-incident.ts';
import { hostSpecOf, siteKeyOf } from './select-systems.ts';

export class RehearsalHosts {
  readonly #folder: DataFolder;
  /** Those that need a host, in recovery order. */
  readonly #systems: readonly PlannedSystem[];
  /** Both are keyed by system. */
  readonly #groups = new Map<string, HostGroup>();
  readonly #lacking = new Map<string, string>();
  readonly #holders = new Set<symbol>();
  readonly #runs: string[] = [];
  readonly #cancelRemoval: () => void;
  /** The hosts are removed when this was called, and no run or rebuilt site holds them. */
  readonly release = this.#hold();

  constructor(folder: DataFolder, systems: readonly PlannedSystem[]) {
    this.#folder = folder;
    const guests = systems.flatMap((system) => toGuest(folder.dataDir, system) ?? []);
    for (const own of Map.groupBy(guests, machineKeyOf).values()) {
      const group = new HostGroup(new Machine(own[0]?.on, folder.runs.sandboxAccess()), planHosts(own));
      for (const { system } of own) this.#groups.set(system, group);
    }
    this.#systems = systems.filter(({ system }) => this.#groups.has(system));
    // A host on a sandbox server lives as long as a temporary folder on this laptop.
    this.#cancelRemoval = scheduleRemovalOnKill({ scratchDir: join(folder.dataDir, 'scratch') });
  }

  /**
   * Call it when the system's dependencies have their results. Returns undefined if it needs no host.
   * @throws EngineError for an unsuitable sandbox server, or for the problem of the system's plan.
   */
  async place(incident: IncidentRecord, system: string): Promise<Placement | undefined> {
    const planned = this.#systems.find((one) => one.system === system);
    if (planned?.problem != null) throw planned.problem;
    try {
      const host = await this.#groups.get(system)?.hostOf(system);
      if (host === undefined) return undefined;
      const needed = dependsOnAll(dependenciesOf(this.#systems), system);
      const dependencies = this.#systems.filter((one) => needed.has(one.system));
      for (const dependency of dependencies) this.#requireRunning(incident, system, dependency);
      const rehearsedWith = dependencies.map((one) => one.system);
      const isDependency = planned?.isDependency === true;
      return { host: { ...host, system, rehearsedWith, isDependency, hold: (run) => this.#hold(run) } };
    } catch (thrown) {
      if (!(thrown instanceof MissingPrerequisiteError)) throw thrown;
      this.#lacking.set(system, thrown.message);
      return { lacking: thrown.message };
    }
  }

  /** Without its dependency, a sound system would fail and take the blame. */
  #requireRunning(incident: IncidentRecord, dependant: string, { system, runbook }: PlannedSystem): void {
    const missing = (why: string): Error =>
      new MissingPrerequisiteError(`Its dependency ${systemName(system)}, ${why}`);
    if (this.#groups.get(system) !== this.#groups.get(dependant))
      throw missing('which is rehearsed on another machine. Give both the same server under "rehearsal.places".');
    const lacking = this.#lacking.get(system);
    if (lacking !== undefined) throw missing(`which requires: ${lacking}`);
    const { id } = runbook.front;
    const [run] = runsOfMember(incident, id, this.#folder.runs.incidentStates());
    if (run === undefined)
      throw missing(`which could not start. ${incident.plans.get(id)?.failure?.text ?? ''}`.slice(0, 600));
    if (hasRecoveredSystem(run)) return;
    const failed = run.order.find(({ state, attempts }) => state === 'failed' && attempts > 0);
    throw missing(failed === undefined ? 'whose rehearsal did not finish.' : `which failed at "${failed.plan.title}".`);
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
    const removals = [...new Set(this.#groups.values())].map((group) => group.stop());
    const checked = (await Promise.allSettled(removals)).every(({ status }) => status === 'fulfilled');
    this.#cancelRemoval();
    for (const run of this.#runs)
      attempt(() => this.#folder.journal.append({ type: 'site.removed', run, actor: 'engine', data: { checked } }));
    await Promise.all(removals);
  }
}

/** Two system files may have different names for the same sandbox server. */
const machineKeyOf = ({ on = [] }: SitedGuest): string => on.filter((arg) => !arg.startsWith(TARGET_OPTION)).join(' ');

function toGuest(dataDir: string, planned: PlannedSystem): SitedGuest | undefined {
  const { runbook, params, system } = planned;
  const spec = hostSpecOf(runbook);
  if (spec === undefined) return undefined;
  const on = spec.on && showArgv(spec.on, { values: { ...defaultsOf(runbook.front), ...params }, captures: new Set() });
  return { ...readGuest({ ...spec, on }, dataDir), site: siteKeyOf(planned), urls: measuredUrls(dataDir, system) };
}
