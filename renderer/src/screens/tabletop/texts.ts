/** UI strings for the facilitator's screen. */
import type { StepView } from '../../../../electron/contract/run.ts';
import { formatExerciseTime, type Presence } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExpectationView, InjectView, ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { formatDuration, formatUtcTime, pluralize } from '../../../../electron/contract/wording.ts';
import { stepStatusLabel } from '../../components/texts.ts';
import { formatHourMinute } from '../../wording.ts';
import { waitingLabel } from '../run/waiting-label.ts';
import type { Stage } from './stages.ts';
import type { TabletopSession } from './use-exercise.ts';

export const EXERCISE_BAR = {
  theEnd: 'that it is over',
  shown: (isDebrief: boolean, inject: number | undefined) =>
    isDebrief ? 'the debrief' : inject === undefined ? 'the story' : `inject ${inject}`,
  mode: (ended: ExerciseView['ended']) =>
    ended === null ? 'Exercise, nothing runs' : ended.why === 'over' ? 'Exercise ended' : 'Exercise stopped',
  participantsSee: (isOpen: boolean, shown: string) =>
    isOpen ? `Participants see ${shown}` : 'The projector is closed',
  home: 'Systems',
};

export const CLOCKS = {
  over: { label: 'Status', value: 'The exercise is over' },
  nextInject: 'Next inject',
  next: 'Next',
  noInject: (isDebrief: boolean, hasSteps: boolean) =>
    isDebrief
      ? { value: 'The end', note: 'then the report' }
      : { value: hasSteps ? 'The other steps' : 'Debrief', note: 'no inject is left' },
  untimed: (isAfterStep: boolean) => (isAfterStep ? 'after a step' : 'when you choose'),
  timeLeft: (isOver: boolean, isShort: boolean, planned: number) => {
    if (isOver) return { label: 'Time is up, over by', note: `${formatDuration(planned)} were planned` };
    return { label: 'Time left', note: isShort ? 'begin the debrief soon' : `of ${formatDuration(planned)}` };
  },
  dueIn: (seconds: number) => `in ${formatDuration(Math.max(0, seconds))}`,
  answerTime: 'Time used to answer',
  limit: (seconds: number) => `the limit is ${formatDuration(seconds)}`,
  clocks: 'Clocks',
  exerciseTime: 'Exercise time',
  score: 'Score',
  ofPoints: (points: number) => `of ${points} points`,
  unscored: (open: number) => (open > 0 ? `${pluralize(open, 'action', 'actions')} not scored` : 'all is scored'),
  forecastSimulated: 'A real recovery would end at',
  target: (target: number | null, slack: number | null) =>
    target === null
      ? 'no target'
      : `target ${formatExerciseTime(target, 'never')}${slack === null ? '' : slack < 0 ? `, ${formatDuration(-slack)} past it` : `, ${formatDuration(slack)} to spare`}`,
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
      return clock.speed === 1000 ? `at real speed${since}` : `${clock.speed / 1000} times real speed${since}`;
  }
}

export const INJECT_LIST = {
  withdrawn: { word: 'Withdrawn', shape: 'out', tone: 'grey' },
  scored: { word: 'Scored', shape: 'confirmed', tone: 'grey' },
  fired: { word: 'Announced', shape: 'sim', tone: 'violet' },
  planned: { word: 'Planned', shape: 'pending', tone: 'grey' },
  currentStep: 'now',
  injectsAndSteps: 'Injects and steps',
  explanation: 'An inject is a surprise for the participants.',
  injects: 'Injects',
  firedCount: (fired: number, count: number) => `${fired} of ${count} announced`,
  none: 'None',
  empty: 'None. Press I to add one.',
  stages: 'Stages',
  stageState: ({ taken, done, target_s }: Stage) => {
    if (taken.length === 0) return 'not needed';
    return done === 0 && target_s !== null ? formatDuration(target_s) : `${done} of ${taken.length}`;
  },
  notTaken: (count: number) => `${pluralize(count, 'step', 'steps')} of ways not taken`,
} as const;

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
  points,
  possible,
  withdrawn,
}: InjectView): string {
  if (withdrawn !== null) return `withdrawn: ${withdrawn.reason}`;
  const judged = expectations.filter(({ verdict }) => verdict !== null);
  if (state === 'fired' && judged.length > 0)
    return `${judged.filter(({ verdict }) => verdict === 'met').length} of ${expectations.length} met${possible > 0 ? `, ${points} of ${possible} points` : ''}`;
  const ahead = affects.filter(({ over }) => !over);
  const first = ahead[0];
  const forces =
    first === undefined || outcome === null
      ? ''
      : `makes “${first.title}”${ahead.length > 1 ? ` and ${ahead.length - 1} more` : ''} ${outcome === 'fail' ? 'fail' : 'end with an unknown outcome'}`;
  return (
    [
      asked.length > 0 ? `for ${asked.join(', ')}` : '',
      after !== null && state === 'to-come' ? `after “${after.title}”` : '',
      forces,
      dead.length > 0 ? `${dead.join(', ')} down` : '',
      absent.length > 0 ? `${absent[0] ?? ''} not available` : '',
    ]
      .filter((part) => part !== '')
      .join('; ') || (possible > 0 ? `${possible} points` : '')
  );
}

/** The main panel. */
export const PANEL = {
  region: (kind: string) => (kind === 'inject' ? 'Inject' : kind === 'debrief' ? 'Debrief' : 'Story'),
  story: 'The story',
  objectives: 'Objectives',
  rules: 'Rules',
  endsWhen: (when: string) => `When it ends: ${when}`,
  answersAndNotes: 'Answers and notes',
  noNotesYet: 'None yet.',
  readAloud: 'Read aloud',
  questions: (asked: readonly string[]) => (asked.length === 0 ? 'Questions' : `Questions for ${asked.join(', ')}`),
  expected: 'Expected actions',
  points: (possible: number) => `${possible > 0 ? `${possible} points, ` : ''}hidden from participants`,
  hints: 'Hints, if the participants need help',
  note: 'Note for you',
  currentStep: 'Current step',
  atOtherStep: 'The participants are at another step.',
};

export const DEBRIEF = {
  title: 'Debrief',
  state: (isOver: boolean, hasBegun: boolean) => {
    if (isOver) return 'The exercise is over. Its report has all of this.';
    return hasBegun
      ? 'The projector shows the ratings, decisions, strengths and lessons.'
      : 'Once you begin it, no more injects come, and the participants see what you write here.';
  },
  rate: 'Was each objective met?',
  noObjectives: 'The plan has no objectives.',
  reason: 'Why? (optional)',
  reasonFor: (objective: string) => `Reason for the rating of “${objective}”`,
  strength: { title: 'What went well?', add: 'Add a strength…', letter: 'S', none: 'Nothing is written down.' },
  lesson: {
    title: 'What must change?',
    add: 'Add a lesson…',
    letter: 'L',
    none: 'Nothing is written down. A lesson with an owner becomes an action item.',
  },
  owner: (owner: string | null, due: string | null) =>
    `${owner === null ? 'no owner' : owner}${due === null ? '' : `, by ${due}`}`,
};

export const VERDICTS = [
  { verdict: 'met', word: 'Met', tone: 'green', shape: 'confirmed' },
  { verdict: 'partly', word: 'Partly', tone: 'amber', shape: 'overridden' },
  { verdict: 'missed', word: 'Missed', tone: 'red', shape: 'failed' },
] as const;

function firedWords({ fired, due_ms, after, state }: InjectView): string {
  if (fired === null && state === 'withdrawn') return 'Withdrawn before it was announced';
  if (fired === null) {
    const moments = [
      ...(due_ms === null ? [] : [`at ${formatExerciseTime(due_ms)}`]),
      ...(after === null ? [] : [`after the step “${after.title}”`]),
    ];
    return moments.length === 0 ? 'You announce it by hand' : `Comes by itself ${moments.join(', or earlier ')}`;
  }
  const early = fired.early_ms ?? 0;
  const off =
    fired.timed || early === 0
      ? ''
      : early > 0
        ? `, ${formatDuration(early / 1000)} early`
        : `, ${formatDuration(-early / 1000)} late`;
  return `Announced at ${formatExerciseTime(fired.h_ms, 'always')}${fired.timed ? '' : ` by ${fired.by}`}${off}`;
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

export function dueWords({ score, due_ms, within_s, verdict, seen_ms, late, points }: ExpectationView): string {
  const limit =
    due_ms !== null ? `by ${formatExerciseTime(due_ms)}` : within_s !== null && `within ${formatDuration(within_s)}`;
  const parts =
    verdict === null
      ? [score > 0 && `${score} points`, limit]
      : [
          score > 0 && `${points} of ${score} points`,
          `${late ? 'late' : verdict} at ${formatExerciseTime(seen_ms ?? 0)}`,
        ];
  return parts.filter((part) => part !== false).join(', ');
}

/** Describes what a step would do in a real recovery. Returns null if the step's form already does. */
export function describeSimulatedStep({
  kind,
  asks,
  commands,
  approvals_needed: approvals,
}: Pick<StepView, 'kind' | 'asks' | 'commands' | 'approvals_needed'>): string | null {
  if (asks?.kind === 'manual')
    return `In a recovery, a person does this and confirms: “${asks.confirm}”${asks.checklist.length === 0 ? '' : ` The checklist: ${asks.checklist.join('; ')}.`}`;
  if (asks?.kind === 'attest') return `In a recovery, a person signs off: “${asks.statement}”`;
  if (asks?.kind === 'secret')
    return `In a recovery, Blackstart obtains the secret “${asks.prompt}” here. Ask the participants where it is kept, and who can get it.`;
  if (commands.length > 0)
    return 'In a recovery, Blackstart runs the command below. Ask the participants what it needs, and what they do if it fails.';
  const sentences: Partial<Record<StepView['kind'], string | null>> = {
    check: 'In a recovery, Blackstart runs this check. Ask the participants what they do if it fails.',
    wait: 'In a recovery, the run waits here. Ask the participants how long they would wait.',
    call: 'In a recovery, another runbook runs here. Its steps follow.',
    approve: `In a recovery, the run waits here for an approval by ${approvals?.by.join(' or ') ?? 'somebody'}.`,
    notify: 'In a recovery, a person sends a notification here.',
    run: 'In a recovery, Blackstart does this step itself. Ask the participants what they do if it fails.',
    decide: asks?.kind === 'decide' ? `The question: ${asks.question}` : null,
  };
  return sentences[kind] ?? null;
}

export function stateLine(step: StepView): string {
  const waits = waitingLabel(step);
  return [
    step.state === 'waiting' && waits !== null ? waits : stepStatusLabel(step).word,
    step.role === null ? '' : `for the ${step.role}`,
    'nothing runs',
  ]
    .filter((part) => part !== '')
    .join(' · ');
}

export const ACTIONS = {
  plan: 'Plan…',
  people: 'Attendance…',
  participantsWindow: 'Projector',
  addInject: 'Add an inject…',
  changeTime: 'Change the time…',
  withdrawInject: 'Withdraw the inject…',
  editInject: 'Edit the inject…',
  announce: 'Announce it now',
  notes: {
    answer: 'Write down the answer',
    decision: 'Decision…',
    observation: 'Observation…',
    strength: 'Strength…',
    lesson: 'Lesson…',
  },
  clock: 'Clock…',
  printSheet: 'Print your sheet…',
  printHandout: 'Print the handout…',
  stopRealEmergency: 'Stop: real emergency',
  openReport: 'Open the report',
  startExercise: 'Start the exercise',
  nextInject: 'Next inject',
  goToStep: 'Go to the step',
  debrief: (hasBegun: boolean) => (hasBegun ? 'Back to the debrief' : 'Begin the debrief'),
  shortAnswer: 'Answer…',
  leaveDebrief: 'Back to the injects',
  toggleClock: (isPaused: boolean) => (isPaused ? 'Continue the clock' : 'Pause the clock'),
  endExercise: 'End exercise…',
};

export const SIDE_PANEL = {
  atTable: 'At the table',
  nobody: (isOver: boolean) => (isOver ? 'Nobody was added.' : 'Nobody yet. Press R to add people.'),
  absence: (presence: Exclude<Presence, 'here'>, reason: string | null) =>
    `${{ absent: 'not available', gone: 'has left', missing: 'did not come' }[presence]}${reason === null ? '' : `: ${reason}`}`,
  decision: 'Decisions',
  lesson: 'Lessons',
  noneYet: 'None.',
  observed: 'Observed',
  peopleAndPlan: 'People and plan',
  downInExercise: 'Down in the exercise',
  objectives: 'Objectives',
  rated: (count: number, total: number) => `${count} of ${total} rated`,
  notRated: 'Not rated',
  planHasNone: 'The plan has no objectives.',
};

export const TIMELINE = {
  timeline: 'Timeline',
  exerciseTime: 'Exercise time',
  fired: 'announced',
  planned: 'planned',
  steps: 'steps',
  summary: (now: string, count: number) => `Now ${now}; ${count} injects announced`,
  injects: 'Injects',
  stepLane: 'Steps',
  now: (time: string) => `Now ${time}`,
  next: (time: string) => `Next ${time}`,
  target: (time: string) => `Target ${time}`,
};

export const SHORTCUTS = {
  fire: (title: string) => `Announce “${title}”`,
  markMet: 'Mark the next expected action as met',
  markPartly: 'Mark it as partly met',
  markMissed: 'Mark it as missed',
};

/** Shown when a real emergency stops the exercise. */
export const EMERGENCY = {
  title: 'Real emergency. This is not an exercise.',
  stopped: ({ h_ms, at, by, reason }: NonNullable<ExerciseView['ended']>) =>
    `Stopped at ${formatExerciseTime(h_ms, 'always')}, real time ${formatUtcTime(at)} UTC, by ${by}: ${reason}. The record shows it as stopped, not as finished.`,
  startRecovery: 'Start recovery…',
  openReport: 'Open the report',
};

export const INJECT_FORM = {
  title: 'Title',
  time: { label: 'Time', hint: 'Since the start, such as 20 min. Leave it empty to announce the inject by hand.' },
  for: { label: 'Who is asked (optional)', placeholder: 'e.g. legal, finance' },
  text: 'What happens (the participants read this)',
  questions: 'Questions for the participants, one per line',
  action: (number: number) => `Expected action ${number}`,
  within: (number: number) => `Time limit ${number}`,
  noLimit: 'none',
  points: (number: number) => `Points ${number}`,
  note: 'Note for the facilitator (optional)',
  more: 'Hints, another heading, effects',
  hints: 'Hints for participants who need help, one per line',
  see: 'Heading for the participants, if the title says too much',
  after: 'Comes at the latest after the step',
  affects: 'Changes the outcome of',
  noStep: { value: '', label: 'No step' },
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
  pointsFormat: 'Enter the points as a whole number up to 1000.',
  tooMany: 'An inject can have at most 10 questions, 10 hints and 10 groups that are asked.',
} as const;
