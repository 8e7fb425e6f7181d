/** What a database host gets through the relay, and when its replay counts as the restore point. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { specFor } from '../../../../electron/engine/backups/core/spec.ts';
import { FolderOpener } from '../../../../electron/engine/backups/sources/folder-opener.ts';
import {
  findCaseOfBackup,
  findCaseOfStep,
} from '../../../../electron/engine/databases/postgres/host-restore/dump-cases.ts';
import {
  REPLACE_FILES,
  withCommonPart,
} from '../../../../electron/engine/databases/postgres/host-restore/host-commands.ts';
import { packFolders } from '../../../../electron/engine/databases/postgres/host-restore/relay-files.ts';
import {
  placeBaseBackup,
  placePgBackRest,
  placeWal,
} from '../../../../electron/engine/databases/postgres/host-restore/relayed-files.ts';
import { judgeReplay } from '../../../../electron/engine/databases/postgres/host-restore/restore-data-directory.ts';
import { makeBench } from '../../../support/probe.ts';
import { snappyStandIn } from '../../../support/snappy.ts';

const bench = makeBench();
afterAll(() => bench.remove());
const segment = (number: number): string => `0000000100000000${String(number).padStart(8, '0')}`;

describe('the relay', () => {
  it('sends a pgBackRest backup with those that it builds on, and nothing of another stanza', () => {
    const full = '20260301-010000F';
    const later = ['02-010000I', '03-010000D', '04-010000I', '05-010000I', '06-010000I'].map(
      (end) => `${full}_202603${end}`,
    );
    const labels = ['20260201-010000F', full, ...later];
    const place = placePgBackRest({ stanza: 'main', label: later[3] ?? '', labels, firstSegment: segment(5) });
    const sent = labels.filter((label) => place(`backup/main/${label}/backup.manifest`) !== null);
    expect(sent).toEqual([full, ...later.slice(1, 4)]);
    const wal = (number: number): string => `archive/main/15-1/0000000100000000/${segment(number)}-c0ffee.gz`;
    const needed = [
      'backup/main/backup.info',
      'archive/main/archive.info',
      'archive/main/15-1/00000002.history',
      wal(5),
    ];
    const others = [wal(4), 'backup/wiki/backup.info', `backup/wiki/${full}/backup.manifest`];
    expect([...needed, ...others].flatMap((name) => place(name) ?? [])).toEqual(needed);
  });

  it('names WAL files as PostgreSQL asks for them', () => {
    const names = [
      `${segment(4)}.gz`,
      `0000000100000000/${segment(5)}.gz`,
      `${segment(6)}.partial`,
      '00000002.history.gz',
      'xlog.db',
    ];
    expect(names.flatMap((name) => placeWal(segment(5))(name) ?? [])).toEqual([
      `wal/${segment(5)}`,
      'wal/00000002.history',
    ]);
  });

  it.each([
    [
      ['PG_VERSION', 'base/5/1259'],
      ['1/PG_VERSION', '1/base/5/1259'],
    ],
    [['backup.info', 'data/PG_VERSION'], ['1/PG_VERSION']],
    [
      ['backup.info', 'data.tar.gz', 'data_0001.tar.gz'],
      ['1.archives/data.tar.gz', '1.archives/data_0001.tar.gz'],
    ],
    [
      ['backup_manifest', 'base.tar', 'base.tar.sha256', 'pg_wal.tar'],
      ['1/backup_manifest', '1.archives/base.tar', '1.archives/pg_wal.tar'],
    ],
    [
      ['16384.tar.zst', 'data.tar.snappy'],
      ['1.archives/16384.tar.zst', '1.archives/data.tar.snappy'],
    ],
    [
      ['data/PG_VERSION', '16384/PG_15_1/5/1'],
      ['1/PG_VERSION', '1/pg_tblspc/16384/PG_15_1/5/1'],
    ],
  ])('places the base backup %j', (names, placed) => {
    const place = placeBaseBackup(names, 1);
    expect(names.flatMap((name) => place(name) ?? [])).toEqual(placed);
  });
});

describe.runIf(process.platform === 'linux')('a relayed archive', () => {
  const DECOMPRESS = join(
    import.meta.dirname,
    '../../../../electron/engine/databases/postgres/host-restore/decompress.sh',
  );

  /** Returns the folder in which a target that only has gzip receives the files. */
  async function relay(files: Record<string, Buffer>): Promise<string> {
    const store = mkdtempSync(join(tmpdir(), 'relay-'));
    onTestFinished(() => rmSync(store, { recursive: true }));
    for (const [name, content] of Object.entries(files)) writeFileSync(join(store, name), content);
    const context = bench.context();
    const folder = await new FolderOpener(specFor({ at: store }, 'barman'), context).open(store);
    const place = placeBaseBackup(Object.keys(files), 0);
    const input = await buffer(packFolders([{ folder, place }], { decompresses: ['gzip'], context }));
    execFileSync('tar', ['-xf', '-', '-C', store], { input });
    return join(store, '0.archives');
  }

  it('is decompressed by the laptop if the target has no program for it', async () => {
    const small = randomBytes(1000);
    const large = Buffer.alloc(33 * 2 ** 20, 'several parts');
    const received = await relay({
      'data.tar.snappy': snappyStandIn(small),
      '16384.tar.zst': zstdCompressSync(large),
      'pg_wal.tar.gz': gzipSync(small),
    });
    const read = (name: string): Buffer =>
      execFileSync('sh', [DECOMPRESS, join(received, name)], { maxBuffer: Infinity });
    expect(read('data.tar.snappy')).toEqual(small);
    expect(read('16384.tar.zst').equals(large)).toBe(true);
    expect(read('pg_wal.tar.gz')).toEqual(small);
    expect(statSync(join(received, 'pg_wal.tar.gz')).isFile()).toBe(true);
  });

  it("is the backup's fault if it is truncated", async () => {
    const truncated = zstdCompressSync(randomBytes(1000)).subarray(0, 500);
    await expect(relay({ 'base.tar.zst': truncated })).rejects.toMatchObject({ fault: 'damaged' });
  });
});

it('gives a database host a dump only if it cannot take the backup as its data directory', () => {
  const step = { target: 'shop', backup: { database: 'shop' } };
  const cipher = { secret: 'key' };
  expect(findCaseOfStep(step, { engine: 'pgbackrest', cipher })).toBeNull();
  expect(findCaseOfStep(step, { engine: 'postgres-files', cipher })).not.toBeNull();
  expect(findCaseOfStep({ ...step, target: 'shop2' }, { engine: 'barman' })).not.toBeNull();
  expect(findCaseOfBackup({ dumped_from: 'PostgreSQL 15', moved_to_timeline: 2 }, 15)).toBeNull();
  expect(findCaseOfBackup({ dumped_from: 'PostgreSQL 14' }, 15)).not.toBeNull();
  expect(findCaseOfBackup({ dumped_from: 'PostgreSQL 11' }, 11)).not.toBeNull();
  expect(findCaseOfBackup({ dumped_from: 'PostgreSQL 15', is_live_copy: true }, 15)).not.toBeNull();
});

describe("the target's replay", () => {
  const TO_THE_END = { wal_end: segment(7) };
  const TO_A_TIME = { ...TO_THE_END, target_time: '2026-03-01T12:00:00.000Z' };
  const answer = (lines: Record<string, string>) => (key: string) => lines[key];

  it.each([
    ['ends inside the last segment', TO_THE_END, { Requested: segment(7) }],
    ['asks for no segment', TO_THE_END, {}],
    ['ends without reaching its target', TO_A_TIME, { Requested: segment(8) }],
    ['has a later commit than its target', TO_A_TIME, { Stopped: 'true', Commit: '2026-03-01T12:00:00.5Z' }],
  ])('is refused if it %s', (_what, facts, lines) => {
    expect(judgeReplay(answer(lines), facts, true)).toBeTypeOf('string');
  });

  it('is complete once it asks for a later segment, or stops at its target', () => {
    expect(judgeReplay(answer({ Requested: segment(8) }), TO_THE_END, true)).toMatchObject({ isComplete: true });
    const stopped = answer({ Stopped: 'true', Commit: '2026-03-01T11:59:59.123456Z', Route: 'direct' });
    expect(judgeReplay(stopped, TO_A_TIME, true)).toEqual({
      route: 'direct',
      lastCommitAt: '2026-03-01T11:59:59.123Z',
      isComplete: true,
    });
  });

  it('may end early for an older backup, whose WAL has expired', () => {
    expect(judgeReplay(answer({ Requested: segment(3) }), TO_THE_END, false)).toMatchObject({ isComplete: false });
  });
});

it.runIf(process.platform === 'linux')(
  "deletes an empty server's files in the swap, but keeps an earlier restore",
  () => {
    const state = mkdtempSync(join(tmpdir(), 'swap-'));
    onTestFinished(() => rmSync(state, { recursive: true }));
    const data = join(state, 'main');
    writeFileSync(join(state, 'paths'), `${data}\n/bin\n/dev/null\n15\n`);
    const swap = (file: string): string => {
      mkdirSync(join(data, 'blackstart-restore', 'data', file), { recursive: true });
      return execFileSync('sh', ['-c', withCommonPart(REPLACE_FILES), 'sh', state, '5432', file], { encoding: 'utf8' });
    };
    mkdirSync(join(data, 'initial'), { recursive: true });
    expect(swap('monday')).toBe('');
    expect(readdirSync(data)).toEqual(['monday']);
    const kept = swap('sunday').replace('Kept: ', '').trim();
    expect([readdirSync(data), readdirSync(kept)]).toEqual([['sunday'], ['monday']]);
  },
);
