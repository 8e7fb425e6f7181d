/**
 * Inspects a step interrupted by a crash: whether its command has exited, how far it got and whether its assertions
 * pass.
 */
import { describeError } from '../../../../contract/errors.ts';
import type { StepState } from '../state/state.ts';
import { actionsOf, stageRequestOf } from '../../../../contract/step.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { HAS_PROCESS_TABLE } from '../../../base/tool/process-table.ts';
import { hasSshTarget } from '../../../base/tool/ssh/ssh-stage.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { describeResumable, isTransferring, OPENED_ROW, readsData } from '../rules/interrupted-transfer.ts';
import { listStagingActions } from '../rules/joint-restores.ts';
import type { TemplateVariables } from '../rules/template-variables.ts';
import { separateAssertions } from './evaluate-assertions.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { findAssertionSecrets } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { describeFailures } from './step-result.ts';
import { isLeftOut, type RowStep, rowStepsOf } from './row-steps.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

interface Inspection {
  holds: boolean | null;
  words: string;
  is_safe_to_retry?: boolean;
}

export async function inspectInterruptedStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const found = await look(context, execution).catch((thrown: unknown) => ({
    holds: null,
    words: `The checks could not run: ${describeError(thrown)}`,
  }));
  // The operator may have resolved the step in the meantime.
  if (step.state !== 'unknown' || signal.aborted) return;
  const isRemote = commandLinesOf(step.plan.block).some(({ argv }) => hasSshTarget(argv));
  const ended = isRemote ? 'No local process is still running.' : 'The command has exited.';
  // Without a process table, we cannot tell whether the command has exited. The step's reason already explains this.
  const words = context
    .redactor()
    .text(HAS_PROCESS_TABLE ? `${ended} ${found.words}` : found.words)
    .slice(0, 1500);
  await context.record(() => [{ type: 'step.looked', data: { ...found, step: step.plan.path, words } }]);
}

async function look(context: RunContext, { step, signal }: StepExecution): Promise<Inspection> {
  const { block } = step.plan;
  if (actionsOf(block).length > 0 || 'for_each' in block) return inspectProgress(context, step);
  const { judgeable, open } = separateAssertions(context, { ...step, byHand: '' });
  if (judgeable.length === 0) return { holds: null, words: 'The step has no check that can confirm its result.' };
  for (const name of findAssertionSecrets(block))
    if ((await fetchFromSources(context, step, name)) === null)
      return { holds: null, words: `The checks require the secret ${name}, which must be entered manually.` };
  const results = await verifyWithoutOutput(context, step, judgeable, { attempt: step.attempts, signal });
  const failed = describeFailures(results);
  if (failed !== null) return { holds: false, words: `A check failed. ${toSentence(failed)}` };
  const passed = results.map(({ title, expected, actual }) => `${title ?? expected} (${actual})`).join('; ');
  const rest = open.length === 0 ? '' : ' The output was lost and was not checked.';
  return {
    holds: true,
    words: `${results.length === 1 ? 'The check passed' : 'The checks passed'}: ${passed}.${rest}`,
  };
}

/** The action that receives a backup during its read is never marked as done, and may have no successor before the swap. */
function listRemainingRows(step: StepState, names: TemplateVariables): RowStep[] {
  const rows = rowStepsOf(step, names);
  const hasReadBackup = rows.some(({ action, isDone }) => action?.stage !== undefined && isDone);
  if (!hasReadBackup) return rows.filter(({ isDone }) => !isDone);
  const request = stageRequestOf(step.plan.block);
  const hasReceived = (row: RowStep): boolean =>
    request !== undefined &&
    step.rowsDone.includes(OPENED_ROW) &&
    readsData(row.action, request) &&
    !isLeftOut(row, names);
  const lastDone = rows.findLastIndex(({ isDone }) => isDone);
  return rows.slice(Math.max(lastDone, rows.findIndex(hasReceived)) + 1);
}

/** Live data is only known to be unchanged while the step stages its backup. */
function inspectProgress(context: RunContext, step: StepState): Inspection {
  const names = context.templateVariables(step.plan.scope);
  const [next, ...later] = listRemainingRows(step, names).filter((row) => !isLeftOut(row, names));
  if (next === undefined)
    return { holds: null, words: 'All parts of the step completed, but its result was not recorded.' };
  const order = stageRequestOf(step.plan.block);
  const isUntouched = isTransferring(step) || listStagingActions(step).some(({ title }) => title === next.key);
  const advice = isUntouched ? ' Live data was not modified, so it is safe to retry.' : '';
  const isStreaming = order !== undefined && next.action?.stage !== undefined && step.rowsDone.includes(OPENED_ROW);
  const action = isStreaming ? actionsOf(step.plan.block).find((one) => readsData(one, order)) : next.action;
  const left = describeResumable(step) ?? action?.on_failure?.left;
  return {
    holds: later.length > 0 ? false : null,
    words: `The step was interrupted at “${next.name}”.${advice}${left === undefined ? '' : ` ${fillForDisplay(left, names)}`}`,
    is_safe_to_retry: isUntouched,
  };
}
