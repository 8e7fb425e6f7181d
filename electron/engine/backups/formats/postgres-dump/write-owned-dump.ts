/**
 * Writes a dump with its owners and privileges. The output is either one database that loads under any name without
 * affecting others, or all databases for an empty server.
 */
import { createWriteStream } from 'node:fs';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { PG_RESTORE } from '../../../databases/postgres/clients.ts';
import type { BackupContext } from '../../core/context.ts';
import { lastErrorLine, requireProgram, runProgram } from '../../core/run-program.ts';
import { POSTGRES_CLIENT } from '../../contents/postgres/postgres-client.ts';
import type { OwnedDump } from '../format.ts';
import { readCompressed } from '../../layers/read-compressed.ts';
import { type DumpItem, type DumpItems, readToEnd } from './dump-item.ts';
import { createdExtension, DumpRoles } from './dump-roles.ts';
import { type DumpOpener, openOrFail } from './open-dump.ts';
import type { Archive } from './read-archive.ts';
import { SqlSplitter } from './split-sql.ts';
import { isInsert, readStatement } from './statement.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';

interface Dump {
  path: string;
  open: DumpOpener;
}

/**
 * These statements affect the server or refer to a database by name. Older servers lack transaction_timeout, and
 * another host lacks the tablespaces.
 */
const NOT_OF_THIS_DATABASE = new RegExp(
  `^(?:${[
    '(?:create|alter|drop|comment on) (?:database|role|user(?! mapping)|group|tablespace)',
    '(?:grant|revoke|security label) .*on (?:database|tablespace|parameter)',
    'alter system',
    'set (?:transaction_timeout|default_tablespace)',
  ].join('|')}) `,
  'u',
);
const FIRST_SECTION = '';

export async function writeOwnedDump(
  dump: Dump,
  wanted: readonly string[],
  file: string,
  context: BackupContext,
): Promise<OwnedDump | null> {
  const opened = await openOrFail(dump.open);
  if ('archive' in opened) return writeArchive(opened.archive, dump.path, file, context);
  const sections = await readSections(opened.items);
  const filled = [...sections].filter(([, { hasTables }]) => hasTables).map(([name]) => name);
  if (filled.length === 0) throw new RestoreFailed('the dump contains no tables', 'empty');
  const name = wanted.find((one) => filled.includes(one)) ?? (filled.length === 1 ? filled[0] : undefined);
  const roles = name === undefined ? undefined : sections.get(name);
  const again = roles === undefined ? null : await openOrFail(dump.open);
  if (name === undefined || roles === undefined || again === null || 'archive' in again) return null;
  await pipeline(textOf(again.items, new SectionText(name)), createWriteStream(file, { mode: 0o600 }), {
    signal: context.signal,
  });
  const logins = sections.get(FIRST_SECTION)?.logins ?? new Map<string, string>();
  return { form: 'sql', database: name === FIRST_SECTION ? null : name, ...roles.describe(logins) };
}

/** Returns null unless the dump is an SQL script that connects to its own databases. */
export async function writeAllDatabases(
  open: DumpOpener,
  file: string,
  context: BackupContext,
): Promise<OwnedDump | null> {
  const opened = await openOrFail(open);
  if ('archive' in opened) return readToEnd(opened.archive.items).then(() => null);
  const text = new ServerText();
  await pipeline(textOf(opened.items, text), createWriteStream(file, { mode: 0o600 }), { signal: context.signal });
  const databases = [...text.connected].filter((name) => !OF_EVERY_SERVER.includes(name));
  if (text.connected.size === 0) return null;
  const logins = new Map([...[...text.created].map((role) => [role, 'NOLOGIN'] as const), ...text.roles.logins]);
  return { form: 'sql', database: null, databases, ...text.roles.describe(logins) };
}

/** A directory cannot be piped, so pg_restore converts it to SQL here. */
async function writeArchive(archive: Archive, path: string, file: string, context: BackupContext): Promise<OwnedDump> {
  const roles = new DumpRoles();
  for (const { type, owner, sql } of archive.entries) {
    if (owner !== null && owner !== '') roles.own(owner, type === 'TABLE');
    const splitter = new SqlSplitter();
    for (const piece of [...splitter.push(sql), ...splitter.end()])
      if (piece.type === 'statement') roles.take(readStatement(piece.sql, type));
  }
  const about = { database: null, ...roles.describe(new Map()) };
  if (archive.format !== 'directory') {
    await readToEnd(archive.items); // Draining the items closes the file.
    await readCompressed(path, { unpackTo: file }, context);
    return { form: 'archive', ...about };
  }
  const [name = '', ...options] = PG_RESTORE;
  const program = POSTGRES_CLIENT.find(name, context.env) ?? requireProgram(name, context);
  const argv = [program, ...options, '--no-tablespaces', `--file=${file}`, path];
  const outcome = await runProgram(context, { argv, cwd: dirname(file) });
  if (outcome.ok) return { form: 'sql', ...about };
  throw new InconclusiveError('not-exported', `pg_restore failed on this laptop: ${lastErrorLine(outcome)}.`);
}

/** Returns the sections, keyed by the database that the dump connects to. */
async function readSections(items: DumpItems): Promise<Map<string, DumpRoles>> {
  let roles = new DumpRoles();
  const sections = new Map([[FIRST_SECTION, roles]]);
  for await (const group of items)
    for (const item of group) {
      if (item.type === 'statement' && !isInsert(item.sql)) roles.take(readStatement(item.sql, item.at));
      if (item.type !== 'connect') continue;
      roles = sections.get(item.database) ?? new DumpRoles();
      sections.set(item.database, roles);
    }
  return sections;
}

async function* textOf(items: DumpItems, section: SectionText): AsyncGenerator<Buffer> {
  for await (const group of items) yield Buffer.concat(group.flatMap((item) => section.take(item)));
}

const END_OF_STATEMENT = Buffer.from('\n;\n');

class SectionText {
  readonly #database: string;
  #isInside: boolean;
  #hasCreated = false;
  #endOfRows = '\\.\n';

  constructor(database: string) {
    this.#database = database;
    this.#isInside = database === FIRST_SECTION;
  }

  take(item: DumpItem): Buffer[] {
    if (item.type === 'connect') this.#isInside = item.database === this.#database;
    if (!this.#isInside) return [];
    if (item.type === 'statement') return isInsert(item.sql) ? [item.sql, END_OF_STATEMENT] : this.statement(item);
    if (item.type === 'copy') return [item.sql, END_OF_STATEMENT];
    if (item.type === 'rows-end') return [Buffer.from(this.#endOfRows)];
    if (item.type !== 'rows') return [];
    if (item.bytes.length > 1) this.#endOfRows = item.bytes.at(-2) === 0x0d ? '\\.\r\n' : '\\.\n';
    return [item.bytes];
  }

  /** A new database has nothing to drop, but it already has the public schema. */
  protected statement({ sql, at }: Extract<DumpItem, { type: 'statement' }>): Buffer[] {
    const { head, words } = readStatement(sql, at);
    const isPublic = head.startsWith('create schema ') && words.length === 3 && words[2]?.value === 'public';
    if (isPublic || NOT_OF_THIS_DATABASE.test(head)) return [];
    this.#hasCreated ||= head.startsWith('create ');
    const removes = words.some(({ kind, value }) => kind === 'word' && (value === 'drop' || value === 'lo_unlink'));
    return removes && !this.#hasCreated ? [] : [sql, END_OF_STATEMENT];
  }
}

const OF_EVERY_SERVER = ['postgres', 'template1'];
/**
 * A new server has nothing to drop, and another host lacks the tablespaces. Roles are created before the dump is
 * loaded.
 */
const NOT_FOR_NEW_SERVER =
  /^(?:drop (?:database|role)|create role|(?:create|alter|drop|comment on) tablespace|(?:grant|revoke) .*on tablespace|set (?:transaction_timeout|default_tablespace)) /u;

/** Writes all sections. An existing role keeps its password, because the next `\connect` could otherwise fail. */
class ServerText extends SectionText {
  readonly roles = new DumpRoles();
  readonly created = new Set<string>();
  readonly connected = new Set<string>();

  constructor() {
    super(FIRST_SECTION);
  }

  override take(item: DumpItem): Buffer[] {
    if (item.type !== 'connect') return super.take(item);
    this.connected.add(item.database);
    return [Buffer.from(`${POSTGRES_CLIENT.useDatabase(item.database)}\n`)];
  }

  protected override statement({ sql, at }: Extract<DumpItem, { type: 'statement' }>): Buffer[] {
    const statement = readStatement(sql, at);
    const { head, words } = statement;
    const name = words[2]?.value ?? '';
    this.roles.take(statement);
    if (head.startsWith('create role ')) this.created.add(name);
    // The mode ends with the session, at the next database.
    if (createdExtension(statement) === 'timescaledb')
      return [sql, END_OF_STATEMENT, Buffer.from('SET timescaledb.restoring = on;\n')];
    const createsDatabase = head.startsWith('create database ');
    if (NOT_FOR_NEW_SERVER.test(head) || (createsDatabase && OF_EVERY_SERVER.includes(name))) return [];
    const clause = createsDatabase ? 'tablespace' : head.startsWith('alter role ') ? 'password' : null;
    const first = words.findIndex(({ kind, value }, index) => index > 2 && kind === 'word' && value === clause);
    if (first < 0) return [sql, END_OF_STATEMENT];
    const from = words[first - 1]?.value === 'encrypted' ? words[first - 1] : words[first];
    const to = words[first + (words[first + 1]?.value === '=' ? 2 : 1)];
    return [sql.subarray(0, from?.start), sql.subarray(to?.end ?? sql.length), END_OF_STATEMENT];
  }
}
