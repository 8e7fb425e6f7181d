/** UI strings for the Exercises screen. */
import {
  describeEmulation,
  type DrillResult,
  type ScheduledExercise,
  type TriggeredExercise,
} from '../../../../electron/contract/drill.ts';
import type { ExerciseKind, Mode } from '../../../../electron/contract/vocabulary.ts';
import { DAY_MS, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { MODE_LABELS } from '../../wording.ts';

export const EXERCISES = {
  title: 'Exercises',
  loading: 'Loading exercises…',
  howToPlan: 'To get reminders, set an exercise interval on a system’s Settings tab.',
  late: (count: number, title: string) =>
    `${pluralize(count, 'exercise is', 'exercises are')} overdue. The most overdue is “${title}”.`,
  start: ({ rehearsal_emulates }: ScheduledExercise) =>
    rehearsal_emulates === undefined ? 'Start overdue exercise…' : 'Rehearse anyway…',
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
  escrow: { word: 'Key check', mode: null }, // Verifies key shares without starting a run.
};

export function inDays(at: string, now: number): string {
  const days = Math.max(0, Math.ceil((Date.parse(at) - now) / DAY_MS));
  return days === 0 ? 'today' : `in ${pluralize(days, 'day', 'days')}`;
}

export function dueState(drill: ScheduledExercise | TriggeredExercise, now: number): StatusLabel {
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
  goal: (objective: string) => `Objective: ${objective}`,
  passesWhen: 'Success criteria:',
  scope: (scope: string) => `Scope: ${scope}`,
  drill: (kind: string, runbook: string, seconds: number | null) =>
    `${kind} of “${runbook}”${seconds === null ? '' : `, about ${formatDuration(seconds).replaceAll(' ', NO_BREAK)}`}`,
  columns: ['Status', 'Due', 'Exercise', 'Last run', { hidden: 'Action' }],
  never: 'never',
  realExercise: 'Real-world test',
  emulation: describeEmulation,
  startNamed: ({ title, rehearsal_emulates }: ScheduledExercise | TriggeredExercise) =>
    `${rehearsal_emulates === undefined ? 'Start' : 'Rehearse anyway'}: ${title}`,
  afterEvent: (event: string) => `after ${event}`,
  start: ({ kind, rehearsal_emulates }: ScheduledExercise | TriggeredExercise) => {
    if (rehearsal_emulates !== undefined) return 'Rehearse anyway…';
    return EXERCISE_KINDS[kind].mode === null ? 'Check…' : 'Start…';
  },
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

export const RESULT_LABELS: Readonly<Record<DrillResult['status'], StatusLabel>> = {
  met: { word: 'Met', shape: 'sensed', tone: 'green' },
  missed: { word: 'Missed', shape: 'failed', tone: 'red' },
  unmeasured: { word: 'Not measured', shape: 'unknown', tone: 'grey' },
};
