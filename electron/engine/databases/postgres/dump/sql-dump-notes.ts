/**
 * Collects metadata from the comments in an SQL dump: the tool, the source server, the time, and whether the dump
 * finished.
 */
import { AdminerExport } from '../../../backups/formats/adminer-export.ts';
import { EncodingCheck } from '../../../backups/formats/encoding-check.ts';
import { majorVersion } from './dump-item.ts';
import type { SqlPiece } from './split-sql.ts';

type Writer = 'pg_dump' | 'pg_dumpall';

/** The header line of each tool. The same line followed by ` complete` is the completion marker. */
const BEGINNINGS: Readonly<Record<string, Writer>> = {
  '-- PostgreSQL database dump': 'pg_dump',
  '-- PostgreSQL database cluster dump': 'pg_dumpall',
};
const COMPLETE = ' complete';
/**
 * Matches a dump header embedded in the data of a truncated COPY. None of its three lines is a valid multi-column row.
 */
const EMBEDDED_HEADER = /--\r?\n-- PostgreSQL database (?:cluster )?dump\r?\n--\r?\n/u;
const EMBEDDED_HEADER_PREFIX = Buffer.from('\n-- PostgreSQL database ');
/** Must be longer than the three header lines. */
const EMBEDDED_HEADER_BYTES = 64;
/**
 * psql commands that pg_dump writes or that users add around a dump. None of them runs a program. An unquoted backslash
 * would start a second command.
 */
const HARMLESS =
  /^\\(?:c|connect|encoding|echo|qecho|warn|set|unset|timing|pset|x|a|t)\b(?:[^`\\]*|(?:[^`\\"']|"[^`"]*")*)$/u;

const SECURED_TABLE = /^ALTER TABLE (.+) ENABLE ROW LEVEL SECURITY/su;
const MAX_SETTING_BYTES = 400;

export class SqlDumpNotes {
  statements = 0;
  /** True if the dump was created with --clean but without --if-exists, so psql fails on a new database. */
  dropsFirst = false;
  /** Top-level database and cluster dumps in the file, each with its starting line. */
  readonly dumps: { writer: Writer; line: number }[] = [];
  /** The first psql meta-command that could run programs, with its line number. */
  command: { line: number; text: string } | null = null;
  /** Description of the truncation, or null if there is none. */
  cutOff: string | null = null;
  /** False if the dump contains only roles and tablespaces. */
  hasDatabase = false;
  /**
   * True if the final `\unrestrict` key matches the initial `\restrict` key. This marks the end even in a dump without
   * comments.
   */
  hasLastKey = false;
  /**
   * True if the completion marker is present and only the `\unrestrict` line after it is missing. psql accepts such a
   * dump.
   */
  lacksLastKey = false;
  /** Source server version. */
  writtenBy: number | null = null;
  madeAt: number | null = null;
  readonly adminer = new AdminerExport();
  readonly encoding = new EncodingCheck();
  isOfXorm = false;
  /** True if the last statement has no terminating semicolon. */
  endsInside = false;
  /** The tables with row security, if the dump was subject to it. */
  readonly filteredTables: string[] = [];
  #hasRowSecurity = false;
  readonly #open: { writer: Writer; line: number }[] = [];
  /** pg_dump disables psql commands with a key at the start, and re-enables them with the same key on the last line. */
  #restrictedBy: string | null = null;
  #hasBrokenKey = false;
  #rowsOf: { line: number; hasColumns: boolean } | null = null;
  #tail: Buffer = Buffer.alloc(0);

  take(piece: SqlPiece): void {
    switch (piece.type) {
      case 'statement':
        this.dropsFirst ||= /^DROP TABLE (?!IF EXISTS)/u.test(piece.sql.toString('latin1', 0, 24));
        this.#noteRowSecurity(piece.sql);
        this.statements += 1;
        return;
      case 'copy':
        this.statements += 1;
        // A multi-column row contains tabs, but a dump header line does not.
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
        if (piece.isInStatement === true) this.command ??= { line: piece.line, text: piece.text.slice(0, 60) };
        else this.#readCommand(piece.text, piece.line);
    }
  }

  end(): void {
    const [open] = this.#open;
    if (this.#rowsOf !== null)
      this.cutOff ??= `it ends in the middle of the COPY data that starts on line ${this.#rowsOf.line}`;
    this.cutOff ??= this.adminer.cutOff;
    if (this.isOfXorm && this.endsInside) this.cutOff ??= 'it ends in the middle of a statement';
    if (open !== undefined) this.cutOff ??= `the ${open.writer} completion marker is missing`;
    if (this.#restrictedBy === null) return;
    this.lacksLastKey = this.dumps.length > 0 && !this.#hasBrokenKey;
    if (!this.lacksLastKey) this.cutOff ??= 'the last line, \\unrestrict, is missing or incomplete';
  }

  #noteRowSecurity(statement: Buffer): void {
    if (statement.length > MAX_SETTING_BYTES) return;
    const sql = statement.toString('utf8');
    if (sql.startsWith('SET row_security = ')) this.#hasRowSecurity = sql.startsWith('SET row_security = on');
    const table = this.#hasRowSecurity ? SECURED_TABLE.exec(sql)?.[1] : undefined;
    if (table !== undefined) this.filteredTables.push(table.replace(/^public\./u, ''));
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

  /** A file that ends with a prefix of `\unrestrict` is truncated. The prefix is not a different command. */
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

  /** pg_dumpall output contains nested pg_dump output. No other nesting is valid. */
  #begin(writer: Writer, line: number): void {
    if (writer === 'pg_dump') this.hasDatabase = true;
    const around = this.#open.at(-1);
    if (around !== undefined && (around.writer === 'pg_dump' || writer === 'pg_dumpall')) {
      this.cutOff ??= `the dump that starts on line ${around.line} is incomplete, and another dump starts on line ${line}`;
      this.#open.length = 0;
    }
    if (this.#open.length === 0) this.dumps.push({ writer, line });
    this.#open.push({ writer, line });
  }

  #end(writer: Writer): void {
    if (this.#open.at(-1)?.writer === writer) this.#open.pop();
    else this.cutOff ??= `it contains a ${writer} completion marker without a matching header`;
  }

  #lookIntoRows(bytes: Buffer): void {
    const rows = this.#rowsOf;
    if (rows === null || !rows.hasColumns) return;
    const joint = Buffer.concat([this.#tail, bytes.subarray(0, EMBEDDED_HEADER_BYTES)]);
    if (holdsBeginning(joint) || holdsBeginning(bytes))
      this.cutOff ??= `it ends in the middle of the COPY data that starts on line ${rows.line}, and another dump follows`;
    this.#tail = Buffer.from((bytes.length < EMBEDDED_HEADER_BYTES ? joint : bytes).subarray(-EMBEDDED_HEADER_BYTES));
  }
}

function holdsBeginning(bytes: Buffer): boolean {
  for (let at = bytes.indexOf(EMBEDDED_HEADER_PREFIX); at >= 0; at = bytes.indexOf(EMBEDDED_HEADER_PREFIX, at + 1)) {
    if (EMBEDDED_HEADER.test(bytes.toString('latin1', Math.max(0, at - 3), at + EMBEDDED_HEADER_BYTES))) return true;
  }
  return false;
}
