import { expect, it } from 'vitest';
import { matchDatabase, matchFolder } from '../../../../electron/engine/snapshots/inventory/match-data.ts';

const MADE_MS = 1_000;
const VOLUME = '/var/lib/docker/volumes/shop_uploads/_data';
const filesOf = (sizes: Record<string, number>, above = '', mtimeMs = 0) =>
  Object.entries(sizes).map(([name, size]) => ({ name: above + name, size, mtimeMs }));
const UPLOADS = { '2026/invoice.pdf': 4_000, '2026/logo.png': 900, 'index.html': 12 };
const production = { files: [...filesOf(UPLOADS), ...filesOf({ 'today.pdf': 7 }, '', 2_000)], isComplete: true };
const match = (files: ReturnType<typeof filesOf>, sample: typeof production | null = production) =>
  matchFolder({ files, madeMs: MADE_MS }, VOLUME, sample);

it.each(['', 'backup/uploads/', 'mnt/docker/volumes/shop_uploads/_data/'])('finds a volume under "%s"', (above) => {
  const beside = above === '' ? [] : filesOf({ 'db.sql': 5, 'other/index.html': 12 });
  expect(match([...beside, ...filesOf(UPLOADS, above)])).toEqual({
    folder: above.slice(0, -1),
    isMatch: true,
    evidence: 'has 3 of 4 files; the rest were written since',
  });
});

it('never matches on a name, a shared boilerplate file or a part of the files', () => {
  expect(match(filesOf({ 'a.txt': 1 }, 'uploads/'))).toBeNull();
  expect(match(filesOf({ 'index.html': 12, 'a.txt': 1 }))?.isMatch).toBe(false);
  expect(match(filesOf({ 'index.html': 12 }, `${VOLUME.slice(1)}/`))?.isMatch).toBe(false);
  expect(match(filesOf({ '2026/invoice.pdf': 0, '2026/logo.png': 0, 'index.html': 0 }))?.isMatch).toBe(false);
  const lonely = { files: filesOf({ 'index.html': 12 }), isComplete: true };
  expect(match(filesOf(UPLOADS), lonely)?.isMatch).toBe(false);
});

it('needs the full path if production was not listed', () => {
  expect(match(filesOf(UPLOADS, `${VOLUME.slice(1)}/`), null)).toMatchObject({
    isMatch: true,
    folder: VOLUME.slice(1),
  });
  expect(match(filesOf(UPLOADS, 'uploads/'), null)?.isMatch).toBe(false);
});

it('matches neither a folder of the same name nor a nested copy', () => {
  const other = { files: filesOf({ 'app.ini': 5 }, 'wiki/data/'), madeMs: MADE_MS };
  expect(matchFolder(other, '/data', null)?.isMatch).toBe(false);
  expect(matchFolder(other, '/data', { files: filesOf({ 'shop.db': 9 }, '', 2_000), isComplete: true })).toBeNull();
  const files = [...filesOf({ 'index.html': 1 }, 'old/srv/media/'), ...filesOf(UPLOADS, 'srv/media/')];
  expect(matchFolder({ files, madeMs: MADE_MS }, '/srv/media', production)).toMatchObject({
    folder: 'srv/media',
    isMatch: true,
  });
});

it('matches a dump by its tables, but not the dump of a staging database', () => {
  const tables = ['orders', 'users', 'items', 'carts', 'added_yesterday'];
  const isMatch = (name: string | null, held: string[], live: string[] | null = tables) =>
    matchDatabase({ name, tables: held }, 'shop', live)?.isMatch;
  expect(isMatch(null, tables.slice(0, 4))).toBe(true);
  expect(isMatch('shop_staging', tables)).toBe(false);
  expect(isMatch('shop', tables.slice(0, 3))).toBe(false);
  expect(isMatch('shop', ['users', 'pages'])).toBeUndefined();
  expect([isMatch('shop', tables, null), isMatch(null, tables, null)]).toEqual([true, false]);
});
