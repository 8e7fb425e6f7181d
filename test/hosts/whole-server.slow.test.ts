// @needs hosts, docker, postgres, redis, sqlite3, restic, rclone
/** A server without systemd is added, lost, recovered, returned to normal, and lost again. The tests run in order. */
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { FIRST_START_MS } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { NAS_PASSWORD, RESTIC_PASSWORD } from '../support/hosts/nas.ts';
import { OfficeAdmin } from '../support/hosts/office-admin.ts';
import { GITEA_SECRET_KEY } from '../support/hosts/projects/gitea-user.ts';
import { OFFICE_HOST } from '../support/hosts/projects/office.ts';
import { CRM_DATABASE_PASSWORD } from '../support/hosts/projects/office/applications.ts';
import { runCronJob } from '../support/hosts/projects/office/cron-jobs.ts';
import { SITES } from '../support/hosts/projects/office/proxies.ts';
import { openBrowser, UNTIL_UP } from '../support/hosts/projects/project.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { isLongRun } from '../support/property-seed.ts';
import { filesWith } from '../support/secret-traces.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { expectSameActions } from '../rules/same-actions.ts';

useCheapScryptStandIn();

const SLOW = { timeout: FIRST_START_MS };
const NEW_CUSTOMER = 'Lantern Works';
const REDIS_BUILD = "docker inspect --format '{{.Config.Labels.build}}' crm-redis-1";

let admin: OfficeAdmin;
let second: Host;
let incident: string;
let hasFailed = false;

beforeAll(async () => {
  admin = await OfficeAdmin.start('traefik');
}, FIRST_START_MS);

beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed, 'An earlier step failed.');
  onTestFailed(() => {
    hasFailed = true;
  });
});

afterAll(() => admin.close());

it('makes every system Ready with one command and at most three answers', SLOW, async () => {
  const { lab, office } = admin;
  const backups = office.nas.digests();
  const shown = await admin.add(office.server);
  const systems = await admin.expectReady(shown);
  expect(shown).toContain('no system restores: srv/exports (1 file).');
  expect(Object.fromEntries(systems.map(({ system, depends_on }) => [system, depends_on.toSorted()]))).toMatchObject({
    crm: ['postgres', 'proxy'],
    gitea: ['proxy'],
    intranet: ['proxy'],
  });
  const items: unknown = expect.not.arrayContaining([expect.objectContaining({ state: 'not-protected' })]);
  expect(await admin.run('system', 'inventory')).toMatchObject({ servers: [{ items, problems: [] }] });
  // Production's worker sent this one.
  expect(lab.mail.messages).toHaveLength(1);
  expect(office.nas.digests()).toEqual(backups);
});

it('recovers it on a server that only admits ubuntu, with its jobs paused', SLOW, async () => {
  await admin.office.server.destroy();
  second = await admin.lab.startHost({ ...OFFICE_HOST, name: 'app2', sudoUser: 'ubuntu' });
  ({ incident } = await admin.recover(second));
  expectSameActions(admin.cli.data);
  const { stdout } = await admin.cli.run('normal');
  expect(stdout.match(/srv\/exports \(1 file\)/gu), stdout).toHaveLength(1);
  expect(await second.run("grep -rE '^[^#].*(backup.sh|crm invoices)' /etc/cron* /var/spool/cron || true")).toBe('');
});

it('releases the jobs, and is then ordinary production with a green nightly run', SLOW, async () => {
  const { lab } = admin;
  const held = await admin.cli.run('normal', 'release', '--all', '--yes', '--by', 'Kim');
  expect(held).toMatchObject({ status: 1, stderr: expect.stringContaining('1 open finding (Unrestored files)') });
  expect(await second.run("grep -rE '^[^#].*backup.sh' /etc/cron* /var/spool/cron || true")).toBe('');
  await admin.run('normal', 'confirm', 'differences', '--reason', 'The exports are not needed.', '--by', 'Kim');
  await admin.run('normal', 'release', '--all', '--yes', '--by', 'Kim');
  await runCronJob(second, 'crm');
  await expect.poll(() => lab.mail.messages.at(-1)).toContain('Subject: Invoice');

  const registry = await startRegistry(lab);
  await registry.publishUpdate(second, 'redis', 'patched');
  await second.run('cd /srv/crm; docker compose pull redis');
  await registry.host.destroy();
  await second.run('for project in proxy postgres gitea crm; do cd /srv/$project; docker compose up --detach; done');
  for (const { hostName } of Object.values(SITES)) await openBrowser(lab, hostName, second.address)('/', ...UNTIL_UP);
  await second.run(`cd /srv/crm; docker compose exec -T web crm customer '${NEW_CUSTOMER}'`);
  await admin.expectWorking(second);
  expect(await second.run(REDIS_BUILD)).toBe('patched\n');

  await admin.run('normal', 'refresh', '--yes', '--by', 'Kim');
  await admin.run('normal', 'verify', '--back-up', '--yes', '--by', 'Kim');
  const night = NightlyResult.parse(await admin.run('prove', '--all'));
  expect(night.outcome, night.summary).toBe('pass');
  // The pulled image makes a new snapshot, so this is a rebuild of the rebuilt server.
  expect(night.systems?.find(({ system }) => system === 'crm')?.rehearsal).toMatchObject({ outcome: 'pass' });
  const list = await admin.run(
    'normal',
    'confirm',
    'dns',
    '--reason',
    'The records have the new address.',
    '--by',
    'Kim',
  );
  expect(list).toMatchObject({
    normal: { items: expect.arrayContaining([expect.objectContaining({ id: 'backup', state: 'done' })]) },
  });
  // An unattended recovery closes its own incident, and the list outlives it.
  expect(await admin.run('incident', 'show', incident)).toMatchObject({ incident: { state: 'closed' } });
  await admin.expectReady();
});

it.runIf(isLongRun)('rebuilds the new server from its own backup', SLOW, async () => {
  await second.destroy();
  const third = await admin.lab.startHost({ ...OFFICE_HOST, name: 'app3' });
  expect((await admin.recover(third)).customers).toContain(NEW_CUSTOMER);
  expect(await third.run(REDIS_BUILD)).toBe('patched\n');
});

it('has stored no secret in the clear', SLOW, () => {
  for (const secret of [RESTIC_PASSWORD, NAS_PASSWORD, CRM_DATABASE_PASSWORD, GITEA_SECRET_KEY])
    expect(filesWith(admin.cli.folder, secret)).toEqual([]);
});
