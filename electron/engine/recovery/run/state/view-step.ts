/** Builds the step view that the window and the terminal show. */
import type { Assertion } from '../../../../contract/assertion.ts';
import type { Audience } from '../../../../contract/runbook.ts';
import type { RunStepDocument, TimelineSpan, StepView } from '../../../../contract/run.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import type { ObservedFault } from '../../../../contract/suspect.ts';
import { assertionsIn, isRebuild, ownPrograms, describeFallback } from '../../../../contract/step.ts';
import { stepTimeWindow } from './step-time-window.ts';
import { wholeSeconds, stepClockMs } from './clocks.ts';
import { type BlobReference, BlobSchemas } from '../../../../contract/run/events.ts';
import {
  type InlineOrBlob,
  type RunState,
  type StepState,
  type TimeInterval,
  approvalRequirement,
  siblingPath,
  stepAndCallers,
} from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { hasStages, isStageRunning } from './stage-pace.ts';
import type { Forecast } from './forecast.ts';
import { attestationOf, restoresService, runbookOf } from './plan.ts';
import { viewChannels, draftMessageFor } from './audiences.ts';
import { maskContacts } from '../../../../contract/tabletop/mask-contacts.ts';
import { iso } from '../../../../contract/wording.ts';
import { describeHostKey } from '../../../../contract/host-key.ts';
import { ONLY_IF_NEEDED } from '../../../../contract/rebuild.ts';
import { asListItems } from '../../../../contract/run/confirm-statement.ts';
import { symptomRelevance } from '../../../checks/readiness/symptom-relevance.ts';
import { confirmsFirst, viewBlank, viewEntered } from './step-parameters.ts';
import { isVerifiedManually } from './describe-step.ts';
import { isWalked } from './walk.ts';

export interface RunViewSources {
  now: ClockReading;
  /** Whether the owning process is alive. If not, a run that is neither finished nor parked is interrupted. */
  alive: boolean;
  /** Returns the text of a blob, or null if it is missing. */
  load(blob: BlobReference): string | null;
  /** Expands templates in display text. By default the text is left unchanged. */
  fill?(step: StepState, text: string): string;
  /** Returns the command of a step that has not run yet. */
  preview?(step: StepState): string[][];
  rows?(step: StepState): Pick<StepView, 'rows'>;
  /** Returns the step's environment variables, with secrets masked. Defaults to the values as written. */
  environment?(step: StepState): Readonly<Record<string, string>>;
  /** Returns the prompt labels of the secrets that the user typed for a step. */
  typedSecrets?(step: StepState): string[];
  /** Returns the parameters with deferred references resolved where possible. Defaults to the frozen values. */
  params?(): Readonly<Record<string, string>>;
  /** Returns true if a pending step is known to be unnecessary. */
  ruledOut?(step: StepState): boolean;
  /** By default all branches are included, because only the engine can evaluate conditions. */
  forecast?: Forecast;
  /** Evaluates an audience's condition. Returns null if it cannot be evaluated yet, which is also the default. */
  wanted?(audience: Audience): boolean | null;
  /** Returns true if a waiting step will only be simulated. */
  simulates?(step: StepState): boolean;
  /** Returns a short description of what a step would destroy. */
  destroys?(step: StepState): string | null;
  /** Returns the description of an assertion before it is evaluated. */
  words?(step: StepState, assertion: Assertion): string;
  /** Returns the RFC 3339 time of a running step's last output. */
  lastOutput?(step: StepState): string | null;
  /** Returns the tail of an ad-hoc command's output, if it is still in memory. */
  commandOutput?(number: number): string | null;
  checkpointWords?: string | null;
}

export function toSpan({ what, step, attempt, from, to }: TimeInterval): TimelineSpan {
  return { what, step, attempt, from: iso(from.wall), to: to === null ? null : iso(to.wall) };
}

interface StepSources {
  sources: RunViewSources;
  now: ClockReading;
  forecast: Forecast;
  spans: readonly TimeInterval[];
}

/**
 * The step fields needed for a progress line. Unlike the full view, they need no forecast and therefore no other steps.
 */
export type StepProgress = RunStepDocument &
  Pick<StepView, 'title' | 'waiting_for' | 'commands' | 'rows' | 'place' | 'off_path' | 'looked' | 'simulated'>;

export function viewStepProgress(run: RunState, step: StepState, given: Omit<StepSources, 'forecast'>): StepProgress {
  const { sources } = given;
  return {
    ...stepDocument(run, step, given),
    title: fillForStep(run, step, sources)(step.plan.title),
    waiting_for: waitedFor(step),
    simulated: step.simulated,
    ...whatRuns(step, sources),
    ...placeInRun(run, step, sources),
    ...(step.looked === null ? {} : { looked: step.looked }),
  };
}

function fillForStep(run: RunState, step: StepState, sources: RunViewSources): (text: string) => string {
  const filled = (text: string): string => sources.fill?.(step, text) ?? text;
  return run.exercise === null ? filled : (text) => maskContacts(filled(text));
}

function stepDocument(
  run: RunState,
  step: StepState,
  { sources, now, spans }: Omit<StepSources, 'forecast'>,
): RunStepDocument {
  const { plan } = step;
  const interrupted = step.effect !== null && !sources.alive;
  return {
    id: plan.path,
    kind: plan.block.kind,
    state: interrupted ? 'unknown' : step.state,
    attempts: step.attempts,
    started_at: step.startedAt === null ? null : iso(step.startedAt.wall),
    finished_at: step.finishedAt === null ? null : iso(step.finishedAt.wall),
    budget_s: plan.block.budget === undefined ? null : durationSeconds(plan.block.budget),
    tool_s: wholeSeconds(stepClockMs(spans, 'tool', now)),
    human_s: wholeSeconds(stepClockMs(spans, 'human', now)),
    exit_codes: [...step.exitCodes],
    assertions: parsed(step.assertions, sources, BlobSchemas.assertions) ?? [],
    ...(step.unjudged.length === 0 ? {} : { unjudged: [...step.unjudged] }),
    ...dueView(run, step, now),
    ...reasonOf(step, interrupted),
    ...(step.state === 'overridden' && step.failure !== undefined ? { failure: step.failure } : {}),
    ...(step.said === null || interrupted ? {} : { said: step.said }),
    ...(step.state === 'failed' && step.acceptedCorruption !== undefined && { has_corrupt_files: true }),
    ...(step.there === null ? {} : { there: step.there }),
    ...(step.walked === null ? {} : { walked: step.walked }),
  };
}

function parsed<T>(
  kept: InlineOrBlob<T> | null,
  { load }: RunViewSources,
  schema: { parse(value: unknown): T },
): T | null {
  if (kept !== null && 'inline' in kept) return kept.inline;
  const text = kept === null ? null : load(kept.blob);
  return text === null ? null : schema.parse(JSON.parse(text));
}

export function viewStep(run: RunState, step: StepState, given: StepSources): StepView {
  const { plan } = step;
  const { sources, forecast } = given;
  const fill = fillForStep(run, step, sources);
  const window = forecast.steps.get(plan.path);
  return {
    ...stepDocument(run, step, given),
    title: fill(plan.title),
    number: plan.number,
    phase: plan.phase,
    lane: plan.lane,
    role: plan.block.role ?? null,
    prose: fill(plan.prose),
    needs: [...plan.needs],
    point_of_no_return: plan.block.point_of_no_return ?? false,
    ...(confirmsFirst(run, step) && { confirm_first: true }),
    ...viewEntered(run, step),
    waiting_for: waitedFor(step),
    waiting_since: step.waitingSince === null ? null : iso(step.waitingSince.wall),
    ...whatRuns(step, sources),
    ...typedSecrets(step, sources),
    ...causeOfFailure(step),
    other_way: otherWayOf(run, step, fill),
    simulated: step.simulated || isAboutToBeSimulated(run, step, sources),
    expected: assertionsIn(plan.block).map(
      (assertion) => sources.words?.(step, assertion) ?? JSON.stringify(assertion),
    ),
    output: step.output,
    last_output_at: sources.lastOutput?.(step) ?? null,
    quiet_since: step.quietSince === null ? null : iso(step.quietSince.wall),
    pid: step.effect?.processes.at(-1)?.pid ?? null,
    suspects: suspectsOf(run, step),
    gotos: gotosOf(run, step),
    ...fallbackOf(run, step),
    approvals: step.approvals.map((approval) => ({ ...approval })),
    approvals_needed: approvalsNeeded(step),
    ...((step.state === 'unknown' || step.state === 'running') && step.looked !== null ? { looked: step.looked } : {}),
    captures: { ...step.captures },
    forecast: window === undefined ? null : { start: iso(window.start), end: iso(window.end) },
    ...placeInRun(run, step, sources),
    ...placeInLine(run, step, sources),
    ...placeInRebuild(run, step),
    ...(restoresService(run.plan, plan) ? { restores_service: true } : {}),
    ...(step.isSkippedByPerson && step.state === 'skipped' ? { by_person: true } : {}),
    ...(step.byHand === null ? {} : { by_hand: true, is_verified: isVerifiedManually(step) }),
    ...substitution(run, step),
    undoable:
      plan.block.undo !== undefined &&
      (step.state === 'succeeded' || step.state === 'failed' || step.state === 'unknown'),
    tty: plan.block.kind === 'run' && plan.block.tty === true,
    asks: asksOf(run, step, fill, { now: given.now, forecast: given.forecast }),
  };
}

/**
 * When pacing by stage, pending steps are also marked, so that the operator sees what will be simulated before
 * starting.
 */
function isAboutToBeSimulated(run: RunState, step: StepState, sources: RunViewSources): boolean {
  const isAhead = step.state === 'waiting' || (step.state === 'pending' && hasStages(run));
  return isAhead && !isWalked(run, step) && sources.simulates?.(step) === true;
}

function placeInRebuild(
  run: RunState,
  { state, plan: { block } }: StepState,
): Pick<StepView, 'verb' | 'is_conditional'> {
  // The fence is usually confirmed at the start of the incident.
  const isRare = ONLY_IF_NEEDED.includes(block.when ?? '') || (block.id === 'fence' && isRebuild(run.plan));
  return {
    ...(block.at?.verb === undefined ? {} : { verb: block.at.verb }),
    ...(state === 'pending' && isRare ? { is_conditional: true } : {}),
  };
}

function substitution({ mode }: RunState, { plan }: StepState): Pick<StepView, 'substituted'> {
  return mode === 'rehearsal' && typeof plan.block.modes?.rehearsal === 'object' ? { substituted: true } : {};
}

function isNotNeeded(step: StepState, sources: RunViewSources): boolean {
  // The mode skips a step before its condition is evaluated.
  const isUnasked = step.state === 'pending' || (step.state === 'skipped' && !step.offPath && !step.jumpedTo);
  return isUnasked && sources.ruledOut?.(step) === true;
}

function placeInRun(
  run: RunState,
  step: StepState,
  sources: RunViewSources,
): Pick<StepView, 'not_needed' | 'off_path' | 'teardown'> {
  const chain = stepAndCallers(run, step);
  const isSkippedByMode = ({ plan }: StepState): boolean => plan.block.modes?.[run.mode] === 'skip';
  // Exercise-only steps are off the path of a live run. The mode also skips a step before its condition is evaluated.
  const isOffPathToo = (one: StepState): boolean =>
    isSkippedByMode(one) && (run.mode === 'live' || sources.ruledOut?.(one) === true);
  return {
    ...(isNotNeeded(step, sources) || (step.state === 'pending' && hasStages(run) && chain.some(isSkippedByMode))
      ? { not_needed: true }
      : {}),
    ...(chain.some((one) => one.offPath || isNotNeeded(one, sources) || isOffPathToo(one)) ? { off_path: true } : {}),
    ...(chain.some(({ plan }) => plan.block.teardown === true) ? { teardown: true } : {}),
  };
}

function placeInLine(
  run: RunState,
  step: StepState,
  sources: RunViewSources,
): Pick<StepView, 'destructive' | 'starts_line'> {
  if (!hasStages(run) || isSettled(step) || step.plan.block.kind === 'notify') return {};
  const destructive = sources.destroys?.(step) ?? null;
  const isAsked = step.state === 'waiting' && step.waitingFor !== 'third-party';
  return {
    ...(destructive === null ? {} : { destructive }),
    ...(isAsked && !run.stepByStep && !isStageRunning(run, step) ? { starts_line: true } : {}),
  };
}

function causeOfFailure({ missing, searched, fault }: StepState): Pick<StepView, 'missing' | 'searched' | 'fault'> {
  return {
    missing: [...missing],
    ...(searched !== undefined && { searched: [...searched] }),
    ...(fault !== null && { fault: fault.kind }),
  };
}

function typedSecrets(step: StepState, sources: RunViewSources): Pick<StepView, 'typed_secrets'> {
  const typed = sources.typedSecrets?.(step) ?? [];
  return typed.length === 0 ? {} : { typed_secrets: typed };
}

/** Expands messages in the root scope. Any root step can be used for this, because they all see the same variables. */
export function fillAtRoot(run: RunState, sources: RunViewSources): (text: string) => string {
  const step = run.order.find(({ plan }) => plan.scope === '');
  const filled = (text: string): string => (step === undefined ? text : (sources.fill?.(step, text) ?? text));
  return run.exercise === null ? filled : (text) => maskContacts(filled(text));
}

/** A failed step waits for a decision, and an interrupted step waits for its outcome to be confirmed. */
function waitedFor({ waitingFor, state, abandonedByGoto }: StepState): StepView['waiting_for'] {
  if (waitingFor !== null || abandonedByGoto) return waitingFor;
  if (state === 'unknown') return 'outcome';
  return state === 'failed' ? 'answer' : null;
}

function approvalsNeeded(step: StepState): StepView['approvals_needed'] {
  const gate = approvalRequirement(step);
  return gate === null ? null : { ...gate, by: [...gate.by] };
}

function reasonOf(
  { reason, waitingFor, waitingDetail, hostKey }: StepState,
  interrupted: boolean,
): Pick<RunStepDocument, 'reason'> {
  if (interrupted) return { reason: 'Blackstart stopped during this step' };
  if (waitingFor === 'host-key' && hostKey !== undefined) return { reason: describeHostKey(hostKey) };
  const hasDetail = waitingFor === 'third-party' || waitingFor === 'point-of-no-return';
  const why = hasDetail ? (waitingDetail ?? reason) : reason;
  return why === null ? {} : { reason: why };
}

function dueView(run: RunState, step: StepState, now: ClockReading): Pick<RunStepDocument, 'due'> {
  const due = stepTimeWindow(run, step, now);
  const moment = (wall: number | null): string | null => (wall === null ? null : iso(wall));
  return due === null ? {} : { due: { after: moment(due.after), by: moment(due.by), met: due.met } };
}

/** Describes the step's fallback for when a service that it needs is down. */
function otherWayOf(run: RunState, { plan }: StepState, fill: (text: string) => string): StepView['other_way'] {
  const { alternate } = plan.block;
  if (alternate === undefined) return null;
  const titleOf = (step: string): string | undefined => {
    const other = run.steps.get(siblingPath(plan, step));
    return other === undefined ? undefined : `step ${other.plan.number}, ${other.plan.title}`;
  };
  return { when_dead: [...alternate.when_dead], words: fill(describeFallback(alternate, titleOf)) };
}

function whatRuns(step: StepState, sources: RunViewSources): Pick<StepView, 'commands' | 'rows' | 'env' | 'place'> {
  const env = { ...sources.environment?.(step) };
  const place = step.plan.block.at?.title ?? serverIn(env);
  return {
    ...(place === undefined ? {} : { place: sources.fill?.(step, place) ?? place }),
    commands:
      parsed(step.commands, sources, BlobSchemas.commands) ?? sources.preview?.(step) ?? ownPrograms(step.plan.block),
    ...sources.rows?.(step),
    env,
  };
}

/** A step without a target may set its server in environment variables, which are not visible in the command. */
function serverIn(env: Readonly<Record<string, string>>): string | undefined {
  const { PGHOST, PGPORT, PGUSER, MYSQL_HOST, MYSQL_TCP_PORT } = env;
  const address = [PGHOST ?? MYSQL_HOST, PGPORT ?? MYSQL_TCP_PORT].filter((part) => part !== undefined).join(':');
  if ((PGHOST ?? MYSQL_HOST) === undefined) return undefined;
  return PGUSER === undefined ? address : `${address} as ${PGUSER}`;
}

/**
 * Returns the likely causes that the runbook lists for this step, with evidence from this run's checks. Causes that
 * match a backup fault come first.
 */
function suspectsOf(run: RunState, step: StepState): StepView['suspects'] {
  const { symptoms } = runbookOf(run.plan, step.plan.scope);
  const named = (step.plan.block.suspects ?? []).flatMap((id) => symptoms.find((row) => row.id === id) ?? []);
  const fault = faultBehind(run, step);
  const weightOf = (symptom: (typeof named)[number]): number =>
    fault === null ? 0 : symptomRelevance(symptom, fault.kind);
  const most = Math.max(0, ...named.map(weightOf));
  return named
    .toSorted((a, b) => weightOf(b) - weightOf(a))
    .map((symptom) => {
      const spoken =
        fault !== null && most > 0 && weightOf(symptom) === most ? [{ stance: 'for' as const, text: fault.words }] : [];
      return {
        symptom: symptom.id,
        see: symptom.see,
        cause: symptom.cause,
        fix: symptom.fix,
        evidence: [...spoken, ...checkEvidence(run, symptom.check).filter(({ text }) => text !== spoken[0]?.text)],
      };
    });
}

/** Returns this run's results for the check that a symptom refers to. */
function checkEvidence(run: RunState, check: string | undefined): StepView['suspects'][number]['evidence'] {
  if (check === undefined) return [];
  return run.order
    .filter(({ plan: { block } }) => block.kind === 'check' && block.check === check)
    .flatMap(({ state, reason, plan: { title } }): StepView['suspects'][number]['evidence'] => {
      if (state === 'succeeded') return [{ stance: 'against', text: `${title}: passed` }];
      return state === 'failed' ? [{ stance: 'for', text: reason ?? title }] : [];
    });
}

/**
 * Returns the backup fault behind a failed step. It is taken from the step itself, else from an earlier skipped check,
 * else from the readiness checks.
 */
function faultBehind(run: RunState, step: StepState): ObservedFault | null {
  if (step.state !== 'failed' && step.state !== 'unknown') return null;
  const before = run.order
    .slice(0, step.plan.index)
    .findLast(({ plan: { block }, fault }) => block.kind === 'check' && fault !== null);
  return step.fault ?? before?.fault ?? readinessFault(run, step);
}

/**
 * Ignores checks that have passed since. Prefers a check that shares a suspect with the step, because it is more likely
 * to cover the same backup.
 */
function readinessFault(run: RunState, { plan: { block } }: StepState): ObservedFault | null {
  const held = run.order.flatMap(({ plan: { block: other }, state }) =>
    other.kind === 'check' && typeof other.check === 'string' && state === 'succeeded' ? [other.check] : [],
  );
  const open = (run.created.faults ?? []).filter(({ check }) => !held.includes(check));
  const { checks } = runbookOf(run.plan, '');
  const shares = (id: string): boolean =>
    checks
      .find((check) => check.id === id)
      ?.block.suspects?.some((suspect) => block.suspects?.includes(suspect) === true) === true;
  return open.find(({ check }) => shares(check)) ?? open[0] ?? null;
}

/**
 * Returns the steps at which a failed step can continue: the one that the runbook names, followed by all later steps.
 */
function gotosOf(run: RunState, step: StepState): string[] {
  if (step.abandonedByGoto || (step.state !== 'failed' && step.state !== 'unknown')) return [];
  const named = step.plan.block.on_fail?.goto;
  const first = named === undefined ? [] : [siblingPath(step.plan, named)];
  const later = run.order
    .slice(step.plan.index + 1)
    .filter((other) => other.plan.scope === step.plan.scope && (other.state === 'pending' || other.state === 'waiting'))
    .map(({ plan }) => plan.path);
  return [...new Set([...first, ...later])];
}

/** No fallback is offered while the step's processes are still running, because they would conflict with it. */
function fallbackOf(run: RunState, { plan, state, abandonedByGoto, survivors }: StepState): Pick<StepView, 'fallback'> {
  const named = plan.block.on_fail?.goto;
  if (named === undefined || state !== 'failed' || abandonedByGoto || survivors.length > 0) return {};
  const target = run.steps.get(siblingPath(plan, named));
  return target?.state === 'pending' || target?.state === 'waiting' ? { fallback: target.plan.path } : {};
}

/** Any step kind may need a secret first, and may be done manually while a service that it needs is down. */
function asksOf(
  run: RunState,
  step: StepState,
  fill: (text: string) => string,
  moment: { now: ClockReading; forecast: Forecast },
): StepView['asks'] {
  const { plan } = step;
  const { block } = plan;
  if (step.waitingFor === 'host-key' && step.hostKey !== undefined) return { kind: 'host-key', ...step.hostKey };
  if (step.waitingFor === 'parameter') return viewBlank(run, step);
  if (step.waitingFor === 'secret' && step.waitingDetail !== null)
    return secretAsk(run, step, step.waitingDetail, fill);
  const { alternate } = block;
  const byHand = (alternate?.when_dead ?? []).some((name) => run.dead.includes(name)) ? alternate?.manual : undefined;
  if (byHand !== undefined)
    return {
      kind: 'manual',
      confirm: fill(byHand),
      checklist: block.kind === 'manual' ? (block.checklist ?? []).map(fill) : [],
      evidence: block.kind === 'manual' ? (block.evidence ?? null) : null,
    };
  switch (block.kind) {
    case 'decide':
      return {
        kind: 'decide',
        question: fill(block.question),
        options: Object.entries(block.options).map(([id, { label }]) => ({ id, label: fill(label) })),
      };
    case 'manual':
      return {
        kind: 'manual',
        confirm: fill(block.confirm) + asListItems(listProbeResults(run, step)),
        checklist: (block.checklist ?? []).map(fill),
        evidence: block.as === undefined ? (block.evidence ?? null) : 'value',
      };
    case 'secret':
      return secretAsk(run, step, block.secret, fill);
    case 'notify': {
      const audience = runbookOf(run.plan, plan.scope).audiences.find(({ id }) => id === block.audience);
      const of = audience === undefined ? [] : viewChannels(run, audience);
      return {
        kind: 'notify',
        audience: block.audience,
        channels: of.map(({ kind }) => kind),
        of,
        ...draftMessageFor(run, step, audience, { ...moment, fill }),
      };
    }
    case 'check': {
      const attest = attestationOf(run.plan, plan);
      return attest === null ? null : { kind: 'attest', statement: fill(attest.statement) };
    }
    case 'run':
    case 'approve':
    case 'wait':
    case 'call':
      return null;
  }
}

function secretAsk(run: RunState, { plan }: StepState, name: string, fill: (text: string) => string): StepView['asks'] {
  const spec = runbookOf(run.plan, plan.scope).front.secrets?.[name];
  return {
    kind: 'secret',
    secret: name,
    sources: (spec?.sources ?? ['prompt']).map((source) => fill(sourceName(source))),
    prompt: spec?.prompt === undefined ? name : fill(spec.prompt),
  };
}

function sourceName(source: 'prompt' | Record<string, unknown>): string {
  return source === 'prompt'
    ? 'prompt'
    : (Object.entries(source).map(([kind, where]) => `${kind} ${String(where)}`)[0] ?? '');
}

/** The fence and the overwrite are confirmed with the findings of `check-target` in view, unless it was skipped. */
function listProbeResults({ order }: RunState, { plan }: StepState): string[] {
  const { id } = plan.block;
  if (id !== 'fence' && id !== 'overwrite') return [];
  const found = (name: string, label: string): string[] =>
    order
      .filter((one) => one.plan.scope === plan.scope)
      .flatMap(({ captures }) => (captures[name] ? `${label}: ${captures[name]}` : []));
  return [...found('target_in_use', 'Last check'), ...(id === 'fence' ? found('old_site_probe', 'Last probe') : [])];
}
