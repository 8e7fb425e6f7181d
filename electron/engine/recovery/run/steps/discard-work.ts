/** After an abort, stops the restores that continue on their targets, and removes what they have staged. */
import { stageRequestOf } from '../../../../contract/step.ts';
import { discardWork } from '../../../backups/target-restore/target-commands.ts';
import { DISCARDED_FOLDER, listUnusedWork } from '../rules/unused-work.ts';
import { isTransferring, OPENED_ROW, readsData } from '../rules/interrupted-transfer.ts';
import { findTargetCheck } from '../rules/target-premises.ts';
import type { StepState } from '../state/state.ts';
import { RowRunner } from './row-runner.ts';
import { commandRow, rowStepsOf } from './row-steps.ts';
import type { RunContext } from './run-context.ts';
import { withScript } from './step-receiver.ts';
import { findBreach } from './verify-target.ts';

/** A target that is gone must not hold up the abort. */
const PATIENCE_MS = 60_000;

/** The run keeps its warning about a folder that could not be removed. */
export async function discardUnusedWork(context: RunContext): Promise<void> {
  const { runState } = context;
  const signal = AbortSignal.timeout(PATIENCE_MS);
  for (const { step, folder } of listUnusedWork(runState))
    if (await ownsTarget(context, step, signal)) await discard(context, step, folder, signal).catch(() => null);
  const interrupted = runState.order.filter((step) => step.rowsDone.includes(OPENED_ROW) && isTransferring(step));
  for (const step of interrupted)
    if (await ownsTarget(context, step, signal)) await removeStaging(context, step, signal);
}

/** A run that has taken the target over uses the same folders. */
async function ownsTarget(context: RunContext, step: StepState, signal: AbortSignal): Promise<boolean> {
  const check = findTargetCheck(context.runState, step);
  const breach = check === undefined ? null : await findBreach(context, { step, signal }, check).catch(() => 'unknown');
  return breach === null && !signal.aborted;
}

async function discard(context: RunContext, step: StepState, folder: string, signal: AbortSignal): Promise<void> {
  const { shell, prefix } = stageRequestOf(step.plan.block) ?? {};
  if (shell === undefined) return;
  const command = discardWork(folder);
  const runner = new RowRunner(context, { step, signal }, Math.max(1, step.attempts));
  const { ok } = await runner.run(commandRow(step, command.title, withScript(shell, command)));
  await runner.output.finish();
  if (ok) await runner.recordCaptures(command.title, { [`${prefix}_${DISCARDED_FOLDER}`]: folder });
}

async function removeStaging(context: RunContext, step: StepState, signal: AbortSignal): Promise<void> {
  const request = stageRequestOf(step.plan.block);
  const rows = rowStepsOf(step, context.templateVariables(step.plan.scope));
  const loading = request && rows.find(({ action }) => readsData(action, request));
  if (loading === undefined) return;
  const runner = new RowRunner(context, { step, signal }, step.attempts);
  await runner.cleanUp(loading);
  await runner.output.finish();
}
