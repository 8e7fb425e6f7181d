/** Decides whether a run may join an incident and what it inherits from the incident. */
import { EngineError } from '../../../contract/errors.ts';
import type { RunState } from '../run/state/state.ts';
import type { RunIncident } from '../../../contract/run/summary.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { requireOpenIncident } from './incidents.ts';
import type { IncidentRecord } from './read-incidents.ts';
import { systemName } from '../../../contract/wording.ts';
import { isFinalStepStatus } from '../../../contract/run/final-status.ts';
import { lacksServer } from '../run/state/unrestored.ts';
import { requireResumable } from '../run/state/plan-version.ts';

export interface AdmissionRequest {
  incident: string;
  runbook: string;
  mode: Mode;
  outage_at?: string | undefined;
  by: string | null;
  despite?: string | undefined;
}
export interface AdmittedRun {
  outage_at: string;
  declared_at: string;
  incident: RunIncident;
  /** The incident description from an earlier run. */
  what?: string | undefined;
}

/** Returns true if the run has recovered its system. */
export function hasRecoveredSystem(run: RunState): boolean {
  return (run.restoredAt !== null || run.finished?.state === 'succeeded') && !lacksServer(run);
}

/** A server system is ready for the other systems of its host from then on. */
export const hasStartedServices = ({ order, aborted }: RunState): boolean =>
  aborted === null && order.some(({ plan, state }) => plan.block.at?.verb === 'start' && isFinalStepStatus(state));

/** From then on, a rebuild only waits for the cutover. */
export const hasHandedOver = ({ order, aborted }: RunState): boolean =>
  aborted === null && order.some(({ plan, state }) => plan.block.at?.verb === 'hand-over' && state === 'succeeded');

/** Returns the runbooks that a member still waits for. In a joint rehearsal, it waits for any result. */
export function listAwaited(incident: IncidentRecord, runbook: string, runs: readonly RunState[]): string[] {
  const { after = [] } = incident.members.find((member) => member.runbook.id === runbook) ?? {};
  const {
    is_joint_rehearsal: isJoint = false,
    before_cutover_of: early = [],
    starts_after: peers = [],
    server,
  } = incident.plans.get(runbook) ?? {};
  const isEnough = (run: RunState): boolean => {
    if ([server, ...peers].includes(run.created.system) && hasStartedServices(run)) return true;
    if (isJoint) return run.finished !== null || run.parked !== null;
    return hasRecoveredSystem(run) || (early.includes(run.created.system) && hasHandedOver(run));
  };
  const own = runs.filter(({ created }) => created.incident?.id === incident.id);
  // A rehearsal does not begin beside its peers, because it would take the blame if one of them stopped.
  const isPeer = (before: string): boolean =>
    !isJoint && incident.members.some((member) => member.runbook.id === before && peers.includes(member.system));
  return after
    .filter((before) => !isPeer(before))
    .filter((before) => !isJoint || incident.plans.get(before)?.failure == null)
    .filter((before) => !own.some((run) => run.created.runbook.id === before && isEnough(run)));
}

/**
 * @param runs All readable runs on this laptop.
 * @throws EngineError `refused` for a different mode, a runbook outside the incident or a second open run; `usage` for
 * a different incident start; `waiting` if a dependency is not recovered and no named user has accepted that.
 */
export function admitRun(
  journal: Pick<JournalReader, 'events'>,
  { incident: name, runbook, mode, outage_at, by, despite = '' }: AdmissionRequest,
  runs: readonly RunState[],
): AdmittedRun {
  const incident = requireOpenIncident(journal, name);
  const { id } = incident;
  refuseJoining(incident, { runbook, mode, outage_at }, runs);
  const member = incident.members.find((one) => one.runbook.id === runbook);
  if (member === undefined)
    throw new EngineError('refused', `${runbook} is not part of incident ${id}.`, {
      hint: `To add it, run: blackstart incident add ${id} ${runbook} --by NAME`,
    });
  // The conductor has told such a run what became of its dependencies.
  const lacking = incident.plans.get(runbook)?.is_joint_rehearsal === true ? [] : listAwaited(incident, runbook, runs);
  const reason = despite.trim();
  if (lacking.length > 0 && (reason === '' || by === null)) {
    const systems = lacking
      .map((before) => systemName(incident.members.find((one) => one.runbook.id === before)?.system ?? before))
      .join(' and ');
    throw new EngineError(
      'waiting',
      `${systemName(member.system)} depends on ${systems}, which ${lacking.length === 1 ? 'is' : 'are'} not recovered yet.`,
      {
        hint: 'Recover the dependencies first, or start anyway with --despite-dependencies REASON and your name. Both are recorded in the audit log.',
      },
    );
  }
  return {
    outage_at: incident.outage_at,
    declared_at: incident.declared_at,
    incident: { id, despite: lacking.length === 0 ? null : { by: by ?? '', reason, lacking } },
  };
}

/** @throws EngineError `refused` for a different mode or a second open run, `usage` for a different incident start. */
export function refuseJoining(
  incident: IncidentRecord,
  { runbook, mode, outage_at }: Pick<AdmissionRequest, 'runbook' | 'mode' | 'outage_at'>,
  runs: readonly RunState[],
): void {
  const { id } = incident;
  if (mode !== incident.mode)
    throw new EngineError(
      'refused',
      `Incident ${id} is ${incident.mode === 'live' ? 'live' : 'a rehearsal'}, so a ${mode} run cannot join it.`,
      { hint: 'All runs in an incident must use the same mode, live or rehearsal.' },
    );
  if (outage_at !== undefined) refuseOtherStart(incident, outage_at);
  const own = runs.filter(({ created }) => created.incident?.id === id);
  const open = own.find((run) => run.created.runbook.id === runbook && run.finished === null);
  if (open === undefined) return;
  requireResumable(open);
  throw new EngineError('refused', `This incident already has an open run of ${runbook}: ${open.id}.`, {
    hint: `To resume it, run: blackstart resume ${open.id}`,
  });
}

/** @throws EngineError `usage` */
export function refuseOtherStart(incident: IncidentRecord, outage_at: string): void {
  if (Date.parse(outage_at) !== Date.parse(incident.outage_at))
    throw new EngineError('usage', `All runs in this incident must use its start time, ${incident.outage_at}.`, {
      hint: 'Remove --incident-start.',
    });
}
