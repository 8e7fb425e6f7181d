// @needs hosts, postgres, conda
/** A namespace and the host of its database are added, lost, and recovered in one incident. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { BUCKET_KEYS, startBucket } from '../support/hosts/bucket.ts';
import { archiveToBucket, PGBACKREST, pgbackrest, withSql } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { installHelmShop, type OutsideDatabase } from '../support/hosts/projects/helm-shop.ts';
import { SHRINK } from '../support/hosts/projects/mill.ts';
import { openBrowser } from '../support/hosts/projects/project.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PATIENCE = { timeout: 2 * FIRST_START_MS };

async function startDatabaseServer(lab: HostLab): Promise<OutsideDatabase> {
  const [bucket, server] = await Promise.all([
    startBucket(lab),
    lab.startHost({ name: 'db', systemd: 'bare', packages: ['postgresql', 'pgbackrest', 'cron'] }),
  ]);
  const host = withSql(server);
  await host.run(`${SHRINK}; pg_conftool set listen_addresses '*'
    echo 'host all all samenet scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf`);
  await host.sql(`CREATE ROLE shop LOGIN PASSWORD '${SHOP.databasePassword}';
    CREATE DATABASE shop OWNER shop ENCODING 'UTF8' TEMPLATE template0`);
  await archiveToBucket(lab, host, bucket);
  return { host, bucket };
}

async function readKeyStates(laptop: Laptop): Promise<Record<string, string | undefined>> {
  const listed = await laptop.run('system', 'list', '--json');
  const { systems } = z.object({ systems: z.array(SystemRow) }).parse(listed.json());
  return Object.fromEntries(systems.map(({ system, prerequisites }) => [system, prerequisites?.keys.state]));
}

it("tests the host's data with the namespace's key, and restores the database once", PATIENCE, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const [cluster, database] = await Promise.all([
    startCluster(lab, { context: 'prod', ingressClass: 'public' }),
    startDatabaseServer(lab),
  ]);
  const shop = await installHelmShop(lab, cluster, database);
  const laptop = laptopFor(lab, 'shop', { ...cluster.env, ...BUCKET_KEYS, BACKUP_PASSPHRASE: PGBACKREST.passphrase });
  onTestFinished(laptop.remove);
  await shop.backUp(laptop.nas);

  const store = [
    '--endpoint',
    database.bucket.endpoint,
    '--ca',
    lab.authority,
    '--passphrase-env',
    'BACKUP_PASSPHRASE',
  ];
  const accept = ['--no-rehearse', '--yes', '--sign', '--by', 'Kim'];
  await laptop.run(
    'system',
    'add',
    '--all',
    '--from',
    database.host.url,
    '--backups',
    PGBACKREST.url,
    ...store,
    ...accept,
  );
  expect(await readKeyStates(laptop)).toEqual({ db: 'not-checked' });
  await laptop.add({ url: 'kubernetes://prod/shop' }, '--backup-for', `uploads=${laptop.nas}`, '--no-rehearse');
  expect(await readKeyStates(laptop)).toEqual({ db: 'ok', shop: 'ok' });

  await shop.order('Teapot');
  await pgbackrest(database.host, 'check');
  await shop.destroy();
  const [target, registry, server] = await Promise.all([
    startCluster(lab, { context: 'dr', ingressClass: 'public' }),
    startRegistry(lab, { tls: true }),
    lab.startHost({ systemd: 'bare' }),
    laptop.run(...ENROLL),
  ]);
  const targets = ['--to', `db=${server.url}`, '--to', 'shop=kubernetes://dr', '--registry', registry.address];
  const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
  const { status, stdout, stderr } = await laptop.run('recover', '--all', ...targets, ...start);
  expect(status, stdout + stderr).toBe(0);
  expect(stdout + stderr).toContain('Estimated data loss');
  expect(stdout).toMatch(/WAL archiving of Db is paused.*\n.*normal release 'db\/WAL archiving of /u);
  await laptop.run('incident', 'report', '-o', 'incident.html');
  expect(readFileSync(join(laptop.folder, 'incident.html'), 'utf8')).not.toContain('no data to restore');
  const browse = openBrowser(lab, SHOP.hostName, target.host.address);
  expect(await browse('/')).toBe(`${SHOP.order}\nOrder 2: Teapot\n`);
  expect(await browse('/card')).toBe(`${SHOP.card}\n`);
  expect(await withSql(server).sql("SELECT datname FROM pg_database WHERE datname ~ 'shop'")).toBe('shop\n');
});
