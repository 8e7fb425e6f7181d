// @needs hosts, docker, postgres, redis, sqlite3, restic, rclone, nginx
/** Adds and recovers the same server with other proxies, and with its database on a second host. */
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS } from '../support/hosts/host-lab.ts';
import { OfficeAdmin } from '../support/hosts/office-admin.ts';
import { OFFICE_HOST, officeHost } from '../support/hosts/projects/office.ts';
import { RESTIC_PASSWORD } from '../support/hosts/nas.ts';
import { UNLOCK } from '../support/hosts/operator.ts';

const SLOW = { timeout: 2 * FIRST_START_MS };

/** nginx needs systemd, and a scan of such a host proposes the server system instead of its parts. */
async function addWithUnit(admin: OfficeAdmin): Promise<string> {
  const { cli, office } = admin;
  const options = ['--from', office.server.url, '--yes', '--sign', '--by', 'Kim', ...UNLOCK];
  const proxy = await cli.run('system', 'add', 'nginx', '--unit', 'nginx', '--no-rehearse', ...options);
  const containers = await admin.add(office.server, '--passphrase-file', cli.write('password', RESTIC_PASSWORD));
  const jobs = await cli.run('system', 'add', 'host-jobs', ...options);
  return [proxy.stdout, proxy.stderr, containers, jobs.stdout, jobs.stderr].join('');
}

it('adds and recovers a server behind nginx', SLOW, async () => {
  const admin = await OfficeAdmin.start('nginx');
  onTestFinished(() => admin.close());
  const { server } = admin.office;
  const shown = await addWithUnit(admin);
  // No data is found for a proxy that systemd runs.
  for (const { system, source, prerequisites } of await admin.systems())
    if (source === 'systemd' && prerequisites.backups.state === 'not-checked')
      await admin.run('system', 'set', system, '--not-needed', 'backups=It only forwards requests');
  await admin.expectReady(shown);
  await server.destroy();
  await admin.recover(await admin.lab.startHost({ ...officeHost('nginx'), name: 'app2' }));
});

it('offers the database host as the next server, and recovers both hosts behind Caddy', SLOW, async () => {
  const admin = await OfficeAdmin.start('database-host');
  onTestFinished(() => admin.close());
  const { server, database } = admin.office;
  expect(await admin.add(server)).toContain(`--from ${database.url}`);
  const crm = (await admin.systems()).find(({ system }) => system === 'crm');
  expect(crm?.verdict).toBe('not-checked');
  await admin.expectReady(await admin.add(database));

  await Promise.all([server.destroy(), database.destroy()]);
  const newServer = await admin.lab.startHost({ ...OFFICE_HOST, name: 'app2' });
  const newDatabase = await admin.lab.startHost({ ...OFFICE_HOST, name: 'db2' });
  await admin.recover(newServer, [`${server.address}=${newServer.url}`, `${database.address}=${newDatabase.url}`]);
});
