/**
 * Inspects a step interrupted by a crash: whether its command has exited, how far it got and whether its assertions
 * pass.
 */
import { describeError } from '../../../../contract/errors.ts';
import type { StepState } from '../../../../contract/run/state.ts';
import { actionsOf, stageOrderOf } from '../../../../contract/step.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { HAS_PROCESS_TABLE } from '../../../base/tool/process-table.ts';
import { goesToSshPlace } from '../../../base/tool/ssh/ssh-stage.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { fillForDisplay } from '../rules/template-variables.ts';
import { separateAssertions } from './evaluate-assertions.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { findAssertionSecrets } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { describeFailures } from './step-result.ts';
import { isLeftOut, rowStepsOf } from './table-step.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';

interface Look {
  holds: boolean | null;
  words: string;
  is_safe_to_retry?: boolean;
}

export async function lookAtInterrupted(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const found = await look(context, execution).catch((thrown: unknown) => ({
    holds: null,
    words: `Its checks could not run: ${describeError(thrown)}`,
  }));
  // The operator may have resolved the step in the meantime.
  if (step.state !== 'unknown' || signal.aborted) return;
  const isRemote = commandLinesOf(step.plan.block).some(({ argv }) => goesToSshPlace(argv));
  const ended = isRemote ? 'Nothing of it runs on this laptop any more.' : 'The program has ended.';
  // Without a process table, we cannot tell whether the command has exited. The step's reason already explains this.
  const words = context
    .redactor()
    .text(HAS_PROCESS_TABLE ? `${ended} ${found.words}` : found.words)
    .slice(0, 1500);
  await context.record(() => [{ type: 'step.looked', data: { ...found, step: step.plan.path, words } }]);
}

async function look(context: RunContext, { step, signal }: StepExecution): Promise<Look> {
  const { block } = step.plan;
  if (actionsOf(block).length > 0 || 'for_each' in block) return howFar(context, step);
  const { judgeable, open } = separateAssertions(context, { ...step, byHand: '' });
  if (judgeable.length === 0) return { holds: null, words: 'The step has no check that could tell whether it worked.' };
  for (const name of findAssertionSecrets(block))
    if ((await fetchFromSources(context, step, name)) === null)
      return { holds: null, words: `Its checks need the secret ${name}, which only a person can give.` };
  const results = await verifyWithoutOutput(context, step, judgeable, { attempt: step.attempts, signal });
  const failed = describeFailures(results);
  if (failed !== null) return { holds: false, words: `Its check fails. ${toSentence(failed)}` };
  const passed = results.map(({ title, expected, actual }) => `${title ?? expected} (${actual})`).join('; ');
  const rest = open.length === 0 ? '' : ' What it printed is lost, and was not checked.';
  return { holds: true, words: `${results.length === 1 ? 'Its check passes' : 'Its checks pass'}: ${passed}.${rest}` };
}

/** The last action of a restore swaps in the restored data, so live data is unchanged until then. */
function howFar(context: RunContext, step: StepState): Look {
  const names = context.templateVariables(step.plan.scope);
  const [next, ...later] = rowStepsOf(step, names).filter((row) => !row.isDone && !isLeftOut(row, names));
  if (next === undefined) return { holds: null, words: 'All its parts were done, but its end was not recorded.' };
  const order = stageOrderOf(step.plan.block);
  const isUntouched = order !== undefined && order.into !== 'mysql' && order.all_databases !== true && later.length > 0;
  const advice = isUntouched ? ' What is in use was not touched, so it is safe to try again.' : '';
  const left = next.action?.on_failure?.left;
  return {
    holds: later.length > 0 ? false : null,
    words: `It had come as far as “${next.name}”.${advice}${left === undefined ? '' : ` ${fillForDisplay(left, names)}`}`,
    is_safe_to_retry: isUntouched,
  };
}
