// @needs hosts, postgres, conda, aws
/** A namespace whose database is on RDS. AWS is a stand-in: moto in front of real PostgreSQL servers. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startDatabaseHost } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { installHelmShop, startOutsideDatabase } from '../support/hosts/projects/helm-shop.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { MADE_UP_CREDENTIALS, startRdsStandIn } from '../support/rds-stand-in.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('reads, tests and restores the database, and moves the application to it', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'public' });
  const old = await startOutsideDatabase(lab);
  const shop = await installHelmShop(lab, prod, old);
  const restored = await startDatabaseHost(lab);
  await restored.sql(`CREATE ROLE shop LOGIN PASSWORD '${SHOP.databasePassword}'`);
  await restored.sql("CREATE DATABASE shop OWNER shop ENCODING 'UTF8' TEMPLATE template0");
  await restored.sql(await old.host.run('runuser -u postgres -- pg_dump shop'), 'shop');
  const rds = await startRdsStandIn(() => restored.address);
  onTestFinished(() => rds.stop());
  const size = ['--db-instance-class=db.m7g.large', '--allocated-storage=20', '--backup-retention-period=7'];
  const login = ['--master-username=shop', '--master-user-password=made-up-password'];
  rds.aws('rds', 'create-db-instance', '--db-instance-identifier=shop', '--engine=postgres', ...size, ...login);

  const home = lab.env.HOME;
  mkdirSync(join(home, '.aws'));
  writeFileSync(join(home, '.aws', 'credentials'), MADE_UP_CREDENTIALS);
  const laptop = laptopFor(lab, 'shop', { ...prod.env, DB_PASSWORD: SHOP.databasePassword });
  onTestFinished(laptop.remove);
  await shop.backUp(laptop.nas);
  const options = [`--backup-for=shop=rds://eu-west-1/shop?endpoint=${rds.url}`, '--no-nightly', '--no-rehearse'];
  const { stdout } = await laptop.add(
    { url: 'kubernetes://prod/shop' },
    ...options,
    '--check-query=SELECT count(*) FROM orders',
  );
  expect.soft(await laptop.status(), stdout).toMatchObject({ verdict: 'not-checked', lost_s: expect.any(Number) });

  const secrets = 'secrets: { postgres_admin_password: { env: DB_PASSWORD } }';
  const answers = laptop.write('recovery.yaml', `${secrets}\nconfirmations: { review: {}, fence: {}, cutover: {} }`);
  const tested = await laptop.run('ready', 'shop', '--prove=rds-shop', '--answers', laptop.write('test.yaml', secrets));
  expect.soft(tested.stdout + tested.stderr).toContain('Test restore');
  const checked = await laptop.run('ready', 'shop');
  expect.soft(await laptop.status(), checked.stdout).toMatchObject({ verdict: 'not-rehearsed' });

  await old.host.destroy();
  await prod.kubectl(['delete', 'namespace/shop']);
  const { address } = await startRegistry(lab, { tls: true });
  const run = await laptop.rebuildOn({ url: 'kubernetes://prod/shop' }, '--registry', address, '--answers', answers);
  expect(run.state, troubleOf(run)).toBe('succeeded');
  const settings = await prod.kubectl(['-n', 'shop', 'get', 'configmaps,deployments', '-ojson']);
  expect(settings).not.toContain(old.host.address);
});
