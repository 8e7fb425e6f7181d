/** Pure rules that decide which planned systems of an incident may start now. */
import type { AwaitedSystems } from '../run/state/awaited-systems.ts';
import type { CompanySystem } from '../../rebuild/run-clients.ts';
import type { RunState } from '../run/state/state.ts';
import { hasRecoveredSystem, listAwaited, hasHandedOver, hasStartedServices } from './admit-run.ts';
import { runsOf } from './join-incident.ts';
import type { IncidentRecord, PlanRecord } from './read-incidents.ts';
import { isFinalStepStatus } from '../../../contract/run/final-status.ts';
import { CORRECT_DNS } from '../../../contract/dns-correction.ts';

export function runsOfMember(incident: IncidentRecord, runbook: string, runs: readonly RunState[]): RunState[] {
  return runsOf(incident, runs).filter(({ created }) => created.runbook.id === runbook);
}

export const isRecovered = (incident: IncidentRecord, runbook: string, runs: readonly RunState[]): boolean =>
  runsOfMember(incident, runbook, runs).some(hasRecoveredSystem);

/** Lists the plans that have no run yet, in recovery order. */
export function listPendingPlans(incident: IncidentRecord, runs: readonly RunState[]): PlanRecord[] {
  return (incident.closed === null ? incident.members : [])
    .flatMap(({ runbook }) => incident.plans.get(runbook.id) ?? [])
    .filter(({ runbook, earlier_runs }) => runsOfMember(incident, runbook, runs).length <= earlier_runs);
}

/**
 * A failed start waits for the operator. So do the systems that depend on it, but no others. Rebuilds that restart the
 * same service take turns, because one would cut off the other's restore.
 */
export function listStartable(incident: IncidentRecord, runs: readonly RunState[]): PlanRecord[] {
  const inUse = new Set(
    runsOf(incident, runs)
      .filter((run) => isChangingHost(run) && !isStartedServer(incident, run))
      .flatMap(({ created }) => incident.plans.get(created.runbook.id)?.services ?? []),
  );
  const startable: PlanRecord[] = [];
  for (const plan of listPendingPlans(incident, runs)) {
    const { runbook, failure, despite_dependencies: despite = '', services = [] } = plan;
    const isDue = despite.trim() !== '' || listAwaited(incident, runbook, runs).length === 0;
    if (failure !== null || !isDue || services.some((service) => inUse.has(service))) continue;
    for (const service of services) inUse.add(service);
    startable.push(plan);
  }
  return startable;
}

/** A rebuild changes nothing on its host from the hand-over on, or while it is stopped at a failure. */
function isChangingHost(run: RunState): boolean {
  const { finished, order, mode, parked } = run;
  if (mode === 'rehearsal') return finished === null && parked === null;
  const isHandedOver = order.some(({ plan, state }) => plan.block.at?.verb === 'hand-over' && state !== 'pending');
  return finished === null && !isHandedOver && !isStuck(run);
}

const isStuck = ({ order }: RunState): boolean =>
  order.some(({ state }) => state === 'failed') && order.every(({ effect }) => effect === null);

const isStartedServer = ({ plans }: IncidentRecord, run: RunState): boolean =>
  hasStartedServices(run) && [...plans.values()].some(({ server }) => server === run.created.system);

const isServing = (run: RunState): boolean =>
  hasStartedServices(run) &&
  run.order.every(({ plan, state }) => plan.block.at?.verb !== 'health-check' || isFinalStepStatus(state));

/** Whether this process drives the run. */
type IsActive = (run: RunState) => boolean;

const listWorking = (incident: IncidentRecord, runs: readonly RunState[], isActive: IsActive): RunState[] =>
  runsOf(incident, runs).filter((run) => run.finished === null && isActive(run) && !isStuck(run));

/** Returns the other systems that a step of the run waits for. */
export function findAwaitedSystems(
  incident: IncidentRecord,
  run: RunState,
  verb: string,
  runs: readonly RunState[],
  isActive: IsActive,
): AwaitedSystems {
  const { system, runbook } = run.created;
  const { starts_after: peers = [], despite_dependencies: despite = '' } = incident.plans.get(runbook.id) ?? {};
  const startable = listStartable(incident, runs).map((plan) => plan.runbook);
  const atWork = [...listWorking(incident, runs, isActive).map(({ created }) => created.runbook.id), ...startable];
  const unstarted = incident.members.filter(({ runbook: { id } }) =>
    runsOfMember(incident, id, runs).every((one) => !hasStartedServices(one) && !hasRecoveredSystem(one)),
  );
  const starting = unstarted.filter((member) => atWork.includes(member.runbook.id)).map((member) => member.system);
  if (verb === 'start') {
    const needed = unstarted
      .map((member) => member.system)
      .filter((name) => peers.includes(name) && despite.trim() === '');
    return {
      starting: needed.filter((name) => starting.includes(name)),
      stopped: needed.filter((name) => !starting.includes(name)),
    };
  }
  // Servers that need each other have only one of their links in the order, so a comparison waits for the whole site.
  const site = incident.members.flatMap((member) => {
    const used = incident.plans.get(member.runbook.id)?.starts_after ?? [];
    return used.length === 0 ? [] : [member.system, ...used];
  });
  const ofSite = site.includes(system) ? starting.filter((name) => site.includes(name)) : [];
  const correcting = isCorrectingDns(run) ? [] : listWorking(incident, runs, isActive).filter(isCorrectingDns);
  const withOldRecords = verb === 'compare' ? correcting.map(({ created }) => created.system) : [];
  return {
    starting: [...listStartingTenants(incident, system, runs, isActive), ...ofSite, ...withOldRecords],
    stopped: [],
  };
}

/** After a later consent, the first action of a repeated comparison corrects the records. The other servers' comparisons need them. */
const isCorrectingDns = ({ changedValues, order }: RunState): boolean =>
  changedValues.some(({ name }) => name === CORRECT_DNS) &&
  order.some(
    ({ plan, state, repeated, rowsDone }) =>
      plan.block.at?.verb === 'compare' && repeated && !isFinalStepStatus(state) && rowsDone.length === 0,
  );

/** A live rebuild corrects the site's DNS and starts its tunnels before it has handed over. */
const isReadyForClients = (run: RunState): boolean =>
  run.mode === 'live' ? hasHandedOver(run) || hasRecoveredSystem(run) : isServing(run);

export function listCompany(
  incident: IncidentRecord,
  { created }: RunState,
  runs: readonly RunState[],
  isActive: IsActive,
): CompanySystem[] {
  const working = listWorking(incident, runs, isActive);
  const startable = listStartable(incident, runs).map(({ runbook }) => runbook);
  const pending = listPendingPlans(incident, runs).flatMap(({ runbook, failure }) => (failure === null ? runbook : []));
  const stateOf = (runbook: string, run: RunState | undefined): CompanySystem['state'] => {
    if (run !== undefined && isReadyForClients(run)) return 'serving';
    if (startable.includes(runbook) || (run !== undefined && working.includes(run))) return 'starting';
    if (pending.includes(runbook)) return 'later';
    return run !== undefined && hasStartedServices(run) ? 'serving' : 'stopped';
  };
  return incident.members
    .filter(({ system }) => system !== created.system)
    .map(({ system, runbook: { id } }) => {
      const run = runsOfMember(incident, id, runs).at(-1);
      const values = Object.fromEntries((run?.order ?? []).flatMap(({ captures }) => Object.entries(captures)));
      return { system, state: stateOf(id, run), values };
    });
}

/**
 * Returns the systems on a server that its comparison still waits for. It never waits for one that has failed or is
 * paused, or for one that nothing at work can unblock.
 */
function listStartingTenants(
  incident: IncidentRecord,
  server: string,
  runs: readonly RunState[],
  isActive: IsActive,
): string[] {
  const working = listWorking(incident, runs, isActive).filter(
    (run) => !hasHandedOver(run) && !isStartedServer(incident, run),
  );
  const canAdvance = working.length > 0 || listStartable(incident, runs).length > 0;
  const pending = listPendingPlans(incident, runs).filter(({ failure }) => canAdvance && failure === null);
  const starting = [
    ...pending.map(({ runbook }) => runbook),
    ...working.filter((run) => !isServing(run)).map(({ created }) => created.runbook.id),
  ];
  return incident.members
    .filter(({ runbook: { id } }) => starting.includes(id) && incident.plans.get(id)?.server === server)
    .map(({ system }) => system);
}

/** Returns the parameters that the operator changed since the system's start was recorded. */
export function correctionsOf(
  incident: IncidentRecord,
  runbook: string,
  runs: readonly RunState[],
): Record<string, string> {
  const { params = {}, earlier_runs = 0 } = incident.plans.get(runbook) ?? {};
  const changes = runsOfMember(incident, runbook, runs)
    .slice(earlier_runs)
    .flatMap(({ changedValues }) => changedValues)
    // A run can only be started with a called runbook's restore point, which the plan has pinned.
    .filter(({ name }) => !name.includes('/') || name in params);
  return Object.fromEntries(changes.map(({ name, now }) => [name, now]));
}

export function paramsOfNextAttempt(
  incident: IncidentRecord,
  { runbook, params }: PlanRecord,
  runs: readonly RunState[],
): Record<string, string> {
  return { ...params, ...correctionsOf(incident, runbook, runs) };
}
