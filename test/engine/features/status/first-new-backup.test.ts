import { expect, it } from 'vitest';
import { SNAPSHOT_CHECK_PREFIX } from '../../../../electron/contract/prerequisites.ts';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { judgeNewBackup, judgeNewBackups } from '../../../../electron/engine/features/status/first-new-backup.ts';

const REBUILT = Date.parse('2026-03-03T12:00:00Z');

/** A test at 13:00 that replayed the archive until 12:59. */
function replayedFrom(baseBackup: string): Pick<CheckResult, 'outcome' | 'summary' | 'evidence' | 'checked_at'> {
  const checked_at = '2026-03-03T13:00:00Z';
  const age_s = (Date.parse(checked_at) - Date.parse(baseBackup)) / 1000;
  const evidence = { level: 'restored', made_at: baseBackup, age_s, newest_s: 60 };
  return { outcome: 'pass', summary: 'It is restorable.', evidence, checked_at };
}

it("does not take new WAL on the old site's base backup for a new backup", () => {
  const { state, text } = judgeNewBackup(replayedFrom('2026-03-03T02:00:00Z'), REBUILT);
  expect(state).toBe('waiting');
  expect(text).toContain('base backup');
});

it('accepts a base backup from after the rebuild', () => {
  expect(judgeNewBackup(replayedFrom('2026-03-03T12:30:00Z'), REBUILT).state).toBe('verified');
});

it.each([
  ['pass', '2026-03-03T13:00:00Z', 'verified'],
  ['warn', '2026-03-03T13:00:00Z', 'verified'],
  ['fail', '2026-03-03T13:00:00Z', 'failed'],
  ['pass', '2026-03-03T11:00:00Z', 'waiting'],
  ['unknown', null, 'waiting'],
] as const)('judges a restorable backup whose comparison gave %s at %s as %s', (outcome, checked_at, state) => {
  const tested = { ...replayedFrom('2026-03-03T12:30:00Z'), id: 'files', kind: 'backup' } as const;
  const id = `${SNAPSHOT_CHECK_PREFIX}backups`;
  const compared = { id, kind: 'snapshot', outcome, checked_at, summary: 'It was compared.', evidence: {} } as const;
  expect(judgeNewBackups([tested, compared], REBUILT).state).toBe(state);
});
