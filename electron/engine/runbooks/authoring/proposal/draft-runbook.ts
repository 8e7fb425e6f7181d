/** Drafts the runbook of one scenario. Nothing in the document is executed. */
import type { FrontMatter } from '../../../../contract/front-matter.ts';
import type { ImportChoices, ImportNote } from '../../../../contract/plan-import.ts';
import type { Target } from '../../../../contract/system.ts';
import type { ReadDocument } from '../read-source.ts';
import {
  type Author,
  escapeMarkdown,
  escapeTemplate,
  formatBlock,
  formatFrontMatter,
  shorten,
} from '../runbook-text.ts';
import { formatChecks, formatInjects, planDrills } from './draft-exercises.ts';
import { type DraftStep, StepDrafter } from './draft-steps.ts';
import type { Objectives } from './facts.ts';
import { blockOf, formatDraft, roleIdOf, summarise } from './format-draft.ts';
import { addLinterRemarks } from './lint-draft.ts';
import { planRehearsal } from './plan-rehearsal.ts';
import type { DecidedRow } from './rows.ts';

const INTRODUCTION = 'A rehearsal runs only the commands that are pointed at a sandbox. It simulates the other steps.';
const RUNS_HERE =
  'Commands run on this laptop, without the environment variables of your shell. Check which host the original ran on.';
const RUNS_THERE =
  'Commands between "ssh" and "exit" run on the remote host, which is defined as a target in the system file. They run without a terminal, so sudo cannot prompt for a password.';

export interface Scenario {
  id: string;
  title: string;
  rows: DecidedRow[];
  /** Those that the system file does not state. */
  ownObjectives: Objectives;
  rto: string | undefined;
  drillEvery: string | undefined;
}

export interface DraftSetting {
  document: ReadDocument;
  system: string;
  author: Author;
  values: ImportChoices['values'];
  /** Whether hosts can be defined in a system file. If not, their commands become manual steps. */
  withPlaces: boolean;
  /** False if nobody has seen the proposal. The runbook then cannot run before a review. */
  isReviewed: boolean;
  contactsFile: string | undefined;
}

export interface DraftedRunbook {
  id: string;
  title: string;
  text: string;
  steps: DraftStep[];
  offered: ReturnType<typeof planRehearsal>;
  places: Record<string, Target>;
  notes: ImportNote[];
}

const unlessEmpty = <T extends object>(map: T): T | undefined => (Object.keys(map).length === 0 ? undefined : map);

/** A tabletop exercise starts with this text. */
function tellStory({ title, rows }: Scenario): string {
  const heading = rows.find(({ role }) => role === 'scenario');
  const first = rows.find(({ id }) => id === (heading?.id ?? 0) + 1);
  const description = first?.role === 'text' && first.plain.endsWith('.') ? shorten(first.plain, 300) : '';
  return escapeTemplate(`The service is down, and the team turns to its plan: “${title}”. ${description}`.trim());
}

function formatFront(
  scenario: Scenario,
  { steps, shell }: StepDrafter,
  { document, system, author }: DraftSetting,
  more: Partial<FrontMatter> = {},
): string {
  const approvers = steps.flatMap(({ approver }) => approver ?? []);
  const front = {
    id: scenario.id,
    title: scenario.title,
    system,
    scenario: tellStory(scenario),
    pace: 'steps' as const,
    targets: unlessEmpty(scenario.ownObjectives),
    roles: unlessEmpty(Object.fromEntries(approvers.map((approver) => [roleIdOf(approver), { approves: true }]))),
    source: { document: document.name, imported: true },
    params: unlessEmpty(shell.variables.params),
    secrets: unlessEmpty(shell.variables.secrets),
  };
  return formatFrontMatter({ ...front, ...more }, author);
}

function listNotes(drafter: StepDrafter, { document }: DraftSetting): ImportNote[] {
  const commands = drafter.steps.flatMap(({ fields }) => fields ?? []);
  const messages = new Set(commands.map(({ on }) => (on === undefined ? RUNS_HERE : RUNS_THERE)));
  const general = [...messages].map((message): ImportNote => ({ kind: 'changed', line: null, message }));
  return [...document.notes, ...drafter.notes, ...general];
}

export function draftRunbook(scenario: Scenario, setting: DraftSetting): DraftedRunbook {
  const { document, author, isReviewed, contactsFile } = setting;
  const { id, title, rows } = scenario;
  const drafter = new StepDrafter(rows, document.inputs ?? new Map(), setting.withPlaces);
  addLinterRemarks(formatFront(scenario, drafter, setting), drafter, author.now);
  const isPage = rows.every(({ piece }) => piece.kind !== 'commands' || piece.runsIn !== 'script');
  const offered = planRehearsal(drafter, setting.values, isPage);

  const { steps } = drafter;
  const notes = listNotes(drafter, setting);
  const front = formatFront(scenario, drafter, setting, {
    drills: planDrills(title, steps, scenario.drillEvery, scenario.rto),
    ...(isReviewed && { draft: undefined, pace: 'lines' }),
    ...(!steps.some(({ isRehearsed }) => isRehearsed) && { rehearsal_emulates: 'the imported steps' }),
  });
  const toBlock = (step: DraftStep): object => ({
    unreviewed: isReviewed ? undefined : true,
    ...blockOf(step),
  });
  const listed = summarise(notes).map((note) => `- ${escapeMarkdown(shorten(note, 2000))}`);
  const head = [front, INTRODUCTION, ...(listed.length === 0 ? [] : ['## Import notes', listed.join('\n')])];
  const prerequisites = rows.filter(({ role }) => role === 'prerequisite');
  const audience = formatBlock('audience', {
    id: 'team',
    channels: ['phone', 'email'],
    people: `${contactsFile}#team`,
  });
  const appendix = [
    ...formatChecks(prerequisites),
    ...(contactsFile === undefined ? [] : ['## Contacts', audience]),
    ...formatInjects(steps, prerequisites),
  ];
  const text = `${[formatDraft(head, drafter.phases, toBlock).text.trimEnd(), ...appendix].join('\n\n')}\n`;
  const used = steps.flatMap(({ fields }) => fields?.on ?? []);
  const places = Object.fromEntries([...drafter.shell.sessions.places].filter(([place]) => used.includes(place)));
  return { id, title, text, steps, offered, places, notes };
}
