import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { CheckBlock } from '../../../../electron/contract/check.ts';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { BackupLadder } from '../../../../renderer/src/screens/readiness/BackupLadder.tsx';
import { expectedCheckSeconds } from '../../../../renderer/src/screens/readiness/CheckTable.tsx';
import { evidenceRows } from '../../../../renderer/src/screens/readiness/CheckDetail.tsx';
import { ladderLevels } from '../../../../renderer/src/screens/readiness/ladder.ts';
import { restoreRate } from '../../../../renderer/src/screens/readiness/restore-rate.ts';
import { sortedSecretNames } from '../../../../renderer/src/screens/readiness/ReadinessDialogs.tsx';
import { BACKUP, summariseChecks } from '../../../../renderer/src/screens/readiness/texts.ts';
import { orderChecks } from '../../../../renderer/src/screens/readiness/Checks.tsx';

const check = (part: Partial<CheckResult>): CheckResult => ({
  id: 'x',
  title: 'X',
  kind: 'backup',
  severity: 'blocker',
  outcome: 'pass',
  expired: false,
  summary: '',
  evidence: {},
  checked_at: '2026-09-11T09:00:00Z',
  expires_at: null,
  duration_ms: 1_500,
  remedy: null,
  suspects: [],
  override: null,
  ...part,
});

it('shows when a backup was created, because its age at the time of the test goes out of date', () => {
  const selected = check({ evidence: { made_at: '2026-09-11T08:53:00Z', age_s: 420 } });
  const card = renderToStaticMarkup(createElement(BackupLadder, { checks: [selected], selected, rto: null }));
  expect(card).toMatch(/created [^<]*08:53/u);
  expect(card).not.toContain('7 min');
});

describe('the secrets that are offered for a check', () => {
  const known = CheckBlock.parse({
    id: 'k',
    title: 'K',
    kind: 'known-answer',
    severity: 'blocker',
    expires: '1d',
    secret: 'master',
    answer: { kind: 'fernet', file: 'x' },
  });
  const backup = CheckBlock.parse({
    id: 'b',
    title: 'B',
    kind: 'backup',
    severity: 'blocker',
    expires: '1d',
    engine: 'sqlite',
    at: 'x',
    level: 'key-proven',
    cipher: { secret: 'identity', answer: { kind: 'age' } },
    key: { secret: 'master', query: 'SELECT 1', answer: { kind: 'fernet' } },
  });
  const file = CheckBlock.parse({ id: 'f', title: 'F', kind: 'file', severity: 'blocker', expires: '1d', path: 'x' });

  it("start with the check's own secrets", () => {
    expect(sortedSecretNames(['other', 'master', 'identity'], known)).toEqual(['master', 'other', 'identity']);
    expect(sortedSecretNames(['other', 'master', 'identity'], backup)).toEqual(['identity', 'master', 'other']);
    expect(sortedSecretNames(['other', 'master'], file)).toEqual(['other', 'master']);
    expect(sortedSecretNames(['other'], null)).toEqual(['other']);
  });
});

describe('the readiness summary', () => {
  it('counts the passing checks, and names the others', () => {
    const checks = [
      check({}),
      check({}),
      check({ outcome: 'fail' }),
      check({ outcome: 'unknown' }),
      check({ outcome: 'overridden' }),
      check({ expired: true }),
      check({ checked_at: null }),
      check({ checked_at: null }),
    ];
    expect(summariseChecks({ checks })).toBe(
      '2 of 8 checks passed, 1 failed, 1 could not be checked, 1 overridden, 1 expired, 2 not checked.',
    );
    expect(summariseChecks({ checks: [] })).toContain('no checks');
  });

  it('orders checks by prerequisite, and keeps those that belong to none', () => {
    const checks = [
      check({ id: 'a', kind: 'new' }),
      check({ id: 'snapshot-tls', kind: 'snapshot' }),
      check({ id: 'b' }),
    ];
    expect(orderChecks({ checks }).map(({ id }) => id)).toEqual(['b', 'snapshot-tls', 'a']);
  });

  it('shows the total duration of the last run, and nothing if there was none', () => {
    expect(expectedCheckSeconds([check({}), check({})])).toBe(3);
    expect(expectedCheckSeconds([check({ duration_ms: null })])).toBeNull();
  });

  it('formats evidence as sizes and durations', () => {
    expect(
      evidenceRows({
        size: 305_000_000_000,
        age_s: 5_040,
        path: '/a/b',
        took_ms: 2_000,
        encrypted: true,
        level: null,
        parts: [1, 2],
      }),
    ).toEqual([
      { label: 'Size', value: '305 GB', mono: false },
      { label: 'Age when checked', value: '1 h 24 min', mono: false },
      { label: 'File', value: '/a/b', mono: true },
      { label: 'Took', value: '2 s', mono: false },
      { label: 'Encrypted', value: 'yes', mono: false },
      { label: 'Parts', value: '1, 2', mono: false },
    ]);
  });

  it('does not show an untestable level as verified, even if a higher one is', () => {
    const rungs = [{ level: 'intact', ok: null, detail: 'no checksum' }];
    expect(ladderLevels(check({ evidence: { level: 'restored', rungs } })).slice(2, 4)).toMatchObject([
      { level: 'intact', state: 'open', detail: 'no checksum' },
      { level: 'restored', state: 'counts' },
    ]);
  });

  it('shows the verified levels, and marks the one that failed', () => {
    const rungs = [
      { level: 'seen', ok: true, detail: '305 GB' },
      { level: 'listed', ok: true, detail: '18,204 files' },
      { level: 'intact', ok: false, detail: 'breaks off at 41 %' },
    ];
    expect(
      ladderLevels(check({ outcome: 'fail', evidence: { level: 'listed', rungs } })).map(
        ({ state, detail }) => `${state} ${detail}`,
      ),
    ).toEqual([
      'proven 305 GB',
      'proven 18,204 files',
      'failed breaks off at 41 %',
      `open ${BACKUP.notVerified}`,
      `open ${BACKUP.notVerified}`,
      `open ${BACKUP.notVerified}`,
    ]);
    expect(ladderLevels(check({ evidence: { level: 'key-proven' } })).map(({ state }) => state)).toEqual([
      'proven',
      'proven',
      'proven',
      'counts',
      'counts',
      'counts',
    ]);
    expect(ladderLevels(check({ outcome: 'fail', evidence: {} })).map(({ state }) => state)[0]).toBe('failed');
    expect(
      ladderLevels(check({ evidence: { level: 'nonsense', rungs: 'nonsense' } })).every(
        ({ state }) => state === 'open',
      ),
    ).toBe(true);
  });
});

describe('the restore time', () => {
  const restored = {
    restored_bytes: 2_100_000_000,
    restore_ms: 192_000,
    restore_rate: 10_937_500,
    full_size: 48_000_000_000,
    projected_ms: 4_388_571,
  };

  it('is shown with a full-size projection, as a fraction of the RTO', () => {
    expect(restoreRate(check({ evidence: restored }), '4h')).toMatchObject({
      measured: 'Restored 2.1 GB in 3 min 12 s (10.9 MB/s).',
      projected: 'At this rate, 48 GB would take 1 h 13 min',
      verdict: { within: true, words: '30 % of the 4 h RTO' },
    });
    expect(restoreRate(check({ evidence: { ...restored, fetch_ms: 61_000 } }), null)).toMatchObject({
      measured: expect.stringMatching(/^Fetched in 1 min 1 s\. Restored/u),
      verdict: null,
    });
  });

  it('is shown as a multiple of the RTO if it exceeds it', () => {
    expect(restoreRate(check({ evidence: restored }), '30m')?.verdict).toEqual({
      within: false,
      words: '2.4 times the 30 min RTO',
    });
    expect(
      restoreRate(check({ evidence: { ...restored, restore_ms: 1_240, projected_ms: 20_000 } }), '1h'),
    ).toMatchObject({
      measured: 'Restored 2.1 GB in 1.2 s (10.9 MB/s).',
      verdict: { words: 'less than 1 % of the 1 h RTO' },
    });
  });

  it('is omitted until a backup has been restored', () => {
    expect(restoreRate(check({ evidence: { size: 5 } }), '4h')).toBeNull();
    expect(restoreRate(check({ evidence: { restore_ms: 'soon' } }), '4h')).toBeNull();
  });

  it('distinguishes not verified from failed', () => {
    const rungs = ladderLevels(
      check({
        outcome: 'unknown',
        evidence: {
          level: 'intact',
          rungs: [
            { level: 'seen', ok: true, by: '', detail: 'a' },
            { level: 'listed', ok: true, by: '', detail: 'b' },
            { level: 'intact', ok: true, by: '', detail: 'c' },
            { level: 'restored', ok: null, by: '', detail: 'needs a cluster' },
          ],
        },
      }),
    );
    expect(rungs[3]).toEqual({ level: 'restored', state: 'open', detail: 'needs a cluster' });
  });
});
