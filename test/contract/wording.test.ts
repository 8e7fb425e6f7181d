import { expect, it } from 'vitest';
import { joinWithAnd } from '../../electron/contract/wording.ts';

it.each([
  [[], ''],
  [['db'], 'db'],
  [['db', 'web'], 'db and web'],
  [['db', 'web', 'cache', 'mail'], 'db, web, cache and mail'],
])('joins %j as “%s”', (names, joined) => {
  expect(joinWithAnd(names)).toBe(joined);
});
