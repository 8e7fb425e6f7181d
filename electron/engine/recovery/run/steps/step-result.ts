/** Builds the final events of a step: its result, attachments and measurements. */
import { readFileSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import type { AssertionResult } from '../../../../contract/assertion.ts';
import { incidentStartOf } from '../state/cadence.ts';
import type { ExecutionPurpose, RunEventBody } from '../../../../contract/run/events.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep, type RunState, type StepState } from '../state/state.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { plainText } from '../../../base/tool/terminal-text.ts';
import type { StepExecution, RunContext } from './run-context.ts';
import { failedAssertions } from './evaluate-assertions.ts';
import { basename } from 'node:path';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import { resolveIn } from './programs.ts';
import { type ResultData, emptyResult } from '../rules/common-events.ts';

/** Tools above this size are not hashed on every start. The recovery kit pins them instead. */
export const HASH_BYTES = 64 * 1024 * 1024;
/** Text up to this size is stored inline. Longer text goes into a blob, because events are limited to 16 KiB. */
export const INLINE_BYTES = 4_000;

/** Returns shell-style exit codes, where a signal is reported as 128 plus its number. */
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

/** Maximum number of trailing output characters in the result. The full output is stored in the blob. */
const OUTPUT_TAIL_CHARACTERS = 1000;

/** Returns the last lines of output, which usually explain a failure. stderr is preferred over stdout. */
export function lastOutputLines({ stderr, stdout }: Pick<ToolOutcome, 'stderr' | 'stdout'>): Pick<ResultData, 'said'> {
  const texts = [stderr, stdout].map(({ text }) => plainText(text.slice(-4 * OUTPUT_TAIL_CHARACTERS)).trim());
  const said = texts
    .find((text) => text !== '')
    ?.split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .slice(-8)
    .join('\n')
    .slice(-OUTPUT_TAIL_CHARACTERS);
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

/** Attaches the step's evidence files. A missing file is reported, because a reviewer will expect it. */
function attachments(context: RunContext, step: StepState): RunEventBody[] {
  const { block, path, scope } = step.plan;
  return (block.attach ?? []).map((written): RunEventBody => {
    const file = resolveIn(context.runDir, fillWithVariables(written, context.templateVariables(scope), 'path'));
    const state = statSync(file, { throwIfNoEntry: false });
    if (state === undefined || !state.isFile() || state.size > SIZE_LIMITS.attachment)
      return {
        type: 'run.fault',
        data: {
          reason: `Step ${path} could not attach ${file}: ${state === undefined ? 'file not found' : 'not a file that can be attached'}`,
        },
      };
    return {
      type: 'run.attached',
      data: { step: path, name: basename(file), blob: context.journal.blobs.put(readFileSync(file)), by: 'engine' },
    };
  });
}

/**
 * Returns the capture from which a scope's data loss is measured, or undefined if a calling runbook defines its own.
 */
function rpoFrom(runState: RunState, scope: string): string | undefined {
  for (let at = scope; at !== '';) {
    at = requireStep(runState, at).plan.scope;
    if (runbookOf(runState.plan, at).front.targets?.rpo_from !== undefined) return undefined;
  }
  return runbookOf(runState.plan, scope).front.targets?.rpo_from;
}

/** Returns true if this scope's runbook or one of its callers sets `rpo_from`. */
export function namesOwnRpo(runState: RunState, scope: string): boolean {
  if (runbookOf(runState.plan, scope).front.targets?.rpo_from !== undefined) return true;
  return scope !== '' && namesOwnRpo(runState, requireStep(runState, scope).plan.scope);
}

/**
 * Measures the data loss, from the latest recovered row to the incident start. Production keeps archiving during a
 * rehearsal, so its archive may reach the start. A real outage would have lost the archive's lag.
 */
export function measureLoss(
  runState: RunState,
  newestMs: number,
  archiveLagMs = 0,
): { newest_at: string; achieved_ms: number } {
  const lostMs = incidentStartOf(runState) - newestMs;
  return {
    newest_at: new Date(newestMs).toISOString(),
    achieved_ms: Math.max(0, archiveLagMs, lostMs),
  };
}

/** Returns the result event and, if the step captured the latest recovered row, the data loss measurement. */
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

/** Builds the result of an effect without a command of its own, such as a probe, a wait condition or assertions. */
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
