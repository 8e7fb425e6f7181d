/** UI strings for the tabletop dialogs. */
import { formatExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const PLACEHOLDERS = { time: 'e.g. 40 min', end: 'e.g. 60 min' };

const quoteAll = (texts: readonly string[]): string => texts.map((text) => `“${text}”`).join(', ');

export const PLAN = {
  title: 'Exercise plan',
  planTitle: 'Title',
  facilitator: 'Facilitator',
  objectives: 'Objectives, one per line',
  story: 'Story (read aloud at the start)',
  note: 'Facilitator notes (optional)',
  scope: 'Scope',
  rules: 'Rules, one per line',
  lengthOptional: 'Duration (optional)',
  endsWhen: 'End condition',
  enterTitle: 'Enter a title.',
  endFormat: 'Enter a duration such as 60 min.',
  submit: 'Save plan',
};

export const PEOPLE = {
  dialog: { title: 'Attendance', label: 'Save participant' },
  name: 'Name',
  role: 'Role',
  rolesHint: (roles: string) => `Roles in the runbook: ${roles}`,
  presence: 'Status',
  reasonOptional: { label: 'Reason (optional)', placeholder: 'e.g. on a plane' },
  changeNamed: (name: string) => `Edit ${name}`,
  change: 'Edit',
  didNotCome: (hasCome: boolean) => (hasCome ? 'Mark as absent' : 'Mark as present'),
  named: (action: string, name: string) => `${action}: ${name}`,
  enterName: 'Enter a name.',
  enterRole: 'Enter a role.',
};

export const PRESENCE = [
  { value: 'here', label: 'present' },
  { value: 'missing', label: 'absent' },
  { value: 'absent', label: 'unavailable (simulated)' },
  { value: 'gone', label: 'left early' },
];

export const ADD_INJECT = {
  dialog: { title: 'Add inject', label: 'Add inject' },
  announce: 'Add and announce now',
  startFrom: 'Template',
  own: { value: '', label: 'Blank' },
};

export const EDIT_INJECT = { title: 'Edit inject', label: 'Save inject' };

export const PAPER_TITLES = { sheet: 'Facilitator guide', handout: 'Handout' };

export const MOVE_INJECT = {
  title: (title: string) => `Reschedule “${title}”`,
  fireIt: {
    legend: 'Announce inject',
    options: [
      { value: 'at', label: 'At a set time' },
      { value: 'hand', label: 'Manually' },
      { value: 'never', label: 'Never (withdraw)' },
    ],
  },
  exerciseTime: 'Exercise time',
  reason: 'Reason (optional)',
  timeFormat: 'Enter a time such as 40 min or 1:10.',
  submit: 'Reschedule',
};

export const WITHDRAW = {
  title: (title: string) => `Withdraw “${title}”`,
  afterFiring: 'The inject will have no further effect and will not be scored. Its earlier effects are not reverted.',
  beforeFiring: 'The inject will not be announced or scored.',
  reason: 'Reason',
  submit: 'Withdraw inject',
};

export const CLOCK = {
  title: 'Exercise clock',
  timeFormat: 'Enter a time such as 40 min or 1:10.',
  inPast: (now: string) => `Enter a time after ${now}. The clock cannot be set back.`,
  jumpTo: 'Jump to',
  hint: (now: string, due: number | null) =>
    `The exercise time is ${now}.${due === null ? '' : ` The next inject is at ${formatExerciseTime(due)}.`} Real time is not affected.`,
  speed: 'Speed',
  keepSpeed: (speed: number) => (speed === 0 ? 'Stay paused' : `Keep ${speed / 1000}× speed`),
  speedOption: (speed: number) => (speed === 1000 ? 'Real time' : `${speed / 1000}× speed`),
  needChange: 'Enter a time or select a speed.',
  submit: (isSpeedOnly: boolean, time: string) => (isSpeedOnly ? 'Set speed' : `Jump to ${time}`),
};

export const APPROVE = {
  dialog: { escape: 'decide later', label: 'Record approval' },
  title: (number: number | string) => `Approve step ${number}`,
  needed: (roles: string) => `Required role: ${roles}. Nothing is executed, so no passphrase is needed.`,
  whoApproves: 'Approver',
  absentPerson: ({ name, reason }: { name: string; reason: string | null }) =>
    reason === null ? name : `${name} (${reason})`,
  absent: (names: string) => `Unavailable: ${names}`,
  instead: {
    label: 'Approved instead by',
    hint: 'Anyone the team would ask. The report shows them as a stand-in.',
  },
  needApprover: 'Select the approver, or enter who approved instead.',
};

export const END = {
  dialog: { title: 'End exercise', escape: 'continue exercise', label: 'End exercise' },
  unplayed: 'No inject was played, so the exercise cannot pass.',
  unmet: (count: number) =>
    `${pluralize(count, 'objective was not met and will become an action item', 'objectives were not met and will become action items')}. You assign the owners when you sign the report.`,
  unscored: (count: number, injects: readonly string[]) =>
    `${pluralize(count, 'expected action is', 'expected actions are')} not scored: see ${quoteAll(injects)}.`,
  unrated: (objectives: readonly string[]) =>
    `${pluralize(objectives.length, 'objective is', 'objectives are')} not rated: ${quoteAll(objectives)}.`,
  stepsLeft: (count: number) => pluralize(count, 'step was not reached.', 'steps were not reached.'),
  unowned: (count: number) =>
    `${pluralize(count, 'lesson has no owner and will not become an action item', 'lessons have no owner and will not become action items')}.`,
  consequence: 'The exercise cannot be changed after it ends. Its report will then be available.',
  confirm: 'Type “end” to confirm',
  reasonOptional: 'Reason (optional)',
  needWord: 'Type “end” to confirm.',
};
