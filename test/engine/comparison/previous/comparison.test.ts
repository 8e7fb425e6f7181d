/** Tests which differences between two backups are flagged, and which are normal over a month. */
import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { compareBackupCounts } from '../../../../electron/engine/comparison/previous/compare-counts.ts';
import type { Counts } from '../../../../electron/engine/comparison/previous/counts.ts';
import { looksLikeNoise } from '../../../../electron/engine/backups/core/looks-like-noise.ts';
import { measureFiles } from '../../../../electron/engine/comparison/previous/measure-files.ts';

const changes = (before: Counts, now: Counts): string[] =>
  compareBackupCounts(
    { name: 'a', madeMs: 0, size: 1, counts: before },
    { name: 'b', madeMs: 1, size: 1, counts: now },
  ).changes.map(({ kind }) => kind);

function database(rows: Record<string, number>, isLoose = false, name = ''): Counts {
  const tables = Object.entries(rows).map(([table, count]) => ({ database: '', name: table, rows: count }));
  return { name, parts: [], database: { units: { group: 'table', item: 'row' }, isLoose, tables } };
}

/** @param folders number of files in each folder */
async function archive(folders: Record<string, number>, parts: Counts[] = []): Promise<Counts> {
  const list = Object.entries(folders)
    .flatMap(([folder, count]) =>
      Array.from({ length: count }, (_, n) => ({ name: `${folder}/${n}.txt`, size: 9, mtimeMs: 0 })),
    )
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const listOnlyStandIn = {
    list,
    links: () => new Map(),
    folders: () => [],
    outline: () => ({ folders: new Map(), links: [] }),
    head: () => null,
    sample: () => [],
    onDisk: async () => '',
  };
  return { name: '', parts, files: await measureFiles(listOnlyStandIn, [], Buffer.alloc(32)) };
}

describe('a month of normal nightly backups', () => {
  const wave = (night: number, most: number): number => (night * 7919) % most;
  const tablesOf = (night: number): Counts =>
    database({
      orders: 5000 + 40 * night - wave(night, 90),
      coupons: wave(night, 3),
      django_session: wave(night, 900),
      cache_entries: wave(night, 5000),
      PasswordResetTokens: wave(night, 40),
      failed_jobs: wave(night, 70),
      audit_log: night % 7 === 0 ? 0 : 9000,
      [`events_2026_${String(1 + Math.floor(night / 10)).padStart(2, '0')}`]: 800,
      [`events_y2026m0${2 + Math.floor(night / 10)}`]: 800,
    });
  const filesOf = (night: number): Promise<Counts> =>
    archive({
      [`job-${night}x/uploads`]: 300 + night - wave(night, 20),
      [`job-${night}x/var/cache`]: wave(night, 700),
      [`job-${night}x/logs`]: wave(night, 30),
      [`job-${night}x/exports/2026-11-${String(night).padStart(2, '0')}`]: 40,
      ...Object.fromEntries(Array.from({ length: 60 }, (_, n) => [`job-${night}x/homes/u${n + night}`, 12])),
    });

  it('raises no warning', async () => {
    for (let night = 1; night < 30; night += 1) {
      expect(changes(tablesOf(night), tablesOf(night + 1))).toEqual([]);
      expect(changes(await filesOf(night), await filesOf(night + 1))).toEqual([]);
    }
  });
});

describe('a change', () => {
  it.each([
    [{ blog: 400 }, { blog: 290 }, ['fewer']],
    [{ blog: 400 }, { blog: 310 }, []],
    [{ admins: 3 }, { admins: 0 }, ['fewer']],
    [{ job_applications: 50, a: 1 }, { a: 1 }, ['gone']],
    [{ unused: 0, a: 1 }, { a: 1 }, []],
  ])('of tables from %j to %j is %j', (before, now, kinds) => {
    expect(changes(database(before), database(now))).toEqual(kinds);
  });

  it('in a key-value store is reported only if nearly all keys are lost', () => {
    expect([400, 50].map((left) => changes(database({ db0: 1000 }, true), database({ db0: left }, true)))).toEqual([
      [],
      ['fewer'],
    ]);
  });

  it('is detected if the remaining folder becomes the archive root', async () => {
    const before = await archive({ 'site/uploads': 50, 'site/themes': 4 });
    expect(changes(before, await archive({ 'site/uploads': 50 }))).toEqual(['gone']);
    expect(changes(await archive({ 'site/uploads': 50 }), before)).toEqual([]);
  });

  it('is not reported for an unopened part, or for one of many repositories', async () => {
    const repositories = Array.from({ length: 9 }, (_, n) => database({ all: 5 }, true, `repos/${n}.git`));
    const before = await archive({ a: 1, b: 1 }, [database({ users: 90 }, false, 'db.sql'), ...repositories]);
    const closed = { name: 'db.sql', parts: [] };
    expect(changes(before, await archive({ a: 1, b: 1 }, [closed, ...repositories.slice(1)]))).toEqual([]);
    expect(changes(before, await archive({ a: 1, b: 1 }, [closed, ...repositories.slice(6)]))).toHaveLength(6);
  });
});

it('treats random bytes without an image or archive signature as noise', async () => {
  const heads = [
    randomBytes(1024),
    gzipSync(randomBytes(2000)).subarray(0, 1024),
    Buffer.from(randomBytes(768).toString('base64')),
  ];
  heads[0]?.write('Salted__');
  expect(await Promise.all(heads.map(looksLikeNoise))).toEqual([true, false, false]);
});

it('lists the tables that it does not compare, and compares the total', () => {
  const copy = (jobs: number, users: number) => ({ name: 'a', madeMs: 0, size: 1, counts: database({ jobs, users }) });
  expect(compareBackupCounts(copy(5000, 3), copy(0, 3)).changes).toMatchObject([{ kind: 'fewer' }]);
  expect(compareBackupCounts(copy(5000, 900), copy(0, 900))).toMatchObject({
    changes: [],
    left_out: [{ name: 'jobs', before: 5000, now: 0 }],
  });
});
