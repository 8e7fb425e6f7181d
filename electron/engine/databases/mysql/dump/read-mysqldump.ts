/** Scans a MySQL dump to the end and collects its metadata. */
import { databaseInHeader } from '../own-database.ts';
import type { Transform } from 'node:stream';
import type { BackupContext } from '../../../backups/core/context.ts';
import { MYSQL_8_OR_NEWER, type MysqlServer, parseServerVersion, serverSeries } from '../server/mysql-server.ts';
import { INDEX_ON_EXPRESSION } from '../server/adapt-dump.ts';
import { type CompressionFacts, readCompressed } from '../../../backups/layers/read-compressed.ts';
import { AdminerExport } from '../../../backups/formats/adminer-export.ts';
import { EncodingCheck } from '../../../backups/formats/encoding-check.ts';
import { XORM_FIRST_LINE } from '../../../backups/formats/xorm-text.ts';
import type { BackupInput } from '../../../backups/core/backup-input.ts';
import type { ServerVersion } from '../../../backups/core/restored.ts';

/** The output of one run of the dump tool. A file can contain several in sequence. */
export interface DumpPart {
  /** True if it has mysqldump's comments, which include the end time. Other tools and --skip-comments omit them. */
  hasComments: boolean;
  /** True if the footer shows that the dump finished. */
  complete: boolean;
  /** End time. It is written in the source's time zone and parsed as local time. Null with --skip-dump-date. */
  finishedAt: number | null;
}

export type MysqlReading = MysqlText & CompressionFacts;

export interface MysqlText {
  bytes: number;
  parts: DumpPart[];
  adminer: AdminerExport;
  encoding: EncodingCheck;
  isOfXorm: boolean;
  /** Source servers, if the dump records them. */
  servers: MysqlServer[];
  /** Character set of the rows. If there are several, this is the narrowest. */
  charset: string | null;
  /** The database that the latest header names. */
  nameInHeader: string | null;
  /** Unquoted names, excluding the system database. */
  createdDatabases: readonly string[];
  /** Quoted names of the databases that the dump uses but does not create. */
  expectedDatabases: readonly string[];
  tables: number;
  indexesOnExpressions: number;
  /** Number of tables that were dumped with a WHERE condition. */
  filteredTables: number;
  inserts: number; // Counts statements, not rows.
  /** Definers of views and routines, as written in the dump: "`app`@`%`". */
  definers: readonly string[];
  /** A message from the dump tool that was redirected into the dump (`2>&1`), with its line number. */
  message: { line: number; text: string } | null;
  /** True if the text after the last part ends mid-statement. */
  endsInside: boolean;
}

/** Only this many characters of each line are inspected, because INSERT lines can be megabytes long. */
const LINE_PREFIX_LENGTH = 300;

/** Matches only a complete footer. --skip-dump-date omits the timestamp. */
const LAST_LINE = /^-- Dump completed(?: on \d{4}-\d\d-\d\d +\d{1,2}:\d\d:\d\d)?$/u;
const DEFINER = /\bDEFINER\s*=\s*((?:`[^`]+`|'[^'\\]+'|"[^"\\]+")@(?:`[^`]+`|'[^'\\]+'|"[^"\\]+"))/gu;
const DATABASE = /^(?:(USE)|CREATE DATABASE(?: \/\*.*?\*\/| IF NOT EXISTS)?) (`(?:[^`]|``)+`)/u;
const NAMES = /^(?:\/\*!\d+ )?SET NAMES '?(\w+)/iu;
const KEPT_SETTING = /\bSET @OLD_(\w+) *=/gu;
const RETURNED_SETTING = /= *(?:IFNULL\()?@OLD_(\w+)/gu;

/**
 * Throws ContentFault if the file is corrupt or truncated.
 * @param unpackTo Path for the decompressed SQL, or null.
 * @param change Transform to apply before writing.
 */
export async function readMysqlDump(
  input: BackupInput,
  unpackTo: string | null,
  context: BackupContext,
  change?: Transform,
): Promise<MysqlReading> {
  const notes = new MysqlNotes();
  const wrapped = await readCompressed(input, { take: (chunk) => notes.take(chunk), unpackTo, change }, context);
  return { ...wrapped, ...notes.end() };
}

export function dumpedFrom({ servers: [server] }: MysqlText): ServerVersion {
  if (server === undefined) return { name: 'MariaDB', series: null };
  return { name: server.kind, series: serverSeries(server).slice(server.kind.length + 1) };
}

/** Keeps only the start of each line, so memory use does not depend on line length. */
export class MysqlNotes {
  #bytes = 0;
  #line = '';
  #last = '';
  #number = 0;
  /** True between `DELIMITER ;;` and `DELIMITER ;`, where routine bodies can contain arbitrary text. */
  #inRoutine = false;
  #tables = 0;
  #inserts = 0;
  #endsInside = false;
  #message: MysqlReading['message'] = null;
  #isOfXorm = false;
  #indexesOnExpressions = 0;
  #filteredTables = 0;
  #names: string | null = null;
  #charset: string | null = null;
  #nameInHeader: string | null = null;
  #hasMysqlCollation = false;
  readonly #adminer = new AdminerExport();
  readonly #encoding = new EncodingCheck();
  readonly #servers: string[] = [];
  readonly #used = new Set<string>();
  readonly #created = new Set<string>();
  readonly #definers = new Set<string>();
  readonly #parts: DumpPart[] = [];
  /** Session settings that the current part saved at its start and restores at its end. */
  readonly #keptSettings = new Set<string>();

  take(chunk: Buffer): void {
    this.#bytes += chunk.length;
    this.#encoding.take(chunk);
    for (let at = 0; at < chunk.length;) {
      const end = chunk.indexOf(0x0a, at);
      const stop = end < 0 ? chunk.length : end;
      const room = LINE_PREFIX_LENGTH - this.#line.length;
      if (room > 0) this.#line += chunk.toString('latin1', at, Math.min(stop, at + room));
      if (stop > at) this.#last = (this.#last + chunk.toString('latin1', Math.max(at, stop - 2), stop)).slice(-2);
      if (end >= 0) this.#read();
      at = stop + 1;
    }
  }

  end(): MysqlText {
    if (this.#line !== '') this.#read();
    return this.text;
  }

  /** What has been read so far. */
  get text(): MysqlText {
    const servers = [...this.#servers, this.#adminer.server].flatMap((words) =>
      words === null ? [] : parseServerVersion(words),
    );
    return {
      bytes: this.#bytes,
      parts: this.#parts,
      adminer: this.#adminer,
      encoding: this.#encoding,
      isOfXorm: this.#isOfXorm,
      indexesOnExpressions: this.#indexesOnExpressions,
      filteredTables: this.#filteredTables,
      servers: servers.length === 0 && this.#hasMysqlCollation ? [MYSQL_8_OR_NEWER] : servers,
      // Adminer reads in utf8mb4 but only declares it before the first table that needs it.
      charset: this.#adminer.isSeen ? null : this.#charset,
      nameInHeader: this.#nameInHeader,
      createdDatabases: [...this.#created]
        .map((name) => name.slice(1, -1).replaceAll('``', '`'))
        .filter((name) => name !== 'mysql'),
      expectedDatabases: [...this.#used].filter((name) => !this.#created.has(name)),
      tables: this.#tables,
      inserts: this.#inserts,
      definers: [...this.#definers],
      message: this.#message,
      endsInside: this.#endsInside,
    };
  }

  #read(): void {
    const line = this.#line.trimEnd();
    const last = this.#last.trimEnd();
    this.#line = '';
    this.#last = '';
    this.#number += 1;
    if (line === '') return;
    // A final slash can close a comment, but xorm writes none after its first line.
    this.#endsInside = !line.startsWith('--') && !(this.#isOfXorm ? /;$/u : /[;/]$/u).test(last);
    this.#isOfXorm ||= this.#number === 1 && XORM_FIRST_LINE.test(line);
    const delimiter = /^DELIMITER (\S+)/u.exec(line)?.[1];
    if (delimiter !== undefined) this.#inRoutine = delimiter !== ';';
    if (/^(?:\/\*|CREATE )/u.test(line))
      for (const [, account = ''] of line.matchAll(DEFINER))
        this.#definers.add(Buffer.from(account, 'latin1').toString('utf8'));
    if (!this.#inRoutine) this.#note(line);
  }

  #note(line: string): void {
    if (line.startsWith('--')) return this.#noteComment(line);
    this.#names = NAMES.exec(line)?.[1]?.toLowerCase() ?? this.#names;
    if (line.startsWith('/*')) return this.#noteSettings(line);
    const [, isUsed, database] = DATABASE.exec(line) ?? [];
    if (database !== undefined)
      (isUsed === undefined ? this.#created : this.#used).add(Buffer.from(database, 'latin1').toString('utf8'));
    this.#hasMysqlCollation ||= /^(?:\) ENGINE|CREATE ).*COLLATE[= ]utf8mb4_0900_/u.test(line);
    if (line.startsWith('CREATE TABLE ')) this.#tables += 1;
    else if (INDEX_ON_EXPRESSION.test(line)) this.#indexesOnExpressions += 1;
    else if (/^(?:INSERT|REPLACE)\b/u.test(line)) this.#noteRows();
    else if (/^(?:mysqldump|mariadb-dump)(?:\.exe)?: /u.test(line))
      this.#message ??= { line: this.#number, text: line };
  }

  #noteRows(): void {
    this.#inserts += 1;
    if (this.#charset === null || this.#charset === 'utf8mb4' || this.#charset === 'binary')
      this.#charset = this.#names;
  }

  /** Without a footer, a dump counts as complete once it has restored every session setting that it saved. */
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
    this.#parts.push({ hasComments, complete: false, finishedAt: null });
  }

  #noteComment(line: string): void {
    if (/^-- (?:MySQL|MariaDB) dump \d/u.test(line)) this.#beginPart(true);
    this.#adminer.take(line, this.#number);
    this.#nameInHeader = databaseInHeader(line) ?? this.#nameInHeader;
    if (/^-- WHERE: +(?!(?:1|1 ?= ?1|true)$)\S/iu.test(line)) this.#filteredTables += 1;
    const server = /^-- Server version:?\s+(\S+)/u.exec(line)?.[1];
    if (server !== undefined) this.#servers.push(server);
    const part = this.#parts.at(-1);
    if (part?.hasComments !== true || !LAST_LINE.test(line)) return;
    part.complete = true;
    part.finishedAt = timeIn(line);
  }
}

/** MySQL writes ` 2:00:01`, and MariaDB writes `02:00:01`. */
function timeIn(line: string): number | null {
  const [, year, month, day, hour, minute, second] =
    /on (\d{4})-(\d\d)-(\d\d) +(\d{1,2}):(\d\d):(\d\d)/u.exec(line) ?? [];
  return year === undefined
    ? null
    : new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second)).getTime();
}
