/** UI strings for the participants' window. */

export const WALL = {
  wrongWindow: 'This page belongs to the participants’ window of an exercise.',
  mode: (isStopped: boolean) => (isStopped ? 'Exercise stopped' : 'Exercise, nothing runs'),
  outdated: 'This screen shows older data. Blackstart is starting again.',
  day: (day: string) => `Exercise of ${day}`,
  aboutToBegin: 'The exercise is about to begin',
  clock: (isPaused: boolean) => (isPaused ? 'Exercise time, paused' : 'Exercise time'),
  situation: (isPlanned: boolean) => (isPlanned ? 'Before the exercise' : 'The situation'),
  objectives: 'Objectives',
  rules: 'Rules',
  page: (page: number, pages: number) => `Page ${page} of ${pages}. Click to turn it.`,
  newAt: (time: string, asked: readonly string[]) =>
    `New at ${time}${asked.length === 0 ? '' : `, for ${asked.join(', ')}`}`,
  question: 'What do you do next, and whom do you notify?',
  withdrawn: (heading: string) => `Withdrawn: ${heading}`,
};

/** Service status and recovery progress. */
export const FACTS = {
  whatIsKnown: 'What is known',
  down: 'Known to be down',
  stillUp: 'Still up',
  notKnown: 'Not known',
  notAvailable: 'Not available',
  earlier: 'Earlier',
  allDone: 'All steps are done',
  step: (number: number, total: number) => `Step ${number} of ${total}`,
  phases: 'Phases',
  phase: (title: string, done: number, steps: number) => `${title}: ${done} of ${steps}`,
  targetLeft: (isOver: boolean, target: string) =>
    isOver ? `Past the recovery target of ${target}` : `Until the recovery target of ${target}`,
  timeLeft: (isOver: boolean) => (isOver ? 'Time is up, over by' : 'Time left'),
};

export const DEBRIEF = {
  title: 'Debrief',
  notRated: 'Not rated yet',
  decisions: 'Decisions',
  strengths: 'What went well',
  askStrengths: 'What would you do the same way again?',
  lessons: 'Lessons',
  askLessons: 'What must change, who does it, and by when?',
  owner: (owner: string | null, due: string | null) => `${owner ?? 'No owner yet'}${due === null ? '' : `, by ${due}`}`,
};

export const ENDED = {
  after: (duration: string) => `Ended after ${duration}`,
  exerciseIsOver: 'The exercise is over',
  thanks: 'Thank you for taking part.',
  stoppedAt: (time: string) => `Stopped at ${time} UTC`,
  emergency: 'Real emergency. This is not an exercise.',
  allReal: 'The exercise is over. From now on everything is real. Follow your emergency procedure.',
};
