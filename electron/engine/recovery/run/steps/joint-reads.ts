/** Lets the restore steps of a run share what they know about one backup. */
import { nullIfRefused } from '../../../../contract/errors.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { JointRead } from '../../../backups/core/joint-read.ts';
import { willRestore } from '../rules/joint-restores.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { fillOrder } from './fill-order.ts';
import type { RunContext } from './run-context.ts';

interface SharedRead {
  read: JointRead;
  /** The attempt in which each step has used it, in their order. */
  users: Map<string, number>;
}

const OF_RUN = new WeakMap<RunContext, Map<string, SharedRead>>();

function backupOf({ plan }: StepState): string | undefined {
  const request = stageRequestOf(plan.block);
  return request && `${plan.scope} ${request.name}`;
}

/** A retry starts afresh, for itself and the later steps, because the operator may have repaired the backup. */
export function jointReadOf(context: RunContext, step: StepState, attempt: number): JointRead {
  const reads = OF_RUN.get(context) ?? new Map<string, SharedRead>();
  OF_RUN.set(context, reads);
  const backup = backupOf(step) ?? '';
  const known = reads.get(backup);
  const isCurrent = known !== undefined && (attempt === 1 || isOfSameRetry(context, step, known));
  const shared = isCurrent ? known : { read: new JointRead(), users: new Map() };
  reads.set(backup, shared);
  shared.users.set(step.plan.path, attempt);
  return shared.read;
}

/** A lost link interrupts all folders at once, and their retries must not each list the repository. */
function isOfSameRetry({ runState }: RunContext, { plan }: StepState, { users }: SharedRead): boolean {
  const [[path, attempt] = [plan.path, 0]] = users;
  const first = requireStep(runState, path);
  return attempt > 1 && first.state === 'running' && first.attempts === attempt && !users.has(plan.path);
}

/**
 * Returns the requests of the other steps that will restore the same restore point on the same host.
 * @param hostOf Names the host of a step.
 */
export function listNeighbourRequests(
  context: RunContext,
  step: StepState,
  hostOf: (step: StepState) => string | null,
): StageRequest[] {
  const { runState } = context;
  const sourceOf = (one: StepState): string => {
    const { copy, time, before } = stageRequestOf(one.plan.block) ?? {};
    return JSON.stringify([backupOf(one), hostOf(one), copy, time, before]);
  };
  const neighbours = runState.order.filter(
    (other) => other.plan.path !== step.plan.path && willRestore(runState, other) && sourceOf(other) === sourceOf(step),
  );
  return neighbours.flatMap((other) => {
    const written = stageRequestOf(other.plan.block);
    return (written && nullIfRefused(() => fillOrder(context, other, { ...written, new_ids: undefined }))) ?? [];
  });
}
