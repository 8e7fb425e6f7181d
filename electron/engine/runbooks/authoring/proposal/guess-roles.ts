/** Guesses what each row becomes. A guess only saves the user a choice, so an uncertain one is put as a question. */
import { type ImportChoices, ROLES_OF, type RowRole } from '../../../../contract/plan-import.ts';
import { isInstruction, startsWithProgram } from '../formats/recognise-words.ts';
import { findApprover } from './facts.ts';
import { guessScenarios, type SectionRoles } from './guess-scenarios.ts';
import { canIntroduce, type DecidedRow, type Row, STEP_ROLES } from './rows.ts';

type Guess = Pick<DecidedRow, 'role'> & Partial<Pick<DecidedRow, 'question'>>;

const PREREQUISITES =
  /pre-?requisite|what you(?:.ll| will)? need|you will need|requirements|checklist before|pre-recovery/iu;
const REFERENCE =
  /^[\d. ]*(?:(?:table of )?contents|roadmap|references?|see also|related|further reading|glossary|revision|change ?log|overview|introduction|(?:executive )?summary|scope|background|purpose|impact|what to protect|next steps|backups|(?:\w+ ){0,2}(?:drills|schedule|drill checklist|results|contacts|metrics))\b/iu;
const NEEDS = /^you(?:.ll| will)? need (?!to\b)/iu;
const CONDITION =
  /^[\d. ]*(?:if|unless|only|optional(?:ly)?|option \w|alternative(?:ly)?|otherwise|or|in case|roll ?back|troubleshooting|do not|don.t|never)\b/iu;
const SAVES_FILE = /\b(?:save|create|contents?)\b[^.]*\b(?:file|script)\b|\b(?:file|script)\b[^.]*\bcontents?\b/iu;
/** The output of a step is recorded. */
const PRINTS_SECRET =
  /^(?:\$ )?(?:aws [^|>]*get-secret-value|vault (?:kv get|read)|op read|az keyvault secret show|kubectl [^|>]*get secrets? [^|>]*-o)[^|>]*(?:\| *base64[^|>]*)?$/mu;
/** Phrases that send the reader to another host, account or folder, each with the command that would make the move. */
const MOVES: readonly { phrase: RegExp; command: RegExp }[] = [
  { phrase: /\b(?:log ?(?:in|on) ?to|connect to|inside) (?:\S+ ){0,3}?(?:container|pod)\b/iu, command: /\bexec\b/u },
  {
    phrase:
      /\b(?:ssh (?:in ?to|on ?to|to|in)|(?:log ?(?:in|on) ?to|connect to) (?:\S+ ){0,3}?(?:server|host|machine|node|box|vm|instance|bastion|(?!http)\S*[a-z]-?\d+))\b/iu,
    command: /^ssh /u,
  },
  {
    phrase:
      /(?:^|[.!] |\b(?:run|execute|type|following|commands?|then|it)\b[^.]{0,50}? )on (?!(?:your |the |this )?(?:local|own|laptop))(?:\S+ ){0,3}?(?:server|host|machine|node|primary|replica|standby|[a-z][\w-]*\d)s?\b/iu,
    command: /^ssh /u,
  },
  {
    phrase: /\bbecome root\b|\b(?:run|execute|commands?)\b[^.]{0,50}? as (?:root|(?:the )?\S+ user|user \S+)\b/iu,
    command: /^(?:sudo )?su\b/u,
  },
  {
    phrase:
      /\b(?:go|change|switch|cd|navigate) (?:in)?to (?:(?:\S+ ){0,3}?(?:directory|folder)\b|[/~]\S*)|\brun (?:cd|export|source) \S/iu,
    command: /^cd /u,
  },
];
const BACK_HOME =
  /\b(?:(?:on|from|to|at) (?:your|the|this) (?:own |local )?(?:laptop|workstation|computer)|locally)\b/iu;

function changesHost({ id, plain }: Row, rows: readonly Row[]): boolean {
  const later = rows.find((row) => row.id > id && row.kind === 'code');
  if (later === undefined) return false;
  const login = rows.findLast((row) => row.id < id && /^(?:\$ )?(?:ssh \S|exit$)/mu.test(row.plain));
  const isLoggedIn = login?.plain.includes('ssh') === true;
  if (isLoggedIn && /^on the (?:server|host)\b/iu.test(plain)) return false;
  const next = later.id === id + 1 ? later.plain.replace(/^\$ /u, '') : '';
  return (
    (isLoggedIn && BACK_HOME.test(plain)) ||
    MOVES.some(({ phrase, command }) => phrase.test(plain) && !command.test(next))
  );
}

function guessHeading(row: Row, rows: readonly Row[]): Guess {
  const hasCommands = rows.some((one) => one.kind === 'code' && one.parents.includes(row));
  const isTitle = row.parents.length === 0 && !rows.some((one) => one.kind === 'heading' && one.id < row.id);
  if (hasCommands || isTitle) return { role: 'stage' };
  if (PREREQUISITES.test(row.plain)) return { role: 'prerequisites' };
  return { role: REFERENCE.test(row.plain) ? 'reference' : 'stage' };
}

function guessText(row: Row, rows: readonly Row[], section: RowRole | undefined): Guess {
  const { piece, plain } = row;
  const isItem = piece.kind !== 'commands' && piece.isItem === true;
  if (section === 'prerequisites') return { role: isItem ? 'prerequisite' : 'text' };
  if (NEEDS.test(plain) && !plain.endsWith(':')) return { role: 'prerequisite' };
  if (findApprover(plain) !== undefined) return { role: 'approval' };
  if (changesHost(row, rows)) return { role: 'elsewhere', question: 'Do the later commands run somewhere else?' };
  const next = rows[row.id + 1];
  const introduces =
    next?.piece.kind === 'commands' &&
    next.block !== row.block &&
    next.piece.runsIn !== 'script' &&
    next.piece.isOutput !== true &&
    canIntroduce(row, next);
  const opensList = plain.endsWith(':') && next !== undefined && next.piece.kind === 'instruction';
  return { role: piece.kind === 'instruction' && !introduces && !opensList ? 'manual' : 'text' };
}

function guessCode(row: Row, rows: readonly Row[], stages: readonly Row[]): Guess {
  const { piece, block } = row;
  if (piece.kind !== 'commands') return { role: 'text' };
  if (piece.isOutput === true)
    return { role: 'output', ...(startsWithProgram(piece.text) && { question: 'Is this output, or a command?' }) };
  if (piece.byHand !== undefined)
    return { role: 'manual', ...(piece.language === 'text' && { question: 'Is this a command?' }) };
  const lead = rows[rows.findIndex((one) => one.block === block) - 1];
  const introduction = lead?.kind === 'text' && canIntroduce(lead, row) ? lead.plain : '';
  if (block.text.startsWith('#!') && SAVES_FILE.test(introduction)) return { role: 'manual' };
  if (piece.runsIn === 'terminal' && PRINTS_SECRET.test(piece.text)) return { role: 'manual' };
  const isConditional =
    piece.runsIn !== 'script' &&
    [introduction, piece.under ?? '', ...stages.map(({ plain }) => plain)].some((text) => CONDITION.test(text));
  return isConditional ? { role: 'manual', question: 'Does this command always apply?' } : { role: 'command' };
}

function decide(row: Row, guess: Guess, chosen: ImportChoices['roles']): DecidedRow {
  const role = chosen[row.id];
  const isChosen = role !== undefined && ROLES_OF[row.kind].includes(role);
  return isChosen ? { ...row, role, isChosen, question: null } : { ...row, question: null, ...guess, isChosen };
}

function guessEach(rows: readonly Row[], chosen: ImportChoices['roles'], sections: SectionRoles): DecidedRow[] {
  const decided: DecidedRow[] = [];
  for (const row of rows) {
    const above = row.parents.flatMap(({ id }) => decided[id] ?? []);
    const inner = above.slice(above.findLastIndex(({ role }) => role === 'scenario') + 1);
    const section = inner.findLast(({ role }) => role !== 'stage')?.role;
    let guess: Guess;
    if (row.kind === 'heading') guess = sections.get(row.id) ?? guessHeading(row, rows);
    else if (section === 'reference') guess = { role: row.kind === 'code' ? 'output' : 'text' };
    else guess = row.kind === 'code' ? guessCode(row, rows, inner) : guessText(row, rows, section);
    if (row.kind === 'heading' && guess.role === 'stage' && changesHost(row, rows)) guess = { role: 'elsewhere' };
    decided.push(decide(row, guess, chosen));
  }
  return decided;
}

/** A section between two steps, or with a verb as its title, probably has an instruction in other words. */
function withOverlookedSteps(rows: readonly DecidedRow[]): DecidedRow[] {
  const steps = rows.filter(({ role }) => STEP_ROLES.has(role));
  return rows.map((row) => {
    const heading = rows[row.id - 1];
    if (row.role !== 'text' || row.isChosen || heading?.role !== 'stage' || heading.parents.length + heading.id === 0)
      return row;
    if (steps.some(({ parents }) => parents.some(({ id }) => id === heading.id))) return row;
    const isSibling = ({ parents }: Row): boolean =>
      parents.length === row.parents.length && parents.at(-2) === row.parents.at(-2);
    const isBetween =
      steps.some((one) => one.id < row.id && isSibling(one)) && steps.some((one) => one.id > row.id && isSibling(one));
    const isTask =
      isInstruction(heading.plain.replace(/^[\d.) ]+/u, '')) || (isBetween && !row.piece.text.includes('\n'));
    return isTask ? { ...row, role: 'manual', question: 'Is this a step, or only a remark?' } : row;
  });
}

export function decideRoles(rows: readonly Row[], chosen: ImportChoices['roles']): DecidedRow[] {
  const steps = guessEach(rows, chosen, new Map()).filter(({ role }) => STEP_ROLES.has(role));
  const decided = guessEach(rows, chosen, guessScenarios(rows, steps, chosen));
  const hasScenarios = decided.some(({ role }) => role === 'scenario');
  // Outside the scenarios, a doubtful step would end up in all of them.
  const isInScenario = ({ parents }: Row): boolean => parents.some(({ id }) => decided[id]?.role === 'scenario');
  return withOverlookedSteps(decided).map((row) =>
    hasScenarios && !isInScenario(row) ? (decided[row.id] ?? row) : row,
  );
}
