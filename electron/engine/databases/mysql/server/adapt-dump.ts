/**
 * Rewrites a dump line by line for the local server. It drops statements that only apply to the source server: the
 * replication position (replication must not start here), accounts, and system tables from a different version. For
 * MariaDB, it also maps MySQL collations to the closest match and drops functional indexes. Row data is passed through
 * unchanged.
 */
import { databaseInHeader, withoutOwnDatabase } from '../own-database.ts';
import { Transform } from 'node:stream';
import { type MysqlServer, isSameSystem, parseServerVersion } from './mysql-server.ts';

/** Matching lines are dropped through to the end of the statement. */
const LEFT_OUT =
  /^(?:\/\*M?![\d ]*)?\s*(?:SET @@GLOBAL\.GTID_PURGED|CHANGE (?:MASTER|REPLICATION SOURCE) |(?:START|STOP) (?:ALL )?(?:SLAVE|REPLICA)|SET GLOBAL (?:gtid_slave_pos|innodb_stats_auto_recalc)|FLUSH PRIVILEGES|(?:CREATE|ALTER|DROP|RENAME) (?:OR REPLACE )?(?:USER|ROLE)\b|GRANT\b|REVOKE\b|SET (?:DEFAULT )?ROLE\b|SET PASSWORD\b)|^\/\*M?!999999\\- /iu;
const STARTS_DEFINITION = /^(?:\/\*M?!\d+ )?CREATE\b(?! TABLE)/u;
const ROWS = /^(?:INSERT|REPLACE)\b/iu;
/** Matches a functional index in CREATE TABLE. Only MySQL supports these. */
export const INDEX_ON_EXPRESSION =
  /^ {2}(?:UNIQUE )?KEY `(?:[^`]|``)+` \((?:`(?:[^`]|``)+`(?:\(\d+\))?(?: DESC)?,)*\(/u;
/** Longer lines are row data, or at least nothing that these rules apply to. */
const MAX_LENGTH = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

/** @param laptop the local server that will load the dump */
export function adaptDump(laptop: MysqlServer): Transform {
  const text = new DumpText(laptop);
  return new Transform({
    transform(chunk: Buffer, _encoding, next) {
      next(null, text.take(chunk));
    },
    flush(next) {
      next(null, text.end());
    },
  });
}

export const isLeftOut = (statement: string): boolean => LEFT_OUT.test(statement);

export class DumpText {
  readonly #laptop: MysqlServer;
  #begun = Buffer.alloc(0);
  /** How lines are handled until the current statement ends. */
  #statement: 'none' | 'rows' | 'left out' = 'none';
  /** True if the start of the current line has already been emitted. */
  #isInside = false;
  #last = 0;
  #server: MysqlServer | null = null;
  #inSystem = false;
  /** True between `DELIMITER ;;` and `DELIMITER ;`. */
  #inRoutine = false;
  /** The lines of a trigger, view, routine or event that has not ended yet. */
  readonly #definition: Buffer[] = [];
  /** The name of a database that is loaded under another, because its dump does not select it. */
  #original: string | null = null;
  #selectsDatabase = false;

  constructor(laptop: MysqlServer) {
    this.#laptop = laptop;
  }

  take(chunk: Buffer): Buffer {
    const out: Buffer[] = [];
    const bytes = this.#begun.length === 0 ? chunk : Buffer.concat([this.#begun, chunk]);
    this.#begun = Buffer.alloc(0);
    for (let at = 0; at < bytes.length;) {
      const end = bytes.indexOf(NEWLINE, at) + 1;
      const line = bytes.subarray(at, end === 0 ? bytes.length : end);
      if (
        end === 0 &&
        !this.#isInside &&
        this.#statement === 'none' &&
        line.length < MAX_LENGTH &&
        !ROWS.test(line.toString('latin1', 0, 10))
      ) {
        this.#begun = Buffer.from(line);
        break;
      }
      out.push(this.#underAnyName(this.#line(line)));
      this.#isInside = end === 0;
      at += line.length;
    }
    return Buffer.concat(out);
  }

  end(): Buffer {
    const last = this.#begun.length === 0 ? this.#begun : this.#line(this.#begun);
    return Buffer.concat([...this.#definition, last]);
  }

  /** Holds a definition back until its last line. */
  #underAnyName(line: Buffer): Buffer {
    const isHeld = this.#definition.length > 0;
    if (
      this.#selectsDatabase ||
      (!isHeld && (this.#isInside || !STARTS_DEFINITION.test(line.toString('latin1', 0, 40))))
    )
      return line;
    this.#definition.push(line);
    const ending = this.#inRoutine ? /(?:;;|\$\$|\/\/)\s*$/u : /;\s*$/u;
    if (!ending.test(line.subarray(-8).toString('latin1'))) return Buffer.alloc(0);
    return withoutOwnDatabase(Buffer.concat(this.#definition.splice(0)), { name: this.#original, isRenamed: true });
  }

  /** Processes a complete line, or the next chunk of a long line. */
  #line(bytes: Buffer): Buffer {
    const isWhole = bytes.at(-1) === NEWLINE;
    if (!this.#isInside && this.#statement === 'none') this.#begin(bytes);
    const gone = this.#statement === 'left out' || this.#inSystem;
    const result = gone
      ? Buffer.alloc(0)
      : this.#statement === 'none' && !this.#isInside
        ? this.#translate(bytes)
        : bytes;
    const body = bytes.toString('latin1', Math.max(0, bytes.length - 4)).trimEnd();
    if (body !== '') this.#last = body.charCodeAt(body.length - 1);
    // Newlines in row data are escaped, so a terminator at the end of a line is never part of a value.
    if (isWhole && (this.#last === 0x3b || this.#last === 0x2f)) this.#statement = 'none';
    return result;
  }

  #begin(bytes: Buffer): void {
    const head = bytes.toString('latin1', 0, Math.min(bytes.length, 300));
    const delimiter = /^DELIMITER (\S+)/u.exec(head)?.[1];
    if (delimiter !== undefined) this.#inRoutine = delimiter !== ';';
    if (this.#inRoutine) return;
    if (ROWS.test(head)) this.#statement = 'rows';
    else if (LEFT_OUT.test(head)) this.#statement = 'left out';
    this.#original = databaseInHeader(head) ?? this.#original;
    this.#selectsDatabase ||= /^USE\s/iu.test(head);
    const version = /^-- Server version:?\s+(\S+)/u.exec(head)?.[1];
    if (version !== undefined) this.#server = parseServerVersion(version);
    const database = /^-- Current Database: `(.*)`\s*$/u.exec(head)?.[1];
    if (database !== undefined)
      this.#inSystem =
        database === 'mysql' && (this.#server?.kind !== 'MariaDB' || !isSameSystem(this.#server, this.#laptop));
    // The dump's trailer restores the session settings.
    if (/^(?:\/\*!\d+ SET (?:TIME_ZONE|SQL_MODE)=@OLD|-- Dump completed)/u.test(head)) this.#inSystem = false;
  }

  #translate(bytes: Buffer): Buffer {
    const text = bytes.toString('latin1');
    // MySQL 5 dumps every trigger and routine with this SQL mode, which MySQL 8 removed.
    if (this.#laptop.kind === 'MySQL')
      return /^\/\*!\d+ SET sql_mode /u.test(text)
        ? Buffer.from(text.replace(/NO_AUTO_CREATE_USER,?|,NO_AUTO_CREATE_USER/u, ''), 'latin1')
        : bytes;
    // Substitute an always-true constraint, because the previous line ends with a comma.
    if (INDEX_ON_EXPRESSION.test(text)) return Buffer.from(`  CHECK (1)${text.trimEnd().endsWith(',') ? ',' : ''}\n`);
    if (!text.includes('_0900_')) return bytes;
    const has1400 = this.#laptop.version >= 10_10;
    return Buffer.from(
      text.replace(/\butf8mb4_(?:\w+?_)?0900_(ai_ci|as_ci|as_cs|bin)\b/gu, (_, kind: string) => {
        if (kind === 'bin') return 'utf8mb4_nopad_bin';
        return has1400 ? `utf8mb4_uca1400_nopad_${kind}` : 'utf8mb4_unicode_520_nopad_ci';
      }),
      'latin1',
    );
  }
}
