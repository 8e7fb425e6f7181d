/** Connects the database engines with the readers of their backups. */
import type { DatabaseId } from '../../../contract/databases.ts';
import { engineOf, engineOfFormat } from '../../databases/registry.ts';
import type { Content } from '../../backups/contents/content.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { FORMATS } from './registry.ts';

/** Returns the content that the engine's targets take. */
export const databaseContentOf = (id: DatabaseId): Content => FORMATS[engineOf(id).formats[0]].content;

/** Returns the tables of each database in a dump of an engine without SQL. The key is null if the name is unknown. */
export async function listWithoutSql({
  engine: format,
  restored,
  counts,
}: OpenedContent): Promise<Map<string | null, string[]>> {
  const engine = engineOfFormat(format);
  if (engine === undefined || engine.sql !== undefined) return new Map();
  const names = restored === null ? (counts?.tables ?? []).map(({ name }) => name) : [];
  if (restored !== null)
    await FORMATS[format].content.count({ query: restored.query, files: undefined, madeMs: 0, now: 0 }, ({ name }) =>
      names.push(name),
    );
  const split = names.flatMap((name) => engine.splitTableName?.(name) ?? []);
  if (split.length === 0) return new Map([[null, names]]);
  const groups = Map.groupBy(split, ({ database }) => database);
  return new Map([...groups].map(([database, own]) => [database, own.map(({ table }) => table)]));
}
