/** Shows the proposal of an import in the terminal, and asks for the same decisions as the window. */
import {
  describeFacts,
  type ImportChoices,
  ImportFacts,
  type ImportProposal,
  type ImportRow,
  NO_CHOICES,
  ROLES_OF,
  ROW_ROLES,
} from '../contract/plan-import.ts';
import { pluralize } from '../contract/wording.ts';
import { Questions } from './run-in-terminal/questions.ts';
import type { ProcessContext } from './terminal.ts';

const FACTS = { name: 'title', rto: 'rto', rpo: 'rpo', every: 'drill_every', system: 'attach_to' } as const;
const HELP = `Press Enter to save, or type a correction:
  12                   choose what row 12 becomes
  production=staging   use another value in a rehearsal
  rto 4h               also: rpo, every (exercise interval), name, and system (attach to an existing one)
  list                 show all rows again`;

function formatRow({ id, role, text, details }: ImportRow): string {
  const lines = [...text.split('\n'), ...details.map((detail) => `→ ${detail}`)];
  return `${String(id + 1).padStart(4)}  ${ROW_ROLES[role].padEnd(15)} ${lines.join(`\n${' '.repeat(22)}`)}`;
}

function summarise(proposal: ImportProposal): string {
  const runbooks = proposal.runbooks.map(
    ({ title, steps, rehearsed }) =>
      `  ${title}: ${pluralize(steps, 'step', 'steps')}, of which a rehearsal runs ${rehearsed}`,
  );
  const head = `${proposal.facts.title}: ${describeFacts(proposal).join(', ')}`;
  return [
    '',
    head,
    ...runbooks,
    ...proposal.notes,
    proposal.problem ?? `All ${proposal.lines} lines are kept. Nothing has run.`,
  ].join('\n');
}

async function chooseRole(questions: Questions, row: ImportRow, choices: ImportChoices): Promise<ImportChoices> {
  const roles = ROLES_OF[row.kind];
  questions.print(`\n${formatRow(row)}\n${row.question ?? 'What does it become?'}`);
  questions.print(roles.map((role, index) => `  ${index + 1} ${ROW_ROLES[role]}`).join('\n'));
  for (;;) {
    const answer = (await questions.line(`Number, or Enter for ${ROW_ROLES[row.role]}: `)).trim();
    const role = answer === '' ? row.role : roles[Number(answer) - 1];
    if (role !== undefined) return { ...choices, roles: { ...choices.roles, [row.id]: role } };
  }
}

function withValue(choices: ImportChoices, production: string, sandbox: string): ImportChoices {
  return {
    ...choices,
    values: [...choices.values.filter((one) => one.production !== production), { production, sandbox }],
  };
}

/** Returns null if the answer is none of those in the help. */
async function correct(
  questions: Questions,
  answer: string,
  rows: readonly ImportRow[],
  choices: ImportChoices,
): Promise<ImportChoices | null> {
  const row = rows[Number(answer) - 1];
  if (row !== undefined) return chooseRole(questions, row, choices);
  const [, production, sandbox = ''] = /^([^=]{1,200}?) *= *(.{0,200})$/u.exec(answer) ?? [];
  if (production !== undefined) return withValue(choices, production, sandbox);
  const [, word, value] = /^(\w+) +(.+)$/u.exec(answer) ?? [];
  const field = Object.entries(FACTS).find(([name]) => name === word)?.[1];
  const facts = field && ImportFacts.partial().safeParse({ ...choices.facts, [field]: value }).data;
  return facts === undefined ? null : { ...choices, facts };
}

export async function askImport(
  io: ProcessContext,
  propose: (choices: ImportChoices) => ImportProposal,
): Promise<ImportChoices> {
  const questions = new Questions(io);
  let choices = NO_CHOICES;
  const list = (): void => questions.print(propose(choices).rows.map(formatRow).join('\n'));
  list();
  await questions.discardTypedLines();
  for (const { id } of propose(choices).rows.filter(({ question }) => question !== null)) {
    const row = propose(choices).rows[id];
    if (row?.question != null) choices = await chooseRole(questions, row, choices);
  }
  const values = new Set(propose(choices).rows.flatMap((row) => row.values));
  if (values.size > 0)
    questions.print('\nA rehearsal runs only the commands that you point at a sandbox. Press Enter to skip a value.');
  for (const value of values) {
    const sandbox = (await questions.line(`In a rehearsal, ${value} becomes: `)).trim().slice(0, 200);
    if (sandbox !== '') choices = withValue(choices, value, sandbox);
  }
  for (;;) {
    const proposal = propose(choices);
    questions.print(`${summarise(proposal)}\n${HELP}`);
    const answer = (await questions.line('> ')).trim();
    if (answer === '' && proposal.problem === null) return choices;
    if (answer === 'list') list();
    else choices = (await correct(questions, answer, proposal.rows, choices)) ?? choices;
  }
}
