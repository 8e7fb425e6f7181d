/** UI strings for the dialogs of the run screen. */
import type { Person } from '../../../../../electron/contract/audit-log.ts';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { formatBytes, pluralize } from '../../../../../electron/contract/wording.ts';
import { FORM } from '../../../components/texts.ts';
import type { RunbookService } from './runbook-services.ts';
import { firstIncidentStart } from '../../../../../electron/contract/start-correction.ts';

export const APPROVAL = {
  refuse: (name: string) => (name === '' ? 'Reject' : `Reject as ${name}`),
  approve: (name: string) => (name === '' ? 'Approve' : `Approve as ${name}`),
  switchVerdict: (refusing: boolean) => (refusing ? 'Approve instead' : 'Reject…'),
  whoApproves: 'Approver',
  person: 'Person',
  noApprover: (notSelf: boolean) =>
    `No registered person${notSelf ? ' other than the operator' : ''} can approve this step. Add an approver under Settings > People.`,
  reason: 'Reason for rejection',
  passphrase: 'Your Blackstart passphrase',
  cannotBeUndone: 'Irreversible',
  command: (number: number) => `Command for step ${number}`,
  leadsTo: (steps: readonly string[]) =>
    `This approval covers ${steps.length === 1 ? 'an irreversible step' : `${steps.length} irreversible steps`}: ${steps.join('; ')}.`,
  step: (number: number, title: string) => `step ${number} “${title}”`,
  decidedBefore: 'Earlier decisions',
  willRun: 'Command to run',
  runsNext: (count: number) => `Next ${count === 1 ? 'step' : `${count} steps`} after approval`,
  moreSteps: (count: number) =>
    `This approval also covers the following ${count === 1 ? 'step' : `${count} steps`}. The runbook does not mark ${count === 1 ? 'it' : 'any of them'} as irreversible.`,
  chooseWhoApproves: 'Select an approver.',
  needReason: 'Enter a reason for the rejection.',
  enterYourPassphrase: 'Enter your passphrase.',
};

/** Returns a warning if the approver was enrolled after the incident started, or null otherwise. */
export function enrolledTooLate(
  person: Person,
  people: readonly Person[],
  { mode, outage_at, outage_corrections }: RunView,
): string | null {
  const outage = firstIncidentStart(outage_at, outage_corrections);
  const isLate = ({ enrolled_at }: Person): boolean => outage !== null && Date.parse(enrolled_at) > Date.parse(outage);
  if (mode !== 'live' || !isLate(person)) return null;
  if (people.every(isLate))
    return 'Everyone on this laptop was registered after the incident started. The approval is valid, and the report notes this.';
  return `${person.name} was registered after the incident started. Someone who was registered earlier must first confirm their identity under Settings > People.`;
}

/** Confirmation of an irreversible step. */
export const NO_RETURN = {
  whatRuns: (commands: number) => (commands === 0 ? 'Manual step (no command)' : 'Command to run'),
  confirm: (id: string) => `Type “${id}” to confirm`,
  warning: 'This cannot be undone.',
  destructive: (why: string) => `Review the command before running it: ${why}.`,
  simulated: 'Simulated: nothing is executed.',
  needId: (id: string) => `Type “${id}”.`,
};

/** The dialog for completing a step manually. */
export const MANUAL = {
  title: (number: number) => `Complete step ${number} manually`,
  consequence: (count: number, missing: string) =>
    `${count > 0 ? `${missing}. ` : ''}The step is listed as done manually, with your name, in the warnings and the report.`,
  ofCheck: (hasFailed: boolean, takesOutput: boolean) =>
    `${takesOutput ? 'Without output that passes, the' : 'The'} health check ${hasFailed ? 'still counts as failed' : 'counts as not verified'}.`,
  command: {
    label: 'Command to run on a host that has the program',
    hint: 'Press Ctrl A, Ctrl C to copy. Replace any secret placeholders with their values.',
  },
  outputOfCommand: 'Command output',
  outputHint: (count: number) =>
    `Paste the full output. ${count === 0 ? 'It is stored in the audit log' : 'It is checked against the expected result'}.`,
  exitStatus: {
    label: 'Exit code',
    hint: 'Run echo $? after the command to get it. 0 means success.',
  },
  reason: { label: 'Operator and host', hint: FORM.reasonHint },
  tooLarge: 'The pasted output exceeds 1 MiB. Attach it as a file instead.',
  needStatus: 'Enter an exit code from 0 to 255.',
  needReason: 'Enter who ran the command and on which host.',
  submit: (hasNoOutput: boolean) => (hasNoOutput ? 'Mark as done' : 'Verify output and mark as done'),
};

/** The dialog for a step with an unknown outcome. */
export const OUTCOME = {
  dialog: { escape: 'decide later', label: 'Save outcome' },
  title: (number: number) => `Confirm the outcome of step ${number}`,
  introduction: (reason: string | undefined) =>
    `${reason === undefined ? 'Blackstart stopped during this step' : reason}. Check what the step changed on the system before you continue.`,
  interruptedCommand: 'Interrupted command',
  stillRunning: 'Still running:',
  processes: (names: string) =>
    `${names}. The step cannot be retried until all of its processes have exited. Blackstart detects this automatically.`,
  endProcess: 'Kill processes',
  checksPass: 'Step checks passed',
  tryAgain: 'Retry step',
  question: 'Outcome',
  reason: { label: 'Checks performed', hint: FORM.reasonHint },
  needEnded: 'Wait for the processes to exit, or kill them.',
  chooseAnswer: 'Select an outcome.',
  needReason: 'Describe what you checked.',
};

export const OUTCOMES = [
  {
    value: 'done',
    label: 'The step succeeded',
    detail: 'The run continues. The output was lost, so only checks that do not need it are evaluated.',
  },
  {
    value: 'retry',
    label: 'The step had no effect or is safe to retry',
    detail: 'The step runs again. If it partly completed, clean up first.',
  },
  { value: 'skip', label: 'The step is no longer needed', detail: 'The run continues without it.' },
  {
    value: 'override',
    label: 'Outcome unknown, continue anyway',
    detail: 'This is listed in the warnings and the report.',
  },
] as const;

/** Step actions that require a reason. */
export const REASONS = {
  done: {
    title: (step: number) => `Complete step ${step} manually`,
    consequence:
      'Without the step’s output, some expected results cannot be verified. The step is listed as done manually, with your name, in the warnings and the report.',
    question: 'Action taken, and by whom',
    press: 'Mark as done',
  },
  skip: {
    title: (step: number) => `Skip step ${step}`,
    consequence: 'Dependent steps continue without it. The report lists it as skipped.',
    question: 'Reason for skipping',
    press: 'Skip step',
  },
  defer: {
    title: (step: number) => `Defer step ${step}`,
    consequence:
      'Dependent steps wait. You will be prompted again at the end of the run. The report lists the step as deferred.',
    question: 'Reason for deferring',
    press: 'Defer step',
  },
  override: {
    title: (step: number) => `Override step ${step}`,
    consequence:
      'The run continues even though the step did not succeed. The override is listed, with your name, in the warnings and the report.',
    question: 'Reason for override',
    press: 'Override step',
  },
  undo: {
    title: (step: number) => `Undo step ${step}`,
    consequence: 'The runbook’s undo command runs immediately.',
    question: 'Reason',
    press: 'Undo step',
  },
  'stop-step': {
    title: (step: number) => `Stop step ${step}`,
    consequence:
      'The command and all of its child processes are stopped. Changes already made are not rolled back. The run then waits for your decision.',
    question: 'Reason',
    press: 'Stop step',
  },
  block: {
    title: (step: number) => `Mark step ${step} as waiting for a third party`,
    consequence: 'Time is counted as third-party time until you confirm that the third party is done.',
    question: 'Third party and pending action',
    press: 'Start waiting',
  },
};
export type ReasonedCommand = keyof typeof REASONS;

export const GO_TO = {
  title: (number: number) => `Jump from step ${number} to a later step`,
  step: 'Step',
  skipped: (count: number) => (count === 1 ? 'This skips one step:' : `This skips ${count} steps:`),
  why: { label: 'Reason', hint: FORM.reasonHint },
  chooseStep: 'Select a step.',
  submit: 'Go to step',
  submitStep: (number: number) => `Go to step ${number}`,
};

export const FULL_OUTPUT = {
  title: (number: number, title: string) => `Output of step ${number}: ${title}`,
  search: 'Search output',
  searching: 'Searching…',
  matches: (count: number, isCut: boolean) =>
    isCut ? `Showing the first ${count} matching lines.` : `${pluralize(count, 'matching line', 'matching lines')}.`,
  earlier: 'Earlier',
  later: 'Later',
  newest: 'Latest',
  range: (total: number, from: string, to: string, output: { sha256: string } | null) =>
    `${total === 0 ? 'No output.' : `Bytes ${from} to ${to} of ${total.toLocaleString('en')} (${formatBytes(total)}). Secrets are masked.`}${output === null ? '' : ` SHA-256 ${output.sha256}`}`,
  output: 'Output',
};

export const NOTE = {
  dialog: { escape: 'keep draft', label: 'Save note' },
  title: 'Note',
  titleAtStep: (number: number) => `Note on step ${number}`,
  text: { label: 'Observation or decision', hint: 'Saved with your name and the time. Press Ctrl Enter to save.' },
  enterNote: 'Enter a note.',
};

export const SERVICES_DOWN = {
  dialog: { title: 'Service status', label: 'Save status' },
  introduction:
    'Select the services that are down. This applies to this run only. Dependent steps use their fallback, or show that they have none.',
  empty: 'This runbook does not declare any service dependencies.',
  status: (isDown: boolean) => (isDown ? 'down' : 'up'),
  nothingHasChanged: 'No changes to save.',
};

export function describeService({ needed, otherwise, tells }: RunbookService): string {
  const steps = (numbers: readonly number[]): string =>
    `${numbers.length === 1 ? 'step' : 'steps'} ${numbers.join(', ')}`;
  const parts = [
    needed.length === 0 ? null : `required by ${steps(needed)}`,
    otherwise.length === 0 ? null : `fallback in ${steps(otherwise)}`,
    tells.length === 0 ? null : `used to notify ${tells.join(', ')}`,
  ].filter((part) => part !== null);
  return parts.length === 0 ? 'not required by any step' : parts.join('; ');
}

export const HANDOVER = {
  title: 'Hand over recovery',
  introduction:
    'Running steps continue. The new operator takes over once both of you have signed. Your notes are saved in the audit log and the report.',
  whatIsDone: 'Completed',
  whatIsRunning: 'In progress and next steps',
  concerns: {
    label: 'Concerns',
    hint: 'List anything unusual, any commitments you made and to whom, and what the next operator should watch.',
  },
  nobody: 'None',
  handsOver: 'outgoing',
  oldPassphrase: 'Current operator’s passphrase',
  whoTakesOver: 'New operator',
  takesOver: 'incoming',
  person: 'Person',
  someoneElse: 'Someone else…',
  newPassphrase: 'New operator’s passphrase',
  needStatus: 'Describe what is completed and what is in progress.',
  needConcerns: 'Enter your concerns, or “none”.',
  needPerson: 'Select the new operator.',
  needBoth: 'Both operators must enter their passphrases.',
  needSignature: (name: string) => `${name}: enter your passphrase.`,
  submit: 'Hand over',
  submitTo: (name: string) => `Hand over to ${name}`,
};

/** The dialog that resumes a run or selects the version of an edited runbook. */
export const RESUME = {
  title: (isResumed: boolean) => (isResumed ? 'Resume run' : 'Runbook changed'),
  unusable: 'The runbook was edited, but the new version is invalid.',
  keepsOldText: (problem: string) => `${problem} The run continues with the previous version.`,
  edited: 'The runbook was edited after this run started.',
  noStepChanged: 'No steps changed.',
  changed: 'Changed',
  added: 'Added',
  removed: 'Removed',
  done: 'Changed, but already run',
  question: 'Runbook version',
  chooseText: 'Select a version.',
  enterOperator: 'Select the operator.',
  escape: 'decide later',
  submit: (isResumed: boolean) => (isResumed ? 'Resume run' : 'Continue run'),
};

export const RUNBOOK_VERSIONS = [
  {
    value: 'old',
    label: 'Keep the previous version',
    detail: 'The run uses the runbook as it was when the run started.',
  },
  {
    value: 'new',
    label: 'Use the new version',
    detail: 'Applies to failed steps and steps that have not run. Completed and running steps are not affected.',
  },
] as const;

export function whatHappened({ state, rebuild }: RunView): string {
  const next =
    rebuild === undefined
      ? 'Interrupted steps are not retried automatically; you will be asked for their outcome first.'
      : 'Interrupted rebuild steps are repeated automatically. For any other step, you will be asked for its outcome.';
  return state === 'interrupted'
    ? `Blackstart stopped during this run. No recorded data was lost. ${next}`
    : 'This run was closed in another window or a terminal before it finished. No recorded data was lost. The run resumes where it stopped.';
}

export const ABORT = {
  dialog: { title: 'Abort run', escape: 'continue run', label: 'Abort run' },
  stops: (steps: readonly StepView[]) =>
    steps.map(({ number, title }) => `Step ${number} “${title}” and its child processes will be stopped.`).join(' '),
  consequence: (isRehearsal: boolean) =>
    `Completed steps are not rolled back${isRehearsal ? '. Temporary servers and folders are deleted' : ''}. An aborted run cannot be resumed, but it remains in the audit log.`,
  confirm: 'Type “abort” to confirm',
  why: 'Reason',
  needWord: 'Type “abort”.',
};

export function stepName(view: RunView, id: string): string {
  const step = view.steps.find((candidate) => candidate.id === id);
  return step === undefined ? id : `${step.number} ${step.title}`;
}
