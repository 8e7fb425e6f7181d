/** Evaluates a step's assertions, wait conditions and output captures. */
import {
  type Assertion,
  type AssertionResult,
  type WaitUntil,
  Assertion as AssertionSchema,
  needsStepOutput,
} from '../../../../contract/assertion.ts';
import type { StepState } from '../state/state.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import type { Capture } from '../../../../contract/step.ts';
import { captureValue } from '../../../base/assertion/capture.ts';
import { describeAssertion } from '../../../../contract/describe-assertion.ts';
import { judgeAssertion, judgeAssertions, type AssertionContext } from '../../../base/assertion/judge.ts';
import type { CapturedText, ToolOutcome } from '../../../base/tool/tool.ts';
import { type RunContext, processMarker } from './run-context.ts';
import { type TemplateVariables, fillWithVariables, findFrozenRunbook } from '../rules/template-variables.ts';
import { fillArgv } from './programs.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { withColumnNames } from '../../../runbooks/format/table-rows.ts';
import { runHelper } from './run-helper.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { ConnectionLost, HostKeyNeeded, hostWaitOf } from './ssh-problems.ts';
import { summarizeErrors } from '../../../base/tool/last-words.ts';

/** The environment for the commands that assertions and polls run. */
export interface ExecutionEnvironment {
  env: Readonly<Record<string, string>>;
  cwd: string;
  /** Secret file paths, keyed by `secret_file:NAME`. */
  files: Readonly<Record<string, string>>;
  attempt: number;
  signal: AbortSignal;
}

const SILENCE: CapturedText = { text: '', truncated: false };
/** Captures are stored in an event, so they must be small. Large output belongs in a file. */
const CAPTURE_BYTES = 4_000;
/** Limits for the list of unevaluated assertions, which is also stored in an event. */
const OPEN_ITEMS = 10;
const OPEN_CHARACTERS = 200;
/** A single poll must not consume the condition's entire timeout. */
const HELPER_MS = 10 * 60_000;

export function failedAssertions(results: readonly AssertionResult[]): AssertionResult[] {
  return results.filter(({ ok }) => !ok);
}

/**
 * Splits the assertions into those that can be evaluated and descriptions of the rest (`open`). A step that was done
 * manually has no output to check.
 */
export function separateAssertions(
  context: RunContext,
  step: StepState,
): { judgeable: readonly Assertion[]; open: string[] } {
  const all = step.plan.block.verify ?? [];
  if (step.byHand === null || step.pasted !== null) return { judgeable: all, open: [] };
  const names = context.templateVariables(step.plan.scope);
  const open = all.filter(needsStepOutput).map((assertion) =>
    context
      .redactor()
      .text(describeAssertion(filled(assertion, names, {})))
      .slice(0, OPEN_CHARACTERS),
  );
  return {
    judgeable: all.filter((assertion) => !needsStepOutput(assertion)),
    open: open.length > OPEN_ITEMS ? [...open.slice(0, OPEN_ITEMS), `and ${open.length - OPEN_ITEMS} more`] : open,
  };
}

/** @param given.stdout The output of the step's command, or null if it has none. */
export async function evaluateAssertions(
  context: RunContext,
  step: StepState,
  assertions: readonly Assertion[],
  given: ExecutionEnvironment & { stdout: CapturedText | null; stderr: CapturedText | null },
): Promise<AssertionResult[]> {
  if (assertions.length === 0) return [];
  const names = context.templateVariables(step.plan.scope);
  return judgeAssertions(
    assertions.map((assertion) => filled(assertion, names, given.files)),
    contextOf(context, step, given, ({ ssh, reason }) => {
      // An interrupted check does not mean that the work failed, so it must not trigger an automatic retry.
      if (ssh?.kind === 'lost') throw new ConnectionLost(`While checking the result: ${reason ?? ''}`);
    }),
  );
}

function filled(assertion: Assertion, names: TemplateVariables, files: Readonly<Record<string, string>>): Assertion {
  const fill = (text: string): string => fillWithVariables(withColumnNames(text), names, 'expected');
  const texts = fillNestedTemplates({ ...assertion, run: undefined }, fill);
  const { run: _, ...rest } = isRecord(texts) ? texts : {};
  return AssertionSchema.parse('run' in assertion ? { ...rest, run: fillArgv(assertion.run, names, files) } : rest);
}

function contextOf(
  context: RunContext,
  step: StepState,
  given: ExecutionEnvironment & { stdout: CapturedText | null; stderr: CapturedText | null },
  onOutcome: (outcome: ToolOutcome) => void,
  pollMs?: number,
): AssertionContext {
  const timeoutMs = pollMs ?? HELPER_MS;
  const { timeout } = step.plan.block;
  return {
    stdout: given.stdout ?? SILENCE,
    stderr: given.stderr ?? SILENCE,
    folder: findFrozenRunbook(context.runState, step.plan.scope).folder,
    clock: context.clock,
    redactor: context.redactor(),
    run: async (argv) => {
      const outcome = await runHelper(context, {
        argv,
        step,
        cwd: given.cwd,
        env: given.env,
        marker: processMarker(context.id, step.plan.path, given.attempt),
        signal: given.signal,
        // A poll is repeated anyway, and has its own deadline.
        hostWait: pollMs === undefined ? hostWaitOf(context, step.plan.path) : undefined,
        timeoutMs: timeout === undefined ? timeoutMs : Math.min(timeoutMs, durationSeconds(timeout) * 1000),
      });
      if (outcome.ssh?.kind === 'host-key' && isReadOnlyEffect(step)) throw new HostKeyNeeded(outcome.ssh.key);
      onOutcome(outcome);
      return outcome;
    },
  };
}

/** Returns true if the current effect is read-only and therefore safe to restart. */
function isReadOnlyEffect({ effect, plan: { block } }: StepState): boolean {
  return effect?.purpose === 'verify' || block.kind === 'wait' || block.kind === 'check';
}

export interface PollResult {
  ok: boolean;
  /** The results of the last poll. */
  results: AssertionResult[];
  reason: string;
}

const QUIET_MS = 4000;
const MAX_SHOWN = 5;

/** Publishes the poll result once polling has failed for a while, and again whenever the result changes. */
function createPollReporter(
  context: RunContext,
  { plan }: StepState,
  { within }: WaitUntil,
): (found: string) => Promise<void> {
  const begun = context.clock.uptime();
  const shown = new Set<string>();
  return async (found) => {
    if (context.clock.uptime() - begun < QUIET_MS || shown.has(found) || shown.size >= MAX_SHOWN) return;
    shown.add(found);
    const words = context.redactor().text(`Condition not met yet. Retrying for up to ${within}. Last result: ${found}`);
    await context.record(() => [
      { type: 'step.looked', data: { step: plan.path, holds: false, words: words.slice(0, 1500) } },
    ]);
  };
}

/**
 * Polls until the condition is met or the timeout expires.
 * @param early Returns a reason to stop polling early.
 */
export async function pollUntil(
  context: RunContext,
  step: StepState,
  wait: WaitUntil,
  given: ExecutionEnvironment,
  early: () => Promise<string | null> | string | null = () => null,
): Promise<PollResult> {
  const end = context.clock.uptime() + durationSeconds(wait.within) * 1000;
  const every = durationSeconds(wait.every) * 1000;
  const assertion = filled(
    { run: wait.run, ...(wait.expect === undefined ? {} : { expect: wait.expect }) },
    context.templateVariables(step.plan.scope),
    given.files,
  );
  const refusals: string[] = [];
  const last = { said: '', isCut: false };
  const tell = createPollReporter(context, step, wait);
  const noteRefusal = ({ how, ssh, reason, stderr }: ToolOutcome): void => {
    last.isCut = how === 'timed-out';
    last.said = summarizeErrors(stderr.text, { lines: 4, characters: 400 });
    if (ssh?.kind === 'host-key') refusals.push(`${reason ?? ''} Retry the step to be prompted for the host key.`);
  };
  let previous: AssertionResult | undefined;
  for (;;) {
    const left = end - context.clock.uptime();
    const result = await judgeAssertion(
      assertion,
      contextOf(
        context,
        step,
        { ...given, stdout: null, stderr: null },
        noteRefusal,
        Math.max(1, Math.min(left, HELPER_MS)),
      ),
    );
    if (result.ok) return { ok: true, results: [result], reason: '' };
    const why = (await early()) ?? refusals[0] ?? (given.signal.aborted ? 'The step was stopped.' : null);
    if (why !== null) return { ok: false, results: [result], reason: why };
    // A poll that the deadline has cut short says less than the one before it.
    if (context.clock.uptime() + every > end) return timedOut(wait, last.isCut ? (previous ?? result) : result);
    previous = result;
    await tell(result.actual.includes(last.said) ? result.actual : `${result.actual}. ${last.said}`);
    await context.clock.sleep(every, given.signal);
  }
}

function timedOut({ within }: WaitUntil, result: AssertionResult): PollResult {
  return {
    ok: false,
    results: [result],
    reason: `Timed out after ${within}: expected ${result.expected}, found ${result.actual}`,
  };
}

export interface CapturedValues {
  values: Record<string, string>;
  problem: string | null;
}

export async function captureValues(
  wanted: Readonly<Record<string, Capture>>,
  stdout: CapturedText,
): Promise<CapturedValues> {
  const values: Record<string, string> = {};
  for (const [name, spec] of Object.entries(wanted)) {
    const result = await captureValue(stdout, spec);
    if ('problem' in result)
      return { values: {}, problem: `Failed to capture ${name} from the output: ${result.problem}` };
    values[name] = result.text;
    const size = Buffer.byteLength(JSON.stringify(values));
    if (size > CAPTURE_BYTES)
      return {
        values: {},
        problem: `Capturing ${name} would bring the total to ${size} bytes. The limit is ${CAPTURE_BYTES} bytes per step.`,
      };
  }
  return { values, problem: null };
}
