/** UI strings for ad-hoc actions. */
import type { StepView } from '../../../../../electron/contract/run.ts';
import {
  type CommandTarget,
  type CommandView,
  describeCommand,
  type ValueView,
} from '../../../../../electron/contract/run/unplanned.ts';
import { toSentence } from '../../../../../electron/contract/wording.ts';
import { formatHourMinute } from '../../../wording.ts';
import type { ContactCard } from '../../../../../electron/contract/comms.ts';

export const TOOLS = {
  change: 'Change parameter…',
  command: 'Run command…',
  openTerminal: 'Return to terminal…',
  status: 'Status update…',
  runbook: 'Runbook',
  handOver: 'Hand over…',
};

export const STEP_PARAMS = {
  title: 'Parameters used by this step',
  change: 'Change…',
  changeNamed: ({ label }: ValueView) => `Change: ${label}`,
  otherCopy: 'Change restore point…',
  notSet: 'not set',
};

export const CHANGE = {
  title: 'Change parameter',
  which: 'Parameter',
  option: ({ label, value }: ValueView) => `${label}: ${value === '' ? 'not set' : value}`,
  now: 'New value',
  reason: { label: 'Reason', hint: 'The old and new values are recorded in the audit log with your name.' },
  repeat: ({ number, title }: StepView) => `Repeat step ${number}, ${title}, which used the old value`,
  repeats(count: number, hasSelected: boolean) {
    if (count === 0) return `No ${hasSelected ? 'other ' : ''}completed step will be repeated.`;
    return `${count === 1 ? 'This step' : `These ${count} steps`} will ${hasSelected ? 'also ' : ''}be repeated:`;
  },
  submit: (step: StepView | null) => (step === null ? 'Change parameter' : `Change and retry step ${step.number}`),
  staysOnServer: 'The server keeps the previously restored data unless you repeat the restore.',
  needValue: 'Enter a different value.',
  needCopy: 'Select a different restore point.',
};

export const COMMAND = {
  title: 'Run ad-hoc command',
  escape: 'back to run',
  where: 'Target',
  target: ({ title, language }: CommandTarget) => `${title} (${language === 'sql' ? 'SQL' : 'shell'})`,
  text: (target: CommandTarget | undefined) => ({
    label: `${target?.language === 'sql' ? 'SQL' : 'Command'} on ${target?.title ?? ''}`,
    hint: 'The command is executed, not simulated, and is recorded in the audit log. Use $PASSWORD to enter a password in a masked field.',
  }),
  password: 'Password',
  submit: 'Run',
  stop: 'Stop',
  earlier: 'Command history',
  head: ({ at, by, target }: CommandView) => `${formatHourMinute(at)} ${by}, on ${target.title}`,
  state: ({ state, end, terminal }: CommandView) =>
    ({
      running: 'Running',
      succeeded: terminal === true ? 'Closed' : 'Succeeded',
      failed: toSentence(end?.problem ?? 'Failed'),
      unknown: 'Interrupted: Blackstart stopped',
    })[state],
  keep: 'Save output to audit log',
  kept: 'Output saved to the audit log.',
  needText: 'Enter a command.',
  needPassword: 'Enter the password.',
  needEnd: 'Wait for the command to finish, or stop it.',
};

export const TERMINAL = {
  open: 'Open terminal',
  title: (command: CommandView) => describeCommand(command),
  label: 'Terminal',
  hint: 'Commands are executed, not simulated. The audit log records the session, but not your input.',
  typing: 'All keys go to the terminal. Press F6 to leave.',
  escape: 'back to run; the terminal stays open',
  close: 'Close terminal',
  keep: 'Save output to audit log, including any echoed input',
};

export const STATUS = {
  title: 'Status update',
  back: { label: 'Estimated minutes to recovery', placeholder: 'Leave empty if unknown' },
  next: { label: 'Minutes until next update' },
  text: { label: 'Message', hint: 'Copy it or read it aloud. Blackstart does not send it.' },
  contacts: 'Saved contacts',
  contact: ({ name, role, phone, email }: ContactCard) =>
    [name, role, phone ?? email].filter((part) => part !== null).join(' · '),
  whom: { label: 'Recipients and channel' },
  submit: 'Record update',
  needMinutes: 'Enter a number of minutes, or a duration such as 2 h.',
  needWhom: 'Enter the recipients.',
};

export const READING = {
  region: 'All steps, with this run’s parameters',
};
