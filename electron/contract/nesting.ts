/** Detects deeply nested Markdown without recursion, because its parser would overflow the stack. */
import { DEPTH_LIMITS } from './limits.ts';

export interface DeepMarkdown {
  offset: number;
  message: string;
}

const LIST_MARK = String.raw`(?:[-+*]|\d{1,9}[.)])`;
/**
 * Matches too many block quotes and list items opened on one line, or a list item indented beyond the supported depth.
 */
const CONTAINERS = new RegExp(
  String.raw`^[ \t]*(?:>[ \t]*|${LIST_MARK}[ \t]+){${DEPTH_LIMITS.written + 1}}|^ {100,}${LIST_MARK} `,
  'mu',
);

/** Call this before parsing. With a few thousand levels, the parser runs for seconds and then overflows the stack. */
export function findDeepMarkdown(text: string): DeepMarkdown | null {
  const line = CONTAINERS.exec(text);
  if (line !== null)
    return {
      offset: line.index,
      message: `Lists or block quotes are nested more than ${DEPTH_LIMITS.written} levels deep on one line.`,
    };
  const offset = findDeepMarkup(text);
  return offset === null
    ? null
    : { offset, message: `Emphasis or brackets are nested more than ${DEPTH_LIMITS.markup} levels deep.` };
}

const FENCED_CODE = /^[ \t>]*(`{3,}(?=[^`\n]*$)|~{3,}(?!~))[^]*?(?:^[ \t>]*\1|(?![^]))/u;
/** Matches fenced code (which is skipped), a run of one emphasis delimiter, a bracket, or the end of a paragraph. */
const MARKUP = new RegExp(String.raw`${FENCED_CODE.source}|\*+|_+|~+|[[\]]|\n[ \t]*(?=\n)`, 'gmu');

/**
 * Counts only matched pairs, because unclosed delimiters are plain text. It pairs delimiters more liberally than
 * Markdown does.
 */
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
  /** `inside` is the depth of the deepest pair that was closed after this delimiter run opened. */
  readonly #rows: { sign: string; length: number; inside: number }[] = [];
  /** Count of open delimiters by character, which avoids a search when a closing delimiter has no match. */
  readonly #counts = new Map<string, number>();

  push(sign: string, length: number): void {
    this.#rows.push({ sign, length, inside: 0 });
    this.#count(sign, length);
  }

  /** Returns the number of delimiters that did not close anything. */
  close(sign: string, length: number): number {
    let left = length;
    for (let row = this.#rows.at(-1); row !== undefined; row = this.#rows.at(-1)) {
      if (left === 0 || (this.#counts.get(sign) ?? 0) === 0) break;
      // A run of a different delimiter that is still open inside this pair is plain text.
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
