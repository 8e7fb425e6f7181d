/** UI strings for the dialogs of the run screen. */
import type { Person } from '../../../../../electron/contract/record.ts';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { formatBytes, pluralize } from '../../../../../electron/contract/wording.ts';
import { FORM } from '../../../components/texts.ts';
import type { RunbookService } from './runbook-services.ts';
import { firstOutageTime } from '../../../../../electron/contract/outage-correction.ts';

export const APPROVAL = {
  title: (number: number, title: string) => `Approve step ${number}: ${title}`,
  refuse: (name: string) => (name === '' ? 'Refuse' : `Refuse as ${name}`),
  approve: (name: string) => (name === '' ? 'Approve' : `Approve as ${name}`),
  switchVerdict: (refusing: boolean) => (refusing ? 'Approve instead' : 'Refuse…'),
  whoApproves: 'Who approves',
  person: 'Person',
  noApprover: (notSelf: boolean) =>
    `Nobody enrolled here may approve this step${notSelf ? ', except its operator' : ''}. Enrol somebody under This laptop, People.`,
  reason: 'Why is it refused?',
  passphrase: 'Your Blackstart passphrase',
  cannotBeUndone: 'Cannot be undone',
  command: (number: number) => `Command of step ${number}`,
  leadsTo: (steps: readonly string[]) =>
    `This approval allows ${steps.length === 1 ? 'a step' : `${steps.length} steps`} that cannot be undone: ${steps.join('; ')}.`,
  step: (number: number, title: string) => `step ${number} “${title}”`,
  decidedBefore: 'Decided before',
  willRun: 'This command will run',
  runsNext: (count: number) => `The next ${count === 1 ? 'step' : `${count} steps`} after the approval`,
  moreSteps: (count: number) =>
    `This approval also covers the ${count === 1 ? 'step' : `${count} steps`} after that. The runbook does not mark ${count === 1 ? 'it' : 'any of them'} as “cannot be undone”.`,
  chooseWhoApproves: 'Choose who approves.',
  needReason: 'Enter a reason for the refusal.',
  enterYourPassphrase: 'Enter your passphrase.',
  escape: 'decide later',
};

/** Returns a warning if the approver was enrolled after the incident started, or null otherwise. */
export function enrolledTooLate(
  person: Person,
  people: readonly Person[],
  { mode, outage_at, outage_corrections }: RunView,
): string | null {
  const outage = firstOutageTime(outage_at, outage_corrections);
  const isLate = ({ enrolled_at }: Person): boolean => outage !== null && Date.parse(enrolled_at) > Date.parse(outage);
  if (mode !== 'live' || !isLate(person)) return null;
  if (people.every(isLate))
    return 'Everybody on this laptop was enrolled after the outage began. The approval counts, and the report mentions it.';
  return `${person.name} was enrolled after the outage began. Somebody who was enrolled earlier must confirm this person’s identity first, under This laptop, People.`;
}

/** Confirmation of an irreversible step. */
export const NO_RETURN = {
  whatRuns: (commands: number) => (commands === 0 ? 'No program runs. A person does it.' : 'This command will run'),
  confirm: (id: string) => `Type “${id}” to confirm`,
  warning: 'This cannot be undone.',
  destructive: (why: string) => `Read the command before you run it: ${why}.`,
  simulated: 'Simulated: nothing runs.',
  needId: (id: string) => `Type “${id}”.`,
};

/** The dialog for completing a step manually. */
export const BY_HAND = {
  title: (number: number) => `Done by hand: step ${number}`,
  consequence: (count: number, missing: string) =>
    `${count > 0 ? `${missing}. ` : ''}The warnings and the report will show that it was done by hand, with your name.`,
  command: {
    label: 'Run this command on a machine that has the program',
    hint: 'Copy it with Ctrl A, Ctrl C. If it names a secret, put the secret’s value there.',
  },
  outputOfCommand: 'Output of the command',
  outputHint: (count: number) =>
    `Paste the whole output. ${count === 0 ? 'It is kept in the record' : 'Blackstart compares it with the result that the runbook expects'}.`,
  exitStatus: {
    label: 'Exit status of the command',
    hint: 'Run echo $? after the command to see it. 0 means success.',
  },
  reason: { label: 'Who did it, and where?', hint: FORM.reasonHint },
  tooLarge: 'The pasted text is larger than 1 MiB. Attach it as a file.',
  needStatus: 'Enter an exit status from 0 to 255.',
  needReason: 'Enter who did it, and where.',
  submit: (hasNoOutput: boolean) => (hasNoOutput ? 'Mark as done' : 'Check output and mark as done'),
};

/** The dialog for a step with an unknown outcome. */
export const OUTCOME = {
  dialog: { escape: 'decide later', label: 'Save the outcome' },
  title: (number: number) => `What happened in step ${number}?`,
  introduction: (reason: string | undefined) =>
    `${reason === undefined ? 'Blackstart stopped during this step' : reason}. Before you answer, look at the system to see what the step has changed.`,
  interruptedCommand: 'The command that was interrupted',
  stillRunning: 'Still running:',
  processes: (names: string) =>
    `${names}. The step cannot run again until all its processes have ended. Blackstart notices when they end.`,
  endProcess: 'Kill these processes',
  checksPass: 'Its checks pass',
  tryAgain: 'Try the step again',
  question: 'What did you find?',
  reason: { label: 'What did you check?', hint: FORM.reasonHint },
  needEnded: 'Wait until the processes end, or kill them.',
  chooseAnswer: 'Choose an answer.',
  needReason: 'Enter what you checked.',
};

export const OUTCOMES = [
  {
    value: 'done',
    label: 'The step worked',
    detail: 'The run goes on. Its output is gone, so Blackstart checks only what it can still see.',
  },
  {
    value: 'retry',
    label: 'It did nothing, or can safely run again',
    detail: 'The step runs again. If it stopped halfway, clean up first.',
  },
  { value: 'skip', label: 'The step is no longer needed', detail: 'The run continues without it.' },
  {
    value: 'override',
    label: 'I do not know, but continue the run',
    detail: 'The warnings and the report will show it.',
  },
] as const;

/** Step actions that require a reason. */
export const REASONS = {
  done: {
    title: (step: number) => `Done by hand: step ${step}`,
    consequence:
      'Without the step’s output, Blackstart cannot check every expected result. The warnings and the report will show that it was done by hand, with your name.',
    question: 'What was done, and who did it?',
    press: 'Mark as done',
  },
  skip: {
    title: (step: number) => `Skip step ${step}`,
    consequence: 'Steps that need it continue without it. The report shows it as skipped.',
    question: 'Why is it not needed?',
    press: 'Skip the step',
  },
  defer: {
    title: (step: number) => `Do step ${step} later`,
    consequence:
      'Steps that need it wait. Blackstart asks you again at the end of the run. The report calls this “deferred”.',
    question: 'Why not now?',
    press: 'Do the step later',
  },
  override: {
    title: (step: number) => `Override step ${step}`,
    consequence:
      'The run continues although the step did not succeed. The warnings and the report will show this, with your name.',
    question: 'Why can the run continue?',
    press: 'Override the step',
  },
  undo: {
    title: (step: number) => `Undo step ${step}`,
    consequence: 'The undo command of the runbook runs now.',
    question: 'Why?',
    press: 'Undo the step',
  },
  'stop-step': {
    title: (step: number) => `Stop step ${step}`,
    consequence:
      'The program and everything it started are stopped. What it has already done is not undone. The run then waits for your decision.',
    question: 'Why?',
    press: 'Stop the step',
  },
  block: {
    title: (step: number) => `Step ${step} waits for a third party`,
    consequence: 'From now on, the time counts as waiting for others, until you say that they are done.',
    question: 'Who are you waiting for, and for what?',
    press: 'Start waiting',
  },
};
export type ReasonedCommand = keyof typeof REASONS;

export const GO_TO = {
  title: (number: number) => `Go from step ${number} to a later step`,
  step: 'Step',
  skipped: (count: number) => (count === 1 ? 'This skips one step:' : `This skips ${count} steps:`),
  why: { label: 'Why?', hint: FORM.reasonHint },
  chooseStep: 'Choose a step.',
  submit: 'Go to step',
  submitStep: (number: number) => `Go to step ${number}`,
};

export const FULL_OUTPUT = {
  title: (number: number, title: string) => `Output of step ${number}: ${title}`,
  search: 'Search the whole output',
  searching: 'Searching.',
  matches: (count: number, isCut: boolean) =>
    isCut ? `The first ${count} lines that match.` : `${pluralize(count, 'line matches', 'lines match')}.`,
  earlier: 'Earlier',
  later: 'Later',
  newest: 'Newest',
  range: (total: number, from: string, to: string, output: { sha256: string } | null) =>
    `${total === 0 ? 'Nothing was printed.' : `Bytes ${from} to ${to} of ${total.toLocaleString('en')} (${formatBytes(total)}). Secrets are masked.`}${output === null ? '' : ` SHA-256 ${output.sha256}`}`,
  output: 'Output',
};

export const NOTE = {
  dialog: { escape: 'keep the draft', label: 'Save note' },
  title: 'Note',
  titleAtStep: (number: number) => `Note at step ${number}`,
  text: { label: 'What happened, what was said', hint: 'The time and your name are added. Save with Ctrl Enter.' },
  enterNote: 'Enter a note.',
};

export const SERVICES_DOWN = {
  dialog: { title: 'Which services are down?', label: 'Save status' },
  introduction:
    'Tick the services that are down. This counts for this run only. Steps that need them use their alternative, or show that they have none.',
  empty: 'This runbook does not name the services that its steps need.',
  status: (isDown: boolean) => (isDown ? 'down' : 'up'),
  nothingHasChanged: 'Nothing has changed.',
};

export function describeService({ needed, otherwise, tells }: RunbookService): string {
  const steps = (numbers: readonly number[]): string =>
    `${numbers.length === 1 ? 'step' : 'steps'} ${numbers.join(', ')}`;
  const parts = [
    needed.length === 0 ? null : `needed by ${steps(needed)}`,
    otherwise.length === 0 ? null : `alternative in ${steps(otherwise)}`,
    tells.length === 0 ? null : `used to notify ${tells.join(', ')}`,
  ].filter((part) => part !== null);
  return parts.length === 0 ? 'no step needs it' : parts.join('; ');
}

export const HANDOVER = {
  title: 'Hand over the run',
  introduction:
    'Running steps continue. After both signatures, the new operator leads the run. Your notes are kept in the record and the report.',
  whatIsDone: 'What is done',
  whatIsRunning: 'What is running, and what comes next',
  concerns: {
    label: 'Concerns',
    hint: 'What looked strange? What did you promise, and to whom? What must the next operator watch?',
  },
  nobody: 'Nobody',
  handsOver: 'hands over',
  oldPassphrase: 'Passphrase of the current operator',
  whoTakesOver: 'Who takes over',
  takesOver: 'takes over',
  person: 'Person',
  someoneElse: 'Someone else…',
  newPassphrase: 'Passphrase of the new operator',
  needStatus: 'Enter what is done and what is running.',
  needConcerns: 'Enter your concerns. If you have none, write "nothing".',
  needPerson: 'Choose who takes over.',
  needBoth: 'Both of you: enter your passphrases.',
  needSignature: (name: string) => `${name}: enter your passphrase.`,
  submit: 'Hand over',
  submitTo: (name: string) => `Hand over to ${name}`,
};

/** The dialog that resumes a run or selects the version of an edited runbook. */
export const RESUME = {
  title: (isResumed: boolean) => (isResumed ? 'Resume the run' : 'The runbook was edited'),
  unusable: 'The runbook was edited, but the new text cannot be used.',
  keepsOldText: (problem: string) => `${problem} The run continues with the old text.`,
  edited: 'The runbook was edited after this run began.',
  noStepChanged: 'No step has changed.',
  changed: 'Changed',
  added: 'New',
  removed: 'Removed',
  done: 'Changed, but already run',
  question: 'Which text do you want to use now?',
  chooseText: 'Choose a text.',
  enterOperator: 'Enter the operator.',
  escape: 'decide later',
  submit: (isResumed: boolean) => (isResumed ? 'Resume the run' : 'Continue the run'),
};

export const RUNBOOK_VERSIONS = [
  { value: 'old', label: 'Keep the old text', detail: 'The run uses the runbook as it was at the start.' },
  {
    value: 'new',
    label: 'Use the new text',
    detail: 'It applies to failed steps and to steps that have not run. Finished and running steps do not change.',
  },
] as const;

export function whatHappened({ state }: RunView): string {
  return state === 'interrupted'
    ? 'Blackstart stopped during this run. Nothing that was recorded is lost. A step that was running does not start again by itself: Blackstart asks you first what it did.'
    : 'This run was closed before its end, in another window or in a terminal. Nothing that was recorded is lost. The run continues where it stopped.';
}

export const ABORT = {
  dialog: { title: 'Abort the run', escape: 'continue the run', label: 'Abort the run' },
  stops: (steps: readonly StepView[]) =>
    steps.map(({ number, title }) => `Step ${number} ${title} stops, with everything it started.`).join(' '),
  consequence: (isRehearsal: boolean) =>
    `What was done stays done${isRehearsal ? '; its temporary servers and folders are removed' : ''}. You cannot resume an aborted run. Its record is kept.`,
  confirm: 'Type “abort” to confirm',
  why: 'Why?',
  needWord: 'Type “abort”.',
};

export function stepName(view: RunView, id: string): string {
  const step = view.steps.find((candidate) => candidate.id === id);
  return step === undefined ? id : `${step.number} ${step.title}`;
}
