/** Lets the restore steps of a run share what they know about one backup. */
import { nullIfRefused } from '../../../../contract/errors.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { JointRead } from '../../../backups/core/joint-read.ts';
import { willRestore } from '../rules/joint-restores.ts';
import type { StepState } from '../state/state.ts';
import { fillOrder } from './fill-order.ts';
import type { RunContext } from './run-context.ts';

const OF_RUN = new WeakMap<RunContext, Map<string, JointRead>>();

function backupOf({ plan }: StepState): string | undefined {
  const request = stageRequestOf(plan.block);
  return request && `${plan.scope} ${request.name}`;
}

/** A retry starts afresh, for itself and the later steps, because the operator may have repaired the backup. */
export function jointReadOf(context: RunContext, step: StepState, attempt: number): JointRead {
  const reads = OF_RUN.get(context) ?? new Map<string, JointRead>();
  OF_RUN.set(context, reads);
  const backup = backupOf(step) ?? '';
  if (attempt > 1) reads.delete(backup);
  const read = reads.get(backup) ?? new JointRead();
  reads.set(backup, read);
  return read;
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
