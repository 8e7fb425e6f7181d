/** Tests what a server system accounts for, and what it means for the containers on its host. */
import { expect, it } from 'vitest';
import { serverReading } from '../../../support/server-reading.ts';
import { sampleFile, sampleReading } from '../../../support/snapshots.ts';
import { createNeed, needsOf } from '../../../../electron/contract/links.ts';
import { WHOLE_SERVER, findOwners } from '../../../../electron/engine/platforms/server/server-item.ts';
import { findUnrestoredFiles } from '../../../../electron/engine/snapshots/checks/unrestored/find-unrestored-files.ts';
import { linksWith } from '../../../../electron/engine/platforms/links/merge-needs.ts';
import { linkSystems } from '../../../../electron/engine/snapshots/links/link-systems.ts';
import { withOutsideAddresses } from '../../../../electron/engine/platforms/links/outside-addresses.ts';

const PROXY = createNeed({ kind: 'proxy', name: 'nginx', at: { unit: 'nginx.service' }, found_by: 'route' });

it('has every unit and cron file with its ports, but no container or stray program', () => {
  const wholes = {
    'unit:mail.service': null,
    'port:25': 'unit:mail.service',
    'cron:/etc/crontab': null,
    'port:9100': null,
    'project:shop': null,
    'unit:run-u7.service': null,
  };
  const items = Object.entries(wholes).map(([id, whole]) => ({
    id,
    title: id,
    detail: '',
    is_os: false,
    part_of: whole,
  }));
  expect([...findOwners(items, [['app1', [WHOLE_SERVER]]]).keys()]).toEqual(Object.keys(wholes).slice(0, 3));
});

it('leaves only the files of unprotected containers in a backup of the root', async () => {
  const parts = [
    { class: 'settings', path: '/etc', bytes: 1, files: 1 },
    { class: 'settings', path: '/var/lib', bytes: 1, files: 1 },
    { class: 'not-needed', path: '/var/backups', bytes: 1, files: 1 },
    { class: 'other-system', path: '/var/lib/docker', bytes: 1, files: null },
  ] as const;
  const { deployment } = await serverReading({ storage: { parts: [...parts], used_bytes: null } });
  const names = [
    'usr/bin/sh',
    'etc/fstab',
    'var/lib/vpn/state',
    'var/backups/a.sql',
    'var/lib/docker/volumes/blog/_data/post',
  ];
  expect(findUnrestoredFiles(names, ['home'], [deployment])).toMatchObject([{ path: 'var/lib/docker/volumes/blog' }]);
});

it('provides its proxy to a container, although it has applications', async () => {
  const shop = await sampleReading({ deployment: { links: linksWith([PROXY]) } });
  const links = linkSystems([
    { system: 'shop', ...shop },
    { system: 'app1', ...(await serverReading()) },
  ]);
  expect(links.get('shop')).toMatchObject({ depends_on: ['app1'], unmet: [] });
});

it('needs a decision for the store of a service, but not for that of a job', async () => {
  const files = [
    sampleFile('/etc/app.conf', 'QUEUE=redis://kv.invalid'),
    sampleFile('/etc/cron.d/copy', 'TO=s3://copies'),
  ];
  const { deployment } = withOutsideAddresses(await serverReading({}, files));
  expect(needsOf(deployment)).toMatchObject([{ kind: 'store', at: { host: 'kv.invalid' } }]);
});
