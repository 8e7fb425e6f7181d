import { expect, it } from 'vitest';
import { toHistory } from '../../../../electron/engine/features/status/backup-history.ts';
import { toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';

const about = (time: string, check: string | null) => ({ at: `2026-05-04T${time}:00Z`, summary: '', check });
const UNDATED = toMark({ fault: 'damaged' }, { ...about('08:00', 'files'), outcome: 'fail' });
const FIXED = toMark(
  { level: 'restored', made_at: '2026-05-04T08:30:00Z' },
  { ...about('09:00', 'files'), outcome: 'pass' },
);
const OF_OLDER = toMark(
  { fault: 'damaged', made_at: '2026-04-01T01:00:00Z' },
  { ...about('10:00', null), outcome: 'fail' },
);

it.each([
  ['a failure', [UNDATED], 'failed'],
  ['a failure that was fixed', [UNDATED, FIXED], 'proven'],
  ['a later test of an older backup', [FIXED, OF_OLDER], 'proven'],
])('shows the result of the latest backup for a day with %s', (_, marks, state) => {
  const backup = { runbook: 'album', check: 'files', title: 'Files', at: '/nas', isNeeded: true, hasWalArchive: false };
  const { nights } = toHistory({ ...backup, marks }, [], [], Date.parse('2026-05-04T12:00:00Z'));
  expect(nights.at(-1)?.state).toBe(state);
});
