/** What a database host gets through the relay, and when its replay counts as the restore point. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { REPLACE_FILES, withCommonPart } from '../../../electron/engine/backups/target-postgres/host-commands.ts';
import {
  placeBaseBackup,
  placePgBackRest,
  placeWal,
} from '../../../electron/engine/backups/target-postgres/relayed-files.ts';
import { judgeReplay } from '../../../electron/engine/backups/target-postgres/restore-data-directory.ts';
import { TargetUnable } from '../../../electron/engine/backups/target-restore/target-commands.ts';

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
  ])('places the base backup %j', (names, placed) => {
    const place = placeBaseBackup(names, 1);
    expect(names.flatMap((name) => place(name) ?? [])).toEqual(placed);
  });

  it.each([[['base.tar', '16384.tar']], [['data/PG_VERSION', '16384/PG_15_1/5/1']], [['data.tar.snappy']]])(
    'leaves %j to the laptop',
    (names) => expect(() => placeBaseBackup(names, 0)).toThrow(TargetUnable),
  );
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
