/**
 * Executes a `run` step with `background`. The process keeps running, and the step completes when its assertions pass.
 */
import { addAbortListener } from 'node:events';
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { StepExecution, RunContext } from './run-context.ts';
import { evaluateAssertions, pollUntil } from './evaluate-assertions.ts';
import { type Attempt, beginAttempt, runPreparedProgram } from './program-step.ts';
import { describeFailures, createFinalEvents, createResult, storeAssertions } from './step-result.ts';
import { emptyResult } from '../rules/common-events.ts';
import { throwSshProblem } from './ssh-problems.ts';

export async function executeServiceStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step } = execution;
  const { path } = step.plan;
  const attempt = await beginAttempt(context, execution);
  if (attempt === null) return;
  const stop = new AbortController();
  const release = new AbortController();
  const ended = await startService(context, execution, attempt, { stop: stop.signal, letGo: release.signal });
  const reason = await waitUntilUp(context, execution, attempt, ended.early);
  if (reason.text !== null) {
    stop.abort();
    const outcome = await ended.outcome;
    throwSshProblem(outcome);
    return context.record(() =>
      createFinalEvents(context, execution, {
        ...createResult(outcome, step, attempt.number, 'work'),
        ok: false,
        how: execution.signal.aborted ? 'killed' : 'judged',
        reason: reason.text,
        ...storeAssertions(context, reason.results),
      }),
    );
  }
  context.registerService(path, {
    stop: async () => {
      stop.abort();
      await ended.outcome;
    },
    detach: async () => {
      release.abort();
      await ended.outcome;
    },
  });
  await context.record(() => [
    { type: 'step.service', data: { step: path, state: 'running', detail: 'Running in the background' } },
    {
      type: 'step.result',
      data: { ...emptyResult(step, attempt.number, 'work'), ...storeAssertions(context, reason.results) },
    },
  ]);
  void ended.outcome
    .then(async (outcome) =>
      recordUnexpectedEnd(context, execution, outcome, AbortSignal.any([stop.signal, release.signal])),
    )
    .catch((thrown: unknown) => context.fault(thrown));
}

interface StartedService {
  outcome: Promise<ToolOutcome>;
  /**
   * Returns the reason why the process exited early, or null if it is still running or exited successfully by
   * daemonising.
   */
  early(): string | null;
}

/** Resolves once the process has started or failed to, which includes the wait for its host, or the step is stopped. */
async function startService(
  context: RunContext,
  execution: StepExecution,
  attempt: Attempt,
  { stop, letGo }: { stop: AbortSignal; letGo: AbortSignal },
): Promise<StartedService> {
  const settled = Promise.withResolvers<void>();
  const stopping = addAbortListener(execution.signal, () => settled.resolve());
  let early: string | null = null;
  const outcome = runPreparedProgram(context, execution, attempt, { signal: stop, letGo, onSpawn: settled.resolve })
    .then((ended) => {
      if (!ended.ok) early = ended.reason ?? 'The process exited immediately.';
      return ended;
    })
    .finally(() => attempt.prepared.files.remove());
  await Promise.race([settled.promise, outcome]).finally(() => stopping[Symbol.dispose]());
  return { outcome, early: () => early };
}

/**
 * Waits for the step's condition, then evaluates its assertions. At a minimum, the process must not have failed on
 * startup.
 */
async function waitUntilUp(
  context: RunContext,
  execution: StepExecution,
  { prepared, number: attempt }: Attempt,
  early: () => string | null,
): Promise<{ text: string | null; results: AssertionResult[] }> {
  const { step, signal } = execution;
  const { block } = step.plan;
  if (block.kind !== 'run') return { text: null, results: [] };
  const given = { env: prepared.env, cwd: prepared.cwd, files: prepared.files.paths, attempt, signal };
  if (block.wait_until === undefined) await context.clock.sleep(SETTLE_MS, signal);
  const waited = block.wait_until === undefined ? null : await pollUntil(context, step, block.wait_until, given, early);
  const results = [...(waited?.results ?? [])];
  if (early() === null && (waited === null || waited.ok))
    results.push(
      ...(await evaluateAssertions(context, step, block.verify ?? [], { ...given, stdout: null, stderr: null })),
    );
  return {
    text: signal.aborted
      ? 'The step was stopped.'
      : (early() ?? (waited !== null && !waited.ok ? waited.reason : null) ?? describeFailures(results)),
    results,
  };
}

/** A process that cannot start fails within this time. Services that need a stronger check use `wait_until`. */
const SETTLE_MS = 250;

async function recordUnexpectedEnd(
  context: RunContext,
  { step }: StepExecution,
  outcome: ToolOutcome,
  asked: AbortSignal,
): Promise<void> {
  if (asked.aborted || outcome.ok) return; // It was stopped or detached on request, or it daemonised.
  if (step.service === 'running')
    await context.record(() => [
      {
        type: 'step.service',
        data: { step: step.plan.path, state: 'died', detail: outcome.reason ?? 'the process exited' },
      },
    ]);
}
