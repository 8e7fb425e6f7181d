// @needs hosts
/** Measures a namespace with the real scripts. `hosts/whole-cluster` does so in real pods. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { compareMeasurements } from '../../../../../electron/engine/comparison/compare.ts';
import type { MeasuredDatabase } from '../../../../../electron/engine/comparison/databases/measured.ts';
import { treesOf } from '../../../../../electron/engine/comparison/files/measured.ts';
import { type Measurement, NOTHING_MEASURED } from '../../../../../electron/engine/comparison/measurement.ts';
import type { Occasion } from '../../../../../electron/engine/comparison/occasion.ts';
import { withMeasuredDatabases } from '../../../../../electron/engine/features/add-system/measured-databases.ts';
import { listGaps } from '../../../../../electron/engine/platforms/kubernetes/measure/measuring.ts';
import { judgeBypass } from '../../../../../electron/engine/platforms/kubernetes/measure/sites.ts';
import { reportUndeclared } from '../../../../../electron/engine/snapshots/checks/unrestored/undeclared-databases.ts';
import { sampleKubernetesReading, sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { FILES_KEY, measureFolder, volumeItem } from '../../../../support/measure-folder.ts';
import { DEPLOYMENT, localNamespace, SETTINGS, webPod } from './local-namespace.ts';

const FILL = String.raw`mkdir -p 'cl[a]im'; cd 'cl[a]im'; mkdir -p app/scans app/conf other lost+found
  echo 1 >app/scans/a; echo 2 >"app/two
lines"; echo 3 >'app/-größe %n'; seq 70000 >app/film; ln -s scans app/latest; mkfifo app/pipe
  echo 4 >app/conf/ini; echo 5 >other/b; echo 6 >single
  chown -hR 1000:1000 app other single; chmod 700 lost+found`;

function filledClaim() {
  const namespace = localNamespace();
  namespace.run(FILL);
  return { ...namespace, claim: join(namespace.top, 'cl[a]im') };
}

/** The reader of servers sees the whole claim, as a backup does. */
async function asBackup(claim: string): Promise<Measurement> {
  const trees = treesOf([await measureFolder(claim, { item: volumeItem('uploads') })], 'volume:uploads');
  return { ...NOTHING_MEASURED, files: trees.map((tree) => ({ ...tree, host: undefined })) };
}

const entriesOf = ({ files }: Measurement) =>
  treesOf([files], 'volume:uploads')
    .flatMap(({ named }) => named.map(({ born: _born, since: _since, attributes: _attributes, ...entry }) => entry))
    .toSorted((a, b) => a.path.localeCompare(b.path));

function findings(expected: Measurement, found: Measurement, reference: Occasion['reference'] = 'production'): string {
  const occasion: Occasion = {
    reference,
    subject: 'live',
    deployment: DEPLOYMENT,
    excluded: [],
    paused: [],
    addresses: new Map(),
  };
  return compareMeasurements({ expected, found, history: [] }, occasion)
    .filter(({ result }) => result === 'different' || result === 'not-compared')
    .map((row) => `${row.difference?.effect ?? row.result}: ${row.item}: ${row.reason ?? row.found}`)
    .join('\n');
}

describe('a claim', () => {
  it.each(['busybox', 'gnu'])('is measured in a %s sidecar as a folder is on a server', async (shell) => {
    const { claim, measure } = filledClaim();
    const mounts = [{ mountPath: claim }];
    const production = await measure([webPod({ distroless: mounts, [shell]: mounts })]);
    expect(production.files).toMatchObject([{ pipes: ['app/pipe'] }]);
    expect(entriesOf(production)).toEqual(entriesOf(await asBackup(claim)));
    expect(listGaps(production, DEPLOYMENT, SETTINGS)).toEqual([]);
  });

  it('is compared where it is mounted with subPaths, and below no other mount', async () => {
    const { claim, measure, run } = filledClaim();
    const mounts = ['single', 'app'].map((subPath) => ({ subPath, mountPath: join(claim, subPath) }));
    const pods = [webPod({ busybox: [...mounts, { name: 'settings', mountPath: join(claim, 'app/conf') }] })];
    const backup = await asBackup(claim);
    const production = await measure(pods);
    const rebuild = (items = pods): Promise<Measurement> => measure(items, [production, backup]);
    expect(entriesOf(production).map(({ path }) => path)).not.toContain('app/conf/ini');
    run('chgrp -R 2000 cl*; chmod -R g+w cl*');
    const sound = await rebuild();
    expect(findings(backup, sound, 'backup') + findings(production, sound)).toBe('');
    const partial = await rebuild([webPod({ busybox: mounts.slice(0, 1) })]);
    expect(findings(backup, partial, 'backup')).toMatch(/^not-compared: .*its path app/u);
    run('rm -r cl*/app/scans; chown 0 cl*/app');
    const spoiled = await rebuild();
    expect(findings(backup, spoiled, 'backup')).toMatch(/^not-ready: .*app\/scans/u);
    expect(findings(production, spoiled)).toMatch(/^at-risk: .*Not writable: .*app/u);
  });

  it.each([
    ['denied', SETTINGS, 'system access NAME --exec'],
    ['distroless', SETTINGS, 'has no shell'],
    ['busybox', { ...SETTINGS, exec: undefined }, 'snapshot.exec'],
    ['busybox', SETTINGS, 'Permission denied'],
  ])('leaves a gap in the container %s, case %#', async (container, settings, reason) => {
    const { claim, measure, run } = filledClaim();
    run('chmod 0 cl*/other');
    const production = await measure([webPod({ [container]: [{ mountPath: claim }] })], [], settings);
    expect(JSON.stringify(production.files)).toContain(reason);
    expect(listGaps(production, DEPLOYMENT, settings)).toEqual(['files']);
    expect(listGaps(production, DEPLOYMENT, { ...settings, exclude: { 'volume:uploads': 'cache' } })).toEqual([]);
  });
});

it('a workload must stay up in every pod, and an operator leaves a gap', async () => {
  const { measure } = localNamespace();
  const healthy = webPod({ app: [] });
  const production = { ...(await measure([healthy, healthy])), files: [] };
  const compare = async (...pods: object[]): Promise<string> => findings(production, await measure(pods, [production]));
  expect(await compare(healthy)).toBe('');
  const looping = webPod({ app: [] }, { ready: false, restartCount: 4, state: { waiting: {} } });
  expect(await compare(healthy, looping)).toBe('not-ready: Service deployment/web: Restarted 4 times');
  expect(await compare(webPod({ app: [] }, { ready: false }))).toBe('not-ready: Service deployment/web: Unhealthy');
  expect(await compare()).toBe('not-ready: Service deployment/web: Not running');
  const operated = await measure([healthy, webPod({ app: [] }, {}, 'keycloak-1')]);
  expect(listGaps(operated, DEPLOYMENT, SETTINGS)).toContain('services');
});

it('a site is requested through its ingress with a role that can only list', async () => {
  const { measure } = localNamespace();
  let title = 'Sign in';
  const server = createServer(({ headers, url }, response) =>
    response.end(`<title>${title} ${headers.host}${url}</title>`),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port: nodePort } = z.object({ port: z.number() }).parse(server.address());
  const paths = [{ path: '/store', backend: { service: { name: 'web', port: { number: 8080 } } } }];
  const rules = [{ host: 'shop.example.com', http: { paths } }];
  const objects = [
    webPod({ app: [] }),
    sampleObject('v1', 'Service', 'web', { spec: { selector: { app: 'web' }, ports: [{ port: 8080 }] } }),
    sampleObject('v1', 'Service', 'nginx', { spec: { type: 'NodePort', ports: [{ port: 80, nodePort }] } }),
    sampleObject('networking.k8s.io/v1', 'Ingress', 'shop', { spec: { ingressClassName: 'nginx', rules } }),
  ];
  const node = sampleObject('v1', 'Node', 'a', {
    status: { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }] },
  });
  const production = { ...(await measure([...objects, node])), files: [] };
  expect(production.sites).toMatchObject([
    { service: 'deployment/web', page: { title: 'Sign in shop.example.com/store' } },
  ]);
  title = 'Installation';
  const rebuilt = await measure([...objects, node], [production]);
  expect(findings(production, rebuilt)).toMatch(/^not-ready: .*Installation/u);
  expect(findings(production, await measure(objects, [production]))).toMatch(/^not-compared: .*No address/u);
  expect(listGaps(await measure(objects), DEPLOYMENT, SETTINGS)).toContain('sites');

  const [login = expect.fail()] = production.sites;
  const [installer = expect.fail()] = rebuilt.sites;
  expect(judgeBypass(login, login).is_bypassed).toBe(true);
  expect(judgeBypass(login, installer).unmeasured).toContain('Installation');
});

it('a database that no setting names is missing until the system is added again', async () => {
  const reading = await sampleKubernetesReading();
  const databases = ['shop', 'billing'].map((name): MeasuredDatabase => ({
    kind: 'database',
    item: `database:statefulset/db/${name}`,
    name,
    engine: 'postgres',
    at: 0,
    tables: [{ name: 'invoices', rows: null }],
  }));
  expect(reportUndeclared(reading.deployment, databases, [])).toMatchObject([
    { item: 'Database billing', difference: { effect: 'not-ready' } },
  ]);
  const measured = { measured_at: '', key: FILES_KEY, measurement: { ...NOTHING_MEASURED, databases } };
  const added = withMeasuredDatabases({ source: { settings: SETTINGS }, reading, measured });
  expect(added.source.settings.databases).toEqual({ 'database:statefulset/db/billing': 'data' });
  expect(reportUndeclared(added.reading.deployment, databases, [])).toEqual([]);
});
