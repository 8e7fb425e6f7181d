/**
 * Query language for a restored MongoDB, used instead of SQL. NAME is DATABASE.COLLECTION. Arguments that contain
 * spaces must be double-quoted.
 *
 *   collections                  collection names as JSON
 *   count NAME [FILTER]          number of documents
 *   dates NAME                   fields that contain a date
 *   newest NAME FIELD [FILTER]   latest date that is not in the future
 *   values NAME FIELD [FILTER]   one row per document
 */
import { EJSON } from 'bson';
import { z } from 'zod';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import type { MongoCommand } from './mongo-command.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';

const WORD = String.raw`("(?:[^"\\]|\\.)*"|[^\s"{]+)`;
const QUESTION = new RegExp(String.raw`^(count|dates|newest|values)\s+${WORD}(?:\s+${WORD})?\s*(\{.*)?$`, 'su');
const SERVER_DATABASES = ['admin', 'config', 'local'];
const ALL = { batchSize: 1_000_000 };
const Cursor = z.object({
  cursor: z.object({ id: z.unknown(), firstBatch: z.array(z.record(z.string(), z.unknown())) }),
});
const Named = z.array(z.object({ name: z.string() }));

export async function queryMongo(command: MongoCommand, question: string): Promise<string> {
  if (question.trim() === 'collections') return JSON.stringify(await listAllCollections(command));
  const { verb, name, field, filter } = parseQuestion(question);
  const [database = '', ...rest] = name.split('.');
  const collection = rest.join('.');
  // MongoDB returns the same result for a missing collection as for an empty one.
  if ((await listCollections(command, database, { name: collection })).length === 0)
    throw new QueryFailed(`the collection ${name} was not found in the dump`);
  const pipeline = [{ $match: filter }, ...stagesOf(verb, field)];
  const values = documentsOf(await command(database, { aggregate: collection, pipeline, cursor: ALL })).map(
    ({ value }) => value,
  );
  if (verb === 'dates') return JSON.stringify(values);
  if (verb === 'values') return values.map(formatValue).join('\n');
  return formatValue(values[0] ?? (verb === 'count' ? 0 : null));
}

function parseQuestion(question: string): { verb: string; name: string; field: string; filter: unknown } {
  const [, verb = '', name = '', field = '', json = '{}'] = QUESTION.exec(question.trim()) ?? [];
  const filter = attempt((): unknown => EJSON.parse(json, { relaxed: false }));
  if (!name.includes('.') || filter === null || ['newest', 'values'].includes(verb) === (field === ''))
    throw new InconclusiveError(
      'unsupported',
      `"${question}" is not a valid query for a MongoDB dump. Use "count DATABASE.COLLECTION", or "newest" or "values" followed by DATABASE.COLLECTION and a field. You can append a JSON filter.`,
    );
  const unquote = (word: string): string => z.string().safeParse(parseJson(word)).data ?? word;
  return { verb, name: unquote(name), field: unquote(field), filter };
}

function stagesOf(verb: string, field: string): object[] {
  if (verb === 'count') return [{ $count: 'value' }];
  if (verb === 'values') return [{ $project: { value: `$${field}` } }];
  if (verb === 'newest')
    return [
      { $project: { at: { $convert: { input: `$${field}`, to: 'date', onError: null } } } },
      { $match: { $expr: { $lte: ['$at', '$$NOW'] } } },
      { $group: { _id: null, value: { $max: '$at' } } },
    ];
  return [
    { $limit: 1_000 },
    { $project: { field: { $objectToArray: '$$ROOT' } } },
    { $unwind: '$field' },
    // An ObjectId starts with its creation time.
    { $match: { $or: [{ 'field.v': { $type: 'date' } }, { 'field.k': '_id', 'field.v': { $type: 'objectId' } }] } },
    { $group: { _id: '$field.k', value: { $first: '$field.k' } } },
    { $sort: { value: 1 } },
  ];
}

async function listAllCollections(command: MongoCommand): Promise<string[]> {
  const { databases } = z
    .object({ databases: Named })
    .parse(await command('admin', { listDatabases: 1, nameOnly: true }));
  const names: string[] = [];
  for (const { name: database } of databases.filter(({ name }) => !SERVER_DATABASES.includes(name)))
    for (const name of await listCollections(command, database, { type: { $ne: 'view' } }))
      if (!name.startsWith('system.')) names.push(`${database}.${name}`);
  return names.toSorted();
}

async function listCollections(command: MongoCommand, database: string, filter: object): Promise<string[]> {
  const answer = await command(database, { listCollections: 1, nameOnly: true, filter, cursor: ALL });
  return Named.parse(documentsOf(answer)).map(({ name }) => name);
}

function documentsOf(answer: unknown): Record<string, unknown>[] {
  const { id, firstBatch } = Cursor.parse(answer).cursor;
  if (id !== 0) throw new QueryFailed('the query result is too large (over 16 MiB)');
  return firstBatch;
}

function formatValue(value: unknown): string {
  if (value == null) return '\\N';
  if (value instanceof Date) return value.toISOString();
  return typeof value === 'string' ? value : EJSON.stringify(value);
}
