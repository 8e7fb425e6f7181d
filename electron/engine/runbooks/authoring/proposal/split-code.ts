/** Splits a block of code into its commands, its output and the comments that stand alone. */
import { parse } from 'unbash';
import { PROMPT, startsWithProgram } from '../formats/recognise-words.ts';
import { escapeMarkdown } from '../runbook-text.ts';
import { markPlaceholders, removePrompts } from '../shell/typed-commands.ts';
import type { CommandPiece, Piece } from '../source.ts';

const LONGEST_COMMAND_LINES = 200;
const BANNER = /^\s*echo +["']?[=#*-]{2,}\s*(.+?)\s*[=#*-]{2,}["']?$/u;
const NUMBERED_COMMENT = /^\s*# *(?:step )?\d+[.):]/iu;
/** A table, a status line, JSON or a sentence. The name of a program or variable starts none of them. */
const OUTPUT =
  /^\s*(?:[\d{}[\]|+=*>."'…✓✔-](?![/.\w-]*\/)|\p{Lu}\w*(?:[ :,.!]|$)|\S+:(?: |$))|^\s*\S+(?: {2,}|\t+)[^\s#\\|-]/u;

const isComment = (line: string): boolean => /^\s*#/u.test(line);
const programOf = (line: string): string => line.trim().split(' ')[0] ?? '';

function isComplete(lines: readonly string[]): boolean {
  const text = lines.map((line) => line.replace(PROMPT, '').replace(/^> /u, '')).join('\n');
  const end = /<<-? *["']?(\w+)/u.exec(text)?.[1];
  if (end !== undefined && !lines.some((line) => line.trim() === end)) return false;
  return !/(?:\\|\||&&)\s*$/u.test(text) && (parse(markPlaceholders(text)).errors ?? []).length === 0;
}

/** Returns the number of lines of the command that starts the list. One that never ends is a line of its own. */
function lengthOfCommand(lines: readonly string[]): number {
  for (let count = 1; count <= Math.min(lines.length, LONGEST_COMMAND_LINES); count += 1)
    if (isComplete(lines.slice(0, count))) return count;
  const last = lines.findIndex((line) => !/\\\s*$/u.test(line));
  return last < 0 ? lines.length : last + 1;
}

class CodeSplitter {
  readonly pieces: Piece[] = [];
  readonly #block: CommandPiece;
  readonly #lines: string[];
  readonly #hasPrompts: boolean;
  readonly #programs = new Set<string>();
  /** The first line that no piece has yet. */
  #start = 0;
  #isInOutput = false;

  constructor(block: CommandPiece) {
    this.#block = block;
    this.#lines = block.text.split('\n');
    this.#hasPrompts = this.#lines.some((line) => PROMPT.test(line));
    for (let index = 0; index < this.#lines.length;) index = this.#read(index);
    this.#endComments(this.#lines.length);
  }

  /** Returns the index of the next line to read. */
  #read(index: number): number {
    const line = this.#lines[index] ?? '';
    const banner = BANNER.exec(line)?.[1];
    if (NUMBERED_COMMENT.test(line) || banner !== undefined) this.#endComments(index);
    if (banner !== undefined) {
      this.pieces.push({ kind: 'heading', text: banner, line: this.#take(index + 1).line, depth: 7 });
      return index + 1;
    }
    if (line.trim() === '' || isComment(line)) return index + 1;
    const isOutput = this.#isOutput(line);
    const end = index + (isOutput ? 1 : lengthOfCommand(this.#lines.slice(index)));
    const last = this.pieces.at(-1);
    const own = this.#take(end);
    if (isOutput && this.#isInOutput && last !== undefined) last.text += `\n${own.text}`;
    else this.pieces.push({ ...this.#block, ...own, isOutput });
    if (!isOutput) this.#programs.add(programOf(line));
    this.#isInOutput = isOutput;
    return end;
  }

  #isOutput(line: string): boolean {
    if (this.#hasPrompts) return !PROMPT.test(line);
    if (startsWithProgram(line) || this.#programs.has(programOf(line)) || /^\s*(?:\w+=|\[\[? -|\. \S)/u.test(line))
      return false;
    return (this.#isInOutput && !/ --?[a-z]/u.test(line)) || (this.#programs.size > 0 && OUTPUT.test(line));
  }

  #take(end: number): { text: string; line: number | null } {
    const lines = this.#lines.slice(this.#start, end);
    const blank = Math.max(
      0,
      lines.findIndex((line) => line.trim() !== ''),
    );
    const line = this.#block.line === null ? null : this.#block.line + this.#start + blank;
    this.#start = end;
    return { text: lines.slice(blank).join('\n').trimEnd(), line };
  }

  /** A numbered comment without a command is a step that the author left to a person. */
  #endComments(end: number): void {
    const { text, line } = this.#take(end);
    if (text === '') return;
    const words = text.split('\n').map((one) => escapeMarkdown(one.replace(/^\s*#+ */u, '')));
    const kind = NUMBERED_COMMENT.test(text) ? 'instruction' : 'prose';
    this.pieces.push({
      kind,
      text: words
        .filter((one) => one !== '')
        .join('\\\n')
        .replace(/^(\d+)\./u, '$1\\.'),
      line,
    });
    this.#isInOutput = false;
  }
}

/** A script, a cell of a notebook and a block that is not plainly shell are not split. */
export function splitCode(block: CommandPiece): Piece[] {
  const hasPrompts = block.text.split('\n').some((line) => PROMPT.test(line));
  const isDoubtful = !hasPrompts && removePrompts(block.text).doubt !== null;
  const isWhole = block.runsIn !== 'terminal' || block.byHand !== undefined || block.isOutput === true || isDoubtful;
  return isWhole ? [block] : new CodeSplitter(block).pieces;
}
