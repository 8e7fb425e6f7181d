/** For a backup with a WAL archive, data loss must never be measured from the full backup. */
import { expect, it } from 'vitest';
import { secondsLostWith } from '../../../../electron/contract/copies.ts';
import { answerForSystem } from '../../../../electron/engine/system/status/recoverable.ts';
import { toMark } from '../../../../electron/engine/recovery/copies/proof-marks.ts';
import { parse } from '../../runbooks/format/compose.ts';

const TESTED = '2026-03-08T02:00:00.000Z';
const FULL = { made_at: '2026-03-01T02:00:00.000Z', age_s: 7 * 86_400 };

const markOf = (evidence: { level: string; newest_s?: number }) =>
  toMark({ ...FULL, ...evidence }, { at: TESTED, outcome: 'pass', summary: '', check: 'db' });

function answer(evidence: { level: string; newest_s?: number }, secondsLater: number) {
  const { runbook } = parse({ body: '' });
  const runbooks = runbook === null ? [] : [{ ...runbook, front: { ...runbook.front, targets: { rpo: '5m' } } }];
  const backup = { runbook: 'a', check: 'db', title: 'db', at: '', isNeeded: true, hasWalArchive: true };
  const { lost_s, rpo_s, recoverable } = answerForSystem(
    { system: 'shop', state: 'READY', why: '', last_drill: null },
    {
      runbooks,
      backups: [{ ...backup, marks: [markOf(evidence)] }],
      incidents: [],
      now: Date.parse(TESTED) + secondsLater * 1000,
    },
  );
  expect(rpo_s).toBe(300);
  return [lost_s, recoverable];
}

it.each([
  ['counts from the latest recoverable moment', { level: 'restored', newest_s: 40 }, 20, [60, 'probably']],
  ['is unknown hours after the test', { level: 'restored', newest_s: 40 }, 7200, [null, 'probably']],
  ['exceeds the RPO if the archive was behind', { level: 'restored', newest_s: 900 }, 0, [900, 'unknown']],
  ['is unknown if no test has measured it', { level: 'restored' }, 0, [null, 'probably']],
])('the data loss on the start page %s', (_, evidence, later, expected) => {
  expect(answer(evidence, later)).toEqual(expected);
});

it('the start form gives no data loss for an archive that was not replayed', () => {
  const lost = (evidence: { level: string; newest_s: number }) =>
    secondsLostWith({ ...FULL, newest_at: markOf(evidence).newest_at, has_wal_archive: true }, Date.parse(TESTED));
  expect(lost({ level: 'restored', newest_s: 40 })).toBe(40);
  expect(lost({ level: 'intact', newest_s: FULL.age_s })).toBeNull();
});
