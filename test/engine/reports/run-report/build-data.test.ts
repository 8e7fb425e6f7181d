/** Tests that a backup appears in a report even when the backup engine lacks some of its details. */
import { describe, expect, it } from 'vitest';
import { backupRows, foundBackups } from '../../../../electron/engine/reports/run-report/build-data.ts';
import { toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';
import { check } from '../../../support/full-report.ts';
import { runView } from '../../../support/run-view.ts';

const PGBACKREST = {
  path: '/kit/repo',
  stanza: 'ampora',
  label: '20261121-213249F',
  sha256: null,
  size: null,
  age_s: 60,
  level: 'key-proven',
  rungs: [{ level: 'seen', ok: true, detail: '2 backups' }],
};
const rows = (evidence: Parameters<typeof check>[2]): ReturnType<typeof backupRows> =>
  backupRows(
    foundBackups([check('repo', 'backup', evidence, { checked_at: '2026-11-21T21:00:00.000Z' })], [], () => null),
    runView(),
  );

describe('the backups of a report', () => {
  it('include a repository without a checksum or size', () => {
    expect(rows(PGBACKREST)).toEqual([
      {
        check: 'repo',
        id: '20261121-213249F',
        location: '/kit/repo',
        sha256: null,
        size: null,
        level: 'key-proven',
        checked_at: '2026-11-21T21:00:00.000Z',
        taken_at: '2026-11-21T20:59:00.000Z',
      },
    ]);
  });

  it('include one of unknown age, without guessing its date', () => {
    expect(rows({ ...PGBACKREST, age_s: null, label: null })).toMatchObject([
      { id: 'repo', taken_at: null, level: 'key-proven' },
    ]);
  });

  it('omit a check that reported neither a location nor a level', () => {
    expect(rows({ sha256: 'ab' })).toEqual([]);
    expect(rows({})).toEqual([]);
  });
});

describe('a backup that a rehearsal restored', () => {
  const madeAt = '2026-11-21T02:00:00.000Z';
  const at = '2026-11-21T05:00:00.000Z';
  const copy = { step: 'restore', backup: 'db', copy: 'db.dump', source: '/nas/db.dump', made_at: madeAt };
  const view = runView({ restored: [{ ...copy, size: 1, sha256: 'aa', amount: '', kept: null }] });
  const tested = (evidence: Parameters<typeof toMark>[0], outcome: 'pass' | 'fail' = 'pass') =>
    toMark(
      { path: copy.source, made_at: madeAt, sha256: 'aa', level: 'restored', proof: 'p1', ...evidence },
      { at, outcome, summary: '', check: null },
    );

  it.each([
    ['has the level of its restore test', [tested({})], { level: 'restored', checked_by: 'restore test p1' }],
    ['says if that test only read it', [tested({ streamed: true })], { is_read_only: true, checked_at: at }],
    ['is not verified by a test of other content', [tested({ sha256: 'bb' })], { level: 'not proven' }],
    ['is not verified after a later failure', [tested({}), tested({}, 'fail')], { level: 'not proven' }],
  ])('%s', (_, marks, expected) => {
    expect(backupRows([], view, marks)).toMatchObject([expected]);
  });
});
