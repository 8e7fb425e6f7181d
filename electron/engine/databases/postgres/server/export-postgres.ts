/** Exports a database or table from a temporary server as SQL that does not create or drop any other objects. */
import { appendFileSync, chmodSync, createReadStream, createWriteStream, mkdtempSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { FOREIGN_KEYS, parseForeignKey } from './foreign-keys.ts';
import { POSTGRES_CLIENT } from './postgres-client.ts';
import type { TempPostgres } from './temp-postgres.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { DatabaseExport } from '../../../backups/core/restored.ts';

/** These entries depend on other tables or functions, which a single-table export does not include. */
const LEADS_ELSEWHERE = /^\d+; \d+ \d+ (?:FK CONSTRAINT|(?:COMMENT \S+ )?TRIGGER|PUBLICATION TABLE) /u;

/** @param into file that receives stdout, because a containerised program cannot open it directly */
type Runner = (argv: string[], into?: string) => Promise<string>;

interface TableExport {
  /** A temporary folder that the server cannot access. */
  folder: string;
  scratch: TempPostgres;
  database: string;
  dump: string[];
  run: Runner;
}

interface ExportedServer extends Pick<DatabaseExport, 'database' | 'isNamed' | 'findMissing'> {
  hasOwners?: boolean;
}

export function exportPostgres(
  scratch: TempPostgres,
  context: BackupContext,
  { hasOwners = false, ...about }: ExportedServer,
): DatabaseExport {
  async function writeWithOwners(file: string, database: string): Promise<void> {
    const run = createRunner(scratch, database, dirname(file), context);
    await run(dumpCommand({ keepsOwners: true }), file);
  }
  return {
    ...about,
    ...(hasOwners && { writeWithOwners }),
    async listForeignKeys(database, table) {
      const rows = await scratch.query(`${withPartitions(table)} ${FOREIGN_KEYS}`, database);
      return rows === '' ? [] : rows.split('\n').map(parseForeignKey);
    },
    async write(file, database, table) {
      const run = createRunner(scratch, database, dirname(file), context);
      const dump = dumpCommand({ keepsOwners: false });
      if (table === null) await run(dump, file);
      else
        await removeAfter(mkdtempSync(join(dirname(file), 'export-')), (folder) =>
          writeTable(table, file, { folder, scratch, database, dump, run }),
        );
    },
  };
}

/** The database's name is in the environment, where it cannot be read as a connection string. */
const dumpCommand = (options: { keepsOwners: boolean }): string[] =>
  POSTGRES_CLIENT.dump('', null, options).slice(0, -1);

function createRunner(scratch: TempPostgres, database: string, cwd: string, context: BackupContext): Runner {
  const env = { PGHOST: scratch.host, PGPORT: String(scratch.port), PGUSER: scratch.user, PGDATABASE: database };
  return async (argv, into) => {
    const command = scratch.clientCommand(argv, env);
    const piped = into === undefined ? {} : { before: [command.argv], argv: ['dd', 'bs=65536', `of=${into}`] };
    const outcome = await runProgram(context, { ...command, ...piped, cwd });
    if (outcome.ok) return outcome.stdout.text;
    throw new InconclusiveError('not-exported', `${argv[0] ?? ''} failed on this laptop: ${lastErrorLine(outcome)}.`);
  };
}

async function writeTable(
  table: string,
  file: string,
  { folder, scratch, database, dump, run }: TableExport,
): Promise<void> {
  const rows = async (select: string): Promise<string[]> =>
    (await scratch.query(`${withPartitions(table)} ${select}`, database)).split('\n').filter((row) => row !== '');
  const tables = await rows(
    "SELECT format('--table=%I.%I', nspname, relname) FROM tree JOIN pg_class c USING (oid) JOIN pg_namespace n ON n.oid = relnamespace",
  );
  if (tables.length === 0) throw new InconclusiveError('not-exported', `pg_dump cannot find the table ${table}.`);
  if (tables.some((option) => option.startsWith('--table=_timescaledb_')))
    throw new InconclusiveError(
      'not-exported',
      `${table} is a TimescaleDB hypertable, which pg_dump cannot export on its own. Restore the whole database.`,
    );
  const archive = join(scratch.makeFolder(basename(folder)), 'dump');
  const list = join(scratch.clientFolder, basename(folder));
  const text = join(folder, 'text');
  await run([...dump, ...tables, '--format=custom', '--compress=0', `--file=${archive}`]);
  const entries = (await run(['pg_restore', '--list', archive])).split('\n');
  writeFileSync(list, entries.filter((entry) => !LEADS_ELSEWHERE.test(entry)).join('\n'));
  chmodSync(list, 0o644); // In a container, the client runs as the server's account.
  await run(['pg_restore', ...dump.slice(1), `--use-list=${list}`, '--file=-', archive], text);
  writeFileSync(file, "SET client_encoding = 'UTF8';\n", { mode: 0o600 });
  for (const statement of [...(await rows(SCHEMAS)), ...(await rows(ENUMS))]) appendFileSync(file, `${statement}\n`);
  await pipeline(createReadStream(text), createWriteStream(file, { flags: 'a' }));
}

/** @param table name as listed in the test result */
const withPartitions = (table: string): string => `WITH RECURSIVE tree AS (
    SELECT oid FROM pg_class WHERE relkind IN ('r', 'p') AND replace(oid::regclass::text, '"', '') = E'${table.replace(/['\\]/gu, '$&$&')}'
    UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid),
  enums AS (SELECT DISTINCT t.oid, t.typname, t.typnamespace FROM tree JOIN pg_attribute ON attrelid = tree.oid
    JOIN pg_type t ON atttypid IN (t.oid, t.typarray) WHERE t.typtype = 'e')`;

/** pg_dump omits the table's schema and column types. The target may already have them. */
const SCHEMAS = `SELECT format('DO %L;', format('BEGIN IF to_regnamespace(%L) IS NULL THEN CREATE SCHEMA %I; END IF; END', quote_ident(nspname), nspname))
  FROM pg_namespace WHERE oid IN (SELECT relnamespace FROM tree JOIN pg_class USING (oid) UNION SELECT typnamespace FROM enums)`;
const ENUMS = `SELECT format('DO %L;', format('BEGIN CREATE TYPE %s.%I AS ENUM (%s); EXCEPTION WHEN duplicate_object THEN NULL; END',
  typnamespace::regnamespace, typname,
  (SELECT string_agg(quote_literal(enumlabel), ', ' ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = enums.oid))) FROM enums`;
