/** Finds what a recovery plan states beside its steps: objectives, the interval between rehearsals, and contacts. */
import type { Contact, Facts } from '../../../../contract/editor/draft.ts';
import { cellsOf, isCode, plainTextOf } from '../../../../contract/editor/passages.ts';
import { findStatedTime, STATED_TIME, withDigits } from '../../../../contract/editor/stated-time.ts';
import type { Leaf } from './source.ts';

const OBJECTIVE = /\b(?:R[TP]O|recovery (?:time |point )?objective)s?\b(?: \(R[TP]O\))?/giu;
const RECOVERY_GOAL =
  /\b(?:goal|objective|target|aim)\b[^.]{0,40}\b(?:restor|recover|resum)[^.]{0,60}\bwithin ((?:[^.]|\.\d){1,30})/iu;
const IS_RESULT = /\b(?:measured|achieved|actual|observed)\b/iu;

const INTERVALS: readonly [RegExp, string][] = [
  [/\b(?:semi-?annual|bi-?annual|twice a year|every (?:six|6) months|half-yearly)/iu, '6mo'],
  [/\b(?:quarterly|every (?:quarter|(?:three|3) months)|once (?:a|per) quarter)/iu, '3mo'],
  [/\b(?:annual|yearly|every year|once (?:a|per) year)/iu, '1y'],
  [/\b(?:monthly|every month)/iu, '1mo'],
  [/\b(?:weekly|every week)/iu, '7d'],
];
const PHONE = /\+\d[\d ().-]{6,20}\d|\(?\b\d{3}\)?[ .-]\d{3}[.-]\d{4}\b/u;
const EMAIL = /(?<![\w/:.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+/u;

/** A line of prose, or a row. */
interface Statement {
  text: string;
  heading: string;
  cells: { column: string; text: string }[];
}

export function listStatements(leaves: readonly Leaf[]): Statement[] {
  let heading = '';
  return leaves.flatMap((leaf): Statement[] => {
    if (leaf.kind === 'heading') heading = leaf.text;
    if (leaf.kind === 'heading') return [{ text: heading, heading, cells: [] }];
    if (leaf.kind === 'code' || isCode(leaf)) return [];
    const cells = cellsOf(leaf);
    const text = cells.length > 0 ? cells.map((cell) => cell.text).join(' | ') : plainTextOf(leaf);
    return text.split(/\n(?!\p{Ll})/u).map((line) => ({ text: line.replaceAll('\n', ' '), heading, cells }));
  });
}

const nameOf = (words: string): 'rto' | 'rpo' => (/rpo|point/iu.test(words) ? 'rpo' : 'rto');

const findDuration = (text: string): string | null => findStatedTime(withDigits(text));

/** The first statement of each objective counts. A sentence comes before a column, and that before a heading. */
export function findObjectives(all: readonly Statement[]): Pick<Facts, 'rto' | 'rpo'> {
  const statements = all.filter(({ text }) => !IS_RESULT.test(text));
  const inSentences = statements.flatMap(({ text }) =>
    [...text.matchAll(OBJECTIVE)].map(({ 0: words, index }) => {
      // It begins at a word, so that no number is cut.
      const before = /(?<!\S).{0,20}$/u.exec(text.slice(0, index))?.[0] ?? '';
      const isAfterValue = text[index - 1] === '(' && text[index + words.length] === ')' && STATED_TIME.test(before);
      const [after = ''] = text.slice(index + words.length, index + words.length + 100).split(OBJECTIVE);
      return { column: words, text: isAfterValue ? before : after };
    }),
  );
  // Beside an action, such a column has the time of one step.
  const inColumns = statements.flatMap(({ cells }) =>
    cells.some(({ column }) => /^(?:step|action)s?$/iu.test(column)) ? [] : cells,
  );
  const belowHeadings = statements.map(({ heading, text }) => {
    const stated = /\b(?:objective|target|goal)\b(.*)/iu.exec(text)?.[1];
    const isAlone = stated !== undefined || text.length < 40;
    return { column: heading, text: isAlone ? `${stated ?? ''} ${text}` : '' };
  });
  const found: Pick<Facts, 'rto' | 'rpo'> = { rto: null, rpo: null };
  for (const { column, text } of [...inSentences, ...inColumns, ...belowHeadings]) {
    const [words, other] = column.match(OBJECTIVE) ?? [];
    const isAboutOne = words !== undefined && other === undefined && !/objectives/iu.test(words);
    if (isAboutOne && !IS_RESULT.test(column)) found[nameOf(words)] ??= findDuration(text);
  }
  const goals = statements.map(({ text }) => findDuration(RECOVERY_GOAL.exec(text)?.[1] ?? ''));
  return { ...found, rto: found.rto ?? goals.find((goal) => goal !== null) ?? null };
}

export function findInterval(statements: readonly Statement[]): string | null {
  const subjects = [/\b(?:drills?|rehears\w+|exercis\w+)\b/iu, /\btest(?:s|ed|ing)?\b/iu];
  const about = subjects.flatMap((subject) =>
    statements.filter(
      ({ heading, text }) => subject.test(`${heading} ${text}`) && !/automat/iu.test(`${heading} ${text}`),
    ),
  );
  const intervals = about.map(({ text }) => INTERVALS.find(([pattern]) => pattern.test(text))?.[1]);
  return intervals.find((interval) => interval !== undefined) ?? null;
}

export function findContacts(statements: readonly Statement[]): Contact[] {
  const contacts = statements.flatMap(({ text, cells }): Contact[] => {
    const phone = PHONE.exec(text)?.[0];
    const email = EMAIL.exec(text)?.[0];
    const name =
      cells.find(({ column }) => /\bname\b/iu.test(column))?.text ||
      /^(\p{L}[\p{L} .'’/-]{1,50}?)\s*(?:[:|,(<–—]| - |\s(?=\+\d|\S+@))/u.exec(text)?.[1];
    const isSentence = (name?.split(' ').length ?? 0) > 4;
    return name === undefined || isSentence || (phone ?? email) === undefined
      ? []
      : [{ name, ...(phone && { phone }), ...(email && { email }) }];
  });
  return [...new Map(contacts.map((contact) => [contact.name, contact])).values()];
}
