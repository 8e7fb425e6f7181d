/** Builds the timeline of a tabletop exercise. */
import type { ReportedExercise } from '../../../../contract/report.ts';
import { capitalize, formatUtcTime, toSentence } from '../../../../contract/wording.ts';
import { statusMark, type ReportBlock, type ReportCell } from '../../../base/document/block.ts';
import { authorOf, formatMinute, PRESENCE_LABELS, type TabletopReport } from './tabletop-report.ts';

type Inject = ReportedExercise['injects'][number];

interface Entry {
  h_ms: number;
  /** Null if the journal has only the exercise clock time. */
  at: string | null;
  kind: string;
  text: string;
  who?: string;
}

/** Sorts fired injects in firing order, followed by the rest in scheduled order. */
export function inOrderOfTime<T extends Pick<Inject, 'fired' | 'due_ms'>>(injects: readonly T[]): T[] {
  const last = Number.MAX_SAFE_INTEGER;
  return injects.toSorted(
    (a, b) => (a.fired?.order ?? last) - (b.fired?.order ?? last) || (a.due_ms ?? last) - (b.due_ms ?? last),
  );
}

export function courseBlocks(report: TabletopReport): ReportBlock[] {
  const { exercise } = report;
  // The sort is stable, so at equal times an inject precedes its responses and the end comes last.
  const entries = [
    ...clockEntries(exercise),
    ...stepEntries(report),
    ...inOrderOfTime(exercise.injects).flatMap(injectEntries),
    ...peopleEntries(exercise),
    ...noteEntries(exercise),
    ...endEntries(exercise),
  ].sort((a, b) => a.h_ms - b.h_ms);
  return [
    {
      kind: 'table',
      head: ['Elapsed', 'UTC', 'Type', 'Event', 'Participant'],
      rows: entries.map(({ h_ms, at, kind, text, who = '' }) => [
        formatMinute(h_ms),
        at === null ? '' : formatUtcTime(at),
        kind,
        text,
        who,
      ]),
      none: 'No events recorded.',
    },
    {
      kind: 'text',
      quiet: true,
      text: '“Elapsed” is the time on the exercise clock. An inject is a new development in the scenario, announced by the facilitator.',
    },
  ];
}

/** With an answers file, the clock only jumps, and those jumps are not worth reporting. */
function clockEntries({ changes }: ReportedExercise): Entry[] {
  const words: Readonly<Record<string, string>> = {
    start: 'Exercise started.',
    hold: 'Clock paused.',
    go: 'Clock resumed.',
    jump: 'Clock advanced to this time.',
  };
  return changes
    .filter(({ why, by }) => why === 'start' || by !== 'unattended')
    .map(({ h_ms, at, why, speed }) => ({
      h_ms,
      at,
      kind: 'Clock',
      text: words[why] ?? `Clock speed set to ${speed / 1000} times real time.`,
    }));
}

function stepEntries({ exercise, execution }: TabletopReport): Entry[] {
  return execution.flatMap(({ id, number, title, state, finished_at, deviation, approvers }) => {
    const h_ms = exercise.steps.find((step) => step.id === id)?.to_ms ?? null;
    if (h_ms === null || state === 'not_executed') return [];
    const how = state === 'succeeded' ? 'discussed' : state;
    const approvals = approvers.map(({ verdict, name, role }) => `, ${verdict} by ${name} (${role})`).join('');
    const text = `${title}: ${how}${approvals}.${state === 'succeeded' || deviation === null ? '' : ` ${deviation}`}`;
    return [{ h_ms, at: finished_at, kind: `Step ${number}`, text }];
  });
}

function injectEntries(inject: Inject): Entry[] {
  const { title, text, questions = [], fired, withdrawn, affects, outcome, dead, absent } = inject;
  const listed = (label: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${label}: ${names.join(', ')}.`];
  const announced = [
    toSentence(title),
    ...(text === null ? [] : [text]),
    ...questions,
    ...listed(
      outcome === 'fail' ? 'Simulated as failed' : 'Simulated as outcome unknown',
      outcome === null ? [] : affects.map((one) => one.title),
    ),
    ...listed('Simulated as down', dead),
    ...listed('Simulated as unreachable', absent),
  ].join(' ');
  const asked = (inject.for ?? []).length === 0 ? '' : `for ${(inject.for ?? []).join(', ')}`;
  return [
    ...(fired === null ? [] : [{ ...fired, kind: 'Inject', text: announced, who: asked }]),
    ...(withdrawn === null ? [] : [{ ...withdrawn, kind: 'Withdrawn', text: `${title}: ${withdrawn.reason}` }]),
  ];
}

function peopleEntries({ people }: ReportedExercise): Entry[] {
  return people
    .filter(({ since_ms, presence }) => since_ms > 0 && presence !== 'missing')
    .map(({ since_ms, name, presence, reason }) => ({
      h_ms: since_ms,
      at: null,
      kind: 'Attendance',
      text: `${capitalize(PRESENCE_LABELS[presence])}${reason ? `: ${reason}` : '.'}`,
      who: name,
    }));
}

function noteEntries({ notes, injects }: ReportedExercise): Entry[] {
  return notes.map((note) => {
    const inject = injects.find(({ id }) => id === note.inject);
    const text = inject === undefined ? note.text : `${note.text} (in response to “${inject.title}”)`;
    const kind = `${capitalize(note.kind)}${note.corrected === true ? ', corrected' : ''}`;
    return { h_ms: note.h_ms, at: note.at, kind, text, who: authorOf(note) };
  });
}

function endEntries({ ended }: ReportedExercise): Entry[] {
  if (ended === null) return [];
  const kind = ended.why === 'real-emergency' ? 'Stopped' : 'End';
  return [{ h_ms: ended.h_ms, at: ended.at, kind, text: toSentence(ended.reason) }];
}

/** Returns no blocks if there were no expected actions. */
export function expectedActionBlocks({ exercise }: TabletopReport): ReportBlock[] {
  const injects = inOrderOfTime(exercise.injects);
  const rows = injects
    .filter(({ state }) => state === 'fired')
    .flatMap(({ title, expectations }) =>
      expectations.map((one, index): ReportCell[] => [
        index === 0 ? title : '',
        describeExpectation(one),
        one.verdict === null ? statusMark('quiet', 'not scored') : one.late ? LATE : VERDICTS[one.verdict],
        one.score === 0 || one.verdict === null ? '' : `${one.points} of ${one.score}`,
      ]),
    );
  const unused = injects
    .filter(({ state }) => state === 'to-come')
    .map(({ title, due_ms }) => (due_ms === null ? title : `${title} (scheduled at ${formatMinute(due_ms)})`));
  const head = ['Inject', 'Expected action', 'Result', 'Points'];
  return [
    ...(rows.length === 0 ? [] : [{ kind: 'table' as const, head, rows, none: '' }]),
    ...(unused.length === 0 ? [] : [{ kind: 'text' as const, text: `Unused injects: ${unused.join('; ')}.` }]),
  ];
}

function describeExpectation({ action, due_ms, seen_ms, verdict, note }: Inject['expectations'][number]): string {
  return [
    toSentence(action),
    ...(due_ms === null ? [] : [`Due at ${formatMinute(due_ms)}.`]),
    ...(seen_ms === null || verdict === 'missed' ? [] : [`Observed at ${formatMinute(seen_ms)}.`]),
    ...(note ? [`Note: ${note}`] : []),
  ].join(' ');
}

const LATE = statusMark('care', 'done late');
const VERDICTS = {
  met: statusMark('good', 'met'),
  partly: statusMark('care', 'partly met'),
  missed: statusMark('bad', 'not met'),
};
