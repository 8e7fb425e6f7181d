/** A step with `for_each` or with several actions: its rows run in order, and another attempt goes on with the first row that is not done. */
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { StepState } from '../../../../contract/run/state.ts';
import { rowsOf, tableOf, withColumnNames } from '../../../runbooks/format/table-rows.ts';
import type { OutputSink } from '../../../base/tool/tool.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { fillForDisplay, type TemplateVariables } from '../rules/template-variables.ts';
import { findRunningCopy, judgeProgram, prepareProgram, recordIntent, runPreparedProgram } from './program-step.ts';
import { selectPrograms, showStages } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput, storeOutput } from './run-helper.ts';
import { storeAssertions } from './step-result.ts';
import { ConnectionLost } from './ssh-problems.ts';

export interface RowStep {
  /** What the record calls the row; `name` is the same with its values filled in. */
  key: string;
  name: string;
  isDone: boolean;
  step: StepState;
}

export function rowStepsOf(step: StepState, names: TemplateVariables): RowStep[] {
  return rowsOf(step.plan.block).map(({ name, block }) => ({
    key: name,
    name: fillForDisplay(name, names),
    isDone: step.rowsDone.includes(name),
    step: { ...step, plan: { ...step.plan, block } },
  }));
}

export function underRowName(name: string, results: readonly AssertionResult[]): AssertionResult[] {
  return results.map((result) => ({
    ...result,
    title: result.title === undefined ? name : `${name}: ${result.title}`,
  }));
}

/** The output of all rows, one after the other. */
interface TableOutput {
  sink: OutputSink;
  size: number;
}

export async function executeTableStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const copy = findRunningCopy(context, step.plan.path);
  if (copy !== null) return context.record(() => [copy]);
  const rows = rowStepsOf(step, context.templateVariables(step.plan.scope));
  const open = rows.filter(({ isDone }) => !isDone);
  // A mistake in the last row of a table shows before the first has changed anything. An action may need what an earlier one finds.
  const isTable = tableOf(step.plan.block).length > 0;
  const [first] = (isTable ? open : open.slice(0, 1)).map((row) => {
    const prepared = prepareProgram(context, { ...execution, step: row.step });
    prepared.files.remove();
    return prepared;
  });
  const attempt = step.attempts + 1;
  const ofAllRows = selectPrograms(context.runState, step).stages.map((argv) => argv.map(withColumnNames));
  await recordIntent(context, execution, {
    ...first,
    attempt,
    purpose: 'work',
    shown: showStages(context, step, ofAllRows),
    ...(isTable ? {} : { what: open.map(({ name }) => context.redactor().text(name)).join(', ') }),
  });
  const begun = context.clock.uptime();
  const output: TableOutput = { sink: storeOutput(context, step.plan.path), size: 0 };
  const results: AssertionResult[] = rows
    .filter(({ isDone }) => isDone)
    .map(({ name }) => ({ ok: true, title: name, expected: 'done', actual: 'done in an earlier attempt' }));
  let data = emptyResult(step, attempt, 'work');
  try {
    for (const row of open) {
      if (signal.aborted) data = { ...data, ok: false, how: 'killed', reason: `It was stopped before ${row.name}.` };
      else data = await executeRow(context, { ...execution, step: row.step }, row, { attempt, output, results });
      if (!data.ok) break;
    }
  } catch (thrown) {
    const stored = await output.sink.finish();
    if (thrown instanceof ConnectionLost) thrown.output = stored;
    throw thrown;
  }
  data.output = await output.sink.finish();
  const duration_ms = Math.max(0, Math.round(context.clock.uptime() - begun));
  await context.record(() => [
    { type: 'step.result', data: { ...data, duration_ms, ...storeAssertions(context, results) } },
  ]);
}

async function executeRow(
  context: RunContext,
  execution: StepExecution,
  { key, name }: RowStep,
  { attempt, output, results }: { attempt: number; output: TableOutput; results: AssertionResult[] },
): Promise<ResultData> {
  const row = { step: execution.step.plan.path, attempt, row: key };
  const store = (value: unknown) => context.journal.blobs.put(Buffer.from(JSON.stringify(value)));
  const prepared = prepareProgram(context, execution);
  try {
    await context.record(
      () => [{ type: 'step.row-intent', data: { ...row, commands: store(prepared.shown) } }],
      execution.signal,
    );
    const sink: OutputSink = {
      ...discardOutput(), // the end of a row does not close the output of the step
      ready: () => output.sink.ready(),
      write: (bytes) => {
        output.size += bytes.length;
        output.sink.write(bytes);
      },
    };
    const heading = Buffer.from(`${output.size === 0 ? '' : '\n'}── ${context.redactor().text(name)}\n`);
    context.publishOutput(row.step, output.size, heading);
    sink.write(heading);
    const tried = { number: attempt, prepared };
    const outcome = await runPreparedProgram(context, execution, tried, { sink, offset: output.size });
    const judged = await judgeProgram(context, execution, tried, outcome);
    results.push(...underRowName(name, judged.results));
    if (!judged.data.ok) return { ...judged.data, reason: `${name}: ${judged.data.reason ?? 'It failed.'}` };
    const { captures } = judged.data;
    const found = Object.keys(captures).length === 0 ? {} : { captures };
    await context.record(() => [
      { type: 'step.row-done', data: { ...row, assertions: store(judged.results), ...found } },
    ]);
    return judged.data;
  } finally {
    prepared.files.remove();
  }
}
