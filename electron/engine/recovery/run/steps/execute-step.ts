/** Executes one effect of a step, from intent to result. Any exception fails the step with the error message. */
import { runForStep } from './confinement.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { AssertionResult, WaitUntil } from '../../../../contract/assertion.ts';
import { runbookOf } from '../state/plan.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { findFrozenRunbook } from '../rules/template-variables.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { valuesForCall } from '../rules/passed-values.ts';
import type { StepLaunch } from '../rules/next-actions.ts';
import type { PastedOutput } from '../../../../contract/run/events.ts';
import { normalizeLines } from '../../../base/files/decode-text.ts';
import { normalizeSpaces } from '../../../base/files/plain-characters.ts';
import type { CapturedText } from '../../../base/tool/tool.ts';
import { type StepExecution, type RunContext, processMarker } from './run-context.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import {
  separateAssertions,
  pollUntil,
  type PollResult,
  captureValues,
  failedAssertions,
  type CapturedValues,
} from './evaluate-assertions.ts';
import { writeSecretFiles } from '../../../audit-log/credentials/secret-file.ts';
import { fillArgv, findStepSecrets, findAssertionSecrets, showStages } from './programs.ts';
import { isSecretMissing } from './obtain-secrets.ts';
import { storeOutput } from './run-helper.ts';
import { executeCheckStep } from './check-step.ts';
import { executeSecretStep } from './secret-step.ts';
import { rowStepsOf, underRowName } from './row-steps.ts';
import { executeTableStep } from './table-step.ts';
import { executeServiceStep } from './service-step.ts';
import { findRunningAttempt, executeProgramStep, recordIntent } from './program-step.ts';
import {
  describeFailures,
  createResult,
  createJudgedResult,
  createFinalEvents,
  storeAssertions,
} from './step-result.ts';
import { verifyPinnedTargets } from './pin-targets.ts';
import { exclusiveName, hostWaitOf, requireKeysOfChecks, throwSshProblem } from './ssh-problems.ts';
import { inspectInterruptedStep } from './inspect-interrupted.ts';
import { recordKnownFindings } from './record-findings.ts';
import { findTargetCheck } from '../rules/target-premises.ts';
import { listPolicySecrets } from './target-policy.ts';
import { findProbeSecrets } from './step-probe.ts';

export async function executeStep(
  context: RunContext,
  execution: StepExecution,
  purpose: StepLaunch['purpose'],
): Promise<void> {
  if (purpose === 'look') return inspectInterruptedStep(context, execution);
  await verifyPinnedTargets(context, execution);
  const check = findTargetCheck(context.runState, execution.step);
  if (check !== undefined) {
    const { verifyTarget } = await import('./verify-target.ts');
    if (!(await verifyTarget(context, execution, check))) return;
  }
  switch (purpose) {
    case 'call':
      return executeCallStep(context, execution);
    case 'work':
      await requireKeysOfChecks(context, execution);
      await recordKnownFindings(context, execution.step);
      return executeByKind(context, execution);
    case 'verify':
      return verifyStep(context, execution);
    case 'undo':
      return undoStep(context, execution);
  }
}

async function executeByKind(context: RunContext, execution: StepExecution): Promise<void> {
  const { block, path } = execution.step.plan;
  switch (block.kind) {
    case 'run': {
      if (await isSecretMissing(context, execution.step)) return;
      if (await isSecretMissing(context, execution.step, findProbeSecrets(context.runState, execution.step))) return;
      if (await isSecretMissing(context, execution.step, listPolicySecrets(context, execution.step))) return;
      if (rowsOf(block).length > 0) return executeTableStep(context, execution);
      return block.background === undefined
        ? executeProgramStep(context, execution)
        : executeServiceStep(context, execution);
    }
    case 'secret':
      return executeSecretStep(context, execution);
    case 'check':
      return executeCheckStep(context, execution);
    case 'wait':
      return executeWaitStep(context, execution);
    case 'manual':
    case 'decide':
    case 'approve':
    case 'notify':
    case 'call':
      throw new Error(`${path} is a ${block.kind} step and has nothing to execute`);
    default:
      return block satisfies never;
  }
}

/** Resolves the call's parameters in the caller's scope and freezes them. The steps of the called runbook run next. */
async function executeCallStep(context: RunContext, { step }: StepExecution): Promise<void> {
  const { block, path, scope } = step.plan;
  if (block.kind !== 'call') throw new Error(`${path} is not a call step`);
  const called = runbookOf(context.runState.plan, path);
  const given = valuesForCall(context.runState, step, context.templateVariables(scope));
  const defaults = findFrozenRunbook(context.runState, path).params;
  const missing = Object.entries(called.front.params ?? {}).filter(
    ([name, param]) =>
      param.required === true && param.at_step !== true && given[name] === undefined && defaults[name] === undefined,
  );
  if (missing.length > 0)
    throw new EngineError('refused', `${called.front.id} requires ${missing.map(([name]) => name).join(', ')}.`, {
      hint: `Add the missing values to the params field of step ${path}.`,
    });
  await context.record(() => [{ type: 'step.called', data: { step: path, params: { ...defaults, ...given } } }]);
}

/** Executes a `wait` step, which waits for a fixed duration or a condition. */
async function executeWaitStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const { block } = step.plan;
  if (block.kind !== 'wait') return;
  if (await isSecretMissing(context, execution.step)) return;
  const attempt = step.attempts + 1;
  const what = block.for === undefined ? 'waits for a condition' : `waits ${block.for}`;
  const shown = showStages(context, step, block.wait_until === undefined ? [] : [block.wait_until.run]);
  await recordIntent(context, execution, { attempt, purpose: 'work', shown, what });
  const begun = context.clock.uptime();
  if (block.for !== undefined) await context.clock.sleep(durationSeconds(block.for) * 1000, signal);
  const waited =
    block.wait_until === undefined || signal.aborted
      ? null
      : await pollWithSecrets(context, execution, block.wait_until, attempt);
  const results: AssertionResult[] = [...(waited?.results ?? [])];
  if (waited === null || waited.ok)
    results.push(...(await verifyWithoutOutput(context, step, block.verify ?? [], { attempt, signal })));
  const reason = signal.aborted
    ? 'The step was stopped.'
    : ((waited !== null && !waited.ok ? waited.reason : null) ?? describeFailures(results));
  const tookMs = context.clock.uptime() - begun;
  await context.record(() => [
    { type: 'step.result', data: createJudgedResult(context, execution, 'work', { attempt, results, reason, tookMs }) },
  ]);
}

/** Secret files exist only while polling. */
async function pollWithSecrets(
  context: RunContext,
  { step, signal }: StepExecution,
  wait: WaitUntil,
  attempt: number,
): Promise<PollResult> {
  const files = writeSecretFiles(context, findStepSecrets(step.plan.block, []));
  try {
    return await pollUntil(context, step, wait, {
      env: context.toolEnvironment(step.plan.scope),
      cwd: context.runDir,
      files: files.paths,
      attempt,
      signal,
    });
  } finally {
    files.remove();
  }
}

/** Evaluates the assertions in the step's environment after the step was done manually. */
async function verifyStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const { block } = step.plan;
  const { judgeable, open } = separateAssertions(context, step);
  if (await isSecretMissing(context, step, judgeable.length === 0 ? [] : findAssertionSecrets(block))) return;
  const attempt = Math.max(1, step.attempts);
  await recordIntent(context, execution, { attempt, purpose: 'verify', shown: [], what: 'verifies the result' });
  if (step.pasted !== null) return verifyPastedOutput(context, execution, step.pasted, attempt);
  const begun = context.clock.uptime();
  const rows = rowStepsOf(step, context.templateVariables(step.plan.scope));
  const results = rows.length === 0 ? await verifyWithoutOutput(context, step, judgeable, { attempt, signal }) : [];
  for (const row of rows) {
    const ofRow = separateAssertions(context, row.step).judgeable;
    results.push(...underRowName(row.name, await verifyWithoutOutput(context, row.step, ofRow, { attempt, signal })));
  }
  const tookMs = context.clock.uptime() - begun;
  const reason = signal.aborted ? 'The step was stopped.' : describeFailures(results);
  const data = createJudgedResult(context, execution, 'verify', { attempt, results, reason, tookMs });
  await context.record(() => [
    { type: 'step.result', data: { ...data, ...(open.length === 0 ? {} : { unjudged: open }) } },
  ]);
}

/** Runs the step's `undo` command. */
async function undoStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const { block, path, scope } = step.plan;
  if (block.undo === undefined) return;
  const copy = findRunningAttempt(context, path);
  if (copy !== null) return context.record(() => [copy]);
  const names = context.templateVariables(scope);
  const wanted = findStepSecrets(block, []);
  const shown = showStages(context, step, [block.undo.run]);
  const files = writeSecretFiles(context, wanted);
  try {
    const argv = fillArgv(block.undo.run, names, files.paths);
    const attempt = Math.max(1, step.attempts);
    const env = context.toolEnvironment(scope);
    await recordIntent(context, execution, { attempt, purpose: 'undo', shown, stages: [argv], env });
    const marker = processMarker(context.id, path, attempt);
    const outcome = await runForStep(context, step, {
      stages: [argv],
      cwd: context.runDir,
      env,
      marker,
      exclusive: exclusiveName(context, step),
      hostWait: hostWaitOf(context, path),
      okExitCodes: [0],
      redactor: context.redactor(),
      output: storeOutput(context, path),
      signal,
      onSpawn: ({ stage, pid, startTime }) =>
        context.append([{ type: 'step.process', data: { step: path, attempt, stage, pid, start_time: startTime } }]),
      ...(block.timeout === undefined ? {} : { timeoutMs: durationSeconds(block.timeout) * 1000 }),
    });
    throwSshProblem(outcome);
    await context.record(() => [{ type: 'step.result', data: createResult(outcome, step, attempt, 'undo') }]);
  } finally {
    files.remove();
  }
}

/**
 * Verifies output that the operator pasted from another machine, as if the command had run locally.
 * Treats the pasted text as stdout, after normalising line endings and non-breaking spaces added by other systems or
 * chat tools. Checks the exit code first, then the assertions, then the captures.
 */
async function verifyPastedOutput(
  context: RunContext,
  execution: StepExecution,
  { output, exit_code }: PastedOutput,
  attempt: number,
): Promise<void> {
  const { step, signal } = execution;
  const { block } = step.plan;
  const begun = context.clock.uptime();
  const good = block.kind === 'run' ? (block.ok_exit_codes ?? [0]) : [0];
  const stdout: CapturedText = {
    text: normalizeSpaces(normalizeLines(Buffer.from(context.journal.blobs.read(output.sha256)).toString('utf8'))),
    truncated: false,
  };
  const ended = good.includes(exit_code) ? null : `the command exited with code ${exit_code} on the other machine`;
  const results: readonly AssertionResult[] =
    ended === null ? await verifyWithoutOutput(context, step, block.verify ?? [], { attempt, signal, stdout }) : [];
  const captured: CapturedValues =
    ended !== null || failedAssertions(results).length > 0
      ? { values: {}, problem: null }
      : await captureValues(block.capture ?? {}, stdout);
  const reason = signal.aborted ? 'The step was stopped.' : (ended ?? describeFailures(results) ?? captured.problem);
  const tookMs = context.clock.uptime() - begun;
  const data = createJudgedResult(context, execution, 'verify', { attempt, results, reason, tookMs });
  await context.record(() =>
    createFinalEvents(context, execution, {
      ...data,
      ok: reason === null,
      exit_codes: [exit_code],
      output,
      captures: captured.values,
      ...storeAssertions(context, results),
    }),
  );
}
