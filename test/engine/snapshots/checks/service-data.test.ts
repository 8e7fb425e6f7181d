/** The data of a systemd service that was not found, or that an earlier release stored as a program. */
import { expect, it } from 'vitest';
import { NO_DATA_FOUND } from '../../../../electron/contract/prerequisites.ts';
import type { Deployment } from '../../../../electron/contract/snapshot.ts';
import { waiveDifferences } from '../../../../electron/engine/checks/readiness/waive-differences.ts';
import { removeUnencrypted } from '../../../../electron/engine/features/refresh/keep-snapshots.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { volumeItem } from '../../../support/measure-folder.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import {
  sampleFile,
  sampleImage,
  sampleReading,
  sampleWorkload,
  storeSnapshot,
  tarOf,
} from '../../../support/snapshots.ts';

useCheapScryptStandIn();

const UNIT = 'files.service';
const SHARE = '/srv/team';
const DOCUMENT = 'Made-up wages for March';
const program = { ...(await sampleImage(SHARE)), kind: 'program' } as const;

function readService(more: Partial<Deployment> = {}) {
  const runtime: Deployment['runtime'] = {
    kind: 'systemd',
    version: '252',
    units: [{ name: UNIT, is_enabled: true, is_packaged: true, triggers: [] }],
    accounts: [],
    groups: [],
    package_manager: 'dpkg',
    packages: [],
    other_packages: [],
  };
  const workloads = [sampleWorkload(UNIT, program, { image: null })];
  const files = [sampleFile(SHARE, '', { kind: 'folder', mode: 0o755 })];
  return sampleReading({ images: {}, files, deployment: { runtime, workloads, ...more } });
}

function defineService(): CheckedSystem {
  const service = new CheckedSystem();
  service.define({ snapshot: { compose: undefined, systemd: [UNIT] } });
  return service;
}

it('leaves Backups unknown if no data was found, without blocking a recovery', async () => {
  const service = defineService();
  await service.snapshot(await readService());
  const backups = await service.check('backups');
  expect(backups).toMatchObject({ outcome: 'unknown', evidence: { reason: NO_DATA_FOUND } });
  const checks = [backups, await service.check('config')].map((check) => ({ ...check, severity: 'blocker' as const }));
  const report = service.folder.readiness.view(service.runbook);
  expect(waiveDifferences({ ...report, state: 'NEEDS_VERIFICATION', checks }).state).toBe('READY');
});

it('warns of a share among the programs until its snapshots are replaced and removed', async () => {
  const service = defineService();
  const { folder } = service;
  const reading = await readService({ images: [program] });
  const standInHost = {
    read: async () => reading,
    async *fetchImages() {
      yield await tarOf({ [`.${SHARE}/wages.txt`]: DOCUMENT });
    },
  };
  const old = await storeSnapshot(folder.dataDir, reading, {
    source: standInHost,
    now: hoursAgo(1),
    isOfEarlierRelease: true,
  });
  expect(await service.check('images')).toMatchObject({ outcome: 'warn', evidence: { is_fixed_by_refresh: true } });
  await expect(removeUnencrypted(folder, 'shop', 'Ida')).rejects.toMatchObject({ code: 'refused' });

  await service.snapshot(await readService({ data: [volumeItem(SHARE, SHARE)] }));
  expect(await service.check('images')).toMatchObject({ outcome: 'warn', summary: expect.stringContaining(SHARE) });
  expect(filesWith(folder.dataDir, DOCUMENT)).not.toEqual([]);
  expect(await removeUnencrypted(folder, 'shop', 'Ida')).toEqual([old.id]);
  expect(filesWith(folder.dataDir, DOCUMENT)).toEqual([]);
  expect(service.shown('images').outcome).not.toBe('warn');
  expect(await service.check('images')).toMatchObject({ outcome: 'pass' });
});
