/** What the text of a dump says of itself, in comments between its statements: who wrote it, of what, when, and whether to its end. */
import { AdminerExport } from '../adminer-export.ts';
import { EncodingCheck } from '../encoding-check.ts';
import { majorVersion } from './dump-item.ts';
import type { SqlPiece } from './split-sql.ts';

type Writer = 'pg_dump' | 'pg_dumpall';

/** How both begin a dump; the same line with ` complete` ends it. */
const BEGINNINGS: Readonly<Record<string, Writer>> = {
  '-- PostgreSQL database dump': 'pg_dump',
  '-- PostgreSQL database cluster dump': 'pg_dumpall',
};
const COMPLETE = ' complete';
/** The beginning of a dump, as it lies among the rows of a COPY that was cut off: three lines, none of which is a row of several columns. */
const SWALLOWED = /--\r?\n-- PostgreSQL database (?:cluster )?dump\r?\n--\r?\n/u;
const SWALLOWED_MARK = Buffer.from('\n-- PostgreSQL database ');
/** Longer than all three lines. */
const SWALLOWED_BYTES = 64;
/** What pg_dump writes, and what people put around a dump; none of them runs a program. A backslash outside quotes would begin a second command. */
const HARMLESS =
  /^\\(?:c|connect|encoding|echo|qecho|warn|set|unset|timing|pset|x|a|t)\b(?:[^`\\]*|(?:[^`\\"']|"[^`"]*")*)$/u;

export class SqlDumpNotes {
  statements = 0;
  /** Made with --clean and without --if-exists: psql stops at that in a new database. */
  dropsFirst = false;
  /** Dumps of one database that stand for themselves, and of whole servers, with the line in which each begins. */
  readonly dumps: { writer: Writer; line: number }[] = [];
  /** The first of psql's own commands that could run programs, with its line. */
  command: { line: number; text: string } | null = null;
  /** What is cut off, in words. */
  cutOff: string | null = null;
  /** Whether it holds a database, and not only roles and tablespaces. */
  hasDatabase = false;
  /** Whether the last line of pg_dump holds the key of its first, which tells the end of a dump without comments too. */
  hasLastKey = false;
  /** The completion marker is there, and only the line `\unrestrict` after it is missing. psql accepts that. */
  lacksLastKey = false;
  /** Of the server that was dumped. */
  writtenBy: number | null = null;
  madeAt: number | null = null;
  readonly adminer = new AdminerExport();
  readonly encoding = new EncodingCheck();
  isOfXorm = false;
  /** Whether the last statement lacks its semicolon. */
  endsInside = false;
  readonly #open: { writer: Writer; line: number }[] = [];
  /** pg_dump forbids psql's commands at its beginning with a key, and allows them with the same key in its last line. */
  #restrictedBy: string | null = null;
  #hasBrokenKey = false;
  #rowsOf: { line: number; hasColumns: boolean } | null = null;
  #tail: Buffer = Buffer.alloc(0);

  take(piece: SqlPiece): void {
    switch (piece.type) {
      case 'statement':
        this.dropsFirst ||= /^DROP TABLE (?!IF EXISTS)/u.test(piece.sql.toString('latin1', 0, 24));
        this.statements += 1;
        return;
      case 'copy':
        this.statements += 1;
        // a row of several columns has tabs in it, a line of a dump's head has none
        this.#rowsOf = { line: piece.line, hasColumns: piece.sql.subarray(0, 100_000).includes(',') };
        return;
      case 'rows':
        this.#lookIntoRows(piece.bytes);
        return;
      case 'rows-end':
        this.#rowsOf = null;
        this.#tail = Buffer.alloc(0);
        return;
      case 'comment':
        this.#readComment(piece.text, piece.line);
        return;
      case 'command':
        this.#readCommand(piece.text, piece.line);
    }
  }

  end(): void {
    const [open] = this.#open;
    if (this.#rowsOf !== null)
      this.cutOff ??= `it ends in the middle of the rows that begin in line ${this.#rowsOf.line}`;
    this.cutOff ??= this.adminer.cutOff;
    if (this.isOfXorm && this.endsInside) this.cutOff ??= 'it ends in the middle of a statement';
    if (open !== undefined) this.cutOff ??= `the line with which ${open.writer} ends a dump is missing`;
    if (this.#restrictedBy === null) return;
    this.lacksLastKey = this.dumps.length > 0 && !this.#hasBrokenKey;
    if (!this.lacksLastKey) this.cutOff ??= 'its last line, \\unrestrict, is missing or not whole';
  }

  #readCommand(text: string, line: number): void {
    const [word = '', key = ''] = text.split(/\s+/u);
    if (word === '\\restrict') {
      this.#restrictedBy = key;
      this.hasLastKey = false;
    } else if (word === '\\unrestrict') {
      this.hasLastKey = key === this.#restrictedBy;
      if (this.hasLastKey) this.#restrictedBy = null;
      else this.#hasBrokenKey = true;
    } else if (this.#isEndOfCutFile(text)) {
      this.#hasBrokenKey = true;
    } else if (!HARMLESS.test(text)) {
      this.command ??= { line, text: text.slice(0, 60) };
    }
  }

  /** Where a file ends inside the word `\unrestrict`, it is cut off, and holds no other command. */
  #isEndOfCutFile(text: string): boolean {
    return this.#restrictedBy !== null && '\\unrestrict'.startsWith(text);
  }

  #readComment(text: string, line: number): void {
    const begun = BEGINNINGS[text];
    if (begun !== undefined) this.#begin(begun, line);
    const ended = text.endsWith(COMPLETE) ? BEGINNINGS[text.slice(0, -COMPLETE.length)] : undefined;
    if (ended !== undefined) this.#end(ended);
    this.adminer.take(text, line);
    const version = majorVersion(
      /^-- Dumped from database version (\S+)/u.exec(text)?.[1] ?? this.adminer.server ?? '',
    );
    if (version !== null) this.writtenBy = Math.max(this.writtenBy ?? 0, version);
    const time = /^-- (?:Started|Completed) on (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(?: (\S+))?$/u.exec(text);
    if (time !== null)
      this.madeAt = Date.parse(`${time[1]}T${time[2]}${/^(?:UTC|GMT|Z)$/u.test(time[3] ?? '') ? 'Z' : ''}`);
  }

  /** pg_dumpall puts the dumps of pg_dump between its own beginning and end; nothing else may lie in another. */
  #begin(writer: Writer, line: number): void {
    if (writer === 'pg_dump') this.hasDatabase = true;
    const around = this.#open.at(-1);
    if (around !== undefined && (around.writer === 'pg_dump' || writer === 'pg_dumpall')) {
      this.cutOff ??= `the dump that begins in line ${around.line} has no end; in line ${line} another one begins`;
      this.#open.length = 0;
    }
    if (this.#open.length === 0) this.dumps.push({ writer, line });
    this.#open.push({ writer, line });
  }

  #end(writer: Writer): void {
    if (this.#open.at(-1)?.writer === writer) this.#open.pop();
    else this.cutOff ??= `a dump of ${writer} ends in it that never began`;
  }

  #lookIntoRows(bytes: Buffer): void {
    const rows = this.#rowsOf;
    if (rows === null || !rows.hasColumns) return;
    const joint = Buffer.concat([this.#tail, bytes.subarray(0, SWALLOWED_BYTES)]);
    if (holdsBeginning(joint) || holdsBeginning(bytes))
      this.cutOff ??= `it ends in the middle of the rows that begin in line ${rows.line}, and another dump follows`;
    this.#tail = Buffer.from((bytes.length < SWALLOWED_BYTES ? joint : bytes).subarray(-SWALLOWED_BYTES));
  }
}

function holdsBeginning(bytes: Buffer): boolean {
  for (let at = bytes.indexOf(SWALLOWED_MARK); at >= 0; at = bytes.indexOf(SWALLOWED_MARK, at + 1)) {
    if (SWALLOWED.test(bytes.toString('latin1', Math.max(0, at - 3), at + SWALLOWED_BYTES))) return true;
  }
  return false;
}
