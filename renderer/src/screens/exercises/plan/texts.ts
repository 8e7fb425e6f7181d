/** UI strings for planning a tabletop exercise. */
import { addPeriod } from '../../../../../electron/contract/scalars.ts';
import { type AskedFact, FACT_LABELS, type FactName } from '../../../../../electron/contract/scenario/facts.ts';
import { type Scenario, USUAL_MINUTES } from '../../../../../electron/contract/scenario/scenario.ts';
import { parseExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { formatShortDay, systemName } from '../../../wording.ts';
import type { RunbookRow } from '../../../../../electron/contract/methods.ts';

export const PLANNER = {
  title: (last: string | null, now: number): string => {
    if (last === null) return 'Run a tabletop exercise with your team';
    const due = addPeriod(new Date(last), '1y');
    return `Your annual tabletop exercise ${due.getTime() < now ? 'was' : 'is'} due by ${formatShortDay(due.toISOString(), now)}`;
  },
  detail:
    'A tabletop exercise is a one-hour discussion of a disaster scenario. It can follow one of your runbooks, and does not touch your systems.',
  rehearse: 'Rehearse a recovery…',
  plan: 'Plan exercise',
};

export const CHOICE = {
  legend: 'Scenario',
  invalid: 'The scenario file is invalid.',
  write: 'New scenario…',
  open: 'Open file…',
  openDialog: 'Open scenario',
  fileKinds: [{ name: 'Scenarios', extensions: ['md', 'txt'] }],
};

const listWithOr = (names: readonly FactName[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names.map((name) => FACT_LABELS[name]));

export const PREVIEW = {
  region: 'Selected scenario',
  length: (minutes: number) => `, ${minutes} min`,
  marked: 'Highlighted text',
  areFacts: 'is specific to your organisation',
  edit: 'Edit scenario',
  saveAs: 'Save as file…',
  saveDialog: 'Save scenario',
  restore: 'Reset to template…',
  remove: 'Delete…',
  next: 'Injects',
  time: (at: string): string => {
    const ms = parseExerciseTime(at);
    return ms === null ? 'manual' : `${ms / 60_000} min`;
  },
  askedOf: (who: readonly string[]) => (who.length === 0 ? '' : `for ${who.join(', ')}`),
  objectives: 'Objectives',
  unknown: (names: readonly FactName[]) => `No value is set for ${listWithOr(names)}.`,
  add: 'Add details…',
  facts: 'Edit details…',
};

export const REMOVE = {
  title: (isEdited: boolean) => (isEdited ? 'Reset this scenario to the template?' : 'Delete this scenario?'),
  detail: (path: string) => `This deletes ${path}. Past tabletop exercises remain in the audit log.`,
  submit: (isEdited: boolean) => (isEdited ? 'Discard changes' : 'Delete scenario'),
};

export const FACTS = {
  title: 'Scenario details',
  submit: 'Save details',
  detail: 'All fields are optional. For an empty field, the scenario uses generic wording or omits the sentence.',
  fields: {
    organisation: 'Organisation',
    system: 'Affected system',
    administrator: 'Unavailable administrator',
    region: 'Region or data centre',
    supplier: 'Supplier',
    insurer: 'Insurer',
    lost: 'Lost item',
    affected: 'Systems that need it',
  } satisfies Record<AskedFact, string>,
  recorded: 'From the audit log',
  label: (name: FactName) => capitalize(FACT_LABELS[name]),
  unknown: 'unknown, omitted',
};

export const INVITE = {
  title: 'Plan a tabletop exercise',
  runbook: 'Runbook to walk through (optional)',
  noRunbook: { value: '', label: 'None' },
  runbookOption: ({ system, example }: RunbookRow, title: string) =>
    `${systemName(system)}${example === true ? ' (example)' : ''}: ${title}`,
  exerciseTitle: 'Title',
  facilitator: 'Facilitator (your name)',
  people: 'Participants',
  peopleHint: 'One per line, as name and role, such as “Kim Lee, legal”.',
  known: 'Known contacts',
  invite: (name: string) => `Invite ${name}`,
  roles: (who: readonly string[]) => `The scenario has questions for ${who.join(', ')}.`,
  nothingYet: 'Nothing is recorded until you start the exercise.',
  escape: 'keep draft',
  start: 'Start exercise',
  handout: 'Print handout…',
  sheet: 'Print facilitator guide…',
  needTitle: 'Enter a title.',
  needFacilitator: 'Enter your name.',
  needPeople: 'Enter at least one participant.',
  tooLong: 'The title, a name or a role is too long, or there are more than 100 participants.',
  noRole: 'participant',
};

export const EDITOR = {
  title: (isNew: boolean) => (isNew ? 'New scenario' : 'Edit scenario'),
  submit: 'Save scenario',
  escape: 'close without saving',
  discard: 'Discard changes',
  parts: 'Scenario sections',
  story: 'Story and objectives',
  inject: (at: string, title: string) => `${PREVIEW.time(at)}: ${title || 'New inject'}`,
  add: 'Add inject',
  remove: 'Remove inject',
  fields: {
    title: 'Title',
    minutes: 'Duration in minutes',
    summary: 'One-sentence summary',
    story: 'Story (read aloud)',
    objectives: 'Objectives, one per line',
    note: 'Facilitator notes',
  },
  facts: 'Available variables',
  aboutFacts:
    'Use {{system}} to insert a variable. If it has no value, the sentence is omitted. Use {{system|your main system}} to set a default.',
  placeholder: (name: FactName) => `{{${name}}}`,
  needTitle: 'Enter a title.',
  needStory: 'Enter the story.',
  needObjective: 'Enter at least one objective.',
  needMinutes: 'Enter the duration in minutes.',
  ofInject: (index: number, missing: string) => `Inject ${index + 1}: ${missing}`,
};

export const NEW_SCENARIO: Scenario = {
  title: '',
  summary: '',
  minutes: USUAL_MINUTES,
  story: '',
  objectives: [],
  note: '',
  injects: [],
};
