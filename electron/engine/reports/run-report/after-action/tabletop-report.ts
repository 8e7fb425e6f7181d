/** Derives the format-independent content of a tabletop exercise's after-action report. */
import type { Report, ReportedExercise } from '../../../../contract/report.ts';
import type { ReportActionItem } from '../../../../contract/report-facts.ts';
import { type Rating, RATING_WORDS } from '../../../../contract/tabletop/plan.ts';
import { isPassed, OUTCOME_WORDS } from '../../../../contract/tabletop/result.ts';
import type { ExerciseNoteView } from '../../../../contract/tabletop/view.ts';
import { formatDuration, formatUtcTime, pluralize } from '../../../../contract/wording.ts';
import { statusMark, type StatusMark } from '../../../base/document/block.ts';
import type { ReportSheet } from '../../../base/document/sheet.ts';
import { nameKey } from '../../../audit-log/people/person-name.ts';
import { judgeExercise } from '../../../recovery/run/state/tabletop/judge-exercise.ts';

export type TabletopReport = Report & { exercise: ReportedExercise };

export const NOTHING_WAS_RUN = 'TABLETOP EXERCISE: discussion only, no commands were run';

export function isTabletopReport(report: Report): report is TabletopReport {
  return report.exercise !== null && report.exercise !== undefined;
}

/** A scenario alone has no steps. */
export const hasRunbook = ({ exercise, timeline }: Report): boolean =>
  exercise?.plan.scenario === undefined || timeline.lanes.length > 0;

export function afterActionTitle({ exercise }: TabletopReport): string {
  return `After-action report: ${exercise.plan.title}`;
}

/**
 * Does not use `results`, because revisions frozen by earlier versions are rendered here again when another person
 * signs them.
 */
export function verdictOf({ exercise, identity }: TabletopReport): ReportSheet['verdict'] & { hasGaps: boolean } {
  const { outcome, summary } = judgeExercise(exercise, identity.state === 'aborted');
  const hasGaps = outcome === 'passed-with-gaps';
  return { met: isPassed(outcome), answer: OUTCOME_WORDS[outcome], sentence: summary, hasGaps };
}

/** Returns a line such as `Nordkai · 2026-10-06, 09:00 to 10:04 UTC · 64 min on the exercise clock`. */
export function describeOccasion({ exercise: { plan, clock, ended }, activation }: TabletopReport): string {
  const from = clock.started_at ?? activation.declared_at;
  const to = ended?.at ?? activation.finished_at;
  const time = (at: string): string => formatUtcTime(at).slice(0, 5);
  const dayAndTime = (at: string): string => `${at.slice(0, 10)}, ${time(at)}`;
  const end = to === null ? '' : ` to ${to.slice(0, 10) === from?.slice(0, 10) ? time(to) : dayAndTime(to)}`;
  return [
    plan.organisation ?? '',
    from === null ? '' : `${dayAndTime(from)}${end} UTC`,
    clock.started_at === null ? 'exercise clock not started' : `${formatMinute(clock.h_ms)} on the exercise clock`,
    ended?.by === 'unattended' ? 'recorded from an answers file' : '',
  ]
    .filter((part) => part !== '')
    .join(' · ');
}

/** Formats a time as `8 min`, which no reader takes for a time of day. */
export function formatMinute(h_ms: number): string {
  return h_ms < 10 * 3_600_000 ? `${Math.floor(h_ms / 60_000)} min` : formatDuration(Math.floor(h_ms / 60_000) * 60);
}

export function facilitatorOf({ exercise, people }: TabletopReport): string | null {
  const operators = people.filter(({ part }) => part === 'operator').map(({ name }) => name);
  return exercise.plan.facilitator || operators.join(', ') || null;
}

const RATINGS: Readonly<Record<Rating, StatusMark>> = {
  U: statusMark('bad', RATING_WORDS.U),
  M: statusMark('care', RATING_WORDS.M),
  N: statusMark('care', RATING_WORDS.N, '?'),
  S: statusMark('good', RATING_WORDS.S),
  P: statusMark('good', RATING_WORDS.P),
};
const WORST_FIRST: readonly (Rating | null)[] = ['U', null, 'M', 'N', 'S', 'P'];

export function objectivesOf({ exercise }: TabletopReport): { mark: StatusMark; text: string; reason: string }[] {
  return exercise.objectives
    .toSorted((a, b) => WORST_FIRST.indexOf(a.rating) - WORST_FIRST.indexOf(b.rating))
    .map(({ rating, text, reason }) => ({
      mark: rating === null ? statusMark('care', 'Not rated', '?') : RATINGS[rating],
      text,
      reason: reason ?? '',
    }));
}

export function notesOf({ exercise }: TabletopReport, kind: ExerciseNoteView['kind']): ExerciseNoteView[] {
  return exercise.notes.filter((note) => note.kind === kind).toSorted((a, b) => a.h_ms - b.h_ms);
}

/** Returns an empty string for an unattributed note from an answers file. */
export function authorOf({ who }: ExerciseNoteView): string {
  return who === 'unattended' ? '' : who;
}

function hasOwner({ owner }: ExerciseNoteView): boolean {
  return (owner ?? '').trim() !== '';
}

/**
 * Returns the objectives that were not fully met, the lessons without an owner, and the expected actions that were not
 * met. Page one drops rows from the end, so the worst come first.
 */
export function gapsOf(report: TabletopReport): string[] {
  const objectives = (['U', 'M'] as const).flatMap((shortfall) =>
    report.exercise.objectives
      .filter(({ rating }) => rating === shortfall)
      .map(({ text }) => `Objective ${RATING_WORDS[shortfall].toLowerCase()}: ${text}`),
  );
  const lessons = notesOf(report, 'lesson').filter((note) => !hasOwner(note));
  const expected = report.exercise.injects.flatMap(({ state, expectations }) =>
    state === 'fired' ? expectations : [],
  );
  const shortfalls = expected.flatMap(({ verdict, late, action }) => {
    if (verdict === 'missed') return `Not done: ${action}`;
    if (verdict === 'partly') return `Partly met: ${action}`;
    return late ? `Done late: ${action}` : [];
  });
  return [...objectives, ...lessons.map(({ text }) => `${text} (unassigned)`), ...shortfalls];
}

/** Revisions frozen by earlier versions have no improvement plan, so fall back to their lessons. */
export function improvementsOf(report: TabletopReport): ReportActionItem[] {
  const unknown = { id: '', description: null, severity: null, root_cause: null, action: null, retest: null };
  return (
    report.improvement_plan ??
    notesOf(report, 'lesson')
      .filter(hasOwner)
      .map(({ text, owner, due }) => ({ ...unknown, title: text, owner, due, status: 'open' }))
  );
}

export interface Attendee {
  name: string;
  role: string;
  organisation: string | null;
  /** Empty if the person attended the whole exercise. */
  remark: string;
  tookPart: boolean;
}

/** Lists all participants, the facilitator, observers and witnesses, without duplicates. */
export function attendanceOf({ exercise, people }: TabletopReport): Attendee[] {
  const others = [
    ...(exercise.plan.facilitator ? [{ name: exercise.plan.facilitator, role: 'facilitator' }] : []),
    ...people.map(({ name, part, role, organisation }) => ({
      name,
      role: part === 'operator' ? 'facilitator' : part === 'witness' ? part : role,
      organisation,
    })),
    ...exercise.plan.observers.map((name) => ({ name, role: 'observer' })),
  ].map((one) => ({ organisation: null, ...one, remark: '', tookPart: true }));
  const all = [...exercise.people.map(toAttendee), ...others];
  return all.filter(({ name }, index) => all.findIndex((one) => nameKey(one.name) === nameKey(name)) === index);
}

export const PRESENCE_LABELS = {
  here: 'joined',
  absent: 'simulated as unreachable',
  gone: 'left',
  missing: 'did not attend',
} as const;

function toAttendee({
  name,
  role,
  organisation,
  presence,
  reason,
  since_ms,
}: ReportedExercise['people'][number]): Attendee {
  const since = since_ms < 60_000 || presence === 'missing' ? '' : ` after ${formatMinute(since_ms)}`;
  const why = (reason ?? '') === '' ? '' : `: ${reason ?? ''}`;
  return {
    name,
    role,
    organisation,
    remark: presence === 'here' ? '' : `${PRESENCE_LABELS[presence]}${since}${why}`,
    tookPart: presence === 'here' || (presence !== 'missing' && since_ms > 0),
  };
}

export function countAttendance(all: readonly Attendee[]): string {
  const came = all.filter(({ tookPart }) => tookPart).length;
  return `${came === all.length ? '' : `${came} of `}${pluralize(all.length, 'person', 'people')} attended`;
}
