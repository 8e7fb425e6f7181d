/** Runs the commands of a `run` or `secret` step: journals the intent, executes, verifies and journals the result. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { RunEventOf, ExecutionPurpose, RunEventBody } from '../../../../contract/run/events.ts';
import { toEnvelope } from '../../../../contract/errors.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import type { OutputSink, ToolInput, ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { findProgram } from '../../../base/tool/find-program.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';
import { findSurvivors } from '../../../base/tool/find-survivors.ts';
import { type StepExecution, type RunContext, processMarker } from './run-context.ts';
import { captureValues, failedAssertions, evaluateAssertions, pollUntil } from './evaluate-assertions.ts';
import { diagnoseBackupFault } from '../rules/backup-fault.ts';
import { fillCwd, fillEnv, fillStages, fillStdin, findStepSecrets, selectPrograms, showStages } from './programs.ts';
import { writeSecretFiles, type SecretFiles } from '../../../audit-log/credentials/secret-file.ts';
import { runForStep } from './confinement.ts';
import { storeOutput } from './run-helper.ts';
import { watchSilence } from './watch-silence.ts';
import {
  HASH_BYTES,
  INLINE_BYTES,
  createResult,
  lastOutputLines,
  storeAssertions,
  describeFailures,
  createFinalEvents,
} from './step-result.ts';
import type { ResultData } from '../rules/common-events.ts';
import { exclusiveName, hostWaitOf, patienceOf, throwSshProblem } from './ssh-problems.ts';

/**
 * Everything needed to spawn a command. It is built before the intent is journaled, so that an error here does not
 * count as an attempt.
 */
export interface PreparedProgram {
  stages: string[][];
  shown: string[][];
  env: Record<string, string>;
  cwd: string;
  stdin: ToolInput | undefined;
  alternate: boolean;
  files: SecretFiles;
}
const TTY = { columns: 120, rows: 32 };

/** @throws EngineError if the step's templates cannot be rendered. Nothing has run at that point. */
export function prepareProgram(context: RunContext, { step }: StepExecution, stdin?: ToolInput): PreparedProgram {
  const { block } = step.plan;
  if (block.kind !== 'run' && block.kind !== 'secret') throw new Error(`${step.plan.path} has no command`);
  const written = selectPrograms(context.runState, step);
  const names = context.templateVariables(step.plan.scope);
  const wanted = findStepSecrets(block, written.stages);
  const cwd = fillCwd(context.runState, step, names, context.runDir);
  const shown = showStages(context, step, written.stages);
  const files = writeSecretFiles(context, wanted);
  try {
    const env = { ...context.toolEnvironment(step.plan.scope), ...fillEnv(block, names, files.paths, context.secrets) };
    return {
      stages: fillStages(written.stages, names, files.paths),
      shown,
      env,
      cwd,
      stdin: stdin ?? fillStdin(block, names, context.runDir, context.secrets),
      alternate: written.alternate,
      files,
    };
  } catch (thrown) {
    files.remove();
    throw thrown;
  }
}

/**
 * Returns a halt event if an earlier attempt is still running, or null. The marker also finds orphaned processes. A
 * step without attempts cannot have any, because every start is journaled first.
 */
export function findRunningAttempt(context: RunContext, step: string): RunEventOf<'step.halted'> | null {
  if (requireStep(context.runState, step).attempts === 0) return null;
  const left = findSurvivors({ processes: [], marker: `${context.id}/${step}/` }).slice(0, 100);
  if (left.length === 0) return null;
  const reason = `An earlier attempt of this step is still running (PID ${left.map(({ pid }) => pid).join(', ')}). Stop it or wait for it to exit, then retry`;
  return {
    type: 'step.halted',
    data: { step, reason, survivors: left.map(({ pid, marker }) => ({ pid, what: marker ?? 'started by the step' })) },
  };
}

interface Intent {
  attempt: number;
  purpose: ExecutionPurpose;
  shown: string[][];
  what?: string;
  env?: Record<string, string>;
  cwd?: string;
  alternate?: boolean;
  stages?: string[][];
}

/** Resolves when the intent is durable. The effect must not start before then. */
export function recordIntent(context: RunContext, { step, signal }: StepExecution, intent: Intent): Promise<void> {
  return context.record(() => [createIntentEvent(context, step, intent)], signal);
}

function createIntentEvent(context: RunContext, step: StepState, given: Intent): RunEventBody {
  const text = JSON.stringify(given.shown);
  const isShort = Buffer.byteLength(text) <= INLINE_BYTES;
  return {
    type: 'step.intent',
    data: {
      step: step.plan.path,
      attempt: given.attempt,
      purpose: given.purpose,
      argv: isShort && given.shown.length > 0 ? given.shown : null,
      commands: isShort ? null : context.journal.blobs.put(Buffer.from(text)),
      what: (given.what ?? given.shown.map(([name = '']) => name).join(' | ')).slice(0, 500),
      tools: (given.stages ?? []).map(([name = '']) => identify(name, given.env ?? {}, given.cwd ?? context.runDir)),
      alternate: given.alternate ?? false,
      marker: processMarker(context.id, step.plan.path, given.attempt),
    },
  };
}

const hashed = new Map<string, string>();

/** Resolves a tool's path and digest. The digest is cached until the file's size or modification time changes. */
function identify(
  name: string,
  env: Readonly<Record<string, string>>,
  cwd: string,
): { program: string | null; sha256: string | null; searched?: string[] } {
  const found = findProgram(name, env, cwd);
  if ('problem' in found)
    return { program: null, sha256: null, ...(found.searched === undefined ? {} : { searched: found.searched }) };
  const { size, mtimeMs, ino } = statSync(found.path);
  if (size > HASH_BYTES) return { program: found.path, sha256: null };
  const key = `${found.path} ${ino} ${size} ${mtimeMs}`;
  const sha256 = hashed.get(key) ?? createHash('sha256').update(readFileSync(found.path)).digest('hex');
  hashed.set(key, sha256);
  return { program: found.path, sha256 };
}

/** One attempt to run a step's commands. Its intent is already durable. */
export interface Attempt {
  number: number;
  prepared: PreparedProgram;
}

/**
 * Checks that no earlier attempt is still running, prepares the command and journals the intent. The caller must remove
 * `prepared.files`.
 * @returns Null if an earlier attempt is still running, which is journaled instead.
 */
export async function beginAttempt(context: RunContext, execution: StepExecution): Promise<Attempt | null> {
  const copy = findRunningAttempt(context, execution.step.plan.path);
  if (copy !== null) {
    await context.record(() => [copy]);
    return null;
  }
  const prepared = prepareProgram(context, execution);
  try {
    const number = execution.step.attempts + 1;
    await recordIntent(context, execution, { attempt: number, purpose: 'work', ...prepared });
    return { number, prepared };
  } catch (thrown) {
    prepared.files.remove();
    throw thrown;
  }
}

/** Runs the step's commands once and journals the intent and the result. */
export async function executeProgramStep(context: RunContext, execution: StepExecution): Promise<void> {
  const attempt = await beginAttempt(context, execution);
  if (attempt === null) return;
  try {
    const outcome = await runPreparedProgram(context, execution, attempt);
    const { data, results } = await judgeProgram(context, execution, attempt, outcome);
    await context.record(() =>
      createFinalEvents(context, execution, { ...data, ...storeAssertions(context, results) }),
    );
  } finally {
    attempt.prepared.files.remove();
  }
}

export interface ProgramOptions {
  sink?: OutputSink;
  timeoutMs?: number;
  signal?: AbortSignal;
  letGo?: AbortSignal;
  redactor?: Redactor;
  /** If true, the output is not streamed to watchers. */
  isUnpublished?: boolean;
  /** The command gets a marker of its own, because stopping a tool kills every process with the same marker. */
  isBesideReader?: boolean;
  /** A host runs one command of a step at a time in each lane. */
  lane?: number | undefined;
  isNewLogin?: ToolRequest['isNewLogin'];
  /** The other steps whose work the command does. None of their commands starts on the host while it runs. */
  alsoFor?: readonly StepState[];
  /** Adds a notice to the step's output. */
  print?: (text: string) => void;
  takeStdout?: ToolRequest['takeStdout'];
  onSpawn?: () => void;
}

export async function runPreparedProgram(
  context: RunContext,
  { step, signal }: StepExecution,
  { prepared, number: attempt }: Attempt,
  choices: ProgramOptions = {},
): Promise<ToolOutcome> {
  const { block, path } = step.plan;
  const sink = choices.sink ?? storeOutput(context, path);
  const silence = watchSilence(context, step);
  const unrecorded = new AbortController(); // Stop the command if journaling fails.
  const refuse = (thrown: unknown): void => {
    context.fault(thrown);
    unrecorded.abort(thrown);
  };
  const isTransfer = choices.isBesideReader === true || 'stream' in (prepared.stdin ?? {});
  const { lane = 0 } = choices;
  let offset = 0;
  const timeout =
    choices.timeoutMs ?? (block.timeout === undefined ? undefined : durationSeconds(block.timeout) * 1000);
  try {
    const outcome = await runForStep(context, step, {
      stages: prepared.stages,
      cwd: prepared.cwd,
      env: prepared.env,
      marker: `${processMarker(context.id, path, attempt)}${choices.isBesideReader === true ? '.target' : ''}`,
      takeStdout: choices.takeStdout,
      isNewLogin: choices.isNewLogin,
      exclusive: `${exclusiveName(context, step)}${lane === 0 ? '' : `/${lane}`}`,
      alsoExclusive: choices.alsoFor?.map((other) => exclusiveName(context, other)),
      ...patienceOf(context, path, isTransfer),
      hostWait: hostWaitOf(context, path, choices.print),
      okExitCodes: ('ok_exit_codes' in block ? block.ok_exit_codes : undefined) ?? [0],
      redactor: choices.redactor ?? context.redactor(),
      output: sink,
      signal: AbortSignal.any([choices.signal ?? signal, unrecorded.signal]),
      ...(prepared.stdin === undefined ? {} : { stdin: silence.watchInput(prepared.stdin) }),
      ...(block.kind === 'run' && block.tty === true && !prepared.alternate ? { tty: TTY } : {}),
      ...(timeout === undefined ? {} : { timeoutMs: timeout }),
      ...(choices.letGo === undefined ? {} : { letGo: choices.letGo }),
      onSpawn: ({ stage, pid, startTime, type }) => {
        context.enqueueEvent(
          { type: 'step.process', data: { step: path, attempt, stage, pid, start_time: startTime } },
          refuse,
        );
        if (type !== undefined) context.setTerminalInput(path, type);
        choices.onSpawn?.();
      },
      onOutput: (bytes) => {
        silence.noteOutput();
        if (block.kind !== 'secret' && choices.isUnpublished !== true) context.publishOutput(path, offset, bytes);
        offset += bytes.length;
      },
    });
    return unrecorded.signal.aborted
      ? {
          ...outcome,
          ok: false,
          reason: `Stopped because the start could not be written to the audit log: ${toEnvelope(unrecorded.signal.reason).message}`,
        }
      : outcome;
  } finally {
    silence.end();
    context.setTerminalInput(path, null);
  }
}

/** Applies `wait_until`, `verify` and `capture`, in that order, to the command output. */
export async function judgeProgram(
  context: RunContext,
  execution: StepExecution,
  { prepared, number: attempt }: Attempt,
  outcome: ToolOutcome,
  findReasonToStop?: () => Promise<string | null>,
): Promise<{ data: ResultData; results: AssertionResult[] }> {
  const { step, signal } = execution;
  const { block } = step.plan;
  throwSshProblem(outcome);
  const result = createResult(outcome, step, attempt, 'work');
  if (!outcome.ok || block.kind !== 'run')
    return { data: { ...result, ...faultIn(prepared, outcome, outcome.reason) }, results: [] };
  const given = { env: prepared.env, cwd: prepared.cwd, files: prepared.files.paths, attempt, signal };
  const begun = context.clock.uptime();
  const waited =
    block.wait_until === undefined ? null : await pollUntil(context, step, block.wait_until, given, findReasonToStop);
  const results: AssertionResult[] = waited === null ? [] : waited.results;
  if (waited === null || waited.ok)
    results.push(
      ...(await evaluateAssertions(context, step, block.verify ?? [], {
        ...given,
        stdout: outcome.stdout,
        stderr: outcome.stderr,
      })),
    );
  const captured =
    failedAssertions(results).length > 0
      ? { values: {}, problem: null }
      : await captureValues(block.capture ?? {}, outcome.stdout);
  const reason = signal.aborted
    ? 'The step was stopped.'
    : ((waited !== null && !waited.ok ? waited.reason : null) ?? describeFailures(results) ?? captured.problem);
  const duration_ms = result.duration_ms + Math.max(0, Math.round(context.clock.uptime() - begun));
  return {
    results,
    data: {
      ...result,
      ...(reason === null || outcome.stderr.text === '' ? {} : lastOutputLines(outcome)),
      ok: reason === null,
      how: signal.aborted ? 'killed' : result.how,
      reason,
      captures: captured.values,
      duration_ms,
      ...faultIn(prepared, outcome, reason, signal.aborted ? undefined : failedAssertions(results)[0]?.actual),
    },
  };
}

function faultIn(
  { shown }: PreparedProgram,
  { ok, how, stdout, stderr }: ToolOutcome,
  reason: string | null,
  measured?: string,
): Pick<ResultData, 'fault'> {
  if (reason === null || how !== 'exited') return {};
  const fault = diagnoseBackupFault(shown, [stderr.text, stdout.text], { endedWell: ok, reason, measured });
  return fault === null ? {} : { fault };
}
