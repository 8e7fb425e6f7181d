/** Pins the values of the JSON fields that were released before `verdict`. */
import { expect, it } from 'vitest';
import { toSystemJson } from '../../electron/cli/system-json.ts';
import type { SystemRow } from '../../electron/contract/home.ts';
import type { SystemVerdict } from '../../electron/contract/prerequisites.ts';
import type { JudgedSystem } from '../../electron/engine/features/status/system-row.ts';
import { RESTORED, sampleRow } from '../support/system-row.ts';

type Inputs = JudgedSystem['inputs'];
type CheckState = Inputs['required']['state'];

const OF_CHECKS = 'The summary of the checks.';
const OF_VERDICT = 'The reason for the verdict.';

function write(row: Partial<SystemRow>, state: CheckState = 'ok', backupProblem: Inputs['backupProblem'] = null) {
  const inputs = { required: { state, summary: OF_CHECKS }, backupProblem };
  return toSystemJson({
    ...sampleRow('shop', row),
    because: OF_VERDICT,
    inputs,
    loadComparisons: () => ({ backup: null, rebuild: null }),
  });
}

it.each<[SystemVerdict, CheckState, string, string, string]>([
  ['ready', 'ok', 'yes', 'READY', OF_CHECKS],
  ['not-rehearsed', 'ok', 'yes', 'READY', OF_CHECKS],
  ['data-only', 'ok', 'yes', 'READY', OF_CHECKS],
  ['data-only', 'not-checked', 'unknown', 'NEEDS_VERIFICATION', OF_CHECKS],
  ['not-checked', 'not-checked', 'unknown', 'NEEDS_VERIFICATION', OF_CHECKS],
  ['not-checked', 'failed', 'probably', 'NOT_READY', OF_CHECKS],
  ['at-risk', 'ok', 'yes', 'READY', OF_CHECKS],
  ['at-risk', 'warning', 'probably', 'READY_WITH_OVERRIDES', OF_CHECKS],
  ['not-ready', 'ok', 'no', 'NOT_READY', OF_VERDICT],
  ['not-ready', 'warning', 'no', 'NOT_READY', OF_VERDICT],
  ['not-ready', 'not-checked', 'no', 'NEEDS_VERIFICATION', OF_CHECKS],
  ['not-ready', 'failed', 'no', 'NOT_READY', OF_CHECKS],
  ['down', 'ok', 'down', 'READY', OF_CHECKS],
  ['down', 'failed', 'down', 'NOT_READY', OF_CHECKS],
])('writes the verdict %s with %s checks as %s and %s', (verdict, checks, recoverable, state, why) => {
  expect(write({ verdict }, checks)).toMatchObject({ verdict, recoverable, state, why });
});

it.each([
  ['unverified', 'not-checked', 'unknown'],
  ['unverified', 'warning', 'unknown'],
  ['optional-failed', 'warning', 'probably'],
  ['suspect', 'warning', 'probably'],
  ['not-restored', 'not-checked', 'yes'],
] as const)('writes the backup problem %s (%s) as %s', (code, state, recoverable) => {
  const json = write({ verdict: 'at-risk' }, 'ok', { code, state, summary: '' });
  expect(json).toMatchObject({ recoverable, state: 'READY' });
});

it.each([
  ['was never measured', 'probably', null, null],
  ['equals the RTO', 'yes', { ...RESTORED, rto_s: 27 }, 27],
  ['exceeds the RTO', 'probably', { ...RESTORED, rto_s: 26 }, 27],
  ['has no RTO', 'yes', { ...RESTORED, rto_s: null }, 27],
])('writes a restore time that %s as %s', (_, recoverable, recovery_time, takes_s) => {
  expect(write({ verdict: 'data-only', recovery_time })).toMatchObject({ recoverable, takes_s });
});

it('adds only the released fields to the row', () => {
  const row = sampleRow('shop');
  const added = Object.keys(write({})).filter((field) => !(field in row));
  expect(added).toEqual(['recoverable', 'state', 'why', 'takes_s', 'single_points']);
});
