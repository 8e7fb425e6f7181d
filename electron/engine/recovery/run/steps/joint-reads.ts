/** Lets the restore steps of a run share what they read from one backup. */
import { nullIfRefused } from '../../../../contract/errors.ts';
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { JointRead } from '../../../backups/core/joint-read.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';

const OF_RUN = new WeakMap<RunContext, Map<string, JointRead>>();

function backupOf({ plan }: StepState): string | undefined {
  const request = stageRequestOf(plan.block);
  return request && `${plan.scope} ${request.name}`;
}

function listOpen(context: RunContext, backup: string): string[] {
  const open = context.runState.order.filter((step) => !isStepOver(step) && backupOf(step) === backup);
  return open.flatMap(({ plan }) => {
    const only = stageRequestOf(plan.block)?.backup.only;
    const names = context.templateVariables(plan.scope);
    return (only && nullIfRefused(() => fillWithVariables(only, names, 'text'))) || [];
  });
}

/** A retry starts afresh, for itself and the later steps, because the operator may have repaired the backup. */
export function jointReadOf(context: RunContext, step: StepState, attempt: number): JointRead {
  const reads = OF_RUN.get(context) ?? new Map<string, JointRead>();
  OF_RUN.set(context, reads);
  const backup = backupOf(step) ?? '';
  if (attempt > 1) reads.delete(backup);
  const read = reads.get(backup) ?? new JointRead(() => listOpen(context, backup));
  reads.set(backup, read);
  return read;
}
