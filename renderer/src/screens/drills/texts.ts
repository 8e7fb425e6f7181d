/** UI strings for the Exercises screen. */
import {
  describeEmulation,
  type DrillResult,
  type ScheduledDrill,
  type TriggeredDrill,
} from '../../../../electron/contract/drill.ts';
import type { DrillKind, Mode } from '../../../../electron/contract/vocabulary.ts';
import { DAY_MS, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { MODE_LABELS, formatShortDay } from '../../wording.ts';

export const DRILLS = {
  title: 'Exercises',
  loading: 'Loading the exercises.',
  howToPlan: 'To be reminded of a drill, open the system under Systems and choose “Plan a regular drill…”.',
  late: (count: number, title: string) =>
    `${pluralize(count, 'drill is', 'drills are')} late. The most overdue is “${title}”.`,
  start: ({ rehearsal_emulates }: ScheduledDrill) =>
    rehearsal_emulates === undefined ? 'Start the most overdue drill…' : 'Rehearse it anyway…',
};

export const PRACTISE = {
  title: 'Practise a runbook',
  rehearse: 'Rehearse…',
  rehearseNamed: (title: string) => `Rehearse: ${title}`,
  talk: 'Talk it through…',
  talkNamed: (title: string) => `Talk it through: ${title}`,
  firstDrill: 'First drill',
  aboutFirstDrill: 'Bring an invented service back. Nothing real is touched.',
  startFirstDrill: 'Run the First drill',
  examples: 'Examples',
  aboutExamples: 'Talk through a runbook that comes with Blackstart.',
  chooseExample: 'Choose a runbook…',
};

const NO_BREAK = '\u00a0';
export const DRILL_KINDS: Readonly<Record<DrillKind, { word: string; mode: Mode | null }>> = {
  rehearsal: { word: 'Rehearsal', mode: 'rehearsal' },
  'restore-test': { word: 'Restore test', mode: 'rehearsal' },
  tabletop: { word: 'Tabletop', mode: 'tabletop' },
  escrow: { word: 'Key check', mode: null }, // Verifies key shares without starting a run.
};

export function inDays(at: string, now: number): string {
  const days = Math.max(0, Math.ceil((Date.parse(at) - now) / DAY_MS));
  return days === 0 ? 'today' : `in ${pluralize(days, 'day', 'days')}`;
}

export function dueState({ overdue_days, at }: ScheduledDrill, now: number): StatusLabel {
  if (overdue_days > 0) return { word: `${pluralize(overdue_days, 'day', 'days')} late`, shape: 'failed', tone: 'red' };
  return Date.parse(at) - now < 14 * DAY_MS
    ? { word: 'Due soon', shape: 'needs', tone: 'amber' }
    : { word: 'Not due yet', shape: 'pending', tone: 'grey' };
}

/** Scheduled and event-triggered exercises. */
export const CALENDAR = {
  title: 'Planned drills',
  goal: (objective: string) => `Goal: ${objective}`,
  passesWhen: 'Passes when:',
  scope: (scope: string) => `Scope: ${scope}`,
  drill: (kind: string, runbook: string, seconds: number | null) =>
    `${kind} of “${runbook}”${seconds === null ? '' : `, takes about ${formatDuration(seconds).replaceAll(' ', NO_BREAK)}`}`,
  columns: ['State', 'Due', 'Drill and purpose', 'Last done', { hidden: 'Action' }],
  never: 'never',
  realExercise: 'Real-world test',
  emulation: describeEmulation,
  startNamed: ({ title, rehearsal_emulates }: ScheduledDrill | TriggeredDrill) =>
    `${rehearsal_emulates === undefined ? 'Start' : 'Rehearse anyway'}: ${title}`,
  afterEvents: 'Drills after an event',
  afterEvent: (event: string, runbook: string) => `after ${event}, “${runbook}”`,
  lastDone: (last: string | null, now: number) => (last === null ? 'never done' : `last ${formatShortDay(last, now)}`),
  start: ({ kind, rehearsal_emulates }: ScheduledDrill | TriggeredDrill) => {
    if (rehearsal_emulates !== undefined) return 'Rehearse anyway…';
    return DRILL_KINDS[kind].mode === null ? 'Check…' : 'Start…';
  },
};

export const RESULTS = {
  title: 'Drill results',
  recordedAs: (verdict: string) => `recorded as “${verdict}”`,
  source: (mode: Mode | null, note: string | null) =>
    `${mode === null ? 'from the runbook’s history' : MODE_LABELS[mode]}${note === null ? '' : `: ${note}`}`,
  reportOf: (drill: string) => `Report: ${drill}`,
  report: 'Report',
  empty: 'No results yet. Finished rehearsals and tabletops appear here, and earlier results from the runbooks.',
  resultsOf: (runbook: string) => `Results: ${runbook}`,
  rto: 'Recovery time (RTO)',
  rpo: 'Data loss (RPO)',
  columns: ['Day', 'Drill', 'Recovery time', 'Data loss', 'Against target', { hidden: 'Action' }],
  last: (value: string) => `last ${value}`,
  legend: 'dashed: target',
};

export const TABLETOPS = {
  title: 'Earlier tabletops',
  columns: ['Day', 'Tabletop', 'Result', 'Still to do', { hidden: 'Action' }],
  why: (summary: string, counts: boolean) => (counts ? summary : `${summary} It moves no due date.`),
  toDo: (open: number, all: number) =>
    open === 0 ? 'nothing' : `${open} of ${pluralize(all, 'action item', 'action items')}`,
};

export const RESULT_LABELS: Readonly<Record<DrillResult['status'], StatusLabel>> = {
  met: { word: 'Met', shape: 'sensed', tone: 'green' },
  missed: { word: 'Missed', shape: 'failed', tone: 'red' },
  unmeasured: { word: 'Not measured', shape: 'unknown', tone: 'grey' },
};
