/** Proposes the form of a step from its passages. The import and the editor's "Make a step" share this. */
import type { Passage, StepForm, StepItem } from './draft.ts';
import { seemsIrreversible } from './irreversible.ts';
import { cellsOf, inlineCommandsOf, isCode, plainTextOf, withoutListMarker } from './passages.ts';
import { findStatedTime, withDigits } from './stated-time.ts';
import { shorten } from '../wording.ts';

const LONGEST_TITLE = 190;
const ACTION_COLUMN = /action|task|activit|procedure|instruction|description|what|step/iu;
const OWNER_COLUMN =
  /\b(?:owners?|who|responsib\w+|implement[eo]rs?|performers?|actors?|part(?:y|ies)|roles?|assign\w*|teams?|by|lead(?:er)?s?(?! time))\b/iu;
const TIME_COLUMN = /time|duration|\beta\b|\brto\b|estimate|expected|effort|minutes/iu;
const COMMAND_COLUMN = /command/iu;
/** The words before a planned time in a sentence. A deadline or a pause has others. */
const TAKES =
  /\b(?:takes?|(?:estimated|expected) (?:time|duration)|duration(?=:)|ETA)\b((?::? (?:about|around|approximately|approx\.|roughly|up to|only|between))?:? ~?(?:\d|\w+ (?:to \w+ )?(?:sec|min|hour|day|week))(?:[^.;,\n]|[.,](?=\d)){0,24}\w*)/iu;

export const EMPTY_FORM: StepForm = {
  kind: 'manual',
  owner: '',
  planned: null,
  restoresService: false,
  condition: '',
  command: '',
  host: '',
  rehearsal: '',
  isRehearsedAsLive: false,
  secretBlanks: {},
  isIrreversible: false,
  audience: '',
  answers: [],
  backup: '',
  target: '',
};

/** Returns the first sentence, shortened at a word. */
export function titleFrom(text: string): string {
  const [first = ''] = text.trim().split(/(?<=\p{L}{3})[.!]\s|\n\n/u);
  const line = first.replace(/\s+/gu, ' ').replace(/^\d+[.)] /u, '');
  const short = shorten(line, LONGEST_TITLE);
  return short.replace(/[\s:.]+$/u, '').toWellFormed();
}

/** Returns null for a table without a column of actions. A column that only numbers the steps has none. */
export function findAction(row: Passage): string | null {
  const cells = cellsOf(row).filter(({ column, text }) => ACTION_COLUMN.test(column) && /\p{L}{3}/u.test(text));
  return cells[0]?.text ?? null;
}

function readRow(row: Passage): Partial<StepItem> {
  const cells = cellsOf(row);
  const action = findAction(row) ?? cells.toSorted((a, b) => b.text.length - a.text.length)[0]?.text ?? '';
  const cellIn = (name: RegExp): string =>
    cells.find(({ column, text }) => name.test(column) && text !== action)?.text ?? '';
  const command = cellIn(COMMAND_COLUMN);
  const timeCells = cells.filter(({ column, text }) => TIME_COLUMN.test(column) && text !== action);
  // "Expected result" is no column of times.
  const times = timeCells.map(({ text }) => (/^\W*(?:\w+ ){0,2}\d/u.test(text) ? findStatedTime(text) : null));
  return {
    title: titleFrom(action),
    owner: cellIn(OWNER_COLUMN).slice(0, 200) || findStatedOwner(action),
    planned: times.find((time) => time !== null) ?? null,
    ...(/\p{L}/u.test(command) && asCommand(command)),
  };
}

const asCommand = (command: string) =>
  ({ kind: 'command', command, isIrreversible: seemsIrreversible(command) }) as const;

/** Returns the code of the passages, or else the commands in their sentences. */
export function commandIn(passages: readonly Passage[]): string {
  const code = passages.filter(isCode).map(plainTextOf);
  const lines = code.length > 0 ? code : passages.flatMap(inlineCommandsOf);
  return lines.join('\n').replace(/^\$ /gmu, '');
}

/** A step with a code block is a command. Any other is a manual step. */
export function proposeStep(key: string, given: readonly Passage[], title?: string): StepItem {
  const passages = given.length === 1 ? given.map(withoutListMarker) : [...given];
  const lead = passages.find((passage) => !isCode(passage));
  const command = passages.some(isCode) ? commandIn(passages) : '';
  const words = title ?? (lead === undefined ? command.split('\n')[0] : plainTextOf(lead).split(/:\n/u)[0]) ?? '';
  const [, bracketed = ''] = /\(([^()]{1,30})\)/u.exec(words) ?? [];
  const prose = passages
    .filter((passage) => !isCode(passage))
    .map(plainTextOf)
    .join('\n\n');
  const [, taken = ''] = TAKES.exec(prose) ?? [];
  const step: StepItem = {
    ...EMPTY_FORM,
    type: 'step',
    key,
    title: title ?? (titleFrom(words) || 'Step'),
    owner: findStatedOwner(prose),
    planned: findStatedTime(bracketed) ?? findStatedTime(withDigits(taken)),
    passages,
    stored: null,
    ...(command !== '' && asCommand(command)),
  };
  return title === undefined && lead?.head !== undefined ? { ...step, ...readRow(lead) } : step;
}

const LABELLED = /\b(?:owner|responsible|assigned to|who): *([^\n.;,()|]{2,60})/iu;

/** The last word of a role. A capitalised name alone could be a product, as in "The Database must be stopped". */
const ROLE = String.raw`(?:team|staff|lead|leader|manager|management|director|officer|official|commander|coordinator|owner|engineer|developer|administrator|admin|operator|responder|member|personnel|chief|head|clerk|secretary|chair|committee|on-call|department|desk)s?`;
const ROLE_ABBREVIATION = /^(?:C[EIOT]O|CISO|ISS[OM]|DBA|SRE|NOC|SOC|DPO|IC|IT|[A-Z]{1,3}[CMT])$/u;
const NOT_A_NAME = /^(?:an?|the|our|your|this|that|these|all|each|every|any|if|when|to|for|with|by|from|who|which)$/iu;

/** A condition or a time may come first, as in "If the site is lost, the IC declares a disaster". */
const OPENING = /^(?:if|when|once|after|before|upon|in|on|during|at|as|within|then|next|first|finally)\b.*, /iu;
const SUBJECT = new RegExp(
  String.raw`^(?<article>(?:the|our|an?|each) )?(?<name>(?:[\p{L}/&-]+ ){0,4}?[\p{L}/&-]+?)(?: \([^()]{1,40}\))?` +
    String.raw`(?: (?:also|then|first|immediately))? (?<verb>(?:must|shall|should|will|(?:is|are) (?:to|responsible))|\p{Ll}{2,}s\b(?<!was|has|\bis))$`,
  'iu',
);
const ENDS_WITH_ROLE = new RegExp(String.raw`\b${ROLE}$`, 'iu');

function findSubject(sentence: string): string | null {
  const words = sentence.split(' ');
  // A longer name wins, so that "Team members will" is not read as a team that "members".
  for (let count = Math.min(words.length, 10); count > 1; count -= 1) {
    const match = SUBJECT.exec(words.slice(0, count).join(' '));
    const { article, name = '', verb = '' } = match?.groups ?? {};
    const isRole = ENDS_WITH_ROLE.test(name) || ROLE_ABBREVIATION.test(name);
    // Without an article, "Notify team leads" would have a subject.
    const isSentence = article !== undefined || !/^\p{Ll}+s$/u.test(verb);
    const isPassive = /^(?:not|be|have)$/u.test(words[count] ?? '');
    const isName = !name.split(' ').some((word) => NOT_A_NAME.test(word));
    if (isRole && isSentence && isName && !isPassive) return name.charAt(0).toUpperCase() + name.slice(1);
  }
  return null;
}

/**
 * Finds who does a step, if its text says so. It never decides whether the text is a step. Reads a label, as in "Owner:
 * DBA", or else the role that is the subject of the first sentence.
 */
function findStatedOwner(text: string): string {
  const labelled = LABELLED.exec(text)?.[1];
  if (labelled !== undefined) return labelled.trim();
  const [first = ''] = text.slice(0, 600).split(/[.;:](?:\s|$)|\n\n/u);
  const sentence = first.replace(/\s+/gu, ' ').trim();
  const opening = OPENING.exec(sentence)?.[0] ?? '';
  const clauses = opening.split(', ').map((_, index) => sentence.split(', ').slice(index).join(', '));
  return clauses.map(findSubject).find((subject) => subject !== null) ?? '';
}
