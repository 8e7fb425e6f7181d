// @needs hosts, postgres
/** Databases that others restore. A plain PostgreSQL server stands in for a provider, and a pod for CloudNativePG. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startDatabaseHost } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { addOperatorDatabases, LEDGER } from '../support/hosts/kubernetes/operator-database.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import {
  type HelmShop,
  installHelmShop,
  type OutsideDatabase,
  startOutsideDatabase,
} from '../support/hosts/projects/helm-shop.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const SLOW = { timeout: FIRST_START_MS };
let lab: HostLab;
let prod: Cluster;
let old: OutsideDatabase;
let shop: HelmShop;

beforeAll(async () => {
  lab = await startHostLab();
  prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'public' });
  old = await startOutsideDatabase(lab);
  shop = await installHelmShop(lab, prod, old);
}, FIRST_START_MS);

afterAll(() => lab.close());

it('adds a namespace with only a CloudNativePG cluster, and recommends no sandbox', SLOW, async () => {
  await shop.registry.push('postgres');
  await addOperatorDatabases(prod, shop.registry);
  await prod.kubectl(['-n', LEDGER, 'delete', 'mongodbcommunity/events']);
  const laptop = laptopFor(lab, LEDGER, prod.env);
  onTestFinished(laptop.remove);
  mkdirSync(laptop.nas);
  const inPod = ['exec', '-n', LEDGER, 'ledger-1', '--'];
  await prod.kubectl([...inPod, 'psql', '-U', 'postgres', LEDGER, '-c', 'CREATE TABLE entries AS SELECT 1 AS amount']);
  await prod.kubectl([...inPod, 'pg_dump', '-U', 'postgres', '-Fc', LEDGER], {
    outputFile: join(laptop.nas, 'ledger.dump'),
  });
  const { stdout } = await laptop.add({ url: `kubernetes://prod/${LEDGER}` }, '--no-nightly');
  expect(stdout).not.toContain('--sandbox');
  expect(await laptop.status(), stdout).toMatchObject({ verdict: 'not-rehearsed', fix: null });
});

it("verifies the server that a person has restored from a provider's snapshot", SLOW, async () => {
  const laptop = laptopFor(lab, 'shop', { ...prod.env, DB_PASSWORD: SHOP.databasePassword });
  onTestFinished(laptop.remove);
  await shop.backUp(laptop.nas);
  const options = [
    '--backup-for',
    'shop=snapshot:rds:shop-*',
    '--check-query',
    'SELECT count(*) FROM orders',
    '--no-nightly',
  ];
  const { stdout } = await laptop.add({ url: 'kubernetes://prod/shop' }, ...options, '--no-rehearse');
  expect.soft(await laptop.status(), stdout).toMatchObject({ verdict: 'not-checked', fix: { action: 'add-backup' } });
  const content = await old.host.run('runuser -u postgres -- pg_dump shop');
  await old.host.destroy();
  await prod.kubectl(['delete', 'namespace/shop']);

  const restored = await startDatabaseHost(lab);
  const { address } = await startRegistry(lab, { tls: true });
  const answers = (more: string): string[] => [
    '--answers',
    laptop.write(
      'managed.yaml',
      `secrets: { postgres_admin_password: { env: DB_PASSWORD } }\nconfirmations: { review: {}, fence: {}, cutover: {}, ${more} }`,
    ),
  ];
  const addresses = `addresses=${old.host.address}=${restored.address}`;
  const run = await laptop.rebuildOn(
    { url: 'kubernetes://prod/shop' },
    '--registry',
    address,
    '--param',
    addresses,
    ...answers(''),
  );
  expect(troubleOf(run)).toContain('provider-snapshot: waiting');
  const resume = async (more: string) => {
    const result = await laptop.run('resume', run.id, '--retry', '--operator', 'Kim', ...answers(more));
    return { ...result, output: (result.stdout + result.stderr).replace(/\s+/gu, ' ') };
  };
  expect.soft((await resume('')).output).toContain('restore the snapshot rds:shop-*');
  await restored.sql(
    `CREATE ROLE shop LOGIN PASSWORD '${SHOP.databasePassword}'; CREATE DATABASE shop OWNER shop ENCODING 'UTF8' TEMPLATE template0`,
  );
  expect.soft((await resume('provider-snapshot: {}')).output).toContain('is empty. Restore its snapshot');
  await restored.sql(content, 'shop');
  const { status, output } = await resume('provider-snapshot: {}');
  expect(status, output).toBe(0);
});
