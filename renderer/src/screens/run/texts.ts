/** UI strings for the run screen. The labels of waiting steps are in `waiting-label.ts`. */
import type { ReactNode } from 'react';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import {
  capitalize,
  formatDuration,
  formatRoughDuration,
  formatUtcTime,
  joinWithAnd,
  pluralize,
  SPELLED_OUT,
} from '../../../../electron/contract/wording.ts';
import { stepStatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';
import { formatHourMinute, formatMinutes } from '../../wording.ts';
import { isDeferredStepDue, waitingLabel } from './waiting-label.ts';

export const RUN = {
  title: 'Run',
  loading: 'Loading run…',
  backToIncident: 'Back to incident',
  id: (id: ReactNode) => rich`run ${id}`,
  down: (services: string) => `Down: ${services}`,
  incident: 'Incident',
  home: 'Systems',
};

export const CLOCKS = {
  clocks: 'Clocks',
  objective: (name: 'RTO' | 'RPO', target: number | null) =>
    target === null ? `No ${SPELLED_OUT[name]}` : `${SPELLED_OUT[name]}: ${formatDuration(target)}`,
  timeLeft: (isLate: boolean) => (isLate ? 'RTO exceeded by' : 'RTO remaining'),
  elapsed: 'Elapsed',
  deadline: (time: string) => `Deadline ${time} UTC.`,
  outlook: (time: string, slack: number | null) =>
    slack === null
      ? `Estimated recovery at ${time} UTC.`
      : slack < 0
        ? `Estimated recovery at ${time}, ${formatMinutes(-slack)} late.`
        : `On track to recover by ${time}.`,
  stuck: (step: number) => `Blocked at step ${step}.`,
  recoveryTime: 'Recovery time',
  verdict: (name: 'RTO' | 'RPO', isMet: boolean, by: number) =>
    isMet
      ? `${name} met with ${formatDuration(by)} to spare`
      : `${name} exceeded by ${formatDuration(Math.ceil(Math.abs(by)))}`,
  sinceIncident: 'Measured from the incident start',
  notVerified: 'Service recovery was not verified',
  notRecovered: 'The service was not recovered',
  dataLoss: 'Data loss',
  dataLossExpected: 'Estimated data loss',
  byRestorePoint: 'Based on the selected restore point',
  lateBackup: (isFromFuture = false) =>
    isFromFuture
      ? 'The backup is dated in the future; check the clock'
      : 'The backup was taken after the incident started',
  notMeasured: (isOver: boolean) => (isOver ? 'Not measured' : 'Not measured yet'),
  unknown: 'Unknown',
};

export const REMINDER = {
  notify: (audience: string) => `Notify ${audience}`,
  status: (whom: string) => `Status update to ${whom}`,
  due: (seconds: number, othersLate: number) => {
    const time = formatRoughDuration(Math.abs(seconds));
    const due = seconds >= 0 ? `Due in ${time}` : seconds > -60 ? 'Due now' : `${time} overdue`;
    return othersLate > 0 ? `${due}, +${othersLate} more` : due;
  },
};

export const DETAILS = {
  open: 'Details',
  shortcut: 'Show timeline and details',
  title: 'Run details',
  times: 'Times',
  since: (since: number | null) => (since === null ? 'not started' : `since ${formatHourMinute(since)} UTC`),
  finish: (isOver: boolean) => (isOver ? 'Finished' : 'Estimated finish'),
  utc: 'UTC',
  workLeft: (seconds: number | null) => (seconds === null ? '' : `${formatMinutes(seconds)} of work until recovery`),
  automated: 'Automated',
  manual: 'Manual',
  thirdParties: 'Third parties',
};

export const STEP = {
  terminal: '(terminal session)',
  interruptedCommand: 'Your last ad-hoc command was interrupted, and its outcome is unknown:',
  budget: (budget: string) => `planned ${budget}`,
  ofBudget: (budget: string) => `of ${budget}`,
  forecast: (isOnTime: boolean, when: string) =>
    isOnTime ? `estimated finish ${when}` : 'taking longer than expected',
  noUndoWhenLive: 'In a live recovery, this step cannot be undone.',
  noUndo: 'This step cannot be undone.',
  edited: 'The runbook was edited after this run started. The run still uses the previous version.',
  compareTexts: 'Compare versions…',
  leaveField: 'Leave the field to re-enable shortcuts',
  fullOutput: 'Show full step output',
  currentStep: 'Current step',
  passedChecks: 'Passed checks',
  unattended: 'This run is not active.',
  abortOnly: 'This run cannot be resumed.',
  whyAbortOnly: 'Another version of Blackstart started it. Abort it, and start a new run.',
  howToContinue: (isInterrupted: boolean) =>
    isInterrupted
      ? 'Blackstart stopped during the run. Resume it to continue.'
      : 'Its window or terminal was closed. Any action below resumes the run.',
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
  if (step.role !== null) parts.push(`owner: ${step.role}`);
  if (step.simulated && step.waiting_for !== 'start') parts.push('nothing is executed');
  return parts.join(' · ');
}

/** Prefixes a reason with the action that it was given for. */
export function reasonLine(step: StepView, reason: string): string {
  if (step.walked !== undefined) return step.walked.note ?? reason;
  if (step.state === 'deferred' || isDeferredStepDue(step)) return `Deferred: ${reason}`;
  if (step.state === 'overridden') return `Overridden: ${reason}`;
  return step.state === 'skipped' ? `Skipped: ${reason}` : reason;
}

/** Steps that run once per table row. */
export const ROWS = {
  place: (title: string) => `On ${title}`,
  eachRow: 'Status (command runs once per row)',
  state: (isDone: boolean) => (isDone ? 'done' : 'not done'),
};

export const OUTPUT = {
  title: (running: boolean) => (running ? 'Running' : 'Output'),
  titleWithSize: (size: string) => `Output, ${size}`,
  typeShortcut: 'Send input to the command (F6 to leave)',
  process: (pid: number) => `PID ${pid}`,
  lastLine: (ago: string) => `last output ${ago}`,
  silent: 'no recent output',
  typing: (key: ReactNode) => rich`Input is sent to the command. Press ${key} to leave it running.`,
  type: (key: ReactNode) => rich`Send input ${key}`,
  full: (key: ReactNode) => rich`Full output ${key}`,
  label: (number: number) => `Output of step ${number}`,
};

/** The assertion table of a step. */
export const EXPECTATIONS = {
  state: 'Status',
  doneWhen: 'Success criteria',
  expected: 'Expected',
  measured: 'Actual',
  verdict: (ok: boolean) => (ok ? 'passed' : 'failed'),
  expectedResult: 'Expected result',
  notChecked: 'not checked',
  doneManually: 'not checked: done manually',
  notCheckedYet: 'not checked yet',
  notMeasured: (isPending: boolean) => (isPending ? 'pending' : 'not measured'),
};

export const FAILURE = {
  symptom: 'symptom',
  whatToDo: 'Next steps',
  usualWay: (hasCommands: boolean) =>
    `Fix the cause${hasCommands ? ', using an ad-hoc command (X) if needed' : ''}, then retry. Or complete the step manually.`,
  install: (count: number) => `Install ${count === 1 ? 'it' : 'them'} on this laptop and retry.`,
  changeOrRetry: (labels: readonly string[]) =>
    `Check ${joinWithAnd(labels.map((label) => `“${label}”`))}, which the error mentions. Change what is wrong, or fix the cause and retry.`,
  allResults: 'Success criteria',
  otherWays: 'Alternatives:',
  alternative: (words: string, services: string) =>
    `${words} This is the fallback if ${services} is down. To use it, mark the service as down (More > Service status), then retry.`,
  byHand: (key: ReactNode) =>
    rich`Complete manually ${key}: run the same command on another host and paste its output here.`,
  searchedFolders: 'Folders searched',
  lookedIn: (folders: readonly string[]) =>
    folders.length === 0 ? 'PATH is empty.' : `Searched ${folders.join(', ')}.`,
  stillRunning: (count: number) =>
    count === 1 ? 'A process from this step is still running:' : `${count} processes from this step are still running:`,
  process: (what: string, pid: number) => `${what} (PID ${pid})`,
  typedSecrets: (names: string, key: ReactNode) =>
    rich`This step used secrets that you entered: ${names}. Press ${key} to re-enter them.`,
  causes: 'Possible causes, most likely first',
  aboutStep: 'Step description',
};

/** The runbook's fallback step after a failure. */
export const FALLBACK = {
  title: (step: string) => `The runbook has a fallback: “${step}”`,
  take: (number: number) => `Use fallback (step ${number})`,
  noWayBack: (number: number) => `You will not be able to retry step ${number} afterwards.`,
  reason: 'Fallback step defined in the runbook',
};

export const STANCE = { for: 'evidence for', against: 'evidence against', 'ruled-out': 'ruled out' } as const;

export const LEFT_RUNNING = {
  title: (count: number) =>
    count === 1
      ? 'A service started by this recovery is still running.'
      : `${count} services started by this recovery are still running.`,
  startedBy: (from: { number: number; title: string } | undefined, step: string) =>
    `${from === undefined ? step : `Step ${from.number}, ${from.title}`}:`,
  process: (pids: string) => `(PID ${pids})`,
  howToStop: 'To stop it, run:',
  stopCommand: (step: string) => `Command to stop the service from step ${step}`,
};

/** Labels of the primary button, and the messages shown when there is no action. */
export const NEXT_ACTION = {
  openReport: 'Open report',
  inTerminal: 'This run is active in a terminal. Respond to its prompts there; this window shows its progress.',
  abort: 'Abort run…',
  aboutToEnd: 'No steps remain. The run is finishing.',
  resume: (isLive: boolean) => (isLive ? 'Resume run…' : 'Resume run'),
  approve: (step: number) => `Approve step ${step}…`,
  decide: 'Decide',
  useValue: 'Use this value',
  confirmAsDone: 'Confirm as done',
  signOff: 'Sign off',
  acceptHostKey: 'Accept host key',
  provideSecret: 'Provide secret',
  markAsNotified: 'Mark as notified',
  enterWhatHappened: 'Confirm outcome…',
  thirdPartyDone: 'Mark third party as done',
  doNow: (step: number) => `Run step ${step} now`,
  simulate: (step: number) => `Simulate step ${step}`,
  run: (step: number) => `Run step ${step}`,
  startLine: (hasBegun: boolean) => `${hasBegun ? 'Continue' : 'Start'} stage`,
  checkRunningProcesses: 'Check running processes…',
  tryAgain: 'Retry',
  goTo: (step: number) => `Go to step ${step}`,
  openNotification: 'Open notification',
  backTo: (step: number) => `Back to step ${step}`,
  wait: 'Waiting for this step to finish.',
  answerProgram: 'Respond to the command if it prompts for input.',
  idle: 'No action required.',
};

/** Secondary step actions. */
export const ACTIONS = {
  note: 'Add note…',
  attach: 'Attach file…',
  override: 'Override…',
  goToLater: 'Jump to later step…',
  undo: 'Undo…',
  waitForThirdParty: 'Wait for third party…',
  notifySomebody: 'Send notification…',
  servicesDown: 'Service status…',
  abortRun: 'Abort run…',
  typeSecretAgain: 'Re-enter secret…',
  noteButton: 'Add note',
  attachButton: 'Attach',
  stopStep: 'Stop step…',
  chooseAttachment: { title: 'Attach a file to the audit log', kinds: [] },
  doneManually: 'Complete manually…',
  markDoneByHand: 'Complete step manually',
  defer: 'Defer…',
  deferStep: 'Defer step',
  skip: 'Skip…',
  skipStep: 'Skip step',
  waitingForEngine: 'Waiting for Blackstart…',
};

/** Labels of the same actions in the shortcut list. */
export const SHORTCUTS = {
  recordDebrief: 'Record debrief',
  writeNote: 'Add note',
  attachFile: 'Attach file',
  sendNextNotification: 'Send next notification',
  retypeSecret: 'Re-enter secret and retry',
  tryAgain: 'Retry',
};

export const SIDE_PANEL = {
  warnings: 'Warnings',
  ifStepFails: (number: number) => `Possible causes if step ${number} fails`,
  people: 'People',
  role: (wasOperator: boolean, role: string, isOperator: boolean) =>
    `${wasOperator ? 'previous operator' : role}${isOperator ? ', operator' : ''}`,
  handover: 'Handover',
  handedOver: (time: string, from: string, to: string) => `${time} ${from} to ${to}, signed by both`,
  concerns: 'Concerns',
  runningThen: 'In progress at handover',
  doneThen: 'Completed before handover',
  notes: 'Notes',
  unplanned: 'Ad-hoc actions',
  changed: (label: string, now: string) => `${label} changed to ${now}`,
  told: (whom: string) => `Status update to ${whom}`,
  values: 'Run parameters',
  checksum: 'Audit log checksum',
  aboutChecksum: 'These words change as the run progresses. They are not secret, and the run does not require them.',
  context: 'Context',
  deferred: 'Deferred',
  attachments: 'Attachments',
};

export const TIMELINE = {
  bar: (step: number, title: string, kind: string, from: string, isOpen: boolean, to: string) =>
    `Step ${step}, ${title} (${kind}, ${from} to ${isOpen ? 'now' : to})`,
  plannedBar: (from: string, to: string) => `Estimated ${from} to ${to}`,
  notification: (audience: string, isDue: boolean, time: string) => `${audience} ${isDue ? 'due' : 'notified'} ${time}`,
  nowOrEnd: (isOpen: boolean) => (isOpen ? 'Now' : 'End'),
  target: 'RTO',
  forecastMark: 'Forecast',
  back: 'Service up',
  outage: 'Incident',
  noUndo: (number: number) => `Step ${number}: irreversible`,
  timeline: 'Timeline',
  timelineUtc: 'Timeline, UTC',
  notified: 'Notifications',
};

export type TimelineBarKind = 'tool' | 'people' | 'blocked' | 'failed' | 'plan';
export const KIND_WORD: Readonly<Record<TimelineBarKind, string>> = {
  tool: 'automated',
  people: 'manual',
  blocked: 'waiting for third party',
  failed: 'paused after failure',
  plan: 'forecast',
};

/** Returns a text description of the timeline for screen readers. */
export function describeTimeline(view: RunView, now: number): string {
  const done = view.steps.filter((step) => step.state === 'succeeded').length;
  const forecast =
    view.forecast_finish === null ? '' : ` Estimated finish ${formatHourMinute(view.forecast_finish)} UTC.`;
  const target = view.rto.target_s === null ? '' : ` RTO ${formatDuration(view.rto.target_s)}.`;
  return `Timeline at ${formatHourMinute(now)} UTC: ${done} of ${view.steps.length} steps complete.${forecast}${target}`;
}

export function describeMissingPrograms(names: readonly string[]): string {
  return `${joinWithAnd(names)} ${names.length <= 1 ? 'was' : 'were'} not found on this laptop`;
}

const NUMBERS = ['none', 'one', 'two', 'three', 'four', 'five', 'six'];

function word(count: number): string {
  return NUMBERS[count] ?? String(count);
}

/**
 * `verdict` describes the failed assertion or why the step ended. `how` gives the exit code and the assertion counts.
 */
export function describeStepResult(
  step: Pick<StepView, 'kind' | 'verb' | 'assertions' | 'exit_codes' | 'reason' | 'attempts' | 'missing'>,
): {
  verdict: string;
  how: string;
} {
  const failed = step.assertions.filter((assertion) => !assertion.ok);
  const exits =
    step.kind === 'check' || step.verb === 'client-checks'
      ? 'The check failed'
      : step.exit_codes.length === 0
        ? `The command did not ${step.missing.length > 0 ? 'start' : 'finish'}`
        : step.exit_codes.every((code) => code === 0)
          ? 'The command exited with code 0'
          : `The command exited with code ${step.exit_codes.join(', ')}`;
  const held =
    step.assertions.length === 0 || step.kind === 'check'
      ? ''
      : failed.length === 0
        ? `. ${capitalize(pluralize(step.assertions.length, 'assertion passed', 'assertions passed'))}`
        : step.assertions.length === 1
          ? '. The assertion failed'
          : `. ${capitalize(word(failed.length))} of ${word(step.assertions.length)} assertions failed`;
  const first = failed[0];
  const verdict =
    step.reason !== undefined && step.reason !== ''
      ? step.reason
      : first === undefined
        ? `${exits}`
        : `${first.title ?? 'Unexpected result'}: expected ${first.expected}, found ${first.actual}`;
  return { verdict, how: `${exits}${held}.${step.attempts > 1 ? ` Attempt ${step.attempts}.` : ''}` };
}
