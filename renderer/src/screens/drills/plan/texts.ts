/** UI strings for planning a tabletop exercise. */
import { addPeriod } from '../../../../../electron/contract/scalars.ts';
import { type AskedFact, FACT_LABELS, type FactName } from '../../../../../electron/contract/scenario/facts.ts';
import { type Scenario, USUAL_MINUTES } from '../../../../../electron/contract/scenario/scenario.ts';
import { parseExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { formatShortDay } from '../../../wording.ts';

export const PLANNER = {
  title: (last: string | null, now: number): string => {
    if (last === null) return 'Hold a tabletop with your team';
    const due = addPeriod(new Date(last), '1y');
    return `Your yearly tabletop ${due.getTime() < now ? 'was' : 'is'} due by ${formatShortDay(due.toISOString(), now)}`;
  },
  detail: 'A tabletop is an hour of talking through a bad day. It needs no runbook and changes nothing real.',
  rehearse: 'Rehearse a recovery…',
  plan: 'Plan a tabletop',
};

export const CHOICE = {
  legend: 'Scenario',
  invalid: 'Its file is invalid.',
  write: 'Write your own…',
  open: 'Open a file…',
  openDialog: 'Open a scenario',
  fileKinds: [{ name: 'Scenarios', extensions: ['md', 'txt'] }],
};

const listWithOr = (names: readonly FactName[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names.map((name) => FACT_LABELS[name]));

export const PREVIEW = {
  region: 'The chosen scenario',
  length: (minutes: number) => `, ${minutes} min`,
  marked: 'Marked words',
  areFacts: 'are your own facts',
  edit: 'Edit the story',
  saveAs: 'Save as a file…',
  saveDialog: 'Save the scenario',
  restore: 'Go back to the ready text…',
  remove: 'Delete…',
  next: 'What happens next',
  time: (at: string): string => {
    const ms = parseExerciseTime(at);
    return ms === null ? 'by hand' : `${ms / 60_000} min`;
  },
  askedOf: (who: readonly string[]) => (who.length === 0 ? '' : `for ${who.join(', ')}`),
  objectives: 'Objectives',
  unknown: (names: readonly FactName[]) => `This laptop does not know ${listWithOr(names)}.`,
  add: 'Add facts…',
  facts: 'Your facts…',
};

export const REMOVE = {
  title: (isEdited: boolean) => (isEdited ? 'Go back to the ready text?' : 'Delete this scenario?'),
  detail: (path: string) => `This deletes ${path}. Tabletops that were held stay in the record.`,
  submit: (isEdited: boolean) => (isEdited ? 'Delete my changes' : 'Delete the scenario'),
};

export const FACTS = {
  title: 'Your facts in this scenario',
  submit: 'Save the facts',
  detail: 'Leave empty what you do not know. The story then uses general words, or leaves the sentence out.',
  fields: {
    organisation: 'Your organisation',
    system: 'The system that is hit',
    administrator: 'The administrator who is gone',
    region: 'Region or data centre',
    supplier: 'Supplier',
    insurer: 'Insurer',
  } satisfies Record<AskedFact, string>,
  recorded: 'From the record of this laptop',
  label: (name: FactName) => capitalize(FACT_LABELS[name]),
  unknown: 'not known, so left out',
};

export const INVITE = {
  title: 'Plan a tabletop',
  exerciseTitle: 'Title',
  facilitator: 'Facilitator (your name)',
  people: 'Who takes part?',
  peopleHint: 'One person on each line, with the role behind a comma, such as “Kim Lee, legal”.',
  known: 'Known on this laptop',
  invite: (name: string) => `Invite ${name}`,
  roles: (who: readonly string[]) => `The scenario has questions for ${who.join(', ')}.`,
  nothingYet: 'Nothing is recorded until you start the clock.',
  escape: 'keep for later',
  start: 'Start the clock',
  handout: 'Print the handout…',
  sheet: 'Print the facilitator’s sheet…',
  needTitle: 'Enter a title.',
  needFacilitator: 'Enter your name.',
  needPeople: 'Enter who takes part.',
  tooLong: 'Shorten the title, a name or a role, or invite at most 100 people.',
  noRole: 'participant',
};

export const EDITOR = {
  title: (isNew: boolean) => (isNew ? 'Write your own scenario' : 'Edit the scenario'),
  submit: 'Save the scenario',
  escape: 'close without saving',
  discard: 'Discard changes',
  parts: 'Parts of the scenario',
  story: 'Story and objectives',
  inject: (at: string, title: string) => `${PREVIEW.time(at)}: ${title || 'New inject'}`,
  add: 'Add an inject',
  remove: 'Remove this inject',
  fields: {
    title: 'Title',
    minutes: 'Length in minutes',
    summary: 'In one sentence',
    story: 'Story, to read aloud',
    objectives: 'Objectives, one on each line',
    note: 'Note for the facilitator',
  },
  facts: 'Facts that you can use',
  aboutFacts:
    'Write {{system}} to put a fact in. If it is not known, its sentence is left out. With {{system|your main system}}, those words stand in its place.',
  placeholder: (name: FactName) => `{{${name}}}`,
  needTitle: 'Enter a title.',
  needStory: 'Write the story.',
  needObjective: 'Write an objective.',
  needMinutes: 'Enter the length as a number of minutes.',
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
