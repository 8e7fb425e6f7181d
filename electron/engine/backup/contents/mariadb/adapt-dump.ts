/**
 * The text of a dump as this laptop's server takes it, line by line. Left out is what only concerns the server that it was taken
 * from: its place in a replication, which must not begin here, its accounts, and the tables of its own system, where they are of another version.
 * For MariaDB, names of MySQL's collations are replaced by the nearest, and its indexes on expressions are left out. Rows are passed on as they are.
 */
import { Transform } from 'node:stream';
import { type MysqlServer, isSameSystem, parseServerVersion } from './mysql-server.ts';

/** Until the end of their statement. */
const LEFT_OUT =
  /^(?:\/\*M?![\d ]*)?\s*(?:SET @@GLOBAL\.GTID_PURGED|CHANGE (?:MASTER|REPLICATION SOURCE) |(?:START|STOP) (?:ALL )?(?:SLAVE|REPLICA)|SET GLOBAL (?:gtid_slave_pos|innodb_stats_auto_recalc)|FLUSH PRIVILEGES|(?:CREATE|ALTER|DROP|RENAME) (?:OR REPLACE )?(?:USER|ROLE)\b|GRANT\b|REVOKE\b|SET (?:DEFAULT )?ROLE\b|SET PASSWORD\b)|^\/\*M?!999999\\- /iu;
const ROWS = /^(?:INSERT|REPLACE)\b/iu;
/** A line of CREATE TABLE. Only MySQL has such indexes. */
export const INDEX_ON_EXPRESSION =
  /^ {2}(?:UNIQUE )?KEY `(?:[^`]|``)+` \((?:`(?:[^`]|``)+`(?:\(\d+\))?(?: DESC)?,)*\(/u;
/** Longer lines are rows, or something that no rule here is about. */
const LONGEST = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

/** @param laptop the server that takes the dump */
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

class DumpText {
  readonly #laptop: MysqlServer;
  #begun = Buffer.alloc(0);
  /** What becomes of the lines until the statement ends. */
  #statement: 'none' | 'rows' | 'left out' = 'none';
  /** A line whose beginning was passed on already. */
  #isInside = false;
  #last = 0;
  #server: MysqlServer | null = null;
  #inSystem = false;
  /** Between `DELIMITER ;;` and `DELIMITER ;`. */
  #inRoutine = false;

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
        line.length < LONGEST &&
        !ROWS.test(line.toString('latin1', 0, 10))
      ) {
        this.#begun = Buffer.from(line);
        break;
      }
      out.push(this.#line(line));
      this.#isInside = end === 0;
      at += line.length;
    }
    return Buffer.concat(out);
  }

  end(): Buffer {
    return this.#begun.length === 0 ? this.#begun : this.#line(this.#begun);
  }

  /** A whole line, or a further piece of a long one. */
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
    // rows have their line ends escaped, so that one at the end of a line is no part of a value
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
    const version = /^-- Server version:?\s+(\S+)/u.exec(head)?.[1];
    if (version !== undefined) this.#server = parseServerVersion(version);
    const database = /^-- Current Database: `(.*)`\s*$/u.exec(head)?.[1];
    if (database !== undefined)
      this.#inSystem =
        database === 'mysql' && (this.#server?.kind !== 'MariaDB' || !isSameSystem(this.#server, this.#laptop));
    // what ends the dump gives the session its settings back
    if (/^(?:\/\*!\d+ SET (?:TIME_ZONE|SQL_MODE)=@OLD|-- Dump completed)/u.test(head)) this.#inSystem = false;
  }

  #translate(bytes: Buffer): Buffer {
    const text = bytes.toString('latin1');
    // MySQL 8 no longer knows this mode, with which MySQL 5 dumps every trigger and routine
    if (this.#laptop.kind === 'MySQL')
      return /^\/\*!\d+ SET sql_mode /u.test(text)
        ? Buffer.from(text.replace(/NO_AUTO_CREATE_USER,?|,NO_AUTO_CREATE_USER/u, ''), 'latin1')
        : bytes;
    // a rule that always holds takes its place, because the line before it ends with a comma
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
