/** Tells an observer which table's rows are passing. */
import type { BackupObserver } from '../../core/context.ts';
import type { DumpItems } from './dump-item.ts';

const TABLE = /^COPY (?:public\.)?((?:"[^"]*"|[^\s"(])+)/iu;

export async function* reportTables(items: DumpItems, observer: BackupObserver | undefined): DumpItems {
  let table: string | undefined;
  for await (const group of items) {
    for (const item of group) {
      if (item.type === 'readers') item.readers = item.readers.map((reader) => reportTables(reader, observer));
      if (item.type !== 'copy' && item.type !== 'rows-end') continue;
      if (item.type === 'copy') table = TABLE.exec(item.sql.toString('utf8', 0, 300))?.[1];
      if (table !== undefined) observer?.loading?.(table, item.type === 'rows-end');
    }
    yield group;
  }
}
