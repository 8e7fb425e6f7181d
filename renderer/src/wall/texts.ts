import type { StatusLabel } from '../components/texts.ts';
import type { StepStatus } from '../../../electron/contract/run.ts';
import type { ChecklistStep } from '../../../electron/contract/run/checklist.ts';
import { formatDuration } from '../../../electron/contract/wording.ts';
/** UI strings for the participants' window. */

export const WALL = {
  wrongWindow: 'This page only works in the participants’ window of an exercise.',
  mode: (isStopped: boolean) => (isStopped ? 'Exercise stopped' : 'Exercise (simulated)'),
  outdated: 'Blackstart is restarting. This screen may be out of date.',
  day: (day: string) => `Exercise on ${day}`,
  aboutToBegin: 'The exercise will start shortly',
  clock: (isPaused: boolean) => (isPaused ? 'Exercise time, paused' : 'Exercise time'),
  situation: (isPlanned: boolean) => (isPlanned ? 'Before the exercise' : 'Situation'),
  objectives: 'Objectives',
  rules: 'Rules',
  page: (page: number, pages: number) => `Page ${page} of ${pages}. Click for the next page.`,
  newAt: (time: string, asked: readonly string[]) =>
    `New at ${time}${asked.length === 0 ? '' : `, for ${asked.join(', ')}`}`,
  question: 'What do you do next, and who do you notify?',
  withdrawn: (heading: string) => `Withdrawn: ${heading}`,
};

/** Service status and recovery progress. */
export const FACTS = {
  whatIsKnown: 'Current status',
  down: 'Confirmed down',
  stillUp: 'Up',
  notKnown: 'Unknown',
  notAvailable: 'Unavailable',
  earlier: 'Earlier',
  allDone: 'All steps complete',
  step: (number: number, total: number) => `Step ${number} of ${total}`,
  phases: 'Stages',
  phase: (title: string, done: number, steps: number) => `${title}: ${done} of ${steps}`,
  targetLeft: (isOver: boolean, target: string) =>
    isOver ? `RTO exceeded (objective ${target})` : `RTO remaining (objective ${target})`,
  timeLeft: (isOver: boolean) => (isOver ? 'Over time by' : 'Time left'),
};

export const DEBRIEF = {
  title: 'Debrief',
  notRated: 'Not rated yet',
  decisions: 'Decisions',
  strengths: 'What went well',
  askStrengths: 'What would you do the same way next time?',
  lessons: 'Lessons',
  askLessons: 'What needs to change, who owns it, and by when?',
  owner: (owner: string | null, due: string | null) => `${owner ?? 'Unassigned'}${due === null ? '' : `, due ${due}`}`,
};

export const ENDED = {
  after: (duration: string) => `Ended after ${duration}`,
  exerciseIsOver: 'The exercise has ended',
  thanks: 'Thank you for taking part.',
  stoppedAt: (time: string) => `Stopped at ${time} UTC`,
  emergency: 'Real emergency. This is not an exercise.',
  allReal: 'The exercise has been stopped. Everything from now on is real. Follow your emergency procedure.',
};

const OPEN: StatusLabel = { word: 'Not started', shape: 'pending', tone: 'grey' };
const LEFT_OUT: StatusLabel = { word: 'Not run', shape: 'skipped', tone: 'grey' };
const FAILED: StatusLabel = { word: 'Failed', shape: 'failed', tone: 'red' };

export const CHECKLIST = {
  title: 'Checklist',
  step: ({ number, owner, planned_s }: ChecklistStep) =>
    [`Step ${number}`, owner, planned_s === null ? null : `planned ${formatDuration(planned_s)}`]
      .filter((part) => part !== null)
      .join(' · '),
  earlier: (steps: number) => `${steps} earlier`,
  later: (steps: number) => `${steps} more`,
  simulated: { word: 'Simulated', shape: 'sim', tone: 'violet' } satisfies StatusLabel,
  states: {
    pending: OPEN,
    deferred: OPEN,
    waiting: { word: 'Action needed', shape: 'needs', tone: 'amber' },
    running: { word: 'Running', shape: 'running', tone: 'blue' },
    succeeded: { word: 'Done', shape: 'sensed', tone: 'green' },
    failed: FAILED,
    overridden: FAILED,
    unknown: { word: 'Outcome unknown', shape: 'unknown', tone: 'amber' },
    skipped: LEFT_OUT,
    not_executed: LEFT_OUT,
  } satisfies Record<StepStatus, StatusLabel>,
};

export const REHEARSAL = {
  mode: 'Rehearsal',
  recoveryTime: 'Recovery time',
  thisStep: 'This step',
  clock: (label: string, limit: number | null, isOver: boolean) =>
    limit === null ? label : `${label}, ${isOver ? 'over' : 'of'} ${formatDuration(limit)}`,
};
