/** Takes a database, or one of its tables, out of its scratch copy. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { CountedTable } from '../../../contract/prove.ts';
import { countTables, forPeople } from '../contents/count-tables.ts';
import { listSome } from '../contents/list-some.ts';
import type { SqlDialect } from '../contents/sql-dialects.ts';
import { askNewestRow } from './newest-row.ts';
import { isTable } from '../names/selection.ts';
import type { RestoreOrder, StagedDatabase } from './staged.ts';
import { type DatabaseExport, RestoreFailed, type RestoredDatabase } from '../core/restored.ts';

export interface ScratchCopy {
  dialect: SqlDialect;
  exported: DatabaseExport;
  databases: readonly Pick<RestoredDatabase, 'name' | 'query'>[];
  /** Writes the backup as it was made, where stock programs can load that. */
  writeOriginal: ((file: string) => Promise<void>) | null;
}

type Counted = ScratchCopy['databases'][number] & { tables: CountedTable[] };

/** @param asked a table @returns null if it has no such table */
export async function stageDatabase(
  copy: ScratchCopy,
  asked: string | null,
  order: RestoreOrder,
  folder: string,
): Promise<StagedDatabase | null> {
  const { dialect, exported, writeOriginal } = copy;
  const chosen = chooseDatabase(await countDatabases(copy, asked, order), order);
  if (chosen === undefined) {
    if (asked !== null) return null;
    throw new RestoreFailed('it has no table', 'empty');
  }
  const { name, tables, query } = chosen;
  const table = asked === null ? null : (tables[0]?.name ?? null);
  const isOriginal = writeOriginal !== null && table === null && !exported.isNamed && order.isTargetEmpty;
  const missing = table === null && !isOriginal ? await exported.findMissing?.(name) : null;
  if (missing != null)
    throw new EngineError('refused', `This laptop cannot carry all of the database over: it would lack ${missing}.`, {
      hint: 'Restore the backup into a folder, and load it with the commands that are printed then.',
    });
  const file = `${(table ?? 'database').replace(/^\.|[/\\]/gu, '_')}${dialect.client === undefined ? '.sqlite' : '.sql'}`;
  await (isOriginal ? writeOriginal(join(folder, file)) : exported.write(join(folder, file), name, table));
  const lines = async (sql: string | undefined): Promise<string[]> =>
    sql === undefined ? [] : (await query(sql)).split('\n').filter((line) => line !== '');
  const names = await lines(dialect.client?.names);
  return {
    file,
    isOriginal,
    database: exported.isNamed ? name : null,
    table,
    tables,
    names: names.filter((one) => table === null || isTable(one, table, name)),
    roles: isOriginal ? await lines(dialect.client?.roles?.list) : [],
    newest: await askNewestRow(query, order.step?.newest),
  };
}

/** @returns those that have what is asked for */
async function countDatabases(
  { dialect, exported, databases }: ScratchCopy,
  asked: string | null,
  { database }: RestoreOrder,
): Promise<Counted[]> {
  const wanted = databases.filter(({ name }) => database === undefined || !exported.isNamed || name === database);
  if (wanted.length === 0)
    throw new EngineError('not-found', `The backup has no database ${database ?? ''}.`, {
      hint: `Name one of these: ${listSome(databases.map(({ name }) => forPeople(name)))}.`,
    });
  const counted: Counted[] = [];
  for (const one of wanted) {
    const all: CountedTable[] = [];
    await countTables(dialect, one.query, 0, (table) => all.push(table));
    const tables = all.filter(({ name }) => asked === null || isTable(asked, name, one.name));
    if (tables.length > 0) counted.push({ ...one, tables: tables.toSorted((a, b) => b.rows - a.rows) });
  }
  return counted;
}

function chooseDatabase(all: readonly Counted[], { target }: RestoreOrder): Counted | undefined {
  if (all.length <= 1) return all[0];
  const same = all.find(({ name }) => target.kind === 'server' && name === target.address.database);
  if (same !== undefined) return same;
  throw new EngineError(
    'usage',
    `Several databases of the backup fit: ${listSome(all.map(({ name }) => forPeople(name)))}.`,
    {
      hint: 'Choose one with --database NAME.',
    },
  );
}
