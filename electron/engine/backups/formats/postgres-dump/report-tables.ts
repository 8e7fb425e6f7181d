/** Reports which table is being loaded. */
import type { DumpItems } from './dump-item.ts';
import { toDisplayName } from '../../contents/count-tables.ts';
import type { ProgressTracker } from '../../core/track-progress.ts';

const TABLE = /^COPY (?:public\.)?((?:"[^"]*"|[^\s"(])+)/iu;

export async function* reportTables(items: DumpItems, tracker: ProgressTracker | undefined): DumpItems {
  let table: string | undefined;
  for await (const group of items) {
    for (const item of group) {
      if (item.type === 'readers') item.readers = item.readers.map((reader) => reportTables(reader, tracker));
      if (item.type !== 'copy' && item.type !== 'rows-end') continue;
      if (item.type === 'copy') table = TABLE.exec(item.sql.toString('utf8', 0, 300))?.[1];
      if (table !== undefined) tracker?.table(toDisplayName(table), item.type === 'rows-end');
    }
    yield group;
  }
}
