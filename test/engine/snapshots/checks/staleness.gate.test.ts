import { expect, it } from 'vitest';
import type { RefreshResult, Snapshot } from '../../../../electron/contract/snapshot.ts';
import { passed, summarize } from '../../../../electron/engine/snapshots/checks/statement.ts';
import { judgeFreshness } from '../../../../electron/engine/snapshots/checks/judge-freshness.ts';
import { compareSnapshots, isRoutine, supersedes } from '../../../../electron/engine/snapshots/store/changes.ts';
import { CheckedSystem } from '../../../support/checked-system.ts';
import { sampleFile, sampleReading } from '../../../support/snapshots.ts';

const take = async (): Promise<Snapshot> => new CheckedSystem().snapshot(await sampleReading());

it('keeps a result valid only until its first certificate needs attention', () => {
  const dates = ['2027-03-01T00:00:00Z', '2027-01-02T00:00:00Z', '2027-02-01T00:00:00Z'];
  expect(summarize(dates.map((at) => passed('Valid.', { holds_until: at }))).evidence['holds_until']).toBe(dates[1]);
});

it('warns under Images of a new service in production', async () => {
  const snapshot = await take();
  const { id, taken_at: at, workloads } = snapshot;
  const changes = compareSnapshots(snapshot, {
    ...snapshot,
    workloads: workloads.flatMap((one) => [one, { ...one, name: 'search' }]),
  });
  const last: RefreshResult = {
    system: 'shop',
    at,
    outcome: 'drifted',
    changes,
    stored_bytes: 0,
    error: null,
    snapshot: { id, taken_at: at, confirmed_at: at },
  };
  expect(judgeFreshness(snapshot, { last, accepted: null, confirmed: {} }, 'images', Date.parse(at))).toMatchObject([
    { outcome: 'warn', text: expect.stringContaining('Service search was added') },
  ]);
});

it('replaces a snapshot whose warning is gone or reworded, and only calls a new one drift', async () => {
  const clean = await take();
  const warning = (text: string): Snapshot => ({
    ...clean,
    gaps: [{ prerequisite: 'backups', severity: 'warn', text }],
  });
  const released = warning('The service web has written to /app/uploads.');
  for (const reading of [clean, warning('The folder /app/uploads is not a volume.')]) {
    expect(compareSnapshots(released, reading)).toEqual([]);
    expect(supersedes(reading, released)).toBe(true);
  }
  expect(supersedes(released, released)).toBe(false);
  expect(compareSnapshots(clean, released)).toMatchObject([{ prerequisite: 'config' }]);
});

it('does not let a renewed certificate hide another change', async () => {
  const certificate = {
    path: '/data/site.crt',
    chain: 'old',
    key_path: null,
    key_matches: true,
    in_data: 'volume:tls',
  };
  const before = { ...(await take()), certificates: [certificate] };
  const toReview = (more: Partial<Snapshot>) =>
    compareSnapshots(before, { ...before, certificates: [{ ...certificate, chain: 'renewed' }], ...more })
      .filter((change) => !isRoutine(change, before))
      .map(({ prerequisite }) => prerequisite);
  expect(toReview({})).toEqual([]);
  expect(toReview({ private_digest: `sha256:${'0'.repeat(64)}` })).toEqual(['keys']);
  expect(toReview({ workloads: before.workloads.map((one) => ({ ...one, is_running: false })) })).toEqual(['config']);
  // Only a new version of Blackstart infers another role from the same workload.
  expect(toReview({ workloads: before.workloads.map((one) => ({ ...one, role: 'job' })) })).toEqual([]);
});

it('does not let a renewed certificate file hide a changed variable', async () => {
  const shop = new CheckedSystem();
  const path = '/srv/shop/site.crt';
  const state = async (chain: string, mode: string) =>
    shop.snapshot(
      await sampleReading({
        files: [sampleFile(path, chain)],
        deployment: { certificates: [{ path, chain, key_path: null, key_matches: true, in_data: null }] },
        values: { workloads: { web: { command: [], environment: { MODE: mode } } } },
      }),
    );
  const before = await state('old', 'safe');
  const toReview = (after: Snapshot) => compareSnapshots(before, after).filter((one) => !isRoutine(one, before));
  expect(toReview(await state('renewed', 'safe'))).toEqual([]);
  expect(toReview(await state('renewed', 'debug'))).toMatchObject([{ what: 'settings' }]);
  const unhinted = { ...before, files: before.files.map((file) => ({ ...file, hint: '0000' })) };
  expect(compareSnapshots(before, unhinted)).toEqual([]);
});
