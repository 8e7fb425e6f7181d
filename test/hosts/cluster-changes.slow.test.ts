// @needs hosts, postgres
/** Changes a namespace as people do. The next nightly run must show each change. The tests run in order. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { NightlyItem, NightlySystem } from '../../electron/contract/nightly.ts';
import { describeChange } from '../../electron/contract/snapshot-changes.ts';
import { ARCHIVE_COMMAND, pgbackrest } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type ShopProduction, startShopProduction } from '../support/hosts/kubernetes/shop-production.ts';

const NEW_KEY = `base64:${Buffer.from('another made-up key, 32 letters!').toString('base64')}`;
const RPO_MINUTES = 2;
const NightlyRun = z.object({ backups: z.array(NightlyItem), systems: z.tuple([NightlySystem]) });
const failed = (text: string) => ({ state: 'failed', summary: expect.stringContaining(text) });

describe('the nightly run of a namespace', { timeout: 600_000 }, () => {
  let lab: HostLab;
  let production: ShopProduction;

  async function runNightly() {
    const result = await production.laptop.run('prove', '--all', '--json');
    const { backups, systems } = NightlyRun.parse(result.json());
    const [{ refresh, prerequisites }] = systems;
    const changes = (refresh?.changes ?? []).map(describeChange).join('\n');
    const database = backups.find(({ check }) => check === 'backup-main');
    return { status: result.status, changes, prerequisites, database };
  }

  beforeAll(async () => {
    lab = await startHostLab();
    production = await startShopProduction(lab);
    expect(await production.laptop.status(), production.output).toMatchObject({ verdict: 'not-rehearsed' });
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    production.laptop.remove();
  });

  it('stores a new image tag and a changed chart, and fails TLS for an expiring certificate', async () => {
    const { shop } = production;
    await shop.registry.push('shop-next', `${shop.registry.address}/shop/web:1.5.0`);
    await shop.changeChart(`sed -i 's/^tag: .*/tag: 1.5.0/' values.yaml
      sed -i 's/^version: .*/version: 1.1.0/' Chart.yaml; sed -i s/weekdays/Mondays/ charts/notices/values.yaml`);
    await shop.renewCertificate(10);
    const { status, changes, prerequisites } = await runNightly();
    expect.soft(changes).toMatch(/image of deployment\/web changed from .*web:1\.4\.1.* to .*web:1\.5\.0/u);
    expect.soft(changes).toMatch(/Helm release shop changed from .*1\.0\.0.* to .*1\.1\.0/u);
    expect.soft(changes).toContain('configmap/notices');
    const ok = { state: 'ok' };
    expect.soft(prerequisites).toMatchObject({ tls: failed('expires'), backups: ok, keys: ok, images: ok, config: ok });
    expect.soft(status).toBe(1);
    await shop.renewCertificate(90);
  });

  it('stores a rotated master key, and decrypts the restored data with it', async () => {
    const { shop, database } = production;
    await shop.setMasterKey(NEW_KEY);
    await shop.kubectl(['delete', 'pod', '--selector=app=web']);
    await shop.kubectl(['wait', 'pod', '--selector=app=web', '--for=condition=Ready', '--timeout=300s']);
    await database.host.sql('TRUNCATE orders RESTART IDENTITY', 'shop');
    await shop.order('Storm lantern');
    await pgbackrest(database.host, 'check');
    const { status, changes, prerequisites } = await runNightly();
    expect.soft(changes).toContain('Secret shop-secrets/APP_KEY changed');
    const decrypts = { state: 'ok', summary: expect.stringContaining('decrypts 1 of 1') };
    expect.soft(prerequisites).toMatchObject({ keys: decrypts, tls: { state: 'ok' } });
    expect.soft(status).toBe(0);
  });

  it('fails Backups once a stopped WAL archive exceeds the RPO', async () => {
    const { shop, database, laptop } = production;
    const system = readFileSync(join(laptop.folder, 'shop.system.yaml'), 'utf8');
    laptop.write('shop.system.yaml', system.replace('rpo: 24h', `rpo: ${RPO_MINUTES}m`));
    for (const id of ['shop', 'shop-rebuild'])
      await laptop.run('runbook', 'add', `${id}.runbook.md`, '--link', '--sign', '--by', 'Kim');
    const archived = await database.host.sql('SELECT extract(epoch FROM last_archived_time) FROM pg_stat_archiver');
    await database.host.sql("ALTER SYSTEM SET archive_command = 'false'; SELECT pg_reload_conf()");
    await pause(Math.max(0, (Number(archived) + RPO_MINUTES * 60) * 1000 - Date.now()));
    await shop.order('Teapot');
    await database.host.sql('SELECT pg_switch_wal()');
    const stopped = await runNightly();
    expect(stopped).toMatchObject({
      status: 1,
      database: { outcome: 'fail', summary: expect.stringContaining('WAL archiving has stopped') },
      prerequisites: { backups: failed('WAL archiving has stopped') },
    });

    // The base backup is still older than the RPO, so only the archive decides.
    await database.host.sql(`ALTER SYSTEM SET archive_command = '${ARCHIVE_COMMAND}'; SELECT pg_reload_conf()`);
    await shop.order('Kettle');
    await pgbackrest(database.host, 'check');
    expect((await runNightly()).database).toMatchObject({ outcome: 'pass' });
  });
});
