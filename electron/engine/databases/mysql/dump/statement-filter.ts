/** Selects the statements that a target receives, and counts the rows of every database. */
import { mysqlName } from '../../../../contract/quoting.ts';
import { UNNAMED } from '../../../backups/core/dump-summary.ts';
import { DumpedTables } from '../../../backups/core/dumped-tables.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type DumpSelection, ExportNeeded } from '../../../backups/formats/dump-pass.ts';
import { classifyStatement, type StatementKind, withoutDefiner } from './classify-statement.ts';
import { ACCOUNT_TABLES, readLogins } from './dump-logins.ts';
import { isDefinition, namesInText, withoutOwnDatabase } from '../own-database.ts';
import type { MysqlStatement } from './split-mysql.ts';

export const SYSTEM_DATABASES = new Set(['mysql', 'sys', 'information_schema', 'performance_schema']);
const ACCESSES_FILES = /\bINTO\s+(?:OUT|DUMP)FILE\b|\bLOAD\s+(?:DATA|XML)\b|\bLOAD_FILE\b|^(?:\\|system\b|source\b)/iu;

export class StatementFilter {
  readonly databases = new Map<string, DumpedTables>();
  /** The objects that the selected statements create, fill or drop. */
  readonly names = new Set<string>();
  /** The accounts that the selection leaves out. */
  readonly logins = new Map<string, string>();
  /** The objects of a copy under another name that may still use the original. */
  readonly usingOriginal: string[] = [];
  selected: string | null = null;
  hasReachedRows = false;
  readonly #selection: DumpSelection;
  readonly #nameInHeader: () => string | null;
  #database = UNNAMED;

  constructor(selection: DumpSelection, nameInHeader: () => string | null) {
    this.#selection = selection;
    this.#nameInHeader = nameInHeader;
  }

  take(written: MysqlStatement): Buffer[] {
    const statement = this.#withoutOwnDatabase(written);
    const found = classifyStatement(statement);
    if (found.kind === 'use') this.#database = found.name;
    if (!SYSTEM_DATABASES.has(this.#database)) this.#count(found);
    const sql = this.#select(statement.sql, found);
    if (sql === null) {
      this.#noteLogins(statement.sql, found);
      return [];
    }
    this.hasReachedRows ||= found.kind === 'rows';
    const { delimiter } = statement;
    if (delimiter === ';') return [sql, Buffer.from(';\n')];
    return [Buffer.from(`DELIMITER ${delimiter}\n`), sql, Buffer.from(`${delimiter}\nDELIMITER ;\n`)];
  }

  /** Returns the original's name if the selected database is loaded under another. */
  #findOriginal(): string | null {
    const name = this.#ownName();
    return this.#selection.kind === 'one' && name !== this.#selection.target ? name : null;
  }

  #ownName(): string | null {
    return this.#database === UNNAMED ? this.#nameInHeader() : this.#database;
  }

  #withoutOwnDatabase(statement: MysqlStatement): MysqlStatement {
    if (this.#selection.kind !== 'one' || !isDefinition(statement.sql)) return statement;
    const name = this.#ownName();
    const isRenamed = name !== this.#selection.target;
    return { ...statement, sql: withoutOwnDatabase(statement.sql, { name, isRenamed }) };
  }

  #noteLogins(sql: Buffer, found: StatementKind): void {
    if (this.#database !== 'mysql' || found.kind !== 'rows' || !ACCOUNT_TABLES.includes(found.name)) return;
    for (const [account, login] of readLogins(sql)) this.logins.set(account, login);
  }

  #select(sql: Buffer, found: StatementKind): Buffer | null {
    const selection = this.#selection;
    if (selection.kind === 'none') return null;
    if (selection.kind === 'one') return this.#selectOne(sql, found, selection.database);
    // Statements for the whole server are recognised by their start alone.
    const isUnchecked = found.kind === 'unknown' || found.kind === 'of-server';
    if (isUnchecked && ACCESSES_FILES.test(sql.toString('latin1')))
      throw new InconclusiveError(
        'refused',
        'The dump could run a program or access files on the server. mysqldump does not write such a statement. Inspect it, and select another restore point or restore the dump manually.',
      );
    return sql;
  }

  #selectOne(sql: Buffer, found: StatementKind, wanted: string): Buffer | null {
    const isInside = (this.selected === null ? [UNNAMED, wanted] : [this.selected]).includes(this.#database);
    if (!isInside || found.kind === 'use' || found.kind === 'of-server') return null;
    // It could change the live database, which is on the same server.
    if (found.kind === 'unknown') throw new ExportNeeded();
    if (found.kind === 'table') this.selected = this.#database;
    if ('name' in found) this.names.add(found.name);
    if (found.kind !== 'object') return sql;
    const original = this.#findOriginal();
    if (original !== null && namesInText(sql, original)) this.usingOriginal.push(found.name);
    return withoutDefiner(sql);
  }

  #count(found: StatementKind): void {
    const tables = this.databases.get(this.#database) ?? new DumpedTables();
    this.databases.set(this.#database, tables);
    if (found.kind === 'unknown') tables.isExact = false;
    if (!('name' in found)) return;
    const reference = mysqlName(found.name);
    if (found.kind === 'drop') tables.byReference.delete(reference);
    if (found.kind === 'table' && !tables.byReference.has(reference)) {
      tables.byReference.set(reference, { name: found.name, rows: 0 });
      tables.isExact &&= found.keepsRows && !found.name.includes('\ufffd');
    } else if (found.kind === 'table') {
      tables.isExact = false;
      tables.hasRepeatedTable = true;
    }
    if (found.kind !== 'rows') return;
    const table = tables.byReference.get(reference);
    if (table === undefined || found.rows === null) tables.isExact = false;
    else table.rows += found.rows;
  }
}
