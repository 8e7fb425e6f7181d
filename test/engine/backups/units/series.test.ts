import { expect, it } from 'vitest';
import { backupName, distinctPattern, seriesPattern } from '../../../../electron/engine/backups/names/series.ts';

it.each([
  ['db1-20261001.dump', 'db1-*.dump', 'db1'],
  ['db_10_2026-10-01.dump', 'db_10_*.dump', 'db_10'],
  ['site_10_20261001.sql', 'site_10_*.sql', 'site_10'],
  ['shop_2026-10-01_03h00m.Thursday.sql.gz', 'shop_*.sql.gz', 'shop'],
  ['shop/2026-10-01T02:00:00+01:00.sql', 'shop/*.sql', 'shop'],
  ['2026/10/01/shop.sql', '*/*/*/shop.sql', 'shop'],
  ['dump_01-10-2026_03_00_00.sql', 'dump_*.sql', 'dump'],
  ['shop-202610010300.sql', 'shop-*.sql', 'shop'],
  ['shop.sql.2.gz', 'shop.sql.*.gz', 'shop'],
  ['shard-002.sql', 'shard-002.sql', 'shard-002'],
  ['tenant-100101.sql', 'tenant-100101.sql', 'tenant-100101'],
])('%s belongs to the series %s', (name, pattern, backup) => {
  expect([seriesPattern(name), backupName(name)]).toEqual([pattern, backup]);
});

it('a pattern leaves out the other backups of the folder', () => {
  expect(distinctPattern('a-20261001.sql', ['b-20261001.sql'])).toBe('a-*.sql');
  expect(distinctPattern('a-20261001.sql', ['a-20261001-globals.sql'])).toBe(`a-${'[0-9]'.repeat(8)}.sql`);
});
