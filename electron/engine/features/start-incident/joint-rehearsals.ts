/** The joint rehearsals of one process. Each ends with its hosts, so nobody has to close its incident. */
import { describeError } from '../../../contract/errors.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findIncident } from '../../recovery/incident/incidents.ts';
import { runsOf } from '../../recovery/incident/join-incident.ts';
import { isRecovered, listPendingPlans, runsOfMember } from '../../recovery/incident/next-starts.ts';
import { type IncidentRecord, isJointRehearsal, readIncidents } from '../../recovery/incident/read-incidents.ts';
import type { Placement } from '../../recovery/run/manager/shared-host.ts';
import type { PlannedSystem } from './plan-incident.ts';
import { RehearsalHosts } from './rehearsal-hosts.ts';

interface Listeners {
  onChange?(): void;
  onFault?(message: string): void;
}

/** The window has a second conductor while it adds a server. */
const inThisProcess = new Set<string>();

export class JointRehearsals {
  readonly #folder: DataFolder;
  readonly #listeners: Listeners;
  /** Keyed by incident. */
  readonly #running = new Map<string, { hosts: RehearsalHosts; unlock: () => void }>();
  readonly #removals: Promise<void>[] = [];

  constructor(folder: DataFolder, listeners: Listeners) {
    this.#folder = folder;
    this.#listeners = listeners;
  }

  /** The folder stays locked between the runs, so any other open rehearsal has lost its process. */
  begin(id: string, systems: readonly PlannedSystem[]): void {
    const hosts = new RehearsalHosts(this.#folder, systems);
    this.#running.set(id, { hosts, unlock: this.#folder.journal.lock.hold('run') });
    inThisProcess.add(id);
    this.closeInterrupted();
  }

  /** The caller must hold the folder lock. */
  closeInterrupted(): void {
    for (const incident of readIncidents(this.#folder.journal))
      if (isJointRehearsal(incident) && !inThisProcess.has(incident.id)) this.#closeIncident(incident);
  }

  async place(incident: IncidentRecord, system: string): Promise<Placement | undefined> {
    return this.#running.get(incident.id)?.hosts.place(system, (runbook) => {
      const [run] = runsOfMember(incident, runbook, this.#folder.runs.incidentStates());
      return run ?? incident.plans.get(runbook)?.failure?.text ?? '';
    });
  }

  endIfDone(incident: IncidentRecord): void {
    const runs = runsOf(incident, this.#folder.runs.incidentStates());
    const hasPending = listPendingPlans(incident, runs).some(({ failure }) => failure === null);
    if (!hasPending && runs.every(({ finished }) => finished !== null)) this.#end(incident.id);
  }

  async endAll(): Promise<void> {
    for (const id of this.#running.keys()) this.#end(id);
    await Promise.all(this.#removals.splice(0));
  }

  #end(id: string): void {
    const running = this.#running.get(id);
    if (running === undefined) return;
    this.#running.delete(id);
    inThisProcess.delete(id);
    const report = (thrown: unknown): void => this.#listeners.onFault?.(describeError(thrown));
    this.#removals.push(running.hosts.release().catch(report).finally(running.unlock));
    try {
      this.#closeIncident(findIncident(this.#folder.journal, id));
    } catch (thrown) {
      report(thrown);
    }
  }

  #closeIncident(incident: IncidentRecord): void {
    if (incident.closed !== null) return;
    const runs = runsOf(incident, this.#folder.runs.incidentStates());
    const isComplete =
      runs.every(({ finished }) => finished !== null) &&
      incident.members.every(({ runbook }) => isRecovered(incident, runbook.id, runs));
    const reason = isComplete ? undefined : 'The rehearsal ended before all systems were recovered.';
    this.#folder.incidents.close(incident.id, { by: 'Blackstart', reason, unattended: true });
    this.#listeners.onChange?.();
  }
}
