/** Tells whether a run refreshes its system's standby or fails over to it, and which of its steps that holds. */
import { hash } from 'node:crypto';
import type { OfferedRestorePoint } from '../../../../../contract/restore-points.ts';
import type { StageRequest } from '../../../../../contract/stage-request.ts';
import {
  type HeldStep,
  STANDBY,
  STANDBY_DATA,
  STANDBY_DATA_IN_SANDBOX,
  type StandbyState,
} from '../../../../../contract/standby.ts';
import { isRebuild, stageRequestOf } from '../../../../../contract/step.ts';
import { targetsStandby } from '../../../../runbooks/system-file/standby-of.ts';
import type { StepState } from '../../state/state.ts';
import { fillOrder } from '../fill-order.ts';
import type { RunContext } from '../run-context.ts';
import type { StandbyRecords } from './standby-records.ts';

export interface StandbyOfRun {
  isRefresh: boolean;
  /** The system's folder, as the run's commands see it. */
  folder: string;
  /** The state that counts. */
  held: string;
  /** The state that a refresh builds. */
  next: string | null;
}

export function standbyOfRun(context: RunContext, { plan }: StepState): StandbyOfRun | undefined {
  const { mode, plan: run } = context.runState;
  const { runbook } = run.snapshot.root;
  const { system, scratch = {} } = runbook.front;
  const isRefresh = Object.values(scratch).some((spec) => spec.kind === 'host' && spec.is_standby === true);
  const isOnStandby = (): boolean =>
    mode === 'live' && targetsStandby(runbook.system?.definition, context.templateVariables('').values);
  if (plan.scope !== '' || runbook.system?.definition.rehearsal?.standby !== true || !isRebuild(runbook))
    return undefined;
  if (!isRefresh && !isOnStandby()) return undefined;
  const folder = `${isRefresh ? STANDBY_DATA_IN_SANDBOX : STANDBY_DATA}/${system}`;
  return { isRefresh, folder, held: `${folder}/current`, next: isRefresh ? `${folder}/next` : null };
}

export function recordsOf({ standbys }: RunContext): StandbyRecords {
  if (standbys === undefined) throw new Error('the run has no data folder');
  return standbys;
}

const STATES = new WeakMap<RunContext, StandbyState | null>();

/** @throws EngineError if the standby does not answer */
export async function readHeldState(context: RunContext): Promise<StandbyState | null> {
  const { runbook } = context.runState.plan.snapshot.root;
  if (!STATES.has(context))
    STATES.set(context, await recordsOf(context).readState(runbook, context.templateVariables('').values));
  return STATES.get(context) ?? null;
}

/** A refresh may have ended since it was read. */
export const forgetHeldState = (context: RunContext): void => void STATES.delete(context);

export const digestOfRequest = ({ name, into, backup, known_as: target }: StageRequest): string =>
  hash('sha256', JSON.stringify([name, into, backup.only ?? '', backup.database ?? '', target]));

/** Returns the step's request with its parameters filled in, also before the target is checked. */
export function requestOf(context: RunContext, step: StepState): StageRequest | undefined {
  const written = stageRequestOf(step.plan.block);
  return written && fillOrder(context, step, { ...written, was_occupied: undefined, new_ids: undefined });
}

/** Returns what the standby has for a step of a failover, if that is the restore point that the run has selected. */
export async function findHeldStep(
  context: RunContext,
  step: StepState,
): Promise<(HeldStep & { point: OfferedRestorePoint }) | null> {
  const request = standbyOfRun(context, step)?.isRefresh === false ? requestOf(context, step) : undefined;
  if (request === undefined) return null;
  const state = await readHeldState(context);
  const held = state?.steps[request.prefix];
  const point = state?.points[held?.slot ?? ''];
  if (held === undefined || point === undefined || held.request !== digestOfRequest(request)) return null;
  const chosen = context.runState.chosenCopies.get(held.slot);
  const isChosen =
    chosen?.name === point.name &&
    chosen.made_at === point.made_at &&
    chosen.revision === point.revision &&
    chosen.has_wal_archive !== true;
  return isChosen || request.copy === STANDBY ? { ...held, point } : null;
}
