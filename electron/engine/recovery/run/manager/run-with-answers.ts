/**
 * Drives a run until it ends or is blocked. Input comes from the answers file first, then from the operator, if
 * present.
 */
import { EngineError } from '../../../../contract/errors.ts';
import { isFinalRunStatus } from '../../../../contract/run/final-status.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import type { StepState } from '../state/state.ts';
import type { RunStatus } from '../../../../contract/vocabulary.ts';
import type { People } from '../../../audit-log/people/people.ts';
import { type Answers, checkAnswers } from './answers.ts';
import { executeCommand } from './execute-command.ts';
import type { LiveRun } from './live-run.ts';
import { UnattendedExercise } from '../../tabletop/unattended-exercise.ts';
import { handleSurvivors, findStepSurvivors } from './resume.ts';
import { listPendingInputs } from './pending-inputs.ts';
import type { Actor } from '../rules/decide-command.ts';
import { EXIT, type ExitStatus } from '../../../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { resolveIn } from '../steps/programs.ts';
import { siblingPath } from '../state/state.ts';
import { judgeRun, objectiveWarnings } from '../../../../contract/run/outcome.ts';
import { pathInScope } from '../state/plan.ts';
import { findBlank } from '../state/step-parameters.ts';

export interface AnsweringOptions {
  people: People;
  /** The environment used to resolve `credential_env` and `secrets.X.env`. */
  env: Readonly<Record<string, string | undefined>>;
  /** Base folder for relative paths in the answers. */
  folder: string;
  /** Suspends the run at the next opportunity, for example on SIGINT. */
  signal?: AbortSignal;
  /**
   * Prompts the operator for input that the answers lack. Returns false to suspend the run. Omitted for unattended
   * runs.
   */
  askOperator?: ((live: LiveRun) => Promise<boolean>) | undefined;
  /** If set, steps that failed or were interrupted before the resume are retried once under this name. */
  retry?: string | undefined;
}

export interface RunEnd {
  state: RunStatus;
  exit: ExitStatus;
  /** One sentence that describes the required input or the cause of failure. */
  why: string;
}

interface Answer {
  command: RunCommand;
  actor: Actor;
}

/** @throws EngineError `refused` if the answers do not match the runbook. The run is parked first. */
export async function runWithAnswers(live: LiveRun, given: Answers, options: AnsweringOptions): Promise<RunEnd> {
  let answers: Answers;
  let exercise: UnattendedExercise | null;
  try {
    answers = checkAnswers(given, live.runState.plan);
    exercise = unattendedExerciseOf(live, answers);
    exercise?.begin();
  } catch (thrown) {
    await live.park('waiting', 'The answers file does not match the runbook');
    throw thrown;
  }
  const remaining = new RemainingAnswers(
    answers,
    options,
    live.runState.order.filter(isFailedOrUnknown).map(({ plan }) => plan.path),
  );
  const refusals: string[] = [];
  const stopped = aborted(options.signal);
  while (live.isOwned) {
    const change = live.nextChange();
    if (options.signal?.aborted === true) {
      await live.stopSteps();
      return leave(live, options, 'The run was interrupted', refusals);
    }
    if (exercise?.fireInjectAfterStep() === true || (await answerOne(live, remaining, options, { refusals, exercise })))
      continue;
    if (!live.isOwned) break;
    if (options.askOperator !== undefined && needsOperator(live)) {
      if (await options.askOperator(live)) continue;
      await live.stopSteps();
      return leave(live, options, 'The operator left the run', refusals);
    }
    if (!live.isBusy && exercise?.finish() === true) continue;
    if (!live.isBusy) return leave(live, options, null, refusals);
    await Promise.race([change, stopped]);
  }
  return howItEnded(live);
}

function howItEnded(live: LiveRun): RunEnd {
  const state = live.state();
  const view = live.view();
  const outcome = judgeRun(view);
  if (outcome !== null) {
    const why = outcome.ok ? [`${outcome.title}.`, ...objectiveWarnings(view)].join(' ') : outcome.summary;
    return { state, exit: outcome.exit, why };
  }
  if (state === 'succeeded') return { state, exit: EXIT.good, why: 'The run succeeded' };
  return { state, exit: EXIT.bad, why: `The run was aborted: ${live.runState.aborted ?? ''}` };
}

function isFailedOrUnknown({ state, abandonedByGoto }: StepState): boolean {
  return (state === 'failed' || state === 'unknown') && !abandonedByGoto;
}

/** Steps blocked by a third party only trigger a prompt when there is no other work. */
function needsOperator({ runState, isBusy }: LiveRun): boolean {
  const steps =
    runState.aborted === null
      ? runState.order
      : runState.order.filter(({ plan, state }) => plan.block.teardown === true && state !== 'failed');
  return steps.some(
    (step) => isFailedOrUnknown(step) || (step.state === 'waiting' && (step.waitingFor !== 'third-party' || !isBusy)),
  );
}

/** Never resolves without a signal. */
function aborted(signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => signal?.addEventListener('abort', () => resolve(), { once: true }));
}

/** A failed step takes precedence over waiting steps when reporting why the run stopped. */
async function leave(
  live: LiveRun,
  options: AnsweringOptions,
  why: string | null,
  refusals: readonly string[],
): Promise<RunEnd> {
  const reason = why ?? refusals.at(-1) ?? firstNeed(live, options);
  await live.park(live.state() === 'failed' ? 'failed' : 'waiting', reason);
  const state = live.state();
  if (isFinalRunStatus(state)) return howItEnded(live);
  return { state, exit: state === 'failed' ? EXIT.bad : EXIT.waiting, why: reason };
}

function firstNeed(live: LiveRun, { people }: AnsweringOptions): string {
  const [need] = listPendingInputs(live.view(), { by: 'unattended', people: people.list() });
  return need === undefined ? 'No step can continue' : need.words.replace(/\.$/u, '');
}

function unattendedExerciseOf(live: LiveRun, { exercise = {} }: Answers): UnattendedExercise | null {
  return live.runState.exercise === null ? null : new UnattendedExercise(live, live.runState.exercise, exercise);
}

/** Returns true if an answer was submitted. */
async function answerOne(
  live: LiveRun,
  remaining: RemainingAnswers,
  options: AnsweringOptions,
  { refusals, exercise }: { refusals: string[]; exercise: UnattendedExercise | null },
): Promise<boolean> {
  for (const step of exercise?.sortByDeadline(live.runState.order) ?? live.runState.order) {
    const answer = remaining.next(live, step);
    if (answer === null) continue;
    try {
      if (answer.command.do === 'retry' || (step.state === 'waiting' && answer.command.do !== 'note'))
        exercise?.passTime(step);
      if (answer.command.do === 'retry') await waitForSurvivors(live, step);
      await live.retryOnDiskError(() =>
        executeCommand(live, options.people, answer.command, { actor: answer.actor, unattended: true }),
      );
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      refusals.push(`Step ${step.plan.path}: ${thrown.message}`);
    }
    return true;
  }
  return false;
}

/** How long a live run waits for processes orphaned by a crash to exit. */
const OUTLIVE_MS = 10 * 60_000;

/** A retry must not overlap the previous attempt. Exercises kill its remaining processes; live runs wait for them. */
async function waitForSurvivors(live: LiveRun, step: StepState): Promise<void> {
  if (step.survivors.length > 0 && live.runState.mode !== 'live') await handleSurvivors(live, step, 'kill');
  const end = live.clock.uptime() + OUTLIVE_MS;
  while (step.survivors.length > 0 && live.clock.uptime() < end) {
    await live.clock.sleep(1000);
    if (findStepSurvivors(live, step).length === 0) await handleSurvivors(live, step, 'look');
  }
}

/** Tracks the unused answers. Each answer is used only once. */
class RemainingAnswers {
  readonly #answers: Answers;
  readonly #options: AnsweringOptions;
  readonly #used = new Set<string>();
  readonly #failedBefore: readonly string[];

  constructor(answers: Answers, options: AnsweringOptions, failedBefore: readonly string[]) {
    this.#answers = answers;
    this.#options = options;
    this.#failedBefore = failedBefore;
  }

  next(live: LiveRun, step: StepState): Answer | null {
    const note = step.state === 'pending' ? null : this.#note(step);
    if (note !== null) return note;
    if (step.abandonedByGoto) return null;
    if (step.state === 'failed' || step.state === 'unknown') return this.#failure(step);
    return step.state === 'waiting' ? this.#waiting(live, step) : null;
  }

  #waiting(live: LiveRun, step: StepState): Answer | null {
    const path = step.plan.path;
    switch (step.waitingFor) {
      case 'start':
        if (this.#options.askOperator !== undefined) return null;
        return this.#once(`start ${path} ${step.attempts}`, { do: 'start', step: path });
      case 'parameter':
        return this.#parameter(live, step);
      case 'confirm-first':
      case 'point-of-no-return': {
        const typed = this.#answers.point_of_no_return?.[path];
        return typed === undefined ? null : this.#once(`typed ${path}`, { do: 'start', step: path, typed_id: typed });
      }
      case 'approval':
        return this.#approval(live, step);
      case 'decision': {
        const option = this.#answers.decisions?.[path];
        return option === undefined ? null : this.#once(`decision ${path}`, { do: 'decide', step: path, option });
      }
      case 'confirmation':
        return this.#confirmation(step);
      case 'message':
        return this.#message(live, step);
      case 'attestation':
        return this.#attestation(step);
      case 'walk':
        return null;
      case 'host-key':
        return this.#hostKey(step);
      case 'secret':
        return this.#secret(step);
      case 'answer':
      case 'outcome':
        return this.#failure(step);
      case 'third-party':
        return step.lacks.length > 0 ? this.#failure(step) : null;
      case null:
        return null;
    }
  }

  #once(key: string, command: RunCommand, by = 'unattended'): Answer | null {
    if (this.#used.has(key)) return null;
    this.#used.add(key);
    return { command, actor: { id: 'unattended', name: by } };
  }

  #note({ plan: { path } }: StepState): Answer | null {
    const text = this.#answers.notes?.[path];
    return text === undefined ? null : this.#once(`note ${path}`, { do: 'note', step: path, text });
  }

  #parameter({ runState }: LiveRun, step: StepState): Answer | null {
    const name = pathInScope(step.plan.scope, findBlank(runState, step)?.[0] ?? '');
    const { params = {} } = this.#answers;
    // The template of an answers file has an empty value.
    const value = Object.hasOwn(params, name) ? (params[name] ?? '') : '';
    return value === '' ? null : this.#once(`parameter ${name}`, { do: 'enter', step: step.plan.path, name, value });
  }

  #approval({ runState }: LiveRun, step: StepState): Answer | null {
    const path = step.plan.path;
    for (const [index, { by, credential_env, instead }] of (this.#answers.approvals?.[path] ?? []).entries()) {
      const key = `approval ${path} ${index}`;
      if (this.#used.has(key)) continue;
      if (runState.exercise !== null)
        return this.#once(key, { do: 'exercise', act: { act: 'approve', step: path, person: by, instead } }, by);
      const passphrase = this.#options.env[credential_env ?? ''] ?? '';
      return this.#once(key, { do: 'approve', step: path, person: by, passphrase }, by);
    }
    return null;
  }

  #confirmation(step: StepState): Answer | null {
    const { path, block } = step.plan;
    const given = this.#answers.confirmations?.[path];
    if (given === undefined) return null;
    const wanted = block.kind === 'manual' ? (block.checklist ?? []).length : 0;
    const checklist =
      typeof given.checklist === 'boolean'
        ? Array.from({ length: wanted }, () => given.checklist === true)
        : given.checklist;
    const evidence = typeof given.evidence === 'string' ? [given.evidence] : (given.evidence ?? []);
    return this.#once(`confirmation ${path} ${step.attempts}`, {
      do: 'confirm',
      step: path,
      evidence: evidence.map((file) => resolveIn(this.#options.folder, file)),
      note: given.note,
      checklist,
    });
  }

  #message(live: LiveRun, step: StepState): Answer | null {
    const { path, block } = step.plan;
    const given = this.#answers.confirmations?.[path];
    if (given === undefined || block.kind !== 'notify') return null;
    const asks = live.view().steps[step.plan.index]?.asks;
    const [channel = 'phone'] = asks?.kind === 'notify' ? asks.channels : [];
    return this.#once(`message ${path}`, {
      do: 'sent',
      step: path,
      channel,
      reached: given.note ?? 'confirmed in the answers file',
      text: asks?.kind === 'notify' ? asks.draft : '',
    });
  }

  #attestation(step: StepState): Answer | null {
    const given = this.#answers.attestations?.[step.plan.path] ?? this.#answers.attestations?.[step.plan.block.id];
    return given === undefined
      ? null
      : this.#once(`attestation ${step.plan.path}`, { do: 'attest', step: step.plan.path, note: given.note }, given.by);
  }

  #hostKey({ plan: { path }, hostKey }: StepState): Answer | null {
    const [, given] = Object.entries(this.#answers.host_keys ?? {}).find(([host]) => host === hostKey?.host) ?? [];
    if (given === undefined) return null;
    const command = { do: 'accept-host-key', step: path, fingerprint: given.fingerprint } as const;
    return this.#once(`host key ${path} ${hostKey?.host ?? ''} ${hostKey?.fingerprint ?? ''}`, command, given.by);
  }

  #secret(step: StepState): Answer | null {
    const name = step.waitingDetail ?? '';
    const source = this.#answers.secrets?.[name];
    if (source === undefined) return null;
    if ('shares' in source) return this.#quorum(step, name, source);
    const value =
      'env' in source
        ? this.#options.env[source.env]
        : readNamedFile(resolveIn(this.#options.folder, source.file), SIZE_LIMITS.secret);
    return value === undefined
      ? null
      : this.#once(`secret ${step.plan.path} ${name}`, { do: 'secret', step: step.plan.path, value });
  }

  #quorum(
    step: StepState,
    name: string,
    { shares, passphrase_env }: { shares: readonly string[]; passphrase_env?: string | undefined },
  ): Answer | null {
    const passphrase = passphrase_env === undefined ? undefined : this.#options.env[passphrase_env];
    return this.#once(`secret ${step.plan.path} ${name}`, {
      do: 'quorum',
      step: step.plan.path,
      shares: shares.map((path) => resolveIn(this.#options.folder, path)),
      ...(passphrase === undefined ? {} : { passphrase: Buffer.from(passphrase, 'utf8') }),
    });
  }

  #retry(path: string): Answer | null {
    const { retry } = this.#options;
    return retry === undefined || !this.#failedBefore.includes(path)
      ? null
      : this.#once(
          `retry ${path}`,
          { do: 'retry', step: path, reason: 'The run was resumed to retry the step' },
          retry,
        );
  }

  /** Returns the next unused failure answer for the step. A check override counts as one. */
  #failure(step: StepState): Answer | null {
    const path = step.plan.path;
    for (const [index, given] of (this.#answers.failures?.[path] ?? []).entries()) {
      const answer = this.#once(`failure ${path} ${index}`, failureCommand(path, given), given.by);
      if (answer !== null) return answer;
    }
    const { block } = step.plan;
    const check = block.kind === 'check' && typeof block.check === 'string' ? block.check : null;
    const names = check === null ? [path] : [path, siblingPath(step.plan, check), check];
    const [override] = names.flatMap((name) => this.#answers.overrides?.[name] ?? []);
    if (override === undefined || block.kind !== 'check') return this.#retry(path);
    return this.#once(`override ${path}`, { do: 'override', step: path, reason: override.reason }, override.by);
  }
}

function failureCommand(
  step: string,
  { do: what, reason, to, pasted }: NonNullable<Answers['failures']>[string][number],
): RunCommand {
  switch (what) {
    case 'abort':
      return { do: 'abort', reason };
    case 'goto':
      return { do: 'goto', step, to: to ?? step, reason };
    case 'retry':
    case 'skip':
    case 'defer':
    case 'override':
      return { do: what, step, reason };
    case 'done':
      return { do: 'done', step, reason, ...(pasted === undefined ? {} : { pasted }) };
  }
}
