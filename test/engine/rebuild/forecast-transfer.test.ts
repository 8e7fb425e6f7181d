import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { describeFreeSpace } from '../../../electron/contract/disk-space.ts';
import { parseLinkSpeed } from '../../../electron/contract/link-speed.ts';
import { expectedSeconds, isWithinRto, type RunCoverage } from '../../../electron/contract/recovery-time.ts';
import { describeTransfer, type SentData } from '../../../electron/contract/transfer-forecast.ts';
import { afterSandboxRestores } from '../../../electron/engine/checks/readiness/sandbox-restores.ts';
import {
  forecastLatency,
  shareLink,
  throughRelay,
} from '../../../electron/engine/features/start-incident/share-link.ts';
import { forecastTransfer, measureSpeed } from '../../../electron/engine/rebuild/forecast-transfer.ts';
import { readNightlyRehearsals, recordNightlyRehearsal } from '../../../electron/engine/rebuild/nightly-rehearsals.ts';
import { openJournal } from '../../../electron/engine/audit-log/journal/open-journal.ts';
import { describeEstimate } from '../../../electron/contract/recovery-estimate.ts';
import { PackedSize } from '../../../electron/engine/base/tool/packed-size.ts';
import { makeBench } from '../../support/probe.ts';
import { loadRunbook } from '../../support/load-runbook.ts';
import { runbookText, writeSystem } from '../../support/system-folder.ts';

it.each(
  Object.entries({
    '100 Mbit/s': 1e8,
    '100mbps': 1e8,
    '100 MBit': 1e8,
    '100 MBPS': 1e8,
    '12 MB/s': 96e6,
    '1 MiB/s': 8_388_608,
    '1G': 1e9,
    '2,5 GbE': 25e8,
    '1 gigabit': 1e9,
    '512k': 512e3,
    '100': null,
    '0 Mbit/s': null,
    '-1G': null,
    '1,000 Mbps': null,
    fast: null,
  }),
)('reads the link speed %s', (typed, speed) => {
  expect(parseLinkSpeed(typed)).toBe(speed);
});

function ran(system: string, scope: RunCoverage['scope'], ...sent: SentData[]) {
  const rest = { untested_steps: 0, is_rebuild: true, snapshot: null, is_content_verified: true, failed_step: null };
  return { system, coverage: { ...rest, scope, sent } };
}

it('keeps the compression ratios of a nightly rehearsal in the audit log', () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const { dataDir, clock } = bench.context();
  const journal = openJournal({ dataDir, clock });
  onTestFinished(() => journal.close());
  const coverage = { ...ran('shop', 'full').coverage, packing: { software: 0.375, data: 1 } };
  recordNightlyRehearsal(journal, { system: 'shop', outcome: 'pass', coverage, seconds: 60 });
  expect(readNightlyRehearsals(journal)).toMatchObject([{ coverage }]);
});

it('measures parallel transfers together, and ignores local and tiny ones', () => {
  const half = { bytes: 50e6, ms: 10_000, until: 10_000 };
  const runs = [
    ran('shop', 'live', half),
    ran('wiki', 'live', half),
    ran('shop', 'full', { bytes: 9e9, ms: 9_000, until: 50_000 }),
    ran('shop', 'live', { bytes: 1e6, ms: 3_000, until: 90_000 }),
  ];
  expect(measureSpeed('shop', runs)).toEqual({ bits_per_s: 84e6, source: 'measured' });
  expect(measureSpeed('shop', runs.slice(1))).toBeNull();
});

it('replaces the upload of a past run with that of the present data', () => {
  const speed = { bits_per_s: 8.4e6, source: 'measured' } as const;
  const transfer = { bytes: 90e6, is_lower_bound: false, speed, seconds: 90 };
  const serial = [10_000, 30_000].map((until) => ({ bytes: 10e6, ms: 10_000, until }));
  const time = { ...ran('shop', 'live', ...serial).coverage, seconds: 100, rto_s: 200, transfer };
  expect(expectedSeconds(time)).toBe(170);
  const { sent: _, ...released } = time;
  expect(expectedSeconds(released)).toBe(100);
  expect(isWithinRto({ ...released, scope: 'full', transfer: { ...transfer, is_lower_bound: true } })).toBeNull();
});

it('divides the link among the systems of an incident', () => {
  const speed = { bits_per_s: 8.4e6, source: 'entered' } as const;
  const upload = (system: string, megabytes: number, ...after: string[]) => {
    const transfer = { bytes: megabytes * 1e6, is_lower_bound: false, speed, seconds: megabytes };
    return { system, after, transfer, spare_s: 65 };
  };
  const { total, delays } = shareLink([upload('login', 10), upload('shop', 100, 'login'), upload('wiki', 20)]);
  expect(Object.fromEntries(delays)).toEqual({ login: 20, shop: 130, wiki: 50 });
  expect(total).toMatchObject({ seconds: 130, required_bits_per_s: 17e6 });
  expect(shareLink([{ ...upload('shop', 100), rehearsed_s: 70 }]).delays.get('shop')).toBe(30);
});

it('counts what each route sends, at the compression of the last rehearsal', () => {
  const bench = makeBench();
  onTestFinished(bench.remove);
  const text = runbookText('whole', [{ id: 'look', kind: 'manual', confirm: 'Done.' }]);
  const runbook = loadRunbook(join(writeSystem(join(bench.folder, 'shop'), {}, { whole: text }), 'whole.runbook.md'));
  const sizes = {
    sent: 1400,
    software: 400,
    fetchable: 1000,
    reachable: 1000,
    isReplacement: true,
    isLowerBound: false,
  };
  const rehearsed = (scope: RunCoverage['scope']) => [
    { system: 'shop', coverage: { ...ran('shop', scope).coverage, packing: { software: 0.25, data: 0.5 } } },
  ];
  const runs = rehearsed('full');
  expect(forecastTransfer(runbook, sizes, runs, {})).toMatchObject({ bytes: 100, direct_bytes: 500 });
  expect(forecastTransfer(runbook, sizes, runs, { is_attack: true })?.bytes).toBe(600);
  expect(forecastTransfer(runbook, sizes, runs)?.bytes).toBe(600);
  expect(forecastTransfer(runbook, { ...sizes, reachable: 0 }, runs, {})?.bytes).toBe(600);
  expect(forecastTransfer(runbook, { ...sizes, isReplacement: false }, runs, {})?.bytes).toBe(1100);
  expect(forecastTransfer(runbook, sizes, rehearsed('partial'))?.bytes).toBe(1400);
});

it('adds the round trips, and says what the relay would add', () => {
  const speed = { bits_per_s: 8.4e6, source: 'entered' } as const;
  const transfer = { bytes: 10e6, direct_bytes: 50e6, is_lower_bound: false, speed, seconds: 10 };
  const upload = { system: 'shop', after: [], transfer, spare_s: null, latency: forecastLatency(40, 100, 1) };
  const { total, delays } = shareLink([upload]);
  expect([delays.get('shop'), shareLink([throughRelay(upload)]).delays.get('shop')]).toEqual([29, 79]);
  expect(total && describeTransfer(total)).toMatch(/40 ms adds 19 s.*50(?:\.0)? MB directly.*adds 50 s/u);
});

it('estimates the compressed size of mixed data from samples', () => {
  const rows = Buffer.from(Array.from({ length: 600_000 }, (_, row) => `${row},lantern,${row % 97}\n`).join(''));
  const data = Buffer.concat([rows, randomBytes(5e6)]);
  const packed = new PackedSize();
  for (let at = 0; at < data.length; at += 65_536) packed.add(data.subarray(at, at + 65_536));
  expect(Math.abs(packed.bytes / gzipSync(data, { level: 4 }).length - 1)).toBeLessThan(0.1);
});

it('states the basis of an estimate', () => {
  const speed = { bits_per_s: 1e8, source: 'entered' } as const;
  const transfer = { bytes: 1, is_lower_bound: false, speed, seconds: 1, required_bits_per_s: 1000 };
  const shop = { system: 'shop', is_rebuild: true, is_rehearsed: true, rto_s: 14_400 };
  const outlook = { systems: [shop], estimate_s: 2100, is_within_rto: true, transfer };
  expect(describeEstimate(outlook)).toEqual({
    duration: 'About 35 minutes',
    rest: ' (RTO 4 h), from the last rehearsal and the speed of the link.',
  });
  const unknown = { systems: [{ ...shop, is_rehearsed: false }], transfer: { ...transfer, speed: null } };
  expect(describeEstimate({ ...outlook, ...unknown }).rest).toMatch(/budgets.*no full rehearsal of Shop.*is unknown/u);
});

it('explains the reserve before a snapshot that would not fit', () => {
  expect(describeFreeSpace(346e6, 139e6)).toMatch(/268 MB is reserved .* free up 61\.4 MB/u);
  expect(describeFreeSpace(500e6, 139e6)).toBe('500 MB free');
});

it('lets a sandbox verify only the dump that it has restored', () => {
  const copies = [{ copy: 'shop.dump', source: '/nas/shop.dump', sha256: 'a', made_at: '' }];
  const restores = [{ system: 'shop', snapshot: null, copies, has_verified_keys: true, velero_claims: [] }];
  const outcomeOf = (evidence: Record<string, string>) =>
    afterSandboxRestores({ outcome: 'warn', summary: '', evidence }, restores).outcome;
  expect(outcomeOf({ if_loaded: 'pass', sha256: 'a' })).toBe('pass');
  expect(outcomeOf({ if_loaded: 'pass', sha256: 'b' })).toBe('warn');
  expect(outcomeOf({ if_loaded: 'pass', sha256: 'a', judged_for: 'wiki' })).toBe('warn');
  expect(outcomeOf({ sha256: 'a' })).toBe('warn');
});
