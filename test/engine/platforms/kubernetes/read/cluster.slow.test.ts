// @needs hosts
/** Reads the shop from a real cluster, as an administrator, with the read-only role and with the built-in role "view". */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import type { Reading } from '../../../../../electron/engine/snapshots/store/source.ts';
import { discover, parseFrom } from '../../../../../electron/engine/platforms/discover.ts';
import { openSource } from '../../../../../electron/engine/platforms/open-source.ts';
import { type CommandFolder, commandFolder } from '../../../../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../../../../support/hosts/kubernetes/cluster.ts';
import { OPERATOR_ENV, UNLOCK } from '../../../../support/hosts/operator.ts';
import { type HelmShop, installHelmShop } from '../../../../support/hosts/projects/helm-shop.ts';
import { runProgram } from '../../../../support/hosts/shell.ts';
import { sourceFolder } from '../../../../support/source-folder.ts';
import { runbookText, writeSystem } from '../../../../support/system-folder.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';

useCheapScryptStandIn();

const { signal } = new AbortController();
const SLOW = { timeout: 240_000 };
let lab: HostLab;
let cluster: Cluster;
let shop: HelmShop;
let cli: CommandFolder;

beforeAll(async () => {
  lab = await startHostLab();
  cluster = await startCluster(lab, { context: 'prod', storageClass: 'disk', ingressClass: 'traefik' });
  shop = await installHelmShop(lab, cluster);
  cli = commandFolder({ ...cluster.env, ...OPERATOR_ENV });
}, FIRST_START_MS);
afterAll(async () => {
  await lab.close();
  cli.remove();
}, 120_000);

function read(context: string, more: object = {}): Promise<Reading> {
  const settings = { kubernetes: 'shop', on: 'cluster', ...more };
  const definition = { places: { cluster: { kubernetes: context } } };
  return openSource(sourceFolder(cluster.env, cli.data), { settings, definition, baseDir: cli.folder }).read(signal);
}

function defineSystem(snapshot: object = {}): void {
  const fields = {
    places: { cluster: { kubernetes: 'prod', namespace: 'shop' } },
    snapshot: { kubernetes: 'shop', on: 'cluster', ...snapshot },
    works: { http: 'https://shop.example.com/', contains: 'Storm lantern' },
    targets: { rto: '4h' },
  };
  const step = { id: 'announce', kind: 'manual', budget: '1m', confirm: 'Users have been told.' };
  writeSystem(join(cli.folder, 'shop'), fields, { shop: runbookText('shop', [step]) });
}

const blackstart = (...args: string[]) => cli.run(...args, '--runbooks', join(cli.folder, 'shop'));

it('finds the namespace, and explains a wrong address', SLOW, async () => {
  const find = (address: string) => discover(sourceFolder(cluster.env), parseFrom(address, '/'), signal);
  expect((await find('kubernetes://prod')).candidates).toMatchObject([{ name: 'shop', isRunning: true }]);
  await expect(find('kubernetes://prod/other')).rejects.toMatchObject({ reason: 'nothing-deployed' });
  await expect(find('kubernetes://other/shop')).rejects.toThrow('The context other cannot be used');
  await expect(read('prod', { kubernetes: 'other' })).rejects.toMatchObject({ reason: 'nothing-deployed' });
});

it('fails with the role "view", which cannot read Secrets', SLOW, async () => {
  await cluster.kubectl(['create', 'serviceaccount', 'viewer', '--namespace=default']);
  await shop.kubectl(['create', 'rolebinding', 'viewer', '--clusterrole=view', '--serviceaccount=default:viewer']);
  await cluster.addContext('viewer', { namespace: 'default', name: 'viewer' });
  const { deployment } = await read('viewer');
  expect(deployment.runtime).toMatchObject({ cluster_id: null, releases: [] });
  expect(deployment.workloads).toHaveLength(4);
  const failed = deployment.gaps.filter(
    ({ severity, text }) => severity === 'fail' && text.startsWith('Secrets may not'),
  );
  expect(failed.map(({ prerequisite }) => prerequisite).sort()).toEqual(['config', 'keys', 'tls']);
});

it('reads the same with the read-only role, and reports each change', SLOW, async () => {
  const asAdministrator = await read('prod');
  expect(asAdministrator.deployment.gaps).toEqual([]);
  defineSystem();
  const role = z
    .object({ manifest: z.string(), apply: z.string(), create_kubeconfig: z.string(), identity: z.string() })
    .parse(JSON.parse((await blackstart('system', 'access', 'shop', '--json')).stdout));
  cli.write('blackstart-read.yaml', (await blackstart('system', 'access', 'shop')).stdout);
  const variables = Object.entries(cluster.env).map(([name, value]) => `${name}=${value}`);
  for (const line of [role.apply, role.create_kubeconfig])
    await runProgram(['env', '-i', `--chdir=${cli.folder}`, ...variables, 'sh', '-c', line]);
  expect(statSync(role.identity).mode & 0o777).toBe(0o600);
  const rules = await cluster.kubectl(['auth', 'can-i', '--list', '-n', 'shop', `--kubeconfig=${role.identity}`]);
  expect(rules).toMatch(/^\*\.\* .*\[list\]$/mu);

  await shop.kubectl(['delete', 'pod', '--selector=app=web', '--now']);
  await shop.kubectl(['rollout', 'status', 'deployment/web']);
  const restricted = await read('prod', { identity: role.identity });
  expect(restricted).toEqual({ ...asAdministrator, started: restricted.started });
  expect(restricted.started).not.toEqual(asAdministrator.started);

  defineSystem({ identity: role.identity });
  expect((await blackstart('system', 'refresh', 'shop', ...UNLOCK)).stdout).toContain('stored a new snapshot');
  const page = (await blackstart('status', 'shop')).stdout;
  for (const text of [
    'shop.example.com: valid until',
    '3 images verified',
    '1 Helm release (shop 1.0.0)',
    'No backup covers',
  ])
    expect(page).toContain(text);

  const drift = async (): Promise<string> =>
    (await blackstart('system', 'refresh', 'shop', '--check', '--skip-checks')).stdout;
  expect(await drift()).toContain('production has not changed');
  await shop.renewCertificate(10);
  await shop.setMasterKey('base64:YW5vdGhlciBtYWRlLXVwIGtleSBvZiAzMiBieXRlcyE=');
  await shop.registry.push('shop', `${shop.registry.address}/shop/web:1.5.0`);
  await shop.changeChart('sed -i s/1.4.1/1.5.0/ values.yaml');
  const changes = await drift();
  expect(changes).toMatch(/Production runs \S+web:1\.5\.0.*; this laptop has \S+web:1\.4\.1/u);
  for (const text of ['The chart of Helm release shop', 'Secret shop-secrets/APP_KEY', 'Certificate secret/shop-tls'])
    expect(changes).toContain(`${text} changed.`);
  await blackstart('prove', '--all', '--prometheus', 'night.prom');
  const metrics = readFileSync(join(cli.folder, 'night.prom'), 'utf8');
  // The runbook has no rebuild step, so a failed check is only a warning.
  for (const state of ['prerequisite="tls",state="warning"', 'prerequisite="images",state="ok"'])
    expect(metrics).toContain(`${state}} 1`);
});

it('stores the key that the pods run with, if it may enter them', SLOW, async () => {
  const running = await shop.kubectl([
    'exec',
    'deployment/web',
    '--container=web',
    '--',
    'sh',
    '-c',
    'sleep 1; printf %s "$APP_KEY"',
  ]);
  await shop.setMasterKey('a made-up key that no pod has');
  const { deployment, values, files } = await read('prod', { exec: true });
  expect(deployment.gaps).toMatchObject([{ prerequisite: 'keys', severity: 'warn' }]);
  expect(values.secrets['shop-secrets/APP_KEY']?.value).toBe(running);
  expect(String(files.find(({ path }) => path.endsWith('/shop-secrets.json'))?.content)).toContain(btoa(running));
  expect((await read('prod')).deployment.gaps).toMatchObject([{ prerequisite: 'keys', severity: 'unknown' }]);
});

it('reports an API group that does not answer, and an expired login', SLOW, async () => {
  const service = { name: 'missing', namespace: 'shop' };
  await cluster.apply({
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: 'v1.widgets.example.com' },
    spec: { group: 'widgets.example.com', version: 'v1', groupPriorityMinimum: 100, versionPriority: 100, service },
  });
  const texts = async (): Promise<string> => (await read('prod')).deployment.gaps.map(({ text }) => text).join();
  await expect.poll(texts, { timeout: 20_000, interval: 2_000 }).toContain('widgets.example.com');
  await cluster.kubectl(['delete', 'serviceaccount', 'viewer', '--namespace=default']);
  // The API server caches a valid token for ten seconds.
  const failure = (): Promise<unknown> =>
    read('viewer').then(
      () => null,
      (thrown: unknown) => thrown,
    );
  await expect.poll(failure, { timeout: 30_000, interval: 2_000 }).toMatchObject({ reason: 'login-refused' });
});
