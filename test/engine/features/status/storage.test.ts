import { expect, it } from 'vitest';
import type { RestoredTarget } from '../../../../electron/contract/check.ts';
import { describeLoss, groupStorage } from '../../../../electron/engine/features/status/storage/view-storage.ts';
import { sampleServer } from '../../../support/sample-server.ts';

const { deployment } = sampleServer();
const FOLDERS = ['/home', '/srv'].map((name): RestoredTarget => ({ kind: 'folder', name }));
const ALL: RestoredTarget[] = [...FOLDERS, { kind: 'mysql', name: 'wiki' }];

const lossOf = (snapshot = deployment, targets = ALL, exclude = {}): string =>
  describeLoss(groupStorage({ snapshot, targets, exclude }), snapshot);

it('counts the folder of a database server as lost only if none of its databases has a backup', () => {
  expect(lossOf()).toContain('All data outside containers has a backup assigned.');
  expect(lossOf(deployment, FOLDERS)).toContain('lose 1 database and 1.2 GB of the 61.2 GB');
  const mail = { ...(deployment.data[0] ?? expect.fail()), id: 'database:mariadb.service/mail', name: 'mail' };
  expect(lossOf({ ...deployment, data: [...deployment.data, mail] })).toContain('lose 1 database on this server');
});

it('counts loose files as lost until they are excluded', () => {
  const parts = [{ class: 'unstored' as const, path: '/disk.img', bytes: 2.5e9, files: 1 }];
  const snapshot = { ...deployment, storage: { parts, used_bytes: null } };
  expect(lossOf(snapshot)).toContain('lose 2.5 GB');
  expect(lossOf(snapshot, ALL, { 'files:/disk.img': 'A download' })).toContain('or an exclusion');
});

it('claims nothing about a server that was not listed in full', () => {
  const gap = { prerequisite: 'backups', severity: 'unknown', text: 'Some files could not be listed.' } as const;
  expect(lossOf({ ...deployment, gaps: [gap] })).toContain('could not read everything');
});
