/** UI strings for the run screen. The labels of waiting steps are in `waiting-label.ts`. */
import type { ReactNode } from 'react';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { capitalize, formatDuration, formatUtcTime, pluralize } from '../../../../electron/contract/wording.ts';
import { stepStatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';
import { formatHourMinute, formatMinutes, formatStepClock } from '../../wording.ts';
import { isDeferredStepDue, waitingLabel } from './waiting-label.ts';

export const RUN = {
  title: 'Run',
  loading: 'Loading the run.',
  goToIncident: 'Go to the whole outage (the run continues)',
  id: (id: ReactNode) => rich`run ${id}`,
  down: (services: string) => `Down: ${services}`,
  incident: 'Outage',
  home: 'Systems',
};

export const CLOCKS = {
  recoveredIn: (target: number | null) =>
    target === null ? 'Recovery time' : `Recovery time (target ${formatDuration(target)})`,
  nothingToCompare: 'no target to compare with',
  verdict: (isMet: boolean, by: string) => (isMet ? `${by} under the target` : `${by} over the target`),
  elapsedWithoutTarget: 'Elapsed, no recovery target',
  since: (since: number | null) => (since === null ? 'not started yet' : `since ${formatHourMinute(since)} UTC`),
  timeLeft: (late: boolean, target: string) => (late ? `Past the target of ${target} by` : `Time left of ${target}`),
  until: (time: string) => `until ${time} UTC`,
  ended: 'Ended',
  utc: 'UTC',
  howEnded: (isAborted: boolean) => (isAborted ? 'aborted' : 'the run reached its end'),
  forecastFinish: 'Expected end of the run',
  forecast: (back: number | null, slack: number | null, isLate: boolean) =>
    `${back === null ? '' : `service back ${formatHourMinute(back)}, `}${slack === null ? 'from planned times and earlier runs' : isLate ? `${formatMinutes(-slack)} past the target` : `${formatMinutes(slack)} before the target`}`,
  notKnown: 'Not known',
  stuck: (step: number, left: number | null) =>
    left === null ? `step ${step} has stopped the run` : `${formatMinutes(left)} of work once step ${step} runs`,
  dataLostExpected: 'Data loss, expected',
  nextStatus: 'Next status update',
  promisedTo: (time: string, whom: string) => `${time}, to ${whom}`,
  allowed: (target: string) => `target: at most ${target}`,
  dataLost: 'Data loss',
  notMeasured: (isOver: boolean) => (isOver ? 'not measured' : 'not measured yet'),
  dataLostMeasured: 'Data loss, measured',
  noTarget: 'no target',
  dataVerdict: (isMissed: boolean, over: string, target: string) =>
    isMissed ? `${over} over the target of ${target}` : `within the target of ${target}`,
  barHint: 'Elapsed; dashed: forecast; red: target',
  notify: (audience: string) => `Notify: ${audience}`,
  dueIn: (seconds: number, time: string) =>
    seconds >= 0 ? `within ${time}` : seconds > -60 ? 'due now' : `${time} late`,
  dueAt: (seconds: number, time: string, late: number) =>
    `${seconds < 0 ? 'was due' : 'by'} ${time}${late > 1 ? `, ${late - 1} more overdue` : ''} · press U`,
  clocks: 'Clocks',
  elapsed: (since: number | null, fromStart: boolean) =>
    `Elapsed${since === null ? '' : fromStart ? ` since ${formatHourMinute(since)}` : ` since the outage at ${formatHourMinute(since)}`}`,
  untilServiceBack: 'Elapsed until the service was back',
  thirdParty: 'third party',
};

export const STEP_LIST = {
  ofBudget: (budget: string) => ` of ${budget}`,
  failed: (attempts: number, spent: number | null, budget: string) =>
    `failed · attempt ${attempts}${spent === null ? '' : ` · ${formatStepClock(spent)}${budget}`}`,
  noUndo: 'cannot be undone',
  done: 'Done:',
  phase: (done: number, total: number, time: string) => `${done} of ${total} · ${time}`,
  steps: 'Steps',
  furtherSteps: 'Further steps',
};

export const STEP = {
  budget: (budget: string) => `planned ${budget}`,
  ofBudget: (budget: string) => `of ${budget}`,
  forecast: (isOnTime: boolean, when: string) => (isOnTime ? `expected to end ${when}` : 'longer than expected'),
  noUndoWhenLive: 'In a live run, this step cannot be undone.',
  noUndo: 'This step cannot be undone.',
  edited: 'The runbook was edited after this run began. The run uses the old text.',
  compareTexts: 'Compare texts…',
  leaveField: 'Leave the field, to use shortcuts again',
  fullOutput: 'Full output of the step',
  currentStep: 'Current step',
  unattended: 'This run is not active.',
  howToContinue: (isInterrupted: boolean) =>
    isInterrupted
      ? 'Blackstart stopped during the run. Resume the run to continue.'
      : 'Its window or terminal was closed. Any action below resumes it.',
};

export function stateLine(step: StepView): string {
  const state = stepStatusLabel(step);
  const waits = waitingLabel(step);
  const parts = [step.state === 'waiting' && waits !== null ? capitalize(waits) : state.word];
  if (step.waiting_since !== null && step.state === 'waiting')
    parts.push(
      `${step.waiting_for === 'third-party' ? 'since' : 'waiting since'} ${formatUtcTime(step.waiting_since)} UTC`,
    );
  if (step.attempts > 1) parts.push(`attempt ${step.attempts}`);
  if (step.role !== null) parts.push(`for the ${step.role}`);
  if (step.simulated && step.waiting_for !== 'start') parts.push('nothing runs');
  return parts.join(' · ');
}

/** Prefixes a reason with the action that it was given for. */
export function reasonLine(step: StepView, reason: string): string {
  if (step.state === 'deferred' || isDeferredStepDue(step)) return `Left for later: ${reason}`;
  if (step.state === 'overridden') return `Overridden: ${reason}`;
  return step.state === 'skipped' ? `Skipped: ${reason}` : reason;
}

/** Steps that run once per table row. */
export const ROWS = {
  place: (title: string) => `On ${title}`,
  eachRow: 'Status (the command runs once for each row)',
  state: (isDone: boolean) => (isDone ? 'done' : 'not finished'),
};

export const OUTPUT = {
  title: (running: boolean) => (running ? 'Running' : 'Output'),
  titleWithSize: (size: string) => `Output, ${size}`,
  typeShortcut: 'Type into the program (F6 to leave)',
  process: (pid: number) => `process ${pid}`,
  lastLine: (ago: string) => `last output ${ago}`,
  silent: 'no output for too long',
  typing: (key: ReactNode) => rich`You are typing into the program. ${key} leaves it running.`,
  type: (key: ReactNode) => rich`Type into the program ${key}`,
  full: (key: ReactNode) => rich`Full output ${key}`,
  label: (number: number) => `Output of step ${number}`,
};

/** The assertion table of a step. */
export const EXPECTATIONS = {
  state: 'State',
  doneWhen: 'Done when',
  expected: 'Expected',
  measured: 'Measured',
  verdict: (ok: boolean) => (ok ? 'passed' : 'failed'),
  expectedResult: 'Expected result',
  notChecked: 'not checked',
  doneByHand: 'not checked: done by hand',
  notCheckedYet: 'not checked yet',
  notMeasured: (isPending: boolean) => (isPending ? 'after the step' : 'not measured'),
};

export const FAILURE = {
  symptom: 'symptom',
  whatToDo: 'What to do',
  usualWay: (hasCommands: boolean) =>
    `Remove the cause${hasCommands ? ', with a command of your own (X) if need be' : ''}, then try again. Or do the step by hand.`,
  install: (count: number) => `Install ${count === 1 ? 'it' : 'them'} on this laptop and try again.`,
  otherWays: 'Or choose another way:',
  alternative: (words: string, services: string) =>
    `${words} This is the alternative when ${services} is down. To use it, mark that service as down (More, Services down), then try again.`,
  byHand: (key: ReactNode) =>
    rich`Done by hand ${key}: run the exact command on another machine, then paste its output here.`,
  searchedFolders: 'Folders that were searched',
  lookedIn: (folders: readonly string[]) =>
    folders.length === 0 ? 'The PATH is empty.' : `Looked in ${folders.join(', ')}.`,
  stillRunning: (count: number) =>
    count === 1 ? 'A process of this step still runs:' : `${count} processes of this step still run:`,
  process: (what: string, pid: number) => `${what} (process ${pid})`,
  typedSecrets: (names: string, key: ReactNode) =>
    rich`This step used what you typed: ${names}. If that was wrong, press ${key} to type it again.`,
  causes: 'Possible causes, most likely first',
  aboutStep: 'What this step does',
};

/** The runbook's fallback step after a failure. */
export const FALLBACK = {
  title: (step: string) => `The runbook has a fallback: “${step}”`,
  take: (number: number) => `Use the fallback, step ${number}`,
  noWayBack: (number: number) => `After that, you cannot try step ${number} again.`,
  reason: 'The runbook names this step as the fallback',
};

export const STANCE = { for: 'points to it', against: 'speaks against it', 'ruled-out': 'ruled out' } as const;

export const LEFT_RUNNING = {
  title: (count: number) =>
    count === 1
      ? 'A service that this recovery started is still running.'
      : `${count} services that this recovery started are still running.`,
  startedBy: (from: { number: number; title: string } | undefined, step: string) =>
    `${from === undefined ? step : `Step ${from.number}, ${from.title}`}:`,
  process: (pids: string) => `(process ${pids})`,
  howToStop: 'To stop it, run in a terminal',
  stopCommand: (step: string) => `Stops the service of step ${step}`,
};

/** Labels of the primary button, and the messages shown when there is no action. */
export const NEXT_ACTION = {
  openReport: 'Open the report',
  closeOutage: 'Close the outage…',
  startAgain: 'Start again…',
  inTerminal: 'This run is under way in a terminal. Answer its questions there; the window follows it.',
  aboutToEnd: 'Nothing is left to do. The run is about to end.',
  resume: (isLive: boolean) => (isLive ? 'Resume the run…' : 'Resume the run'),
  approve: (step: number) => `Approve step ${step}…`,
  decide: 'Decide',
  confirmAsDone: 'Confirm as done',
  signOff: 'Sign off',
  acceptHostKey: 'Accept host key',
  provideSecret: 'Provide secret',
  markAsNotified: 'Mark as notified',
  enterWhatHappened: 'Enter what happened…',
  thirdPartyDone: 'Continue: the third party is done',
  doNow: (step: number) => `Do step ${step} now`,
  simulate: (step: number) => `Simulate step ${step}`,
  run: (step: number) => `Run step ${step}`,
  startLine: (line: number, hasBegun: boolean) => `${hasBegun ? 'Continue' : 'Start'} stage ${line}`,
  checkRunningProcesses: 'Check running processes…',
  tryAgain: 'Try again',
  goTo: (step: number) => `Go to step ${step}`,
  openNotification: 'Open the notification',
  backTo: (step: number) => `Back to step ${step}`,
  wait: 'Wait until this step ends.',
  answerProgram: 'Answer the program if it asks.',
  idle: 'You have nothing to do now.',
};

/** Secondary step actions. */
export const ACTIONS = {
  note: 'Note…',
  attach: 'Attach…',
  override: 'Override…',
  goToLater: 'Go to a later step…',
  undo: 'Undo…',
  waitForThirdParty: 'Wait for a third party…',
  notifySomebody: 'Notify somebody…',
  servicesDown: 'Services down…',
  abortRun: 'Abort run…',
  recordDebrief: 'Record debrief…',
  typeSecretAgain: 'Type secret again…',
  noteButton: 'Note',
  attachButton: 'Attach',
  stopStep: 'Stop step…',
  chooseAttachment: { title: 'Attach a file to the record', kinds: [] },
  doneByHand: 'Done by hand…',
  markDoneByHand: 'Mark the step as done by hand',
  defer: 'Do later…',
  deferStep: 'Do the step later',
  skip: 'Skip…',
  skipStep: 'Skip the step',
  waitingForEngine: 'Waiting for Blackstart.',
};

/** Labels of the same actions in the shortcut list. */
export const SHORTCUTS = {
  recordDebrief: 'Record the debrief',
  writeNote: 'Write a note',
  attachFile: 'Attach a file',
  sendNextNotification: 'Send the next notification',
  retypeSecret: 'Type the secret again, then try again',
  tryAgain: 'Try again',
};

export const SIDE_PANEL = {
  warnings: 'Warnings',
  ifStepFails: (number: number) => `Possible causes if step ${number} fails`,
  people: 'People in this run',
  role: (wasOperator: boolean, role: string, isOperator: boolean) =>
    `${wasOperator ? 'previous operator' : role}${isOperator ? ', operator' : ''}`,
  handover: 'Handover',
  handedOver: (time: string, from: string, to: string) => `${time} ${from} to ${to}, both signed`,
  concerns: 'Concerns',
  runningThen: 'Running at handover',
  doneThen: 'Done before handover',
  notes: 'Notes',
  unplanned: 'Beyond the runbook',
  changed: (label: string, now: string) => `${label} is now ${now}`,
  told: (whom: string) => `Status update to ${whom}`,
  values: 'Values of this run',
  checksum: 'Checksum of the record',
  aboutChecksum: 'These words change as the run goes on. They are not secret, and the run does not need them.',
  context: 'Context',
  deferred: 'Left for later',
  attachments: 'Attachments',
};

export const TIME_SPENT = {
  title: 'Where the time went',
  programs: 'Programs',
  people: 'People',
  thirdParties: 'Third parties',
  about: 'Counted from the start of the run. Parallel steps can overlap.',
};

export const TIMELINE = {
  main: 'Main',
  lines: 'Stages',
  parallel: (count: number, lane: number) => (count === 2 ? 'Parallel' : `Parallel ${lane}`),
  bar: (step: number, title: string, kind: string, from: string, isOpen: boolean, to: string) =>
    `${step} ${title}: ${kind}, ${from} to ${isOpen ? 'now' : to}`,
  plannedBar: (step: number, title: string, from: string, to: string) => `${step} ${title}: expected ${from} to ${to}`,
  notification: (audience: string, isDue: boolean, time: string) => `${audience} ${isDue ? 'due' : 'notified'} ${time}`,
  nowOrEnd: (isOpen: boolean) => (isOpen ? 'Now' : 'End'),
  target: 'Target',
  forecastMark: 'Forecast',
  back: 'Service back',
  outage: 'Outage',
  noUndo: (number: number) => `Step ${number}: no undo`,
  timeline: 'Timeline',
  timelineUtc: 'Timeline, UTC',
  notified: 'Messages',
};

export type TimelineBarKind = 'tool' | 'people' | 'blocked' | 'waiting' | 'failed' | 'plan';
export const KIND_WORD: Readonly<Record<TimelineBarKind, string>> = {
  tool: 'programs',
  people: 'waiting for people',
  blocked: 'waiting for a third party',
  waiting: 'waiting for approval',
  failed: 'waiting after a failure',
  plan: 'forecast',
};

/** Returns a text description of the timeline for screen readers. */
export function describeTimeline(view: RunView, now: number): string {
  const done = view.steps.filter((step) => step.state === 'succeeded').length;
  const forecast =
    view.forecast_finish === null ? '' : ` Forecast finish ${formatHourMinute(view.forecast_finish)} UTC.`;
  const target = view.rto.target_s === null ? '' : ` Target ${formatDuration(view.rto.target_s)}.`;
  return `Timeline at ${formatHourMinute(now)} UTC: ${done} of ${view.steps.length} steps are done.${forecast}${target}`;
}

export function describeMissingPrograms(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length <= 1
    ? `${last} is not on this laptop`
    : `${names.slice(0, -1).join(', ')} and ${last} are not on this laptop`;
}

const NUMBERS = ['none', 'one', 'two', 'three', 'four', 'five', 'six'];

function word(count: number): string {
  return NUMBERS[count] ?? String(count);
}

/**
 * `verdict` describes the failed assertion or why the step ended. `how` gives the exit code and the assertion counts.
 */
export function describeStepResult(
  step: Pick<StepView, 'kind' | 'assertions' | 'exit_codes' | 'reason' | 'attempts' | 'missing'>,
): {
  verdict: string;
  how: string;
} {
  const failed = step.assertions.filter((assertion) => !assertion.ok);
  const exits =
    step.kind === 'check'
      ? 'The check ran'
      : step.exit_codes.length === 0
        ? `The command did not ${step.missing.length > 0 ? 'start' : 'finish'}`
        : step.exit_codes.every((code) => code === 0)
          ? 'The command ended normally, exit code 0'
          : `The command ended with exit code ${step.exit_codes.join(', ')}`;
  const held =
    step.assertions.length === 0
      ? ''
      : failed.length === 0
        ? `. ${capitalize(pluralize(step.assertions.length, 'expectation is met', 'expectations are met'))}`
        : step.assertions.length === 1
          ? '. The result is not as expected'
          : `. ${capitalize(word(failed.length))} of ${word(step.assertions.length)} expectations ${failed.length === 1 ? 'is' : 'are'} not met`;
  const first = failed[0];
  const verdict =
    step.reason !== undefined && step.reason !== ''
      ? step.reason
      : first === undefined
        ? `${exits}`
        : `${first.title ?? 'The result is not as expected'}: expected ${first.expected}, measured ${first.actual}`;
  return { verdict, how: `${exits}${held}.${step.attempts > 1 ? ` Attempt ${step.attempts}.` : ''}` };
}
