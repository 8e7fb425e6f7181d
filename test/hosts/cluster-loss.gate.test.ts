// @needs hosts, postgres
/** Adds a namespace without YAML, destroys everything except its backups, and rebuilds it on an empty cluster. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { PGBACKREST, pgbackrest, startDatabaseHost } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { addImageSetting, expectImageSettingAt } from '../support/hosts/kubernetes/image-setting.ts';
import { startShopProduction } from '../support/hosts/kubernetes/shop-production.ts';
import { troubleOf } from '../support/hosts/laptop.ts';
import { NOTICE, REGISTRY_LOGIN } from '../support/hosts/projects/helm-shop.ts';
import { ATTACHMENT, openBrowser } from '../support/hosts/projects/project.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { filesWith } from '../support/secret-traces.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { addHistory, expectDeploymentsToWork } from '../support/hosts/kubernetes/next-deployment.ts';

useCheapScryptStandIn();

const MINUTE_MS = 60_000;
const SECRETS = [SHOP.appKey, SHOP.databasePassword, REGISTRY_LOGIN.password, PGBACKREST.passphrase];

async function listRunningDigests(cluster: Cluster): Promise<string[]> {
  const path = '{.items[*].status.containerStatuses[*].imageID}';
  const ids = await cluster.kubectl(['get', 'pods', '-n', 'shop', '--selector=app', `--output=jsonpath=${path}`]);
  return ids.match(/sha256:\w+/gu)?.sort() ?? [];
}

it('a lost cluster is rebuilt to a chosen minute from pgBackRest in S3', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const { cluster, database, shop, laptop, output } = await startShopProduction(lab, async (installed) => {
    await addHistory(installed);
    await addImageSetting(installed);
  });
  onTestFinished(laptop.remove);
  expect(await laptop.status(), output).toMatchObject({ verdict: 'not-rehearsed' });
  const digests = await listRunningDigests(cluster);
  expect(digests).toHaveLength(2);

  // The second order is only in the WAL, and so is the mistake that follows it.
  await shop.order('Teapot');
  const minute = Math.ceil(Date.now() / MINUTE_MS) * MINUTE_MS;
  const [target, registry, server] = await Promise.all([
    startCluster(lab, { context: 'dr', storageClass: 'local-disk', ingressClass: 'traefik' }),
    startRegistry(lab, { tls: true }),
    startDatabaseHost(lab),
    pause(minute + 1000 - Date.now()),
  ]);
  await database.host.sql('DELETE FROM orders', 'shop');
  await pgbackrest(database.host, 'check');
  await expect.poll(() => lab.mail.messages.length, { timeout: MINUTE_MS }).toBeGreaterThan(0);
  await shop.destroy();
  const backups = [await database.bucket.digests(), laptop.backupDigests()];

  const run = await laptop.rebuildOn(
    { url: 'kubernetes://dr/shop' },
    '--time',
    `${new Date(minute).toISOString().slice(0, 16)}Z`,
    '--registry',
    registry.address,
    '--param',
    `addresses=${database.host.address}=${server.address}`,
  );
  expect(run.state, troubleOf(run)).toBe('succeeded');
  const browse = openBrowser(lab, SHOP.hostName, target.host.address);
  const pages = await Promise.all(['/', '/card', '/uploads/invoice.txt', '/notices'].map((path) => browse(path)));
  expect(pages).toEqual([`${SHOP.order}\nOrder 2: Teapot\n`, `${SHOP.card}\n`, ATTACHMENT, NOTICE]);
  expect(await server.sql('SELECT extname FROM pg_extension ORDER BY 1', 'shop')).toBe('citext\nplpgsql\n');
  expect(await listRunningDigests(target)).toEqual(digests);
  await expectImageSettingAt(registry, target);
  const releases: unknown = JSON.parse(await target.helm(['list', '-n', 'shop', '--output=json']));
  expect(releases).toMatchObject([{ name: 'shop', chart: 'shop-1.0.0', status: 'deployed' }]);

  const suspended = ['get', 'cronjob/reminders', '-n', 'shop', '--output=jsonpath={.spec.suspend}'];
  expect(await target.kubectl(suspended)).toBe('true');
  expect(lab.mail.messages.filter((message) => !message.includes('from prod-node'))).toEqual([]);
  expect([await database.bucket.digests(), laptop.backupDigests()]).toEqual(backups);
  expect(SECRETS.flatMap((secret) => filesWith(laptop.data, secret))).toEqual([]);
  await expectDeploymentsToWork(shop, target, lab.folder);
});
