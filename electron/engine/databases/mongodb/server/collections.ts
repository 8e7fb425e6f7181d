/** Counts the documents of a restored MongoDB. */
import { z } from 'zod';
import type { CountedTable } from '../../../../contract/restore-test.ts';
import { WRITTEN } from '../../../backups/contents/row-dates.ts';
import { type RestoredQuery, isScanned, toDisplayName } from '../../../backups/contents/count-tables.ts';
import { databaseContent } from '../../../backups/contents/content.ts';

/** Other date fields may hold appointments, which look recent regardless of the backup's age. */
const isWritingTime = (field: string): boolean =>
  /^\w+$/u.test(field) && (WRITTEN.test(field) || /^(?:_id|at|ts|timestamp)$/iu.test(field));

/** Lists the collections of a restored MongoDB with their document counts and latest timestamps. */
async function countCollections(query: RestoredQuery, onCounted: (table: CountedTable) => void): Promise<void> {
  const list = async (question: string): Promise<string[]> =>
    z.array(z.string()).parse(JSON.parse(await query(question)));
  for (const name of await list('collections')) {
    const word = /^[\w.-]+$/u.test(name) ? name : JSON.stringify(name);
    const fields = (await list(`dates ${word}`)).filter(isWritingTime);
    const named = fields.filter((field) => field !== '_id').filter(isScanned);
    let newest: CountedTable['newest'] = null;
    for (const column of named.length > 0 ? named : fields) {
      const question = `newest ${word} ${column}`;
      const at = await query(question);
      if (Date.parse(at) > (newest === null ? 0 : Date.parse(newest.at))) newest = { at, column, query: question };
    }
    onCounted({
      name: toDisplayName(name),
      rows: Number(await query(`count ${word}`)),
      query: `count ${word}`,
      newest,
    });
  }
}

export const MONGO_COLLECTIONS = databaseContent({ group: 'collection', item: 'document' }, ({ query }, onCounted) =>
  countCollections(query, onCounted),
);
