/** For a backup with a WAL archive, data loss must never be measured from the full backup. */
import { expect, it } from 'vitest';
import { secondsLostWith } from '../../../../electron/contract/restore-points.ts';
import { keepListedTime } from '../../../../electron/engine/backups/names/made-at.ts';
import { judgeBackupTests, withOldContent } from '../../../../electron/engine/features/status/judge-backup-tests.ts';
import { toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';

const TESTED = '2026-03-08T02:00:00.000Z';
const FULL = { made_at: '2026-03-01T02:00:00.000Z', age_s: 7 * 86_400 };

const markOf = (evidence: { level: string; newest_s?: number }) =>
  toMark({ ...FULL, ...evidence }, { at: TESTED, outcome: 'pass', summary: '', check: 'db' });

function answer(evidence: { level: string; newest_s?: number }, secondsLater: number) {
  const backup = { runbook: 'a', check: 'db', title: 'db', at: '', isNeeded: true, hasWalArchive: true };
  const now = Date.parse(TESTED) + secondsLater * 1000;
  const { lostSeconds, problem } = judgeBackupTests([{ ...backup, marks: [markOf(evidence)] }], 300, null, now);
  return [lostSeconds, problem?.code];
}

it.each([
  ['counts from the latest recoverable moment', { level: 'restored', newest_s: 40 }, 20, [60, undefined]],
  ['is unknown hours after the test', { level: 'restored', newest_s: 40 }, 7200, [null, undefined]],
  ['exceeds the RPO if the archive was behind', { level: 'restored', newest_s: 900 }, 0, [900, 'unverified']],
  ['is unknown if no test has measured it', { level: 'restored' }, 0, [null, undefined]],
])('the data loss on the start page %s', (_, evidence, later, expected) => {
  expect(answer(evidence, later)).toEqual(expected);
});

it('the start form gives no data loss for an archive that was not replayed', () => {
  const lost = (evidence: { level: string; newest_s: number }) =>
    secondsLostWith({ ...FULL, newest_at: markOf(evidence).newest_at, has_wal_archive: true }, Date.parse(TESTED));
  expect(lost({ level: 'restored', newest_s: 40 })).toBe(40);
  expect(lost({ level: 'intact', newest_s: FULL.age_s })).toBeNull();
});

it('testing an older restore point that states a later time does not reduce the data loss', () => {
  const latest = { name: 'b.dump', size: 1, made_at: '2026-03-07T23:00:00.000Z' };
  const older = { name: 'a.dump', size: 1, made_at: '2026-03-06T23:00:00.000Z' };
  const tested = (copy: typeof latest, made_at: string) =>
    toMark(
      { path: `/nas/${copy.name}`, level: 'restored', made_at, ...keepListedTime([latest, older], copy, made_at) },
      { at: TESTED, outcome: 'pass', summary: '', check: null },
    );
  const marks = [tested(latest, latest.made_at), tested(older, '2026-03-08T01:00:00.000Z')];
  const backup = { runbook: 'a', check: 'db', title: 'db', at: '', isNeeded: true, hasWalArchive: false, marks };
  expect(judgeBackupTests([backup], 86_400, null, Date.parse(TESTED)).lostSeconds).toBe(3 * 3600);
  expect(keepListedTime([latest, older], older, '2026-03-06T23:10:00.000Z')).toEqual({});
});

it.each([
  [24, undefined],
  [6, 'not-checked'],
  [1, 'failed'],
])('counts from the end of the content, with an RPO of %i hours', (rpoHours, state) => {
  const cells = { part: 'databases', item: 'Database till', production: '', found: '' } as const;
  const rows = [{ ...cells, result: 'expected', content_at: '2026-03-07T21:00:00.000Z' } as const];
  const comparison = { subject: 'backup' as const, at: TESTED, measured_at: TESTED, backup_at: TESTED, rows };
  const tests = { lostSeconds: 7200, latest: '', problem: null };
  const { lostSeconds, problem } = withOldContent(
    tests,
    comparison,
    rpoHours * 3600,
    null,
    Date.parse(TESTED) + 7_200_000,
  );
  expect([lostSeconds, problem?.state]).toEqual([7 * 3600, state]);
});
