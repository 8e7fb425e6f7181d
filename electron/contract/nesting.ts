/** Finds what is nested too deeply, without recursion: parsers and printers call themselves for each level, until the stack ends. */
import { DEPTH_LIMITS } from './limits.ts';

function membersOf(value: unknown): unknown[] | null {
  return typeof value === 'object' && value !== null ? Object.values(value) : null;
}

/** @param childrenOf null for what is no level; by default lists and objects are levels */
export function isNestedTooDeeply(
  root: unknown,
  childrenOf: (value: unknown) => readonly unknown[] | null = membersOf,
): boolean {
  let level: readonly unknown[] = [root];
  for (let depth = 0; depth < DEPTH_LIMITS.foreign && level.length > 0; depth += 1)
    level = level.flatMap((value) => childrenOf(value) ?? []);
  return level.some((value) => childrenOf(value) !== null);
}

export const NESTED_TOO_DEEPLY = `nested more than ${DEPTH_LIMITS.foreign} levels deep`;

/** For parsers of others that have no limit of their own. Null when `parse` ran out of stack. */
export function nullIfTooDeep<T>(parse: () => T): T | null {
  try {
    return parse();
  } catch (thrown) {
    if (isStackOverflow(thrown)) return null;
    throw thrown;
  }
}

/** Some parsers wrap it in an error of their own. */
export function isStackOverflow(thrown: unknown): boolean {
  return thrown instanceof Error && (thrown.message.startsWith('Maximum call stack') || isStackOverflow(thrown.cause));
}

export interface DeepMarkdown {
  offset: number;
  message: string;
}

const LIST_MARK = String.raw`(?:[-+*]|\d{1,9}[.)])`;
/** Block quotes and list items opened on one line, or a list item indented beyond any nesting that is read. */
const CONTAINERS = new RegExp(
  String.raw`^[ \t]*(?:>[ \t]*|${LIST_MARK}[ \t]+){${DEPTH_LIMITS.written + 1}}|^ {100,}${LIST_MARK} `,
  'mu',
);

/** Asked before a parser sees the text: it takes seconds over a few thousand levels, and then runs out of stack. */
export function findDeepMarkdown(text: string): DeepMarkdown | null {
  const line = CONTAINERS.exec(text);
  if (line !== null)
    return { offset: line.index, message: `A line opens more than ${DEPTH_LIMITS.written} lists or quotes.` };
  const offset = findDeepMarkup(text);
  return offset === null
    ? null
    : { offset, message: `Emphasis or brackets are nested more than ${DEPTH_LIMITS.markup} levels deep.` };
}

const FENCED_CODE = /^[ \t>]*(`{3,}(?=[^`\n]*$)|~{3,}(?!~))[^]*?(?:^[ \t>]*\1|(?![^]))/u;
/** Code, in which no sign counts; a row of one sign of emphasis; a bracket; the end of a paragraph. */
const MARKUP = new RegExp(String.raw`${FENCED_CODE.source}|\*+|_+|~+|[[\]]|\n[ \t]*(?=\n)`, 'gmu');

/** Only pairs count: signs that are never closed stay text. It takes more for a pair than Markdown does. */
function findDeepMarkup(text: string): number | null {
  let open = new OpenMarkup();
  for (const { 0: row, 1: fence, index } of text.matchAll(MARKUP)) {
    const sign = row.charAt(0);
    if (fence !== undefined || sign === '\n') open = new OpenMarkup();
    else if (sign === '[') open.push(sign, 1);
    else if (sign === ']') open.close('[', 1);
    else {
      const left = /\S/u.test(text.charAt(index - 1)) ? open.close(sign, row.length) : row.length;
      if (left > 0 && /\S/u.test(text.charAt(index + row.length))) open.push(sign, left);
    }
    if (open.deepest > DEPTH_LIMITS.markup) return index;
  }
  return null;
}

class OpenMarkup {
  deepest = 0;
  /** `inside`: levels of the deepest pair that was closed since. */
  readonly #rows: { sign: string; length: number; inside: number }[] = [];
  /** Open signs of each kind, so that one that closes nothing costs no search. */
  readonly #counts = new Map<string, number>();

  push(sign: string, length: number): void {
    this.#rows.push({ sign, length, inside: 0 });
    this.#count(sign, length);
  }

  /** @returns how many of the signs closed nothing */
  close(sign: string, length: number): number {
    let left = length;
    for (let row = this.#rows.at(-1); row !== undefined; row = this.#rows.at(-1)) {
      if (left === 0 || (this.#counts.get(sign) ?? 0) === 0) break;
      // A row of another sign that is still open inside this pair stays text.
      const used = row.sign === sign ? Math.min(left, row.length) : row.length;
      if (row.sign === sign) {
        left -= used;
        row.inside += Math.ceil(used / 2);
        this.deepest = Math.max(this.deepest, row.inside);
      }
      this.#count(row.sign, -used);
      row.length -= used;
      if (row.length === 0) this.#pop();
    }
    return left;
  }

  #pop(): void {
    const inside = this.#rows.pop()?.inside ?? 0;
    const around = this.#rows.at(-1);
    if (around !== undefined) around.inside = Math.max(around.inside, inside);
  }

  #count(sign: string, more: number): void {
    this.#counts.set(sign, (this.#counts.get(sign) ?? 0) + more);
  }
}
