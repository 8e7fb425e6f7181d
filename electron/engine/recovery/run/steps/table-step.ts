/**
 * Executes a step with `for_each` or multiple actions. Rows run in order, and a retry resumes at the first unfinished
 * row.
 */
import type { AssertionResult } from '../../../../contract/assertion.ts';
import { startsOver, type StepAction } from '../../../../contract/step.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { tableOf, withColumnNames } from '../../../runbooks/format/table-rows.ts';
import type { OutputSink } from '../../../base/tool/tool.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { fillForDisplay } from '../rules/template-variables.ts';
import {
  type Attempt,
  findRunningAttempt,
  judgeProgram,
  prepareProgram,
  recordIntent,
  runPreparedProgram,
} from './program-step.ts';
import { selectPrograms, showStages } from './programs.ts';
import { executeTaskAction, judgeHealthCommand } from './rebuild-task.ts';
import { executeStageAction, restoreEvents, withoutRows, withStagingFolder } from './restore-step.ts';
import { isLeftOut, type RowStep, rowStepsOf } from './row-steps.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput, storeOutput } from './run-helper.ts';
import { describeFailures, storeAssertions } from './step-result.ts';
import { ConnectionLost } from './ssh-problems.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';

const CLEAN_UP = 'Remove the incomplete data';
const CLEAN_UP_MS = 60_000;

export function underRowName(name: string, results: readonly AssertionResult[]): AssertionResult[] {
  return results.map((result) => ({
    ...result,
    title: result.title === undefined ? name : `${name}: ${result.title}`,
  }));
}

/** The concatenated output of all rows. */
interface TableOutput {
  sink: OutputSink;
  size: number;
}

export async function executeTableStep(context: RunContext, execution: StepExecution): Promise<void> {
  const copy = findRunningAttempt(context, execution.step.plan.path);
  if (copy !== null) return context.record(() => [copy]);
  return withStagingFolder(context, execution.step, (folder) => executeRows(context, execution, folder));
}

async function executeRows(context: RunContext, execution: StepExecution, folder: string): Promise<void> {
  const { step, signal } = execution;
  // A restore or rebuild step starts over, because its staged data is gone and the target may have changed.
  const rowsDone = startsOver(step.plan.block) ? [] : step.rowsDone;
  const rows = rowStepsOf({ ...step, rowsDone }, context.templateVariables(step.plan.scope));
  const open = rows.filter(({ isDone }) => !isDone);
  // Prepare all table rows up front, so that an error in the last row surfaces before anything changes. Actions are
  // prepared one at a time, because they may depend on earlier results.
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
      if (isLeftOut(row, context.templateVariables(step.plan.scope))) continue;
      if (signal.aborted)
        data = { ...data, ok: false, how: 'killed', reason: `The step was stopped before ${row.name}.` };
      else
        data = await executeRow(context, { ...execution, step: row.step }, row, { attempt, output, results, folder });
      if (data.ok) continue;
      const outcome = await cleanUp(context, row, { attempt, output, results: [], folder });
      if (outcome !== null) data = { ...data, reason: `${toSentence(data.reason ?? '')} ${outcome}` };
      break;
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
    ...(data.ok ? restoreEvents(context, step) : []),
  ]);
}

interface TableAttempt {
  attempt: number;
  output: TableOutput;
  results: AssertionResult[];
  /** The staging folder, if the step stages a backup. */
  folder: string;
}

/**
 * Cleanup also runs after the step was stopped, so it has its own timeout.
 * @returns A sentence that describes what was removed or left behind.
 */
async function cleanUp(context: RunContext, row: RowStep, table: TableAttempt): Promise<string | null> {
  const { plan } = row.step;
  const { run, left } = row.action?.on_failure ?? {};
  if (left === undefined || plan.block.kind !== 'run') return null;
  const advice = context.redactor().text(fillForDisplay(left, context.templateVariables(plan.scope)));
  if (run === undefined) return advice;
  const none = { pipe: undefined, stdin: undefined, verify: undefined, capture: undefined, wait_until: undefined };
  const step = { ...row.step, plan: { ...plan, block: { ...plan.block, ...none, run } } };
  const removal = { key: CLEAN_UP, name: CLEAN_UP, isDone: false, step, action: undefined };
  const isRemoved = await executeRow(context, { step, signal: AbortSignal.timeout(CLEAN_UP_MS) }, removal, table).then(
    ({ ok }) => ok,
    () => false,
  );
  return isRemoved ? 'The incomplete data was removed.' : advice;
}

async function executeRow(
  context: RunContext,
  execution: StepExecution,
  row: RowStep,
  table: TableAttempt,
): Promise<ResultData> {
  const { attempt, output, results, folder } = table;
  const about = { step: execution.step.plan.path, attempt, row: row.key };
  const store = (value: unknown) => context.journal.blobs.put(Buffer.from(JSON.stringify(value)));
  const prepared = prepareProgram(context, execution);
  try {
    await context.record(
      () => [{ type: 'step.row-intent', data: { ...about, commands: store(prepared.shown) } }],
      execution.signal,
    );
    const print = (text: string): void => printInto(output, context, about.step, text);
    print(`${output.size === 0 ? '' : '\n'}── ${row.name}\n`);
    const { stage, task, hides_rows: hides } = row.action ?? {};
    const tried = { number: attempt, prepared };
    const own = stage && (await executeStageAction(context, execution, stage, { attempt, folder, print }));
    const data = own ?? (task && (await executeTaskAction(context, execution, task, { attempt: tried, print })));
    const perform = onlyVerifies(row.action) ? verifyRow : runRow;
    const judged =
      data === undefined ? await perform(context, execution, tried, { output, hides }) : { data, results: [] };
    results.push(...underRowName(row.name, judged.results));
    if (!judged.data.ok)
      return { ...judged.data, reason: `${row.name}: ${judged.data.reason ?? 'The command failed.'}` };
    const { captures } = judged.data;
    const found = Object.keys(captures).length === 0 ? {} : { captures };
    await context.record(() => [
      { type: 'step.row-done', data: { ...about, assertions: store(judged.results), ...found } },
    ]);
    return judged.data;
  } finally {
    prepared.files.remove();
  }
}

const onlyVerifies = (action?: StepAction): boolean =>
  action !== undefined && (action.run ?? action.pipe ?? action.wait_until) === undefined;

async function verifyRow(
  context: RunContext,
  { step, signal }: StepExecution,
  { number: attempt }: Attempt,
): Promise<{ data: ResultData; results: AssertionResult[] }> {
  const results = await verifyWithoutOutput(context, step, step.plan.block.verify ?? [], { attempt, signal });
  const reason = describeFailures(results);
  return { results, data: { ...emptyResult(step, attempt, 'work'), ok: reason === null, reason } };
}

function printInto(output: TableOutput, context: RunContext, step: string, text: string): void {
  const bytes = Buffer.from(context.redactor().text(text));
  context.publishOutput(step, output.size, bytes);
  output.size += bytes.length;
  output.sink.write(bytes);
}

async function runRow(
  context: RunContext,
  execution: StepExecution,
  tried: Attempt,
  { output, hides }: { output: TableOutput; hides: StepAction['hides_rows'] },
): ReturnType<typeof judgeProgram> {
  if (hides !== undefined) {
    const hidden = { sink: discardOutput(), isUnpublished: true };
    const outcome = withoutRows(await runPreparedProgram(context, execution, tried, hidden), hides);
    if (!outcome.ok) printInto(output, context, execution.step.plan.path, outcome.stderr.text);
    return judgeProgram(context, execution, tried, outcome);
  }
  const sink: OutputSink = {
    ...discardOutput(), // Keep the step's output open when a row ends.
    ready: () => output.sink.ready(),
    write: (bytes) => {
      output.size += bytes.length;
      output.sink.write(bytes);
    },
  };
  const outcome = await runPreparedProgram(context, execution, tried, { sink, offset: output.size });
  const { block, path } = execution.step.plan;
  if (block.at?.verb !== 'health-check') return judgeProgram(context, execution, tried, outcome);
  const print = (text: string): void => printInto(output, context, path, text);
  return judgeHealthCommand(context, execution, outcome, { attempt: tried, print });
}
