/** The texts of the participants’ window. */

/** The bar at the top, and the newest inject. */
export const WALL = {
  wrongWindow: 'This page belongs to the participants’ window of an exercise.',
  mode: (isStopped: boolean) => (isStopped ? 'Exercise stopped' : 'Exercise, nothing runs'),
  outdated: 'This screen shows older data. Blackstart is starting again.',
  day: (day: string) => `Exercise of ${day}`,
  aboutToBegin: 'The exercise is about to begin',
  clock: (isPaused: boolean) => (isPaused ? 'Since the outage, paused' : 'Since the outage'),
  situation: (isPlanned: boolean) => (isPlanned ? 'Before the exercise' : 'The situation'),
  newAt: (time: string) => `New at ${time}`,
  question: 'What do you do next, and whom do you notify?',
  withdrawn: (heading: string) => `Withdrawn: ${heading}`,
};

/** What is known, and how far the recovery is. */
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
  timeLeft: (left: number, target: string) =>
    left < 0 ? `Past the target of ${target}` : `Time left (target: ${target})`,
};

/** After the exercise. */
export const ENDED = {
  after: (duration: string) => `${duration} after the simulated outage`,
  exerciseIsOver: 'The exercise is over',
  debrief: 'Stay for a moment: what went well, what did not?',
  stoppedAt: (time: string) => `Stopped at ${time} UTC`,
  emergency: 'Real emergency. This is not an exercise.',
  allReal: 'The exercise is over. From now on everything is real. Follow your emergency procedure.',
};
