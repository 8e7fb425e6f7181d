import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { afterSandboxRestores } from '../../../electron/engine/checks/readiness/sandbox-restores.ts';
import { clockAt, makeBench } from '../../support/probe.ts';
import { podVolumeBackup, snapshotInfo, type VeleroBackup, writeVeleroBackup } from '../../support/velero-backup.ts';

const COMPLETED = '2026-04-25T01:04:00.000Z';
const files = (more = {}) => ({
  podVolumes: [
    {
      ...podVolumeBackup({ backup: 'daily', namespace: 'shop', pod: 'web-1', volume: 'data', claim: 'uploads' }),
      ...more,
    },
  ],
});
const snapshot = (more = {}) => ({ volumeInfo: [{ ...snapshotInfo('shop', 'uploads'), ...more }] });

async function check(latest: Partial<VeleroBackup>, rpo = '24h') {
  const bench = makeBench({});
  onTestFinished(() => bench.remove());
  const backups = join(bench.folder, 'store', 'backups');
  const objects = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'uploads', namespace: 'shop' } },
  ];
  await writeVeleroBackup(backups, {
    name: 'daily-20260424010000',
    completed: '2026-04-24T01:04:00Z',
    objects,
    ...files(),
  });
  await writeVeleroBackup(backups, { name: 'daily-20260425010000', completed: COMPLETED, objects, ...latest });
  const restores = [{ into: 'folder', only: 'velero:shop/uploads' } as const];
  return bench.probe(
    { kind: 'backup', engine: 'velero', at: 'store', level: 'restored', rows: [], restores, rpo },
    { clock: clockAt('2026-04-25T06:00:00Z') },
  );
}

it.each([
  ['a file system backup', files()],
  ['an empty volume', files({ status: { phase: 'Completed' } })],
  ['a native snapshot', snapshot()],
  ['a CSI snapshot', snapshot({ backupMethod: 'CSISnapshot' })],
  ['a moved snapshot', snapshot({ backupMethod: 'CSISnapshot', snapshotDataMoved: true })],
])('a claim with %s is only verified by a sandbox restore of that backup', async (_, lists) => {
  const result = await check(lists);
  const after = (made_at: string, velero_claims = ['velero:shop/uploads']) => {
    const copies = [{ copy: 'daily', source: z.string().parse(result.evidence['path']), sha256: null, made_at }];
    const restore = { system: 'shop', snapshot: null, has_verified_keys: true, copies, velero_claims };
    return afterSandboxRestores(result, [restore]).outcome;
  };
  expect([result.outcome, after('2026-04-24T01:04:00.000Z'), after(COMPLETED)]).toEqual(['unknown', 'unknown', 'pass']);
  expect(after(COMPLETED, ['velero:shop/other'])).toBe('unknown');
});

it.each([
  ['only its object', {}],
  ['a failed file system backup', files({ status: { phase: 'Failed', snapshotID: 'partial' } })],
  ['a skipped volume', snapshot({ skipped: true })],
  ['a failed upload', snapshot({ backupMethod: 'CSISnapshot', snapshotDataMoved: true, result: 'failed' })],
  ["another namespace's snapshot", snapshot({ pvcNamespace: 'staging' })],
])('a later backup with %s fails', async (_, lists) => {
  expect(await check(lists)).toMatchObject({
    outcome: 'fail',
    summary: expect.stringContaining('no data for the claim uploads'),
  });
});

it('fails if it is older than the RPO, and never counts as restored', async () => {
  expect(await check(files(), '1h')).toMatchObject({
    outcome: 'fail',
    evidence: { fault: 'too-old', level: 'intact' },
  });
});

it('does not fail while the data mover is still uploading', async () => {
  expect(await check({ phase: 'WaitingForPluginOperations' })).toMatchObject({ outcome: 'unknown' });
});
