/**
 * Content type for key-value stores, with keys counted by group. It supports two queries instead of SQL:
 *
 *   groups        group names as a JSON array
 *   count GROUP   number of keys in the group
 */
import { z } from 'zod';
import type { Units } from '../../../contract/restore-test.ts';
import { type Content, databaseContent } from './content.ts';
import { toDisplayName, type RestoredQuery } from './count-tables.ts';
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
    if (name === undefined)
      throw new QueryFailed('a key-value store supports only the queries "groups" and "count GROUP"');
    return String(counts.get(name) ?? 0);
  };
}

/** Above this count, prefixes are data rather than structure. */
const MAX_PREFIXES = 200;
const OTHER_KEYS = '(other keys)';

/**
 * Counts the key under its first path segment. Kubernetes keeps everything under /registry, so its keys use the second.
 */
export function countByPrefix(counts: Map<string, number>, key: string): void {
  countInGroup(counts, /^(?:\/registry\/|\/)?[^/\s]{1,80}\//u.exec(key)?.[0]);
}

export function countInGroup(counts: Map<string, number>, name = OTHER_KEYS): void {
  const prefix = toDisplayName(name);
  const group = counts.has(prefix) || counts.size < MAX_PREFIXES ? prefix : OTHER_KEYS;
  counts.set(group, (counts.get(group) ?? 0) + 1);
}
