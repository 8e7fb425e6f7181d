/**
 * Splits an SQL dump the way psql does: into statements, COPY rows and meta-commands.
 *
 * It handles the same syntax as psql (quotes, dollar quotes, nested comments, parentheses and BEGIN ATOMIC … END
 * bodies), so text inside a value is never mistaken for a statement or command. It operates on bytes and leaves
 * decoding to the server.
 */
import { CorruptDump } from './dump-item.ts';
import { GrowingBytes } from '../../../backups/formats/growing-bytes.ts';
import { refuseLongStatement } from './statement.ts';

export type SqlPiece =
  | { type: 'statement'; sql: Buffer; line: number }
  /** A COPY with inline data, followed by `rows` items and `rows-end`. */
  | { type: 'copy'; sql: Buffer; line: number }
  | { type: 'rows'; bytes: Buffer }
  | { type: 'rows-end' }
  /** A `--` comment line between statements, without the line terminator. */
  | { type: 'comment'; text: string; line: number }
  /** With `isInStatement`, the text is also part of the statement that follows. */
  | { type: 'command'; text: string; line: number; isInStatement?: true };

/** PostgreSQL limits a protocol message to just under 1 GB. */
const MAX_STATEMENT_LENGTH = 2 ** 30 - 8;

const NEWLINE = 0x0a;
const QUOTE = 0x27;
const NAME_QUOTE = 0x22;
const DOLLAR = 0x24;
const BACKSLASH = 0x5c;
const END_OF_ROWS = Buffer.from('\n\\.');
const COPY_IN = /^copy\b.*\bfrom\s+stdin\b/isu;
const ROUTINE = /^create(?:\s+or\s+replace)?\s+(?:function|procedure)\b/iu;

type Inside = 'nothing' | 'text' | 'escaped-text' | 'name' | 'dollar' | 'comment' | 'long-comment';

const isWordStart = (byte: number): boolean =>
  (byte >= 0x61 && byte <= 0x7a) || (byte >= 0x41 && byte <= 0x5a) || byte === 0x5f || byte >= 0x80;
const isWordPart = (byte: number): boolean => isWordStart(byte) || (byte >= 0x30 && byte <= 0x39) || byte === DOLLAR;
const isSpace = (byte: number): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);

/** psql and the server also end a comment at a carriage return. */
function findLineBreak(bytes: Buffer, from: number): number {
  const newline = bytes.indexOf(NEWLINE, from);
  const carriageReturn = bytes.subarray(0, newline < 0 ? bytes.length : newline).indexOf(0x0d, from);
  return carriageReturn < 0 ? newline : carriageReturn;
}

export class SqlSplitter {
  #bytes: Buffer = Buffer.alloc(0);
  readonly #growing = new GrowingBytes();
  #at = 0;
  /** Number of bytes after `#at` that were already searched for the end of the current word or line. */
  #searched = 0;
  /** Start offset of the current statement, or -1 between statements. */
  #start = -1;
  #inside: Inside = 'nothing';
  #tag: Buffer = Buffer.alloc(0);
  #commentDepth = 0;
  #parentheses = 0;
  #blocks = 0;
  #isRoutine: boolean | null = null;
  #mode: 'sql' | 'rest-of-line' | 'rows' = 'sql';
  #atRowStart = false;
  #line = 1;
  #counted = 0;
  #escapes: boolean;
  #pieces: SqlPiece[] = [];

  /** @param escapes True if ordinary string literals use backslash escapes, as on servers before 9.1. */
  constructor({ escapes = false }: { escapes?: boolean } = {}) {
    this.#escapes = escapes;
  }

  /** Returns the items completed so far. Throws CorruptDump as soon as a statement exceeds PostgreSQL's size limit. */
  push(chunk: Buffer): SqlPiece[] {
    return this.#read(chunk, false);
  }

  /** Also returns any text after the last semicolon, because psql sends it too. */
  end(): SqlPiece[] {
    const pieces = this.#read(Buffer.alloc(0), true);
    if (this.#start >= 0)
      pieces.push({ type: 'statement', sql: this.#bytes.subarray(this.#start), line: this.#lineAt(this.#start) });
    return pieces;
  }

  /** True if the input ended inside a statement or COPY data. */
  get isOpen(): boolean {
    return (
      this.#mode === 'rows' ||
      (this.#inside !== 'nothing' && this.#inside !== 'comment') ||
      this.#parentheses > 0 ||
      this.#blocks > 0
    );
  }

  #read(chunk: Buffer, final: boolean): SqlPiece[] {
    const from = this.#start >= 0 ? this.#start : this.#at;
    this.#countLines(from);
    this.#refuseLonger(this.#bytes.subarray(from), this.#line);
    this.#bytes = this.#growing.join(this.#bytes.subarray(from), chunk);
    this.#at -= from;
    this.#counted -= from; // A meta-command inside a statement advances the count past the statement start.
    if (this.#start >= 0) this.#start = 0;
    this.#pieces = [];
    let canContinue = true;
    while (canContinue && this.#at < this.#bytes.length)
      canContinue =
        this.#mode === 'sql'
          ? this.#readSql(final)
          : this.#mode === 'rows'
            ? this.#readRows(final)
            : this.#skipLine(final);
    return this.#pieces;
  }

  #refuseLonger(sql: Buffer, line: number): void {
    refuseLongStatement(sql, line);
    if (sql.length > MAX_STATEMENT_LENGTH)
      throw new CorruptDump(
        `the statement on line ${line} exceeds the PostgreSQL limit of 1 GB. Create the dump without --inserts, or with fewer rows per statement`,
      );
  }

  /** Advances the line count to offset `to` without counting any line twice. */
  #countLines(to: number): void {
    if (to <= this.#counted) return;
    const bytes = this.#bytes.subarray(this.#counted, to);
    for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) this.#line += 1;
    this.#counted = to;
  }

  /**
   * Returns true if the token at `#at` may continue in the next chunk.
   * @param end End of the token within the buffered bytes.
   */
  #mayGoOn(end: number, final: boolean): boolean {
    const mayGoOn = end === this.#bytes.length && !final;
    this.#searched = mayGoOn ? end - this.#at : 0;
    return mayGoOn;
  }

  #lineAt(at: number): number {
    this.#countLines(at);
    return this.#line;
  }

  /** psql starts reading rows on the line after the statement. */
  #skipLine(final: boolean): boolean {
    const end = this.#bytes.indexOf(NEWLINE, this.#at);
    if (end < 0) {
      this.#at = this.#bytes.length;
      return !final;
    }
    this.#at = end + 1;
    this.#mode = 'rows';
    this.#atRowStart = true;
    return true;
  }

  #readRows(final: boolean): boolean {
    const { length } = this.#bytes;
    if (this.#atRowStart) {
      if (length - this.#at < 4 && !final) return false;
      this.#atRowStart = false;
      if (this.#endsRows(this.#at)) return true;
    }
    for (let at = this.#bytes.indexOf(END_OF_ROWS, this.#at); at >= 0; at = this.#bytes.indexOf(END_OF_ROWS, at + 1)) {
      if (at + 5 > length && !final) return this.#keepRows(at);
      if (this.#endsRows(at + 1)) return true;
    }
    // Hold back only a possible prefix of the terminator, because any remainder forces a copy of the next chunk.
    const held = final
      ? undefined
      : [2, 1].find((count) => this.#bytes.subarray(-count).equals(END_OF_ROWS.subarray(0, count)));
    return this.#keepRows(Math.max(this.#at, length - (held ?? 0)));
  }

  /** Returns true if the line at `at` is exactly `\.`. */
  #endsRows(at: number): boolean {
    const bytes = this.#bytes;
    if (bytes[at] !== BACKSLASH || bytes[at + 1] !== 0x2e) return false;
    const after = bytes[at + 2] === 0x0d ? at + 3 : at + 2;
    if (after < bytes.length && bytes[after] !== NEWLINE) return false;
    this.#keepRows(at);
    this.#pieces.push({ type: 'rows-end' });
    this.#at = Math.min(after + 1, bytes.length);
    this.#mode = 'sql';
    return true;
  }

  #keepRows(end: number): boolean {
    if (end > this.#at) this.#pieces.push({ type: 'rows', bytes: this.#bytes.subarray(this.#at, end) });
    this.#at = Math.max(end, this.#at);
    return false;
  }

  /** Returns false if more input is needed. */
  #readSql(final: boolean): boolean {
    while (this.#at < this.#bytes.length && this.#mode === 'sql') {
      const canContinue = this.#inside === 'nothing' ? this.#readToken(final) : this.#readInside(final);
      if (!canContinue) return false;
    }
    return true;
  }

  /** Reads to the end of a string, quoted identifier or comment. */
  #readInside(final: boolean): boolean {
    switch (this.#inside) {
      case 'text':
        return this.#closeAt(this.#bytes.indexOf(QUOTE, this.#at), 1);
      case 'name':
        return this.#closeAt(this.#bytes.indexOf(NAME_QUOTE, this.#at), 1);
      case 'dollar':
        return this.#closeAt(this.#bytes.indexOf(this.#tag, this.#at), this.#tag.length);
      case 'escaped-text':
        return this.#readEscapedText(final);
      case 'comment':
        return this.#closeAt(findLineBreak(this.#bytes, this.#at), 1);
      case 'long-comment':
        return this.#readLongComment(final);
      case 'nothing':
        return true;
    }
  }

  /** A doubled quote closes and immediately reopens the literal, so it needs no special handling. */
  #closeAt(at: number, length: number): boolean {
    if (at >= 0) {
      this.#at = at + length;
      this.#inside = 'nothing';
      return true;
    }
    // The closing tag may span two chunks.
    this.#at =
      this.#inside === 'dollar' ? Math.max(this.#at, this.#bytes.length - this.#tag.length + 1) : this.#bytes.length;
    return false;
  }

  #readEscapedText(final: boolean): boolean {
    const bytes = this.#bytes;
    for (let at = this.#at; at < bytes.length; at += 1) {
      if (bytes[at] === BACKSLASH) {
        if (at + 1 === bytes.length && !final) {
          this.#at = at;
          return false;
        }
        at += 1;
      } else if (bytes[at] === QUOTE) {
        if (at + 1 === bytes.length && !final) {
          this.#at = at;
          return false;
        }
        // After a doubled quote, the string continues in escape mode.
        if (bytes[at + 1] !== QUOTE) return this.#closeAt(at, 1);
        at += 1;
      }
    }
    this.#at = bytes.length;
    return false;
  }

  #readLongComment(final: boolean): boolean {
    const bytes = this.#bytes;
    for (; this.#at < bytes.length; this.#at += 1) {
      const pair = bytes[this.#at] === 0x2a ? 0x2f : bytes[this.#at] === 0x2f ? 0x2a : 0;
      if (pair === 0) continue;
      if (this.#at + 1 === bytes.length && !final) return false;
      if (bytes[this.#at + 1] !== pair) continue;
      this.#commentDepth += pair === 0x2a ? 1 : -1;
      this.#at += 1;
      if (this.#commentDepth > 0) continue;
      this.#at += 1;
      this.#inside = 'nothing';
      return true;
    }
    return false;
  }

  #readToken(final: boolean): boolean {
    const bytes = this.#bytes;
    const at = this.#at;
    const byte = bytes[at] ?? 0;
    if (isSpace(byte)) {
      this.#at += 1;
      return true;
    }
    const next = bytes[at + 1];
    if (next === undefined && !final && (byte === 0x2d || byte === 0x2f)) return false;
    if (byte === 0x2d && next === 0x2d) return this.#readComment(final);
    if (byte === 0x2f && next === 0x2a) return this.#open('long-comment', 2);
    if (byte === BACKSLASH) return this.#readCommand(final);
    if (byte === 0x3b && this.#parentheses === 0 && this.#blocks === 0) return this.#endStatement();
    if (this.#start < 0) this.#start = at;
    if (isWordStart(byte)) return this.#readWord(final);
    switch (byte) {
      case QUOTE:
        return this.#open(this.#escapes ? 'escaped-text' : 'text', 1);
      case NAME_QUOTE:
        return this.#open('name', 1);
      case DOLLAR:
        return this.#readDollar(final);
      case 0x28:
        this.#parentheses += 1;
        break;
      case 0x29:
        this.#parentheses = Math.max(0, this.#parentheses - 1);
        break;
      default:
    }
    this.#at += 1;
    return true;
  }

  #open(inside: Inside, length: number): boolean {
    this.#inside = inside;
    this.#commentDepth = 1;
    this.#at += length;
    return true;
  }

  /** Comments between statements are emitted, because they contain the dump's metadata. */
  #readComment(final: boolean): boolean {
    if (this.#start >= 0) return this.#open('comment', 2);
    const line = this.#restOfLine(final);
    if (line === null) return false;
    this.#pieces.push({ type: 'comment', ...line });
    return true;
  }

  #readCommand(final: boolean): boolean {
    const line = this.#restOfLine(final);
    if (line === null) return false;
    this.#pieces.push({ type: 'command', ...line, ...(this.#start >= 0 ? { isInStatement: true } : {}) });
    return true;
  }

  #restOfLine(final: boolean): { text: string; line: number } | null {
    const end = this.#bytes.indexOf(NEWLINE, this.#at + this.#searched);
    const to = end < 0 ? this.#bytes.length : end;
    if (this.#mayGoOn(to, final)) return null;
    const found = { text: this.#bytes.toString('utf8', this.#at, to).trimEnd(), line: this.#lineAt(this.#at) };
    this.#at = Math.min(to + 1, this.#bytes.length);
    return found;
  }

  /**
   * `E'…'` enables escapes. In a routine body, semicolons between BEGIN or CASE and END do not terminate the statement.
   */
  #readWord(final: boolean): boolean {
    const bytes = this.#bytes;
    let end = this.#at + Math.max(1, this.#searched);
    while (end < bytes.length && isWordPart(bytes[end] ?? 0)) end += 1;
    if (this.#mayGoOn(end, final)) return false;
    const length = end - this.#at;
    if (length === 1 && bytes[end] === QUOTE && (bytes[this.#at] === 0x45 || bytes[this.#at] === 0x65))
      return this.#open('escaped-text', 2);
    if ((length === 5 || length === 4 || length === 3) && this.#parentheses === 0)
      this.#noteBlock(bytes.toString('latin1', this.#at, end).toLowerCase());
    this.#at = end;
    return true;
  }

  #noteBlock(word: string): void {
    if (word !== 'begin' && word !== 'case' && word !== 'end') return;
    this.#isRoutine ??= ROUTINE.test(this.#bytes.toString('latin1', this.#start, this.#start + 60));
    if (!this.#isRoutine) return;
    if (word === 'begin' || (word === 'case' && this.#blocks > 0)) this.#blocks += 1;
    if (word === 'end' && this.#blocks > 0) this.#blocks -= 1;
  }

  /** Reads a `$tag$` quote. A bare `$1` is a parameter. */
  #readDollar(final: boolean): boolean {
    const bytes = this.#bytes;
    let end = this.#at + Math.max(1, this.#searched);
    while (end < bytes.length && bytes[end] !== DOLLAR && isWordPart(bytes[end] ?? 0)) end += 1;
    if (this.#mayGoOn(end, final)) return false;
    const first = bytes[this.#at + 1] ?? 0;
    if (bytes[end] !== DOLLAR || (end > this.#at + 1 && !isWordStart(first))) {
      this.#at += 1;
      return true;
    }
    this.#tag = Buffer.from(bytes.subarray(this.#at, end + 1));
    return this.#open('dollar', this.#tag.length);
  }

  #endStatement(): boolean {
    if (this.#start >= 0) this.#emit(this.#bytes.subarray(this.#start, this.#at));
    this.#start = -1;
    this.#isRoutine = null;
    this.#at += 1;
    return true;
  }

  #emit(sql: Buffer): void {
    const line = this.#lineAt(this.#start);
    this.#refuseLonger(sql, line);
    const first = sql[0] ?? 0;
    if ((first === 0x43 || first === 0x63) && COPY_IN.test(sql.toString('latin1', 0, 100_000))) {
      this.#pieces.push({ type: 'copy', sql, line });
      this.#mode = 'rest-of-line';
      return;
    }
    if (first === 0x53 || first === 0x73) this.#noteEscapes(sql);
    this.#pieces.push({ type: 'statement', sql, line });
  }

  /** Dumps from old servers declare that their string literals use backslash escapes. */
  #noteEscapes(sql: Buffer): void {
    const match =
      sql.length > 100
        ? null
        : /^set\s+standard_conforming_strings\s*(?:=|to)\s*'?(on|off)/iu.exec(sql.toString('latin1'));
    if (match !== null) this.#escapes = match[1]?.toLowerCase() === 'off';
  }
}
