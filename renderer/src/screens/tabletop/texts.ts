/** UI strings for the facilitator's screen. */
import type { StepView } from '../../../../electron/contract/run.ts';
import { formatElapsed, type NoteKind, type Presence } from '../../../../electron/contract/tabletop/plan.ts';
import type {
  ExerciseNoteView,
  ExpectationView,
  InjectView,
  ExerciseView,
} from '../../../../electron/contract/tabletop/view.ts';
import { formatDuration, formatUtcTime, pluralize } from '../../../../electron/contract/wording.ts';
import { stepStatusLabel } from '../../components/texts.ts';
import { formatHourMinute } from '../../wording.ts';
import { waitingLabel } from '../run/waiting-label.ts';
import type { Stage } from './stages.ts';
import type { TabletopSession } from './use-exercise.ts';

export const EXERCISE_BAR = {
  theEnd: 'the closing screen',
  shown: (isDebrief: boolean, inject: number | undefined) =>
    isDebrief ? 'the debrief' : inject === undefined ? 'the story' : `inject ${inject}`,
  mode: (ended: ExerciseView['ended']) =>
    ended === null ? 'Exercise (simulated)' : ended.why === 'over' ? 'Exercise ended' : 'Exercise stopped',
  participantsSee: (isOpen: boolean, shown: string) => (isOpen ? `Participants see ${shown}` : 'Projector view closed'),
  home: 'Systems',
};

export const CLOCKS = {
  over: { label: 'Status', value: 'Exercise ended' },
  nextInject: 'Next inject',
  timedInject: 'Next inject (timer)',
  next: 'Next',
  noInject: (isDebrief: boolean, hasSteps: boolean) =>
    isDebrief
      ? { value: 'End', note: 'then the report' }
      : { value: hasSteps ? 'Remaining steps' : 'Debrief', note: 'no injects left' },
  untimed: (isAfterStep: boolean) => (isAfterStep ? 'after a step' : 'manual'),
  timeLeft: (isOver: boolean, isShort: boolean, planned: number) => {
    if (isOver) return { label: 'Over time by', note: `${formatDuration(planned)} planned` };
    return { label: 'Time left', note: isShort ? 'start the debrief soon' : `of ${formatDuration(planned)}` };
  },
  dueIn: (seconds: number) => `in ${formatDuration(Math.max(0, seconds))}`,
  answerTime: 'Response time',
  limit: (seconds: number) => `limit ${formatDuration(seconds)}`,
  clocks: 'Clocks',
  exerciseTime: 'Exercise time',
  forecastSimulated: 'Simulated finish',
  target: (target: number | null, slack: number | null) =>
    target === null
      ? 'no RTO set'
      : `RTO ${formatDuration(target / 1000)}${slack === null ? '' : slack < 0 ? `, exceeded by ${formatDuration(-slack)}` : `, ${formatDuration(slack)} to spare`}`,
};

export function speedWords({ exercise: { clock, ended } }: TabletopSession): string {
  const since = clock.started_at === null ? '' : `, started at ${formatHourMinute(clock.started_at)} UTC`;
  switch (clock.state) {
    case 'planned':
      return 'not started';
    case 'over':
      return ended === null ? 'ended' : `ended at ${formatHourMinute(ended.at)} UTC`;
    case 'held':
      return `paused${since}`;
    case 'running':
      return clock.speed === 1000 ? `real time${since}` : `${clock.speed / 1000}× speed${since}`;
  }
}

export const INJECT_LIST = {
  withdrawn: { word: 'Withdrawn', shape: 'out', tone: 'grey' },
  scored: { word: 'Scored', shape: 'confirmed', tone: 'grey' },
  fired: { word: 'Announced', shape: 'sim', tone: 'violet' },
  planned: { word: 'Planned', shape: 'pending', tone: 'grey' },
  currentStep: 'now',
  injectsAndSteps: 'Injects and steps',
  explanation: 'An inject is an unexpected event that participants must respond to.',
  injects: 'Injects',
  firedCount: (fired: number, count: number) => `${fired} of ${count} announced`,
  none: 'None',
  empty: 'None. Press I to add one.',
  stages: 'Stages',
  stageState: ({ taken, done, target_s }: Stage) => {
    if (taken.length === 0) return 'not needed';
    return done === 0 && target_s !== null ? formatDuration(target_s) : `${done} of ${taken.length}`;
  },
  notTaken: (count: number) => `${pluralize(count, 'step', 'steps')} in branches not taken`,
} as const;

/** Counts only the scored actions, so that an unscored one does not look like a miss. */
function describeScores(expectations: readonly ExpectationView[]): string {
  const scored = expectations.filter(({ verdict }) => verdict !== null);
  const open = expectations.length - scored.length;
  return [
    `${scored.filter(({ verdict }) => verdict === 'met').length} of ${scored.length} met`,
    ...(open > 0 ? [`${open} not scored`] : []),
  ].join(', ');
}

/** Returns a one-line summary of an inject's audience and effects, or an empty string if it has neither. */
export function describeInjectEffect({
  state,
  for: asked,
  after,
  affects,
  outcome,
  dead,
  absent,
  expectations,
  withdrawn,
}: InjectView): string {
  if (withdrawn !== null) return `withdrawn: ${withdrawn.reason}`;
  if (state === 'fired' && expectations.some(({ verdict }) => verdict !== null)) return describeScores(expectations);
  const ahead = affects.filter(({ over }) => !over);
  const first = ahead[0];
  const forces =
    first === undefined || outcome === null
      ? ''
      : `makes “${first.title}”${ahead.length > 1 ? ` and ${ahead.length - 1} more` : ''} ${outcome === 'fail' ? 'fail' : 'end with an unknown outcome'}`;
  return [
    asked.length > 0 ? `for ${asked.join(', ')}` : '',
    after !== null && state === 'to-come' ? `after “${after.title}”` : '',
    forces,
    dead.length > 0 ? `${dead.join(', ')} down` : '',
    absent.length > 0 ? `${absent[0] ?? ''} unavailable` : '',
  ]
    .filter((part) => part !== '')
    .join('; ');
}

/** The main panel. */
export const PANEL = {
  region: (kind: string) => (kind === 'inject' ? 'Inject' : kind === 'debrief' ? 'Debrief' : 'Story'),
  story: 'Story',
  objectives: 'Objectives',
  rules: 'Rules',
  endsWhen: (when: string) => `End condition: ${when}`,
  answersAndNotes: 'Answers and notes',
  timedInjects: 'The timer announces each scheduled inject. To set the pace yourself, pause the clock with P.',
  readAloud: 'Read aloud',
  questions: (asked: readonly string[]) => (asked.length === 0 ? 'Questions' : `Questions for ${asked.join(', ')}`),
  expected: 'Expected actions',
  hidden: 'hidden from participants',
  hints: 'Hints for participants',
  note: 'Facilitator notes',
  currentStep: 'Current step',
  atOtherStep: 'The participants are on a different step.',
};

export const DEBRIEF = {
  title: 'Debrief',
  state: (isOver: boolean, hasBegun: boolean) => {
    if (isOver) return 'The exercise has ended. These results are in the report.';
    return hasBegun
      ? 'The projector shows the ratings, decisions, strengths and lessons.'
      : 'Starting the debrief stops further injects and shows your entries to the participants.';
  },
  rate: 'Objective ratings',
  noObjectives: 'The plan has no objectives.',
  reason: 'Reason (optional)',
  reasonFor: (objective: string) => `Reason for the rating of “${objective}”`,
  missed: 'Missed actions',
  missedHint: 'When the exercise ends, these and the objectives that were not fully met become action items.',
  strengths: 'What went well',
  lessons: 'What to improve',
};

export const NOTE_KINDS: Readonly<Record<NoteKind, string>> = {
  answer: 'Answer',
  observation: 'Observation',
  lesson: 'Lesson',
  decision: 'Decision',
  strength: 'Strength',
};

export const NOTE = {
  kind: 'Type',
  about: (title: string | undefined) => (title === undefined ? 'Note' : `Note on “${title}”`),
  correction: 'Correction (the audit log keeps the earlier wording)',
  placeholder: 'Press N for an answer, D for a decision, L for a lesson',
  who: 'Speaker',
  everybody: 'Everyone',
  me: 'Me',
  owner: { label: 'Owner (optional)', placeholder: 'Creates an action item' },
  due: { label: 'Due date (optional)', placeholder: 'YYYY-MM-DD' },
  dateFormat: 'Enter a date such as 2026-12-17.',
  save: 'Save note',
  cancel: 'Cancel',
  none: 'None recorded.',
  edit: 'Edit',
  editNamed: (text: string) => `Edit note: ${text}`,
  details: ({ kind, who, owner, due }: ExerciseNoteView) =>
    `${NOTE_KINDS[kind]}, ${kind === 'lesson' ? (owner ?? 'unassigned') : who}${due === null ? '' : `, due ${due}`}`,
};

function firedWords({ fired, due_ms, after, state }: InjectView): string {
  if (fired === null && state === 'withdrawn') return 'Withdrawn before it was announced';
  if (fired === null) {
    const moments = [
      ...(due_ms === null ? [] : [`at ${formatElapsed(due_ms)}`]),
      ...(after === null ? [] : [`after step “${after.title}”`]),
    ];
    return moments.length === 0 ? 'Triggered manually' : `Scheduled ${moments.join(', or earlier ')}`;
  }
  const early = fired.early_ms ?? 0;
  const off =
    fired.timed || early === 0
      ? ''
      : early > 0
        ? `, ${formatDuration(early / 1000)} early`
        : `, ${formatDuration(-early / 1000)} late`;
  return `Announced at ${formatElapsed(fired.h_ms, 'always')} by ${fired.timed ? 'the timer' : fired.by}${off}`;
}

export function describeInjectState(inject: InjectView): string {
  const fired = firedWords(inject);
  if (inject.state === 'withdrawn') return `${fired}: ${inject.withdrawn?.reason ?? ''}`;
  if (inject.affects.length === 0) return fired;
  const open = inject.affects.filter(({ over }) => !over);
  const titles = (steps: InjectView['affects']) => steps.map(({ title }) => `“${title}”`).join(', ');
  return open.length === 0
    ? `${fired}; no effect on ${titles(inject.affects)} (already finished)`
    : `${fired}; changes the outcome of ${titles(open)}`;
}

export function dueWords({ due_ms, within_s, verdict, seen_ms, late }: ExpectationView): string {
  if (verdict !== null) return `${late ? 'late' : 'scored'} at ${formatElapsed(seen_ms ?? 0)}`;
  if (due_ms !== null) return `by ${formatElapsed(due_ms)}`;
  return within_s === null ? '' : `within ${formatDuration(within_s)}`;
}

/** Describes what a step would do in a real recovery. Returns null if the step's form already does. */
export function describeSimulatedStep({
  kind,
  asks,
  commands,
  approvals_needed: approvals,
}: Pick<StepView, 'kind' | 'asks' | 'commands' | 'approvals_needed'>): string | null {
  if (asks?.kind === 'manual')
    return `In a real recovery, an operator does this manually and confirms: “${asks.confirm}”${asks.checklist.length === 0 ? '' : ` Checklist: ${asks.checklist.join('; ')}.`}`;
  if (asks?.kind === 'attest') return `In a real recovery, this step requires a sign-off: “${asks.statement}”`;
  if (asks?.kind === 'secret')
    return `In a real recovery, Blackstart retrieves the secret “${asks.prompt}” here. Ask the participants where it is stored and who has access.`;
  if (commands.length > 0)
    return 'In a real recovery, Blackstart runs the command below. Ask the participants what it requires and what they would do if it failed.';
  const sentences: Partial<Record<StepView['kind'], string | null>> = {
    check: 'In a real recovery, Blackstart runs this check. Ask the participants what they would do if it failed.',
    wait: 'In a real recovery, the run waits here. Ask the participants how long they would wait.',
    call: 'In a real recovery, this step calls another runbook. Its steps are listed next.',
    approve: `In a real recovery, the run waits here for approval by ${approvals?.by.join(' or ') ?? 'an approver'}.`,
    notify: 'In a real recovery, an operator sends a notification here.',
    run: 'In a real recovery, this step is automated. Ask the participants what they would do if it failed.',
    decide: asks?.kind === 'decide' ? `Decision: ${asks.question}` : null,
  };
  return sentences[kind] ?? null;
}

export function stateLine(step: StepView): string {
  const waits = waitingLabel(step);
  return [
    step.state === 'waiting' && waits !== null ? waits : stepStatusLabel(step).word,
    step.role === null ? '' : `role: ${step.role}`,
    'nothing is executed',
  ]
    .filter((part) => part !== '')
    .join(' · ');
}

export const ACTIONS = {
  plan: 'Plan…',
  people: 'Attendance…',
  participantsWindow: 'Projector',
  addInject: 'Add inject…',
  changeTime: 'Reschedule…',
  withdrawInject: 'Withdraw inject…',
  editInject: 'Edit inject…',
  announce: 'Announce now',
  record: (kind: NoteKind) => `Record ${kind}`,
  clock: 'Clock…',
  printSheet: 'Print facilitator guide…',
  printHandout: 'Print handout…',
  stopRealEmergency: 'Stop: real emergency',
  openReport: 'Open report',
  startExercise: 'Start exercise',
  nextInject: (number: number) => `Announce inject ${number}`,
  goToStep: 'Go to step',
  debrief: (hasBegun: boolean) => (hasBegun ? 'Back to debrief' : 'Start debrief'),
  leaveDebrief: 'Back to injects',
  toggleClock: (isPaused: boolean) => (isPaused ? 'Resume clock' : 'Pause clock'),
  endExercise: 'End exercise…',
};

export const SIDE_PANEL = {
  atTable: 'Participants',
  nobody: (isOver: boolean) => (isOver ? 'No participants were added.' : 'No participants yet. Press R to add them.'),
  absence: (presence: Exclude<Presence, 'here'>, reason: string | null) =>
    `${{ absent: 'unavailable', gone: 'left early', missing: 'absent' }[presence]}${reason === null ? '' : `: ${reason}`}`,
  notes: 'Notes',
  peopleAndPlan: 'Participants and plan',
  downInExercise: 'Down (simulated)',
  objectives: 'Objectives',
  rated: (count: number, total: number) => `${count} of ${total} rated`,
  notRated: 'Not rated',
  planHasNone: 'The plan has no objectives.',
};

export const SHORTCUTS = {
  fire: (title: string) => `Announce “${title}”`,
  markMet: 'Mark next expected action as met',
  markPartly: 'Mark next expected action as partly met',
  markMissed: 'Mark next expected action as not met',
};

/** Shown when a real emergency stops the exercise. */
export const EMERGENCY = {
  title: 'Real emergency. This is not an exercise.',
  stopped: ({ h_ms, at, by, reason }: NonNullable<ExerciseView['ended']>) =>
    `Stopped at ${formatElapsed(h_ms, 'always')} (${formatUtcTime(at)} UTC) by ${by}: ${reason}. The audit log records the exercise as stopped, not completed.`,
  startRecovery: 'Start recovery…',
  openReport: 'Open report',
};

export const INJECT_FORM = {
  title: 'Title',
  time: { label: 'Time', hint: 'Time from the start, such as 20 min. Leave empty to announce the inject manually.' },
  for: { label: 'Addressed to (optional)', placeholder: 'e.g. legal, finance' },
  text: 'Description (shown to participants)',
  questions: 'Questions for participants, one per line',
  action: (number: number) => `Expected action ${number}`,
  within: (number: number) => `Time limit ${number}`,
  noLimit: 'none',
  note: 'Facilitator notes (optional)',
  more: 'Hints, public heading and effects',
  hints: 'Hints for participants, one per line',
  see: 'Public heading (if the title reveals too much)',
  after: 'Announce no later than after step',
  affects: 'Affected step',
  noStep: { value: '', label: 'None' },
  outcome: {
    label: 'Outcome',
    options: [
      { value: 'fail', label: 'fails' },
      { value: 'unknown', label: 'unknown' },
    ],
  },
  needTitle: 'Enter a title.',
  timeFormat: 'Enter a time such as 20 min, or leave it empty.',
  limitFormat: 'Enter a time limit such as 10 min, or leave it empty.',
  tooMany: 'An inject can have at most 10 questions, 10 hints and 10 addressees.',
} as const;
