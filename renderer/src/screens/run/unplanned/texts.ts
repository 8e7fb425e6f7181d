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

export const TOOLS = {
  label: 'Tools',
  change: 'Change a value…',
  command: 'Run a command…',
  openTerminal: 'Back to the open terminal…',
  status: 'Status update…',
  runbook: 'Runbook',
  handOver: 'Hand over…',
};

export const WAYS = {
  title: 'Is one of the values of this step wrong?',
  change: 'Change…',
  changeNamed: ({ label }: ValueView) => `Change: ${label}`,
  otherCopy: 'Take another copy…',
  notSet: 'not set',
};

export const CHANGE = {
  title: 'Change a value',
  which: 'Value',
  option: ({ label, value }: ValueView) => `${label}: ${value === '' ? 'not set' : value}`,
  now: 'New value',
  reason: { label: 'Why?', hint: 'The record keeps both values, with your name.' },
  repeat: ({ number, title }: StepView) => `Step ${number}, ${title}, has used the old value. Do it again.`,
  submit: (step: StepView | null) => (step === null ? 'Change the value' : `Change it and repeat step ${step.number}`),
  staysOnServer: 'Unless the restore is repeated, the server keeps the backup that was restored first.',
  needValue: 'Enter another value.',
  needCopy: 'Choose another copy.',
};

export const COMMAND = {
  title: 'Run a command',
  escape: 'back to the run',
  where: 'Where',
  target: ({ title, language }: CommandTarget) => `${title} (${language === 'sql' ? 'SQL' : 'shell'})`,
  text: (target: CommandTarget | undefined) => ({
    label: `${target?.language === 'sql' ? 'SQL' : 'Command'} on ${target?.title ?? ''}`,
    hint: 'This acts for real, and its text stays in the record. For a password, write $PASSWORD: you then type it hidden.',
  }),
  password: 'Password',
  submit: 'Run it',
  stop: 'Stop it',
  earlier: 'Commands of this run',
  head: ({ at, by, target }: CommandView) => `${formatHourMinute(at)} ${by}, on ${target.title}`,
  state: ({ state, end, terminal }: CommandView) =>
    ({
      running: 'Running',
      succeeded: terminal === true ? 'Closed' : 'Ended without error',
      failed: toSentence(end?.problem ?? 'Failed'),
      unknown: 'Blackstart stopped while it ran',
    })[state],
  keep: 'Keep this output in the record',
  kept: 'The record keeps this output.',
  needText: 'Enter a command.',
  needPassword: 'Enter the password.',
  needEnd: 'Wait until the command ends, or stop it.',
};

export const TERMINAL = {
  open: 'Open a terminal there',
  title: (command: CommandView) => describeCommand(command),
  label: 'Terminal',
  hint: 'This acts for real. The record says that you opened it, and not what you type.',
  typing: 'It takes all keys. F6 leaves it.',
  escape: 'back to the run; the terminal stays open',
  close: 'Close the terminal',
  keep: 'Keep this output in the record, with all that it showed of your typing',
};

export const STATUS = {
  title: 'Status update',
  back: { label: 'Back in how many minutes? (your own estimate)', placeholder: 'Empty: not known yet' },
  next: { label: 'Next update in how many minutes?' },
  text: { label: 'What to say', hint: 'Copy it or read it out. Blackstart sends nothing.' },
  whom: { label: 'Whom have you told, and how?' },
  submit: 'Record the update',
  needMinutes: 'Enter the minutes as a whole number.',
  needWhom: 'Enter whom you have told.',
};

export const READING = {
  region: 'All steps, with the values of this run',
};
