/**
 * A trigger, view, routine or event can name the database that it is in. In a copy under another name, it would then
 * fail, or read and change the original. So that name is removed. No side effects.
 */

const COMMENT = String.raw`(?:--\s|#)[^\n]*|/\*(?!M?!)[^]*?(?:\*/|$)`;
const QUOTED = String.raw`'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"|\x60(?:[^\x60]|\x60\x60)+\x60`;
const TOKEN = new RegExp(String.raw`${COMMENT}|(${QUOTED}|[\w$\x80-\xff]+|\S)`, 'gu');
const DEFINITION = /^\s*(?:\/\*M?!\d*\s*)?CREATE\b[^(]*?\s(TRIGGER|VIEW|PROCEDURE|FUNCTION|EVENT)\s/iu;
const BEFORE_OBJECT = / (?:FROM|JOIN|INTO|UPDATE|CALL|TABLE|EXISTS|TRIGGER|VIEW|(?:INSERT|UPDATE|DELETE) ON)$/iu;
const HEAD_BYTES = 1024;

interface Token {
  text: string;
  start: number;
}

export interface OwnDatabase {
  /** Null if the dump does not state it. */
  name: string | null;
  /** Under its own name, the code of a trigger, routine or event stays as it is. */
  isRenamed: boolean;
}

export const unquote = (name = ''): string => (/^[`"]/u.test(name) ? name.slice(1, -1).replaceAll('``', '`') : name);

export const isDefinition = (sql: Buffer): boolean => DEFINITION.test(sql.toString('latin1', 0, HEAD_BYTES));

/** Returns the name in the header that mysqldump writes for a single database. */
export function databaseInHeader(line: string): string | null {
  const name = /^-- Host: \S* +Database: (.+?)\s*$/u.exec(line)?.[1];
  return name === undefined ? null : Buffer.from(name, 'latin1').toString();
}

/** True if a text in the definition names the database, as in a statement that is built when it runs. */
export function namesInText(sql: Buffer, database: string): boolean {
  const reference = new RegExp(String.raw`(?<![\w$@.])\x60?${RegExp.escape(asBytes(database))}\x60?\.[\w\x60'"]`, 'u');
  return listTokens(sql.toString('latin1')).some(({ text }) => /^['"]/u.test(text) && reference.test(text));
}

/** Line breaks stay, so a server's error names the same line. */
export function withoutOwnDatabase(sql: Buffer, { name, isRenamed }: OwnDatabase): Buffer {
  const text = sql.toString('latin1');
  const kind = DEFINITION.exec(text.slice(0, HEAD_BYTES))?.[1]?.toUpperCase();
  if (kind === undefined) return sql;
  const tokens = listTokens(text);
  const codeStart = kind === 'TRIGGER' ? tokens.findIndex((token) => /^EACH$/iu.test(token.text)) : 0;
  const head = tokens.slice(0, Math.max(0, codeStart));
  // A trigger is always in the database of its table.
  const inHead = head.find((_, at) => head[at + 1]?.text === '.' && BEFORE_OBJECT.test(wordsBefore(head, at)));
  const own = inHead === undefined ? asBytes(name ?? '') : unquote(inHead.text);
  const changed = isRenamed || kind === 'VIEW' ? tokens : head;
  let result = '';
  let from = 0;
  for (const at of findQualifiers(changed, own)) {
    result += text.slice(from, changed[at]?.start);
    from = (changed[at + 1]?.start ?? 0) + 1;
  }
  return Buffer.from(result + text.slice(from), 'latin1');
}

const asBytes = (name: string): string => Buffer.from(name).toString('latin1');

const wordsBefore = (tokens: readonly Token[], at: number): string =>
  ` ${tokens[at - 2]?.text ?? ''} ${tokens[at - 1]?.text ?? ''}`;

function listTokens(sql: string): Token[] {
  return [...sql.matchAll(TOKEN)].flatMap(({ 1: text, index: start }) => (text === undefined ? [] : { text, start }));
}

/** A table or an alias can have the database's name too. Then only the words around it tell which is meant. */
function findQualifiers(tokens: readonly Token[], database: string): number[] {
  const textAt = (at: number): string => tokens[at]?.text ?? '';
  const mentions = [...tokens.keys()].filter((at) => unquote(textAt(at)) === database);
  const qualifiers = mentions.filter((at) => textAt(at + 1) === '.' && !['.', '@'].includes(textAt(at - 1)));
  if (qualifiers.length === mentions.length && !/^(?:new|old)$/iu.test(database)) return qualifiers;
  return qualifiers.filter((at) => BEFORE_OBJECT.test(wordsBefore(tokens, at)) || ['.', '('].includes(textAt(at + 3)));
}
