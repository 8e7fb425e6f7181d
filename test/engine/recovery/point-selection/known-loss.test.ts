/** What earlier tests and comparisons say about a restore point that has been restored. */
import { expect, it } from 'vitest';
import type { BackupFault } from '../../../../electron/contract/readiness.ts';
import { createFinding } from '../../../../electron/engine/findings/create-finding.ts';
import { findKnownLoss } from '../../../../electron/engine/recovery/point-selection/point-findings.ts';
import { toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';

const COPY = { name: '0a1b2c3d', size: 0, made_at: '2026-05-04T01:00:00.000Z' };
const IDENTITY = { path: '/nas/photos', snapshot: COPY.name, made_at: COPY.made_at };
const ABOUT = { at: '2026-05-04T03:00:00.000Z', summary: 'It was tested.', check: null };
const USE = { place: { at: IDENTITY.path, check: null }, replayedTo: null };
const PASSED = toMark({ ...IDENTITY, level: 'restored' }, { ...ABOUT, outcome: 'pass' });

const failedWith = (fault: BackupFault) => toMark({ ...IDENTITY, fault }, { ...ABOUT, outcome: 'fail' });

it.each([
  ['incomplete', 1],
  ['empty', 1],
  ['wrong-content', 1],
  ['ransomware', 1],
  ['wrong-key', 0],
  ['damaged', 0],
  ['too-old', 0],
] as const)('counts a test that failed with %s as %i losses, until one passes', (fault, count) => {
  expect(findKnownLoss({ marks: [failedWith(fault)], compared: [] }, USE, COPY)).toHaveLength(count);
  expect(findKnownLoss({ marks: [failedWith(fault), PASSED], compared: [] }, USE, COPY)).toEqual([]);
});

it('counts a folder that the comparison has missed, unless that was accepted or is of another backup', () => {
  const missing = createFinding('album', { code: 'backup-differs', level: 'not-ready', text: 'Folder raw: Missing.' });
  const accepted = { ...missing, accepted: { by: 'Kim', at: ABOUT.at, reason: 'A cache' } };
  const lossOf = (finding: typeof missing, copy = COPY) =>
    findKnownLoss({ marks: [PASSED], compared: [{ system: 'album', mark: PASSED, findings: [finding] }] }, USE, copy);
  expect(lossOf(missing)).toEqual([missing]);
  expect(lossOf(accepted)).toEqual([]);
  expect(lossOf(missing, { ...COPY, name: 'ffffffff' })).toEqual([]);
});

it.each(['empty', 'ransomware'] as const)('does not hold %s against a replay to an earlier time', (fault) => {
  const earlier = { ...USE, replayedTo: Date.parse('2026-05-04T00:30:00Z') };
  expect(findKnownLoss({ marks: [failedWith(fault)], compared: [] }, earlier, COPY)).toEqual([]);
});
