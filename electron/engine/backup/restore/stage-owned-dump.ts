/** A dump that keeps its owners and rights is staged from the backup itself. The scratch copy only proves it and counts its rows. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { CountedTable } from '../../../contract/prove.ts';
import type { BackupObserver, BackupContext } from '../core/context.ts';
import { countTables } from '../contents/count-tables.ts';
import { POSTGRES } from '../contents/sql-dialects.ts';
import type { Format } from '../formats/format.ts';
import { askNewestRow } from './newest-row.ts';
import type { RestoreOrder, StagedDatabase } from './staged.ts';
import type { RestoredDatabase } from '../core/restored.ts';

const FILE = 'database.dump';

interface Staging {
  order: RestoreOrder;
  context: BackupContext;
  folder: string;
  /** @returns the record that was kept, so that the counts can be added */
  keep(staged: StagedDatabase): StagedDatabase;
  refuse(error: EngineError): void;
}

export function ownedDumpObserver(write: NonNullable<Format['writeWithOwners']>, staging: Staging): BackupObserver {
  const { order, context, folder } = staging;
  const { target, database = target.kind === 'server' ? target.address.database : '' } = order;
  let staged: StagedDatabase | null = null;
  let databases: readonly RestoredDatabase[] = [];
  return {
    async inspected(path) {
      const owned = await write(path, [database], join(folder, FILE), context);
      if (owned === null || (order.database !== undefined && (owned.database ?? database) !== database))
        return staging.refuse(new EngineError('usage', `The dump has no database ${database} with tables.`));
      const whole = { table: null, tables: [], names: [], roles: [] };
      staged = staging.keep({ ...whole, file: FILE, isOriginal: true, database: owned.database, owned });
    },
    chooseDatabase(all) {
      databases = all;
      return (all.find(({ name }) => name === staged?.database) ?? all[0])?.name;
    },
    async restored(_, ofChosen) {
      if (staged === null) return;
      const { query = ofChosen } = databases.find(({ name }) => name === staged?.database) ?? {};
      const tables: CountedTable[] = [];
      await countTables(POSTGRES, query, 0, (table) => tables.push(table));
      Object.assign(staged, { tables, newest: await askNewestRow(query, order.step?.newest) });
    },
  };
}
