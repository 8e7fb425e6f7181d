import { expect, it } from 'vitest';
import { matchDatabase } from '../../../../electron/engine/comparison/databases/match-dump.ts';

it('matches a dump by its tables, but not the dump of a staging database', () => {
  const tables = ['orders', 'users', 'items', 'carts', 'added_yesterday'];
  const isMatch = (name: string | null, held: string[], live: string[] | null = tables) =>
    matchDatabase({ name, tables: held }, 'shop', live)?.isMatch;
  expect(isMatch(null, tables.slice(0, 4))).toBe(true);
  expect(isMatch('shop_staging', tables)).toBe(false);
  // The comparison reports the tables that it lacks.
  expect(isMatch('shop', tables.slice(0, 3))).toBe(true);
  expect(isMatch(null, [...tables.slice(0, 4), 'pages'])).toBe(false);
  expect(isMatch('shop', ['users', 'pages'])).toBeUndefined();
  expect([isMatch('shop', tables, null), isMatch(null, tables, null)]).toEqual([true, false]);
});
