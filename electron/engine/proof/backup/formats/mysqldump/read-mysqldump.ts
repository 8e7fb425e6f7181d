/** Reads a dump in the SQL of MySQL to its end, and notes what only reading shows. */
import type { Transform } from 'node:stream';
import type { ProbeContext } from '../../../examine/probe.ts';
import { type CompressionFacts, readCompressed } from '../../layers/read-compressed.ts';

/** One run of the program; several may stand in a file one after the other. */
export interface DumpPart {
  /** With the comments of mysqldump, which also say when it finished; other programs, and --skip-comments, write none of them. */
  hasComments: boolean;
  /** Its end says that the writer finished. */
  complete: boolean;
  /** When it finished, in the time zone of the writer, read in this laptop's; null with --skip-dump-date. */
  finishedAt: number | null;
  /** Of the server that it was taken from: "8.0.36", "10.11.6-MariaDB". */
  server: string | null;
}

export interface MysqlReading extends CompressionFacts {
  parts: DumpPart[];
  tables: number;
  inserts: number; // statements, each of many rows
  /** Accounts that views and routines run as, each as it is written there: "`app`@`%`". */
  definers: readonly string[];
  /** What the program itself printed into the dump (`2>&1`), with its line. */
  message: { line: number; text: string } | null;
  /** Whether the text after the last part breaks off. */
  endsInside: boolean;
}

/** Of a line, as much as is looked at: those with rows are megabytes long. */
const LOOKED_AT = 300;

/** Whole; the time is left out with --skip-dump-date. */
const LAST_LINE = /^-- Dump completed(?: on \d{4}-\d\d-\d\d +\d{1,2}:\d\d:\d\d)?$/u;
const DEFINER = /\bDEFINER\s*=\s*((?:`[^`]+`|'[^'\\]+'|"[^"\\]+")@(?:`[^`]+`|'[^'\\]+'|"[^"\\]+"))/gu;
const KEPT_SETTING = /\bSET @OLD_(\w+) *=/gu;
const RETURNED_SETTING = /= *(?:IFNULL\()?@OLD_(\w+)/gu;

/**
 * @param unpackTo where the unwrapped text goes for the restore, or null @param change what it goes through on the way
 * @throws ContentFault when the file is damaged or cut off
 */
export async function readMysqlDump(
  path: string,
  unpackTo: string | null,
  context: ProbeContext,
  change?: Transform,
): Promise<MysqlReading> {
  const notes = new MysqlNotes();
  const wrapped = await readCompressed(path, { take: (chunk) => notes.take(chunk), unpackTo, change }, context);
  return { ...wrapped, ...notes.end() };
}

/** Keeps only the beginning of each line, so that a line of a gigabyte costs no memory. */
class MysqlNotes {
  #line = '';
  #last = '';
  #number = 0;
  /** Between `DELIMITER ;;` and `DELIMITER ;` stands the text of routines, which may hold anything. */
  #inRoutine = false;
  #tables = 0;
  #inserts = 0;
  #endsInside = false;
  #message: MysqlReading['message'] = null;
  readonly #definers = new Set<string>();
  readonly #parts: DumpPart[] = [];
  /** Of the session, as the last part found them; it gives them back at its end. */
  readonly #keptSettings = new Set<string>();

  take(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      const end = chunk.indexOf(0x0a, at);
      const stop = end < 0 ? chunk.length : end;
      const room = LOOKED_AT - this.#line.length;
      if (room > 0) this.#line += chunk.toString('latin1', at, Math.min(stop, at + room));
      if (stop > at) this.#last = chunk.toString('latin1', Math.max(at, stop - 2), stop);
      if (end >= 0) this.#read();
      at = stop + 1;
    }
  }

  end(): Omit<MysqlReading, keyof CompressionFacts> {
    if (this.#line !== '') this.#read();
    return {
      parts: this.#parts,
      tables: this.#tables,
      inserts: this.#inserts,
      definers: [...this.#definers],
      message: this.#message,
      endsInside: this.#endsInside,
    };
  }

  #read(): void {
    const [line, last] = [this.#line.trimEnd(), this.#last.trimEnd()];
    [this.#line, this.#last] = ['', ''];
    this.#number += 1;
    if (line === '') return;
    this.#endsInside = !line.startsWith('--') && !/[;/]$/u.test(last);
    const delimiter = /^DELIMITER (\S+)/u.exec(line)?.[1];
    if (delimiter !== undefined) this.#inRoutine = delimiter !== ';';
    if (/^(?:\/\*|CREATE )/u.test(line))
      for (const [, account = ''] of line.matchAll(DEFINER))
        this.#definers.add(Buffer.from(account, 'latin1').toString('utf8'));
    if (!this.#inRoutine) this.#note(line);
  }

  #note(line: string): void {
    if (line.startsWith('--')) return this.#noteComment(line);
    if (line.startsWith('/*')) return this.#noteSettings(line);
    if (line.startsWith('CREATE TABLE ')) this.#tables += 1;
    else if (/^(?:INSERT|REPLACE)\b/u.test(line)) this.#inserts += 1;
    else if (/^(?:mysqldump|mariadb-dump)(?:\.exe)?: /u.test(line))
      this.#message ??= { line: this.#number, text: line };
  }

  /** Where nothing else tells, a dump is whole when it has given back every setting that it kept. */
  #noteSettings(line: string): void {
    for (const [, name = ''] of line.matchAll(KEPT_SETTING)) {
      if (this.#keptSettings.has(name) || this.#parts.at(-1)?.complete !== false) this.#beginPart(false);
      this.#keptSettings.add(name);
    }
    const part = this.#parts.at(-1);
    for (const [, name = ''] of line.matchAll(RETURNED_SETTING)) {
      if (this.#keptSettings.delete(name) && this.#keptSettings.size === 0 && part?.hasComments === false)
        part.complete = true;
    }
  }

  #beginPart(hasComments: boolean): void {
    this.#keptSettings.clear();
    this.#parts.push({ hasComments, complete: false, finishedAt: null, server: null });
  }

  #noteComment(line: string): void {
    if (/^-- (?:MySQL|MariaDB) dump \d/u.test(line)) this.#beginPart(true);
    const part = this.#parts.at(-1);
    if (part === undefined) return;
    const server = /^-- Server version:?\s+(\S+)/u.exec(line)?.[1];
    if (server !== undefined) part.server = server;
    if (!part.hasComments || !LAST_LINE.test(line)) return;
    part.complete = true;
    part.finishedAt = timeIn(line);
  }
}

/** MySQL writes ` 2:00:01`, MariaDB `02:00:01`. */
function timeIn(line: string): number | null {
  const [, year, month, day, hour, minute, second] =
    /on (\d{4})-(\d\d)-(\d\d) +(\d{1,2}):(\d\d):(\d\d)/u.exec(line) ?? [];
  return year === undefined
    ? null
    : new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second)).getTime();
}
