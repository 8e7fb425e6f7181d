/** A dump that keeps its owners and privileges is staged from the backup itself. The test restore only verifies it and counts its rows. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { CountedTable } from '../../../contract/prove.ts';
import { countTables } from '../contents/count-tables.ts';
import { POSTGRES } from '../contents/sql-dialects.ts';
import type { BackupContext } from '../core/context.ts';
import type { OpenCopy } from '../core/reading.ts';
import type { Format } from '../formats/format.ts';
import { askNewestRow } from './newest-row.ts';
import type { RestoreOrder, StagedDatabase } from './staged.ts';

const FILE = 'database.dump';

export async function stageOwnedDump(
  write: NonNullable<Format['writeWithOwners']>,
  { path, restored }: OpenCopy & { path: string },
  { order, context, folder }: { order: RestoreOrder; context: BackupContext; folder: string },
): Promise<StagedDatabase> {
  const { target, database = target.kind === 'server' ? target.address.database : '' } = order;
  const owned = await write(path, [database], join(folder, FILE), context);
  if (owned === null || (order.database !== undefined && (owned.database ?? database) !== database))
    throw new EngineError('usage', `The dump has no database ${database} with tables.`);
  const tables: CountedTable[] = [];
  const staged = {
    file: FILE,
    isOriginal: true,
    database: owned.database,
    table: null,
    tables,
    names: [],
    roles: [],
    owned,
  };
  if (restored === null) return staged;
  const { query } = restored.databases?.find(({ name }) => name === owned.database) ?? restored;
  await countTables(POSTGRES, query, 0, (table) => tables.push(table));
  return { ...staged, newest: await askNewestRow(query, order.step?.newest) };
}
