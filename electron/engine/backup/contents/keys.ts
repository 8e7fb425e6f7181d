/**
 * What a store of keys holds: keys, counted by group. Its restored copy takes two queries in place of SQL.
 *
 *   groups        their names, as a list of JSON
 *   count GROUP   how many keys it has
 */
import { z } from 'zod';
import type { Units } from '../../../contract/prove.ts';
import { type Content, databaseContent } from './content.ts';
import { forPeople, type RestoredQuery } from './count-tables.ts';
import { QueryFailed } from '../core/restored.ts';

export type KeyCounts = ReadonlyMap<string, number>;

export function keyContent(units: Units): Content {
  const content = databaseContent(units, async ({ query }, onCounted) => {
    for (const name of z.array(z.string()).parse(JSON.parse(await query('groups'))))
      onCounted({ name, rows: Number(await query(`count ${name}`)), query: `count ${name}`, newest: null });
  });
  return { ...content, isLoose: true };
}

export function queryKeyCounts(counts: KeyCounts): RestoredQuery {
  return async (question) => {
    if (question.trim() === 'groups') return JSON.stringify([...counts.keys()]);
    const name = /^\s*count\s+(.+?)\s*$/su.exec(question)?.[1];
    if (name === undefined) throw new QueryFailed('a query of a store of keys is groups, or count with a group');
    return String(counts.get(name) ?? 0);
  };
}

/** So many prefixes are no longer an order, but data. */
const MOST_PREFIXES = 200;
const OTHER_KEYS = '(other keys)';

/** Counts the key under its first folder; under the second for Kubernetes, which has all below /registry. */
export function countByPrefix(counts: Map<string, number>, key: string): void {
  const prefix = forPeople(/^(?:\/registry\/|\/)?[^/\s]{1,80}\//u.exec(key)?.[0] ?? OTHER_KEYS);
  const group = counts.has(prefix) || counts.size < MOST_PREFIXES ? prefix : OTHER_KEYS;
  counts.set(group, (counts.get(group) ?? 0) + 1);
}
