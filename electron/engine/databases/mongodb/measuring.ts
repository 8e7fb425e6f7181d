/** Measures a MongoDB server. An ObjectId starts with its creation time, which dates documents and collections. */
import { z } from 'zod';
import { scriptFile } from '../../base/shell/script-file.ts';
import {
  accountsIn,
  endOfSecond,
  jsonLines,
  linesOf,
  marksOf,
  MaybeNumber,
  settingsIn,
  sharesByTime,
  unlessTooMany,
} from '../core/evidence.ts';
import {
  type DatabaseContent,
  exactly,
  type MeasuredObject,
  type MeasuredTable,
  type RowCount,
} from '../../backups/core/measured-content.ts';
import { datesOfValues } from '../../backups/contents/row-dates.ts';
import type { KeyedDigest, ServerMeasurement, ServerMeasuring } from '../measuring.ts';
import { READ_SESSION } from './connect.ts';

const Collection = z.object({
  name: z.string(),
  indexes: z.array(z.string()).default([]),
  expires: z.boolean().default(false),
  rows: MaybeNumber,
  is_cut: z.boolean().default(false),
  estimate: MaybeNumber,
  hashes: z.array(z.number()).default([]),
  dates: z.object({ column: z.string(), seconds: z.array(z.number()) }).optional(),
  deciles: z.array(MaybeNumber).default([]),
});
type Collection = z.infer<typeof Collection>;
const Database = z.object({ database: z.string(), views: z.array(z.string()), collections: z.array(Collection) });
const End = z.object({ now: z.number() });

/** After a crash, the server's own count lacks the changes since its last checkpoint. */
const COUNT_ERROR = 0.05;

function countDocuments({ rows, is_cut: isCut, estimate = 0 }: Collection): RowCount | null {
  if (rows === undefined) return null;
  if (!isCut) return exactly(rows);
  if (estimate < rows) return { estimate: rows, min: rows, max: null };
  const margin = Math.ceil(estimate * COUNT_ERROR);
  return { estimate, min: Math.max(rows, estimate - margin), max: estimate + margin };
}

function describeContent(
  { views, collections }: z.infer<typeof Database>,
  now: number,
  digest: KeyedDigest,
): DatabaseContent {
  const uses = Map.groupBy(
    collections.flatMap(({ hashes }) => hashes),
    (hash) => hash,
  );
  const tables = collections.map((collection): MeasuredTable => {
    // A migration that copies documents keeps their ids, which then say nothing about the age of the copy.
    const mayBeCopy = collection.hashes.some((hash) => uses.get(hash)?.length !== 1);
    const deciles = mayBeCopy ? [] : collection.deciles.map((seconds) => seconds && endOfSecond(seconds));
    return {
      name: collection.name.replace(/\p{Cc}/gu, ' '),
      rows: countDocuments(collection),
      created_by: deciles[0],
      lifetime: collection.expires ? 'expiring' : undefined,
      existed: sharesByTime(deciles, collection.is_cut),
      dates: collection.dates && datesOfValues(collection.dates.column, collection.dates.seconds, now / 1000),
      marks: marksOf(collection.hashes, digest),
    };
  });
  const objects = views.map((name): MeasuredObject => ({ kind: 'view', name }));
  for (const { name: table, indexes } of collections) {
    for (const index of indexes) objects.push({ kind: 'index', name: `${table}.${index}`, table });
  }
  return { tables, objects: unlessTooMany(objects) };
}

function parse(output: string, digest: KeyedDigest): ServerMeasurement | null {
  const lines = jsonLines(output);
  const [end] = linesOf(lines.slice(-1), End);
  if (end === undefined) return null;
  const databases = new Map(
    linesOf(lines, Database).map((line) => [line.database, describeContent(line, end.now, digest)]),
  );
  return { at: end.now, databases, accounts: accountsIn(lines), settings: settingsIn(lines, digest) };
}

export const MONGODB_MEASURING: ServerMeasuring = {
  kind: 'server',
  searchScript: [READ_SESSION, scriptFile(new URL('./search.sh', import.meta.url))].join('\n'),
  units: { group: 'collection', item: 'document' },
  script: [READ_SESSION, scriptFile(new URL('./measure.sh', import.meta.url))].join('\n'),
  parse,
  isRestored: () => true,
};
