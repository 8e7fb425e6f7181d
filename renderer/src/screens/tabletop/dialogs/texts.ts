/** UI strings for the tabletop dialogs. */
import { type NoteKind, formatExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const PLACEHOLDERS = { time: 'e.g. 40 min', end: 'e.g. 60 min', date: 'YYYY-MM-DD' };

const quoteAll = (texts: readonly string[]): string => texts.map((text) => `“${text}”`).join(', ');

export const PLAN = {
  title: 'Exercise plan',
  copyPlan: 'Copy the plan of an earlier exercise',
  noCopy: { value: '', label: 'No, use the plan below' },
  planTitle: 'Title',
  facilitator: 'Facilitator',
  objectives: 'Objectives, one per line',
  story: 'Story, read aloud at the start',
  note: 'Note for the facilitator (optional)',
  scope: 'Scope',
  rules: 'Rules, one per line',
  lengthOptional: 'Length (optional)',
  endsWhen: 'Ends when',
  enterTitle: 'Enter a title.',
  endFormat: 'Enter the length like this: 60 min.',
  submit: (isOwn: boolean) => (isOwn ? 'Save the plan' : 'Use that plan'),
};

export const PEOPLE = {
  dialog: { title: 'Attendance', label: 'Save person' },
  name: 'Name',
  role: 'Role',
  rolesHint: (roles: string) => `Roles in the runbook: ${roles}`,
  presence: 'Presence',
  reasonOptional: { label: 'Reason (optional)', placeholder: 'e.g. on a plane' },
  changeNamed: (name: string) => `Change ${name}`,
  change: 'Change',
  didNotCome: (hasCome: boolean) => (hasCome ? 'Mark as missing' : 'Mark as present'),
  named: (action: string, name: string) => `${action}: ${name}`,
  enterName: 'Enter a name.',
  enterRole: 'Enter a role.',
};

export const PRESENCE = [
  { value: 'here', label: 'at the table' },
  { value: 'missing', label: 'did not come' },
  { value: 'absent', label: 'not available (simulated)' },
  { value: 'gone', label: 'has left' },
];

export const ADD_INJECT = {
  dialog: { title: 'Add an inject', label: 'Add inject' },
  startFrom: 'Start from',
  own: { value: '', label: 'Write your own' },
};

export const EDIT_INJECT = { title: 'Edit the inject', label: 'Save inject' };

export const PAPER_TITLES = { sheet: 'Facilitator’s sheet', handout: 'Handout' };

export const MOVE_INJECT = {
  title: (title: string) => `Change the time of “${title}”`,
  fireIt: {
    legend: 'Announce the inject',
    options: [
      { value: 'at', label: 'At a set time' },
      { value: 'hand', label: 'By hand' },
    ],
  },
  exerciseTime: 'Exercise time',
  reasonOptional: 'Reason (optional)',
  timeFormat: 'Enter a time such as 40 min or H+1:10.',
  submit: 'Save the time',
};

export const WITHDRAW = {
  title: (title: string) => `Withdraw “${title}”`,
  afterFiring: 'From now on it has no effect and gives no points. What it has already changed stays.',
  beforeFiring: 'It will not be announced and gives no points.',
  reason: 'Reason',
  submit: 'Withdraw inject',
};

export const CLOCK = {
  title: 'The exercise clock',
  timeFormat: 'Enter a time such as 40 min or H+1:10.',
  inPast: (now: string) => `Enter a time after ${now}. The clock cannot go back.`,
  jumpTo: 'Jump to',
  hint: (now: string, due: number | null) =>
    `Now ${now}.${due === null ? '' : ` The next inject comes at ${formatExerciseTime(due)}.`} The real time does not change.`,
  speed: 'Speed',
  keepSpeed: (speed: number) => (speed === 0 ? 'Keep it paused' : `Keep ${speed / 1000} times real speed`),
  speedOption: (speed: number) => (speed === 1000 ? 'Real speed' : `${speed / 1000} times real speed`),
  needChange: 'Choose a time or a speed.',
  submit: (isSpeedOnly: boolean, time: string) => (isSpeedOnly ? 'Set the speed' : `Jump to ${time}`),
};

export const NOTE = {
  dialog: { escape: 'keep the draft', label: 'Save note' },
  text: { label: 'Text', hint: 'The exercise time and the real time are added.' },
  who: 'Who',
  everybody: 'Everybody',
  me: 'Me',
  about: (title: string) => `About “${title}”`,
  ownerOptional: { label: 'Owner (optional)', hint: 'With an owner, the lesson becomes an action item.' },
  dueOptional: 'Due (optional)',
  enterNote: 'Enter a note.',
  dateFormat: 'Write the date like this: 2026-12-17.',
};

export const NOTE_TITLES: Readonly<Record<NoteKind, string>> = {
  answer: 'Answer of the participants',
  observation: 'Your observation',
  lesson: 'Lesson',
  decision: 'Decision',
  strength: 'What went well',
};

export const APPROVE = {
  dialog: { escape: 'decide later', label: 'Record the approval' },
  title: (number: number | string) => `Who approves step ${number}`,
  needed: (roles: string) => `Role needed: ${roles}. Nothing runs, so no passphrase is needed.`,
  noApprover: 'Nobody at the table can approve. Press Esc, then add a person with this role, or do the step later.',
  whoApproves: 'Who approves',
  absentPerson: ({ name, reason }: { name: string; reason: string | null }) =>
    reason === null ? name : `${name} (${reason})`,
  absent: (names: string) => `Not available: ${names}`,
  needApprover: (canChoose: boolean) => (canChoose ? 'Choose who approves.' : 'Add a person with this role first.'),
};

export const END = {
  dialog: { title: 'End the exercise', escape: 'continue the exercise', label: 'End the exercise' },
  unscored: (count: number, injects: readonly string[]) =>
    `${pluralize(count, 'expected action is', 'expected actions are')} not scored: see ${quoteAll(injects)}.`,
  unrated: (objectives: readonly string[]) =>
    `${pluralize(objectives.length, 'objective is', 'objectives are')} not rated: ${quoteAll(objectives)}.`,
  stepsLeft: (count: number) => pluralize(count, 'step was not reached.', 'steps were not reached.'),
  unowned: (count: number) =>
    `${pluralize(count, 'lesson has no owner and becomes', 'lessons have no owner and become')} no action item.`,
  consequence: 'After you end the exercise, you cannot change it. You can then open its report.',
  confirm: 'Type “end” to confirm',
  reasonOptional: 'Reason (optional)',
  needWord: 'Type “end” to confirm.',
};
