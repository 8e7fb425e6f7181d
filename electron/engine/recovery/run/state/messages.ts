/** Lists sent and due messages and drafts their text. Unknown values are marked as unknown and never guessed. */
import type { FrontMatter } from '../../../../contract/front-matter.ts';
import type { RunView, StepStatus } from '../../../../contract/run.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { iso, formatDuration, formatUtcDateTime, formatUtcTime } from '../../../../contract/wording.ts';
import type { Audience } from '../../../../contract/runbook.ts';
import { markTabletopDraft, markExerciseMessage } from '../../../../contract/tabletop/mask-contacts.ts';
import type { MessageVariable } from '../../../runbooks/format/message-variables.ts';
import { audienceDueAt, incidentStartOf } from './cadence.ts';
import { measureRpo } from './clocks.ts';
import type { Forecast } from './forecast.ts';
import { type RunState, type StepState, valuesInScope } from './state.ts';
import type { Mode } from '../../../../contract/vocabulary.ts';
import { isFinalStepStatus } from '../../../../contract/run/final-status.ts';
import { unknownValueMark } from '../../../../contract/run/message-wording.ts';

/**
 * Returns the sent messages of each audience, followed by its next scheduled one.
 * @param isWanted returns false for an audience whose condition is not met
 */
export function messageSchedule(run: RunState, isWanted: (audience: Audience) => boolean): RunView['messages'] {
  return run.plan.snapshot.root.runbook.audiences.flatMap((audience): RunView['messages'] => {
    const sent = run.sent.filter((message) => message.audience === audience.id);
    const done = sent.map(({ at, due, channel }) => ({
      audience: audience.id,
      due_at: iso(due ?? at.wall),
      sent_at: iso(at.wall),
      channel,
    }));
    const next = isWanted(audience) ? audienceDueAt(run, audience) : null;
    return next === null ? done : [...done, { audience: audience.id, due_at: iso(next), sent_at: null, channel: null }];
  });
}

/** The context in which a message is drafted. */
export interface MessageContext {
  runState: RunState;
  /** The step that requests the message, or null for a scheduled update. */
  step: StepState | null;
  audience: Audience | undefined;
  /** Epoch milliseconds on the run's clock (see `runClockAt`). The forecast uses the same clock. */
  now: number;
  forecast: Pick<Forecast, 'finish' | 'restored'>;
}

/** Built-in message variables. The runbook's own variables take precedence. */
const BUILT_IN_VARIABLES = {
  title: ({ runState }) => runState.created.title,
  system: ({ runState }) => frontOf(runState).system,
  scenario: ({ runState }) => frontOf(runState).scenario,
  severity: ({ runState }) => frontOf(runState).severity,
  status: ({ runState }) =>
    runState.aborted !== null
      ? 'the recovery was aborted'
      : runState.restoredAt !== null
        ? 'service is restored'
        : 'the recovery is in progress',
  impact: ({ runState }) => frontOf(runState).scenario,
  eta: (moment) => forecastWords(moment),
  progress: ({ runState }) =>
    `${runState.order.filter(({ state }) => isFinalStepStatus(state)).length} of ${runState.order.length} steps finished`,
  next_update: ({ audience, now }) => nextUpdate(audience, now),
  forecast: (moment) => forecastWords(moment),
  outage_at: ({ runState }) => dayAndTime(runState.created.outage_at),
  declared_at: ({ runState }) => dayAndTime(runState.created.declared_at),
  elapsed: ({ runState, now }) =>
    formatDuration((restoredMoment(runState) ?? now) / 1000 - incidentStartOf(runState) / 1000),
  phase: ({ runState, step }) =>
    runState.plan.phases.find(({ id }) => id === currentWorkStep(runState, step)?.plan.phase)?.title ??
    currentWorkStep(runState, step)?.plan.phase ??
    'no stage is running',
  step: ({ runState, step }) => currentWorkStep(runState, step)?.plan.title ?? 'no step is running',
  operator: ({ runState }) => runState.operator?.name ?? 'the operator',
  back: (moment) => describeRestored(moment),
  rpo: ({ runState }) => rpoWords(runState),
  audience: ({ audience }) => audience?.title ?? audience?.id ?? '',
  rto: ({ runState }) => formatRto(frontOf(runState).targets?.rto),
  rto_left: (moment) => describeRtoRemaining(moment),
  mode: ({ runState }) => MODE_LABELS[runState.mode],
  now: ({ now }) => dayAndTime(iso(now)),
} satisfies Record<MessageVariable, (moment: MessageContext) => string>;

const MODE_LABELS: Readonly<Record<Mode, string>> = {
  live: 'live recovery',
  rehearsal: 'rehearsal',
  tabletop: 'tabletop exercise',
};

export interface MessageDraft {
  draft: string;
  /** Variables that have no value and appear as placeholders in the draft. */
  unknown: string[];
}

/**
 * Drafts a message with the built-in variables substituted. The runbook's own variables are left for the caller to
 * substitute. The subject, if any, is on its own line before the body.
 */
export function draftMessage(moment: MessageContext): MessageDraft {
  const { subject, text } = templateOf(moment);
  const { draft, unknown } = substituteBuiltIns(
    subject === undefined ? text : `Subject: ${subject}\n\n${text}`,
    moment,
  );
  switch (moment.runState.mode) {
    case 'live':
      return { draft, unknown };
    case 'rehearsal':
      return { draft: markExerciseMessage(draft), unknown };
    case 'tabletop':
      return { draft: markTabletopDraft(draft), unknown };
  }
}

/** Used if the runbook defines no template for the audience. */
const DEFAULT_TEMPLATE = '{{title}}: {{status}}. {{progress}}. ETA: {{forecast}}. Next update: {{next_update}}.';

type Message = { subject?: string | undefined; text: string };

/**
 * Prefers the step's template over the audience's. If the audience has several, uses the one that the step names, or
 * else the one that fits the messages sent so far.
 */
function templateOf({ runState, step, audience }: MessageContext): Message {
  const block = step?.plan.block;
  const several = audience?.templates;
  const own = block?.kind === 'notify' ? block.template : undefined;
  const named = own === 'initial' || own === 'update' || own === 'resolved' ? several?.[own] : undefined;
  if (named !== undefined) return named;
  const text = own ?? audience?.template;
  if (text !== undefined) return { text };
  const isFirst = !runState.sent.some((message) => message.audience === audience?.id);
  const fitting = runState.restoredAt !== null ? several?.resolved : isFirst ? several?.initial : several?.update;
  return fitting ?? several?.update ?? several?.initial ?? several?.resolved ?? { text: DEFAULT_TEMPLATE };
}

/** Variables that are always substituted later, regardless of the runbook. */
const FILLED_LATER = /^(?:runbook_dir|run_dir|data_dir|blackstart|scratch\..+)$/u;

/** Substitutes in a single pass. `{{` in a value is escaped by doubling, so that it is not expanded again later. */
function substituteBuiltIns(text: string, moment: MessageContext): MessageDraft {
  const own = valuesInScope(moment.runState, moment.step?.plan.scope ?? '');
  const words: Readonly<Record<string, (moment: MessageContext) => string>> = BUILT_IN_VARIABLES;
  const unknown = new Set<string>();
  const draft = text.replace(/\{\{\{\{|\{\{([a-z][a-z0-9_.]*)\}\}/gu, (whole, name: string | undefined) => {
    if (name === undefined || FILLED_LATER.test(name)) return whole;
    if (Object.hasOwn(own, name)) return plainTime(own[name] ?? '') ?? whole;
    const word = Object.hasOwn(words, name) ? words[name] : undefined;
    if (word !== undefined) return word(moment).trim().replaceAll('{{', '{{{{');
    unknown.add(name);
    return unknownValueMark(name);
  });
  return { draft, unknown: [...unknown] };
}

/** Formats an RFC 3339 timestamp for display. Returns null for any other value. */
function plainTime(value: string): string | null {
  const isTime = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)$/u.test(value) && !Number.isNaN(Date.parse(value));
  return isTime ? formatUtcDateTime(value) : null;
}

function frontOf(run: RunState): FrontMatter {
  return run.plan.snapshot.root.runbook.front;
}

/** Returns the current work step rather than the notify step that reports on it. */
function currentWorkStep(run: RunState, step: StepState | null): StepState | null {
  const open = run.order.filter(
    ({ plan, abandonedByGoto }) => plan.block.kind !== 'notify' && plan.block.kind !== 'call' && !abandonedByGoto,
  );
  const at = (...states: StepStatus[]): StepState | undefined => open.find(({ state }) => states.includes(state));
  return at('running') ?? at('failed', 'unknown') ?? at('waiting') ?? step;
}

/** Returns the estimated time when service is restored or, if it already is, when the run ends. */
function forecastWords({ runState, forecast }: MessageContext): string {
  const at = runState.restoredAt === null ? forecast.restored : forecast.finish;
  return at === null ? 'not yet available' : `${formatUtcTime(iso(at)).slice(0, 5)} UTC`;
}

/** Returns when service was restored on the run's clock, or null if it is not restored yet. */
function restoredMoment(run: RunState): number | null {
  if (run.restoredAt === null) return null;
  return run.exercise === null ? run.restoredAt.wall : incidentStartOf(run) + (run.exercise.restored ?? 0);
}

/**
 * Describes what is restored: the whole service, or else the components whose steps or checks have succeeded in this
 * run.
 */
function describeRestored({ runState }: MessageContext): string {
  const restored = restoredMoment(runState);
  if (restored !== null) return `the service, since ${formatUtcTime(iso(restored)).slice(0, 5)} UTC`;
  const proven = new Set(
    runState.order
      .filter(({ state }) => state === 'succeeded')
      .flatMap(({ plan: { block } }) => [
        block.id,
        ...(block.kind === 'check' && typeof block.check === 'string' ? [block.check] : []),
      ]),
  );
  const back = (frontOf(runState).components ?? []).filter(
    ({ covered_by }) => covered_by !== undefined && [covered_by].flat().every((id) => proven.has(id)),
  );
  return back.length === 0 ? 'nothing yet' : back.map(({ title }) => title).join(', ');
}

function rpoWords(run: RunState): string {
  const { target_s, achieved_s } = measureRpo(run);
  const allowed = target_s === null ? 'no RPO set' : `RPO ${formatDuration(target_s)}`;
  return achieved_s === null ? `not measured yet, ${allowed}` : `${formatDuration(achieved_s)} lost, ${allowed}`;
}

function describeRtoRemaining({ runState, now }: MessageContext): string {
  const rto = frontOf(runState).targets?.rto;
  if (rto === undefined) return 'no RTO set';
  const left = incidentStartOf(runState) / 1000 + durationSeconds(rto) - (restoredMoment(runState) ?? now) / 1000;
  return left < 0 ? `${formatDuration(left)} over the RTO` : `${formatDuration(left)} remaining`;
}

function dayAndTime(instant: string | null): string {
  return instant === null ? 'an unknown time' : `${formatUtcDateTime(instant).slice(0, 16)} UTC`;
}

function formatRto(duration: string | undefined): string {
  return duration === undefined ? 'no RTO set' : formatDuration(durationSeconds(duration));
}

function nextUpdate(audience: Audience | undefined, now: number): string {
  const every = audience?.every;
  if (every === 'continuous') return 'as soon as there is new information';
  return every === undefined
    ? 'when there is new information'
    : `${formatUtcTime(iso(now + durationSeconds(every) * 1000)).slice(0, 5)} UTC`;
}
