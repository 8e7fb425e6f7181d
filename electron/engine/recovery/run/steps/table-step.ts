/**
 * Executes a step with `for_each` or multiple actions. Rows run in order, and a retry resumes at the first unfinished
 * row.
 */
import { hasHealthActions, stageRequestOf, startsOver } from '../../../../contract/step.ts';
import { findSurvivors, killSurvivors } from '../../../base/tool/find-survivors.ts';
import { tableOf, withColumnNames } from '../../../runbooks/format/table-rows.ts';
import { findRunningAttempt, prepareProgram, recordIntent } from './program-step.ts';
import { selectPrograms, showStages } from './programs.ts';
import { restoreDuringSoftware } from './restore-during-software.ts';
import { executeRestoreStep } from './restore-step.ts';
import { restoreEvents, withStagingFolder } from './open-step-backup.ts';
import { RowRunner } from './row-runner.ts';
import { type RowStep, rowStepsOf } from './row-steps.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { storeAssertions } from './step-result.ts';
import { ConnectionLost } from './ssh-problems.ts';
import { isTransferring } from '../rules/interrupted-transfer.ts';
import { requireStep } from '../state/state.ts';
import { isJointSecretMissing, RestoreHeld } from './swap-gate.ts';
import type { HealthRow } from '../../../../contract/health-results.ts';
import { pluralize, toSentence } from '../../../../contract/wording.ts';
import type { ResultData } from '../rules/common-events.ts';
import { recordHealth } from './record-health.ts';

export async function executeTableStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { retrying, survivors, plan } = execution.step;
  // Only a transfer is repeated while processes of it remain, and their input has been cut off.
  if (retrying !== null && survivors.length > 0)
    await killSurvivors(() => findSurvivors({ processes: [], marker: `${context.id}/${plan.path}/` }));
  const copy = findRunningAttempt(context, plan.path);
  if (copy !== null) return context.record(() => [copy]);
  if (retrying === null && (await isJointSecretMissing(context, execution.step))) return;
  return withStagingFolder(context, execution.step, (folder) => executeRows(context, execution, folder));
}

/** The pod is created before the backup is verified, and would keep the application from mounting its unchanged claim. */
async function removeClaimPod(runner: RowRunner, rows: readonly RowStep[]): Promise<void> {
  const step = requireStep(runner.context.runState, runner.execution.step.plan.path);
  const isMounted = rows.some(
    ({ key, action }) => action?.work?.call.do === 'mount-claim' && step.rowsDone.includes(key),
  );
  const removal = rows.at(-1);
  // If this fails too, the pod ends at its deadline, or with the next attempt.
  if (isMounted && removal !== undefined) await runner.run(removal).catch(() => null);
}

function runRows(runner: RowRunner, rows: readonly RowStep[], folder: string): ReturnType<typeof executeRestoreStep> {
  const { block } = runner.execution.step.plan;
  const request = stageRequestOf(block);
  if (request !== undefined) return executeRestoreStep(runner, request, rows, folder);
  return hasHealthActions(block) ? runHealthRows(runner, rows) : restoreDuringSoftware(runner, rows);
}

async function executeRows(context: RunContext, execution: StepExecution, folder: string): Promise<void> {
  const { step } = execution;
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
  const runner = new RowRunner(context, execution, attempt);
  for (const { name } of rows.filter(({ isDone }) => isDone))
    runner.results.push({ ok: true, title: name, expected: 'done', actual: 'done in an earlier attempt' });
  const data = await runRows(runner, open, folder).catch(async (thrown: unknown) => {
    if (thrown instanceof RestoreHeld) return thrown;
    const stored = await runner.output.finish();
    if (thrown instanceof ConnectionLost) thrown.output = stored;
    throw thrown;
  });
  const isUnchanged =
    data instanceof RestoreHeld || (!data.ok && isTransferring(requireStep(context.runState, step.plan.path)));
  if (isUnchanged) await removeClaimPod(runner, open);
  const output = await runner.output.finish();
  if (data instanceof RestoreHeld)
    return context.record(() => [{ type: 'step.held', data: { step: step.plan.path, reason: data.message, output } }]);
  const duration_ms = Math.max(0, Math.round(context.clock.uptime() - begun));
  await context.record(() => [
    { type: 'step.result', data: { ...data, output, duration_ms, ...storeAssertions(context, runner.results) } },
    ...(data.ok ? restoreEvents(context, step, runner.sent) : []),
  ]);
}

/** Runs the rows of a step with direct health checks. A check that fails does not keep the others from running. */
async function runHealthRows(runner: RowRunner, rows: readonly RowStep[]): Promise<ResultData> {
  const { context, execution } = runner;
  const results: HealthRow[] = [];
  const outcomes: ResultData[] = [];
  for (const own of Map.groupBy(rows, ({ action }) => action?.health_check?.index).values()) {
    const outcome = await runner.runAll(own);
    if (execution.signal.aborted) return outcome;
    outcomes.push(outcome);
    const title = own[0]?.action?.health_check?.title;
    if (title === undefined) continue;
    const name = runner.describe(title);
    const result = outcome.ok ? 'passed' : outcome.how === 'not-started' ? 'unknown' : 'failed';
    results.push({ check: name, name, origin: 'user', result, detail: outcome.reason ?? '' });
  }
  await recordHealth(context, execution.step.plan.path, { rows: results });
  const [failure, ...others] = outcomes.filter(({ ok }) => !ok);
  if (failure === undefined) return outcomes.reduce((_earlier, later) => later);
  if (others.length === 0) return failure;
  const more = pluralize(others.length, 'more check has', 'more checks have');
  return { ...failure, reason: `${toSentence(failure.reason ?? '')} ${more} failed.` };
}
