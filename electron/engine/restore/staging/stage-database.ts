/** Stages what cannot be streamed, such as one table or a physical backup, as a file for the target's client. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { Content } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { OpenBackupFile } from '../../backups/core/reading.ts';
import { drain, type OwnedDump } from '../../backups/formats/dump-pass.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import {
  type DatabaseExport,
  type RestoredContent,
  type RestoredDatabase,
  RestoreFailed,
} from '../../backups/core/restored.ts';
import type { Format } from '../../backups/formats/format.ts';
import { isTable } from '../../backups/names/selection.ts';
import { askLatestRow } from './latest-row.ts';
import type { BackupRestoreRequest, StagedDatabase } from './staged.ts';
import { pathOfInput } from '../../backups/core/backup-input.ts';

export interface DatabaseStaging {
  format: Format;
  copy: OpenBackupFile;
  order: BackupRestoreRequest;
  folder: string;
  context: BackupContext;
}

type Database = Pick<RestoredDatabase, 'name' | 'query'>;
type Counted = Database & { tables: CountedTable[] };

const DUMP = 'database.dump';
const UNCOUNTED = { kind: 'database', file: DUMP, database: null, table: null } as const;

/**
 * @param asked table name, if a single table is requested
 * @returns null if the table does not exist or this laptop cannot export the data
 */
export async function stageDatabase(staging: DatabaseStaging, asked: string | null): Promise<StagedDatabase | null> {
  const { format, copy, order, folder, context } = staging;
  if (order.target.kind === 'all-databases') return stageAllDatabases(staging);
  const { restored } = copy;
  const { dialect } = format.content;
  if (restored === null) return null;
  const { exported } = restored;
  if (dialect === undefined || exported === undefined) return null;
  const chosen = chooseDatabase(await countWanted(format.content, restored, asked, order));
  if (chosen === undefined) {
    if (asked !== null) return null;
    throw new RestoreFailed('the backup contains no tables', 'empty');
  }
  const { name, tables, query } = chosen;
  const table = asked === null ? null : (tables[0]?.name ?? null);
  const file = `${(table ?? 'database').replace(/^\.|[/\\]/gu, '_')}${dialect.client === undefined ? '.sqlite' : '.sql'}`;
  const missing = table === null ? await exported.findMissing?.(name) : null;
  if (missing != null)
    throw new EngineError(
      'refused',
      `This laptop cannot transfer the complete database: ${missing} would be missing.`,
      {
        hint: 'Restore the backup to a folder, then load it with the printed commands.',
      },
    );
  context.progress('exporting the data from the temporary database');
  const owned = table === null ? await exportWithOwners(staging, exported, name, join(folder, file)) : undefined;
  if (owned === undefined) await exported.write(join(folder, file), name, table);
  const names = dialect.client === undefined ? [] : (await query(dialect.client.names)).split('\n');
  return {
    kind: 'database',
    table,
    tables,
    file,
    owned,
    database: exported.isNamed ? name : null,
    names: names.filter((one) => one !== '' && (table === null || isTable(one, table, name))),
    foreignKeys: table === null ? undefined : await exported.listForeignKeys?.(name, table),
    newest: await askLatestRow(query, order.step?.newest),
  };
}

/** Returns undefined unless the backup has owners, and the target takes them. */
async function exportWithOwners(
  { order, context }: DatabaseStaging,
  exported: DatabaseExport,
  database: string,
  file: string,
): Promise<OwnedDump | undefined> {
  if (exported.writeWithOwners === undefined || order.target.kind !== 'server') return undefined;
  await exported.writeWithOwners(file, database);
  const owned = await FORMATS['postgres-plain'].transfer?.(file, context, async (open) => {
    const pass = await open({ kind: 'one', database });
    await drain(pass.data);
    return pass.findings().owned;
  });
  return owned !== undefined && order.takesOwners(owned) ? owned : undefined;
}

async function stageAllDatabases({ format, copy, order, folder, context }: DatabaseStaging): Promise<StagedDatabase> {
  const { input, restored } = copy;
  const owned =
    input === null
      ? null
      : await format.writeAllDatabases?.(await pathOfInput(input, context), join(folder, DUMP), context);
  if (owned == null) throw notOfAllDatabases();
  if (restored === null) return { ...UNCOUNTED, tables: [], names: [], owned };
  const databases = databasesOf(restored);
  const tables: CountedTable[] = [];
  for (const { name, query } of databases)
    tables.push(...(await countAll(format.content, query)).map((one) => (name === '' ? one : { ...one, part: name })));
  const { query } = databases.find(({ name }) => name === order.database) ?? restored;
  return { ...UNCOUNTED, tables, names: [], owned, newest: await askLatestRow(query, order.step?.newest) };
}

const databasesOf = ({ databases = [], exported, query }: RestoredContent): readonly Database[] =>
  databases.length > 0 ? databases : [{ name: exported?.database ?? '', query }];

/** Returns the tables, largest first. */
export async function countAll(content: Content, query: Database['query']): Promise<CountedTable[]> {
  const tables: CountedTable[] = [];
  await content.count({ query, files: undefined, madeMs: 0, now: 0 }, (table) => tables.push(table));
  return tables.toSorted((a, b) => b.rows - a.rows);
}

/** Returns the databases that contain the requested data. */
async function countWanted(
  content: Content,
  restored: RestoredContent,
  asked: string | null,
  { database, target }: BackupRestoreRequest,
): Promise<Counted[]> {
  const databases = databasesOf(restored);
  const isNamed = restored.exported?.isNamed === true;
  const wanted = databases.filter(({ name }) => database === undefined || !isNamed || name === database);
  if (wanted.length === 0)
    throw databaseNotFound(
      database ?? '',
      databases.map(({ name }) => name),
    );
  const counted: Counted[] = [];
  for (const one of wanted) {
    const all = await countAll(content, one.query);
    const tables = all.filter(({ name }) => asked === null || isTable(asked, name, one.name));
    if (tables.length === 0) continue;
    if (target.kind === 'server' && one.name === target.address.database) return [{ ...one, tables }];
    counted.push({ ...one, tables });
  }
  return counted;
}

function chooseDatabase(all: readonly Counted[]): Counted | undefined {
  if (all.length <= 1) return all[0];
  throw severalMatch(all.map(({ name }) => name));
}

export const severalMatch = (names: readonly string[]): EngineError =>
  new EngineError('usage', `Several databases in the backup match: ${listSome(names.map(toDisplayName))}.`, {
    hint: 'Select one with --database NAME.',
  });

export const databaseNotFound = (wanted: string, names: readonly string[]): EngineError =>
  new EngineError('not-found', `The database ${wanted} was not found in the backup.`, {
    hint: `Specify one of: ${listSome(names.map(toDisplayName))}.`,
  });

export const notOfAllDatabases = (): EngineError =>
  new EngineError(
    'refused',
    'This backup is not a dump that creates its own databases. Remove the field all_databases from the step.',
  );
