/** UI strings for the Exercises screen. */
import {
  type CalendarEntry,
  describeEmulation,
  type ExerciseEntry,
  type TriggeredExercise,
} from '../../../../electron/contract/exercises.ts';
import type { ExerciseKind, Mode } from '../../../../electron/contract/vocabulary.ts';
import { DAY_MS, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatEvery, MODE_LABELS } from '../../wording.ts';

export type CalendarRow = CalendarEntry | TriggeredExercise;

const isEmulated = (row: CalendarRow): boolean => row.kind !== 'ceremony' && row.rehearsal_emulates !== undefined;

export const EXERCISES = {
  title: 'Exercises',
  loading: 'Loading exercises…',
  howToPlan: 'To get reminders, set an exercise interval on a system’s Settings tab.',
  late: (count: number, title: string) =>
    `${pluralize(count, 'exercise is', 'exercises are')} overdue. The most overdue is “${title}”.`,
  start: (entry: CalendarEntry) => (isEmulated(entry) ? 'Rehearse anyway…' : 'Start overdue exercise…'),
};

export const PRACTISE = {
  title: 'Practise a runbook',
  rehearse: 'Rehearse…',
  rehearseNamed: (title: string) => `Rehearse: ${title}`,
  talk: 'Run tabletop…',
  talkNamed: (title: string) => `Run tabletop: ${title}`,
  demo: 'Demo',
  aboutDemo: 'Recover a sample web shop, without touching your systems.',
  startDemo: 'Run the demo',
  startPractice: 'Practise a failed step',
};

const NO_BREAK = '\u00a0';
export const EXERCISE_KINDS: Readonly<Record<ExerciseKind, { word: string; mode: Mode | null }>> = {
  rehearsal: { word: 'Rehearsal', mode: 'rehearsal' },
  'restore-test': { word: 'Restore test', mode: 'rehearsal' },
  tabletop: { word: 'Tabletop', mode: 'tabletop' },
  escrow: { word: 'Key ceremony', mode: null }, // Verifies key shares without starting a run.
};

function inDays(at: string, now: number): string {
  const days = Math.max(0, Math.ceil((Date.parse(at) - now) / DAY_MS));
  return days === 0 ? 'today' : `in ${pluralize(days, 'day', 'days')}`;
}

export function describeDueDate(entry: CalendarEntry, now: number): string {
  const wait = entry.overdue_days > 0 ? [] : [inDays(entry.at, now)];
  const interval = entry.kind === 'ceremony' ? [] : [formatEvery(entry.every)];
  return [...wait, ...interval].join(', ');
}

export function dueState(drill: CalendarRow, now: number): StatusLabel {
  if ('after' in drill) return { word: 'Event-triggered', shape: 'pending', tone: 'grey' };
  const { overdue_days, at } = drill;
  if (overdue_days > 0)
    return { word: `${pluralize(overdue_days, 'day', 'days')} overdue`, shape: 'failed', tone: 'red' };
  return Date.parse(at) - now < 14 * DAY_MS
    ? { word: 'Due soon', shape: 'needs', tone: 'amber' }
    : { word: 'Scheduled', shape: 'pending', tone: 'grey' };
}

/** Scheduled and event-triggered exercises. */
export const CALENDAR = {
  title: 'Exercise schedule',
  export: 'Export calendar…',
  saveTitle: 'Save the schedule as a calendar file',
  goal: (objective: string) => `Objective: ${objective}`,
  passesWhen: 'Success criteria:',
  scope: (scope: string) => `Scope: ${scope}`,
  drill: (kind: string, runbook: string, seconds: number | null) =>
    `${kind} of “${runbook}”${seconds === null ? '' : `, about ${formatDuration(seconds).replaceAll(' ', NO_BREAK)}`}`,
  columns: ['Status', 'Due', 'Exercise', 'Last run', { hidden: 'Action' }],
  never: 'never',
  realExercise: 'Real-world test',
  emulation: describeEmulation,
  startNamed: (row: CalendarRow) => `${isEmulated(row) ? 'Rehearse anyway' : 'Start'}: ${row.title}`,
  afterEvent: (event: string) => `after ${event}`,
  start: (row: CalendarRow) => (isEmulated(row) ? 'Rehearse anyway…' : 'Start…'),
};

export const RESULTS = {
  title: 'Exercise results',
  recordedAs: (verdict: string) => `recorded as “${verdict}”`,
  source: (mode: Mode | null, note: string | null) =>
    `${mode === null ? 'from runbook history' : MODE_LABELS[mode]}${note === null ? '' : `: ${note}`}`,
  reportOf: (drill: string) => `Report: ${drill}`,
  report: 'Report',
  empty:
    'No results yet. Completed rehearsals and tabletop exercises appear here, along with past results listed in runbooks.',
  resultsOf: (runbook: string) => `Results: ${runbook}`,
  rto: 'Recovery time (RTO)',
  rpo: 'Data loss (RPO)',
  columns: ['Date', 'Exercise', 'Recovery time', 'Data loss', 'RTO and RPO', { hidden: 'Action' }],
  last: (value: string) => `latest ${value}`,
  legend: 'dashed line: objective',
};

export const TABLETOPS = {
  title: 'Past tabletop exercises',
  columns: ['Date', 'Exercise', 'Result', 'Open items', { hidden: 'Action' }],
  why: (summary: string, counts: boolean) => (counts ? summary : `${summary} The due date is unchanged.`),
  toDo: (open: number, all: number) =>
    open === 0 ? 'none' : `${open} of ${pluralize(all, 'action item', 'action items')}`,
};

export const RESULT_LABELS: Readonly<Record<ExerciseEntry['status'], StatusLabel>> = {
  met: { word: 'Met', shape: 'sensed', tone: 'green' },
  missed: { word: 'Missed', shape: 'failed', tone: 'red' },
  unmeasured: { word: 'Not measured', shape: 'unknown', tone: 'grey' },
};
