/** The events with which a step ends: its result, its attachments, what it measured. */
import { readFileSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import type { AssertionResult } from '../../../../contract/assertion.ts';
import { outageStart } from '../../../../contract/run/cadence.ts';
import type { ExecutionPurpose, RunEventBody } from '../../../../contract/run/events.ts';
import { runbookOf } from '../../../../contract/run/plan.ts';
import { requireStep, type RunState, type StepState } from '../../../../contract/run/state.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { plainText } from '../../../base/tool/terminal-text.ts';
import type { StepExecution, RunContext } from './run-context.ts';
import { failedAssertions } from './evaluate-assertions.ts';
import { basename } from 'node:path';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import { resolveIn } from './programs.ts';
import { type ResultData, emptyResult } from '../rules/common-events.ts';

/** Tools larger than this are not hashed at every start; the kit pins them. */
export const HASH_BYTES = 64 * 1024 * 1024;
/** Texts up to this stand in the event itself; longer ones go to a blob, as an event has 16 KiB. */
export const INLINE_BYTES = 4_000;

/** Exit codes as a shell says them: a signal is 128 + its number. */
export function exitCodes(outcome: ToolOutcome): number[] {
  return outcome.stages.flatMap(({ exitCode, signal }) => {
    if (exitCode !== null) return [exitCode];
    const number = Object.entries(constants.signals).find(([name]) => name === signal)?.[1];
    return number === undefined ? [] : [128 + number];
  });
}

export function createResult(
  outcome: ToolOutcome,
  step: StepState,
  attempt: number,
  purpose: ExecutionPurpose,
): ResultData {
  return {
    ...emptyResult(step, attempt, purpose),
    ok: outcome.ok,
    how: outcome.how,
    exit_codes: exitCodes(outcome),
    output: outcome.output,
    duration_ms: outcome.durationMs,
    survivors: outcome.survivors.slice(0, 200),
    reason: outcome.reason,
    ...(outcome.ok ? {} : lastOutputLines(outcome)),
  };
}

/** Characters of a program's last lines that stand in its result; the whole of its output is in the blob. */
const LAST_WORDS = 1000;

/** Why a program failed is what it printed last: errors before anything else that it said. */
export function lastOutputLines({ stderr, stdout }: Pick<ToolOutcome, 'stderr' | 'stdout'>): Pick<ResultData, 'said'> {
  const texts = [stderr, stdout].map(({ text }) => plainText(text.slice(-4 * LAST_WORDS)).trim());
  const said = texts
    .find((text) => text !== '')
    ?.split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .slice(-8)
    .join('\n')
    .slice(-LAST_WORDS);
  return said === undefined ? {} : { said };
}

export function storeAssertions(
  context: RunContext,
  results: readonly AssertionResult[],
): Pick<ResultData, 'judged' | 'assertions' | 'assertions_failed'> {
  if (results.length === 0) return { judged: null, assertions: null, assertions_failed: 0 };
  const text = JSON.stringify(results);
  const isShort = Buffer.byteLength(text) <= INLINE_BYTES;
  return {
    judged: isShort ? [...results] : null,
    assertions: isShort ? null : context.journal.blobs.put(Buffer.from(text)),
    assertions_failed: failedAssertions(results).length,
  };
}

export function describeFailures(results: readonly AssertionResult[]): string | null {
  const [first, ...more] = failedAssertions(results);
  if (first === undefined) return null;
  const text = `${first.title === undefined ? '' : `${first.title}: `}expected ${first.expected}, found ${first.actual}`;
  return `${text.slice(0, 600)}${more.length === 0 ? '' : ` (and ${more.length} more)`}`;
}

/** The files that a step names as evidence; one that is not there is reported, since somebody will look for it. */
function attachments(context: RunContext, step: StepState): RunEventBody[] {
  const { block, path, scope } = step.plan;
  return (block.attach ?? []).map((written): RunEventBody => {
    const file = resolveIn(context.runDir, fillWithVariables(written, context.templateVariables(scope), 'path'));
    const state = statSync(file, { throwIfNoEntry: false });
    if (state === undefined || !state.isFile() || state.size > SIZE_LIMITS.attachment)
      return {
        type: 'run.fault',
        data: {
          reason: `Step ${path} should keep ${file}, which is ${state === undefined ? 'not there' : 'no file that can be kept'}`,
        },
      };
    return {
      type: 'run.attached',
      data: { step: path, name: basename(file), blob: context.journal.blobs.put(readFileSync(file)), by: 'engine' },
    };
  });
}

/** The capture that a scope's RPO is measured from: none where a calling runbook names its own. */
function rpoFrom(runState: RunState, scope: string): string | undefined {
  for (let at = scope; at !== '';) {
    at = requireStep(runState, at).plan.scope;
    if (runbookOf(runState.plan, at).front.targets?.rpo_from !== undefined) return undefined;
  }
  return runbookOf(runState.plan, scope).front.targets?.rpo_from;
}

/** Whether the runbook of this scope, or one that calls it, says itself from what the RPO is measured. */
export function namesOwnRpo(runState: RunState, scope: string): boolean {
  if (runbookOf(runState.plan, scope).front.targets?.rpo_from !== undefined) return true;
  return scope !== '' && namesOwnRpo(runState, requireStep(runState, scope).plan.scope);
}

/** From the newest recovered row to the outage. */
export function measureLoss(runState: RunState, newestMs: number): { newest_at: string; achieved_ms: number } {
  return { newest_at: new Date(newestMs).toISOString(), achieved_ms: Math.max(0, outageStart(runState) - newestMs) };
}

/** The result, and what it measures: the newest recovered row against the outage. */
export function createFinalEvents(context: RunContext, { step }: StepExecution, data: ResultData): RunEventBody[] {
  const from = rpoFrom(context.runState, step.plan.scope);
  const newest = from === undefined ? undefined : data.captures[from];
  const result: RunEventBody = { type: 'step.result', data };
  const attached = data.ok ? attachments(context, step) : [];
  const at = newest === undefined ? Number.NaN : Date.parse(newest);
  if (!data.ok || newest === undefined || Number.isNaN(at)) return [result, ...attached];
  return [
    result,
    ...attached,
    {
      type: 'rpo.measured',
      data: { step: step.plan.path, ...measureLoss(context.runState, at) },
    },
  ];
}

/** The result of an effect that ran no program of its own: a probe, a condition, assertions alone. */
export function createJudgedResult(
  context: RunContext,
  { step, signal }: StepExecution,
  purpose: ExecutionPurpose,
  judgement: { attempt: number; results: readonly AssertionResult[]; reason: string | null; tookMs: number },
): ResultData {
  const { attempt, results, reason, tookMs } = judgement;
  return {
    ...emptyResult(step, attempt, purpose),
    ok: reason === null && failedAssertions(results).length === 0,
    how: signal.aborted ? 'killed' : 'judged',
    duration_ms: Math.max(0, Math.round(tookMs)),
    reason,
    ...storeAssertions(context, results),
  };
}
