import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { textAt } from '../../../../../electron/engine/base/files/foreign-yaml.ts';
import { listOutsideDatabases } from '../../../../../electron/engine/runbooks/system-file/cluster/outside-databases.ts';
import { quietDatabases } from '../../../../../electron/engine/platforms/kubernetes/rebuild/archiving.ts';
import { chooseClasses } from '../../../../../electron/engine/platforms/kubernetes/rebuild/classes.ts';
import { judgeNodes } from '../../../../../electron/engine/platforms/kubernetes/rebuild/inspect-cluster.ts';
import { isPodOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/objects.ts';
import {
  cloudNativePgVersions,
  prepareOperatorDatabases,
  requireData,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/operator-databases.ts';
import { checkServer } from '../../../../../electron/engine/platforms/kubernetes/rebuild/outside-servers.ts';
import { listPaused } from '../../../../../electron/engine/platforms/kubernetes/rebuild/paused.ts';
import { phaseOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/phases.ts';
import { localiser, planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { parseRegistry } from '../../../../../electron/engine/platforms/kubernetes/rebuild/registry.ts';
import { SnapshotStore } from '../../../../../electron/engine/snapshots/store/store.ts';
import { sampleKubernetesReading, sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { SAMPLE_KEY, storeSnapshot } from '../../../../support/snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { containersOf, podSpecOf } from '../../../../../electron/engine/platforms/kubernetes/pod-spec.ts';
import { judgeApis } from '../../../../../electron/engine/platforms/kubernetes/rebuild/judge-cluster-wide.ts';
import { objectIdOf } from '../../../../../electron/engine/snapshots/store/kubernetes-files.ts';
import type { RebuildContext } from '../../../../../electron/engine/rebuild/context.ts';
import { ResolvedTargets } from '../../../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { sampleRebuildContext, standInHost, problemOf } from '../../../../support/rebuild-context.ts';

useCheapScryptStandIn();

const OPERATED = 'cluster.postgresql.cnpg.io/pg';
const store = { destinationPath: 's3://backups/pg' };
const operated = sampleObject('postgresql.cnpg.io/v1', 'Cluster', 'pg', {
  spec: { bootstrap: { initdb: { database: 'shop', owner: 'shop' } }, backup: { barmanObjectStore: store } },
});
const TEXT = 'postgres://a@db.example.com/shop mydb.example.com db.example.com.au web.shop.svc web.shop.example.com';
const volumes = [
  { name: 'media', nfs: { server: 'nas.example.com', path: '/media' } },
  { name: 'uploads', persistentVolumeClaim: { claimName: 'uploads' } },
];
const objects = [
  sampleObject('apps/v1', 'Deployment', 'media', { spec: { template: { spec: { containers: [], volumes } } } }),
  operated,
  sampleObject('v1', 'Secret', 'links', { data: { ALL: btoa(TEXT) } }),
  sampleObject('v1', 'Service', 'legacy', { spec: { type: 'ExternalName', externalName: 'db.example.com' } }),
  sampleObject('v1', 'Service', 'edge', { spec: { type: 'LoadBalancer', ports: [{ port: 443, nodePort: 30_443 }] } }),
  sampleObject('networking.k8s.io/v1', 'NetworkPolicy', 'open'),
  sampleObject('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'shop'),
  sampleObject('cert-manager.io/v1', 'Certificate', 'shop'),
  sampleObject('traefik.io/v1alpha1', 'Middleware', 'compress'),
];

const home = mkdtempSync(join(tmpdir(), 'cluster-objects-'));
afterAll(() => rmSync(home, { recursive: true }));
const snapshots = new SnapshotStore(home);
const runtime = { operator_databases: [{ id: OPERATED, operator: 'CloudNativePG' }] };
const snapshot = await storeSnapshot(home, await sampleKubernetesReading({ objects, runtime }));
const opened = await snapshots.open(snapshot, SAMPLE_KEY);
const settings = { kubernetes: 'shop', on: 'cluster' };
const answer = (stdout: string) => ({ ok: true, isStarted: true, hostKey: undefined, stdout, stderr: '', error: '' });

const contextOf = (more: Partial<RebuildContext> = {}): RebuildContext =>
  sampleRebuildContext({
    kube: { context: 'dr', namespace: 'shop' },
    settings,
    store: snapshots,
    snapshot: () => snapshot,
    open: async () => opened,
    ...more,
  });

const plan = async (more?: Partial<RebuildContext>) =>
  Object.fromEntries((await planObjects(contextOf(more))).map((one) => [one.id, one]));

describe('the objects of a rebuild', () => {
  it('follow a new database host and a new namespace, and nothing that only resembles them', async () => {
    const planned = await plan({
      kube: { context: 'dr', namespace: 'dr' },
      values: { address_map: 'db.example.com=db2.example.net' },
    });
    const text = 'postgres://a@db2.example.net/shop mydb.example.com db.example.com.au web.dr.svc web.shop.example.com';
    expect(planned['secret/links']?.content).toMatchObject({ data: { ALL: btoa(text) } });
    expect(planned['service/legacy']?.content).toMatchObject({ spec: { externalName: 'db2.example.net' } });
  });

  it('only get other image names if the cluster cannot pull the old ones, or the tag is taken', async () => {
    const [db, web] = snapshot.images.map(({ id }) => id);
    const names = async (values: RebuildContext['values']) => {
      const planned = await plan({ values: { registry: 'new.example.com/dr', ...values } });
      return ['statefulset/db', 'cronjob/report'].map((id) => containersOf(planned[id]?.content ?? {})[0]?.['image']);
    };
    expect(await names({})).toEqual(['postgres:16', 'registry.example.com/shop/web:1.4.1']);
    expect(await names({ renamed_registries: 'docker.io', pinned_others: web?.slice(7, 19) ?? '' })).toEqual([
      `new.example.com/dr/library/postgres@${db}`,
      `registry.example.com/shop/web:1.4.1@${web}`,
    ]);
  });

  it("hold back GitOps, ACME and an operator's database", async () => {
    const planned = await planObjects(contextOf());
    expect(planned.find(({ id }) => id === OPERATED)?.phase).toBe('database');
    const paused = await listPaused(contextOf({ env: { PATH: home } }), planned, []);
    expect(paused.map(({ name }) => name)).toEqual([
      'cronjob/report',
      'helmrelease.helm.toolkit.fluxcd.io/shop',
      'certificate.cert-manager.io/shop',
      'external-dns for service/edge',
      'external-dns for ingress/shop',
    ]);
    const effects = paused.map(({ effect }) => effect);
    expect(effects).toEqual([undefined, 'object', 'object', 'dns', 'dns']);
  });

  it('reach nothing outside the namespace in a rehearsal', async () => {
    const planned = Object.values(await plan({ isLive: false }));
    expect(planned.flatMap(({ kind, phase }) => (phase === 'never' ? kind : [])).toSorted()).toEqual([
      'Certificate',
      'Cluster',
      'HelmRelease',
      'Ingress',
      'Middleware',
      'Namespace',
      'NetworkPolicy',
    ]);
    expect(planned.find(({ name }) => name === 'edge')?.content['spec']).toEqual({
      type: 'ClusterIP',
      ports: [{ port: 443 }],
    });
  });

  it("do not mount production's storage in a rehearsal", async () => {
    const mounted = async (isLive: boolean) =>
      podSpecOf((await plan({ isLive }))['deployment/media']?.content ?? {})['volumes'];
    expect(await mounted(false)).toEqual([{ name: 'media', emptyDir: {} }, volumes[1]]);
    expect(await mounted(true)).toEqual(volumes);
  });

  it.each([
    ['volsync.backube/v1alpha1', 'ReplicationSource', 'held'],
    ['elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'held'],
    ['rds.services.k8s.aws/v1alpha1', 'DBInstance', 'held'],
    ['external-secrets.io/v1', 'ExternalSecret', 'held'],
    ['helm.cattle.io/v1', 'HelmChart', 'held'],
    ['fluxcd.controlplane.io/v1', 'FluxInstance', 'held'],
    ['postgresql.cnpg.io/v1', 'ImageCatalog', 'config'],
    ['postgresql.cnpg.io/v1', 'Cluster', 'database'],
    ['monitoring.coreos.com/v1', 'ServiceMonitor', 'custom'],
  ])('put %s %s in the phase %s, also if only a Helm manifest has it', (api_version, kind, phase) => {
    const entry = {
      id: objectIdOf(api_version, kind, 'one'),
      api_version,
      kind,
      name: 'one',
      release: 'shop',
      is_cluster_wide: false,
    };
    expect(phaseOf(entry, { snapshot, settings, isLive: true })).toBe(phase);
  });

  it("drop an application's backup sidecar, and leave its settings alone", async () => {
    const { 'deployment/web': web = expect.fail() } = await plan();
    const main = { name: 'web', args: ['--archive-mode=on'] };
    const quiet = (...containers: object[]) =>
      quietDatabases(contextOf(), [{ ...web, content: { spec: { template: { spec: { containers } } } } }]);
    expect(quiet(main, { name: 'proxy', image: 'envoy:1' })).toEqual([]);
    const [found] = quiet(main, { name: 'replicate', image: 'litestream/litestream:0.3' });
    expect(found?.wasArchiving).toBe(true);
    expect(containersOf(found?.replacements.get(web.id) ?? {})).toEqual([main]);
  });

  it('turn WAL archiving off behind a wrapper, and drop a backup sidecar', async () => {
    const { 'statefulset/db': db = expect.fail(), 'secret/links': other = expect.fail() } = await plan();
    const containers = [
      { name: 'db', command: ['sh', '-c', 'postgres -c archive_mode=on'] },
      { name: 'pgbackrest', image: 'tools:1' },
    ];
    const spec = { containers, volumes: [{ configMap: { name: 'conf' } }] };
    const conf = { kind: 'ConfigMap', data: { 'postgresql.conf': "archive_mode = 'always'" } };
    const [quiet] = quietDatabases(contextOf(), [
      { ...db, content: { spec: { template: { spec } } } },
      { ...other, id: 'configmap/conf', kind: 'ConfigMap', name: 'conf', content: conf },
    ]);
    expect(quiet?.wasArchiving).toBe(true);
    expect(JSON.stringify([...(quiet?.replacements ?? [])]).match(/archive_mode[ =']+\w+|pgbackrest/gu)).toEqual([
      'archive_mode=off',
      "archive_mode = 'off",
    ]);
  });
});

describe("an operator's database", () => {
  it('is offered as a recovery from the old archive, which it does not write to', () => {
    expect(cloudNativePgVersions(operated, new Map()).recovery?.[0]?.['spec']).toEqual({
      bootstrap: { recovery: { source: 'origin', database: 'shop', owner: 'shop' } },
      externalClusters: [{ name: 'origin', barmanObjectStore: { ...store, serverName: 'pg' } }],
    });
  });

  it('keeps its locale when it is created empty, and imports nothing', () => {
    const stored = { spec: { bootstrap: { initdb: { localeCollate: 'de_DE', import: { type: 'monolith' } } } } };
    expect(cloudNativePgVersions(stored, new Map()).empty).toEqual([
      { spec: { bootstrap: { initdb: { localeCollate: 'de_DE' } } } },
    ]);
  });

  it("is recovered to the run's point in time", async () => {
    const context = contextOf({ values: { recovery_time: '2026-12-01T16:05:00+02:00' } });
    const { secrets, instructions } = prepareOperatorDatabases(context, await planObjects(context));
    expect(atob(textAt(secrets[0], 'data', 'recovery') ?? '')).toContain('"targetTime": "2026-12-01 14:05:00.000+00"');
    expect(instructions).toContain('2026-12-01 14:05');
  });

  it('is not reached in the old namespace after a rebuild in another one', () => {
    const database_servers = snapshot.database_servers.map((one) => ({
      ...one,
      placement: 'operator' as const,
      hosts: ['pg-rw'],
    }));
    const localise = localiser(
      contextOf({ kube: { context: 'dr', namespace: 'dr' }, snapshot: () => ({ ...snapshot, database_servers }) }),
    );
    expect(localise('postgres://pg-rw.shop:5432/shop')).toBe('postgres://pg-rw.dr:5432/shop');
  });

  it('does not count as recovered while it is empty', async () => {
    const database_servers = snapshot.database_servers.map((one) => ({
      ...one,
      id: OPERATED,
      placement: 'operator' as const,
    }));
    const places = {
      cluster: { kubernetes: 'dr' },
      primary: { pod: 'service/pg-rw', on: 'cluster' },
      db: { postgres: 'shop', on: 'primary' },
    };
    const count = (tables: string) => {
      const context = contextOf({
        targets: new ResolvedTargets({ blackstart: 1, system: 'shop', title: 'Shop', places }, 'live'),
        system: { system: 'shop', places },
        reach: () => standInHost(() => tables),
        snapshot: () => ({ ...snapshot, database_servers }),
      });
      return problemOf(requireData(context, context.targets.place('db')));
    };
    for (const tables of ['0\n', '']) expect(await count(tables)).toContain('is empty');
    expect(await count('3\n')).toBeUndefined();
  });
});

it('finds the pods of an Argo Rollout, which must not run on the old site', () => {
  const pod = { metadata: { ownerReferences: [{ kind: 'ReplicaSet', name: 'web-6d4f8' }] } };
  expect(['web', 'api'].map((name) => isPodOf(pod, `rollout.argoproj.io/${name}`))).toEqual([true, false]);
});

describe('the cluster check', () => {
  const named = (...names: string[]) => names.map((name) => ({ metadata: { name } }));
  const preferred = {
    metadata: { name: 'gp3', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  };

  it.each([
    [named('fast', 'slow'), '', 'fast', 'pass'],
    [named('disk'), '', 'disk', 'pass'],
    [[...named('gp2'), preferred], '', 'gp3', 'pass'],
    [named('a', 'b'), '', null, 'fail'],
    [named('a', 'b'), 'fast=b', 'b', 'pass'],
    [named('a'), 'fast=b', 'b', 'fail'],
    [null, '', 'fast', 'unknown'],
  ])('only proposes an obvious class: %j with "%s"', (offered, given, chosen, outcome) => {
    expect(chooseClasses('storage', ['fast'], offered, given)).toMatchObject({
      choices: [{ new: chosen }],
      findings: [{ outcome }],
    });
  });

  it('refuses other processors and missing APIs, and does not pass what it may not read', () => {
    const node = (architecture: string) => ({
      status: { nodeInfo: { architecture }, conditions: [{ type: 'Ready', status: 'True' }] },
    });
    const outcomes = [[node('amd64')], [node('arm64')], [], null].map((nodes) => judgeNodes(snapshot, nodes).outcome);
    expect(outcomes).toEqual(['pass', 'fail', 'fail', 'unknown']);
    const entry = { id: OPERATED, api_version: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'pg', release: null };
    expect(
      judgeApis(
        [{ ...entry, is_cluster_wide: false, phase: 'database' }],
        { resources: [], versions: ['v1'] },
        new Map(),
      ),
    ).toMatchObject([{ outcome: 'fail' }]);
  });

  it('refuses a database server that the application would not use, and asks before it replaces a database', async () => {
    const places = { db: { postgres: 'shop', host: 'db2.example.com' } };
    const [database = expect.fail()] = listOutsideDatabases({ places, snapshot: settings });
    const database_servers = snapshot.database_servers.map((one) => ({
      ...one,
      id: 'db.example.com',
      placement: 'outside' as const,
    }));
    const check = async (stdout: string, map: Record<string, string>) => {
      const request = {
        ...contextOf(),
        snapshot: { ...snapshot, database_servers },
        now: Date.now(),
        restorePoint: null,
        wasEmpty: false,
        isQuick: true,
      };
      const { findings, present } = await checkServer(
        { ...request, askServer: async () => answer(stdout) },
        database,
        map,
      );
      return [findings.some(({ outcome }) => outcome === 'fail'), present];
    };
    const map = { 'db.example.com': 'db2.example.com' };
    expect(await check('15.4\n0\n*\n', map)).toEqual([false, []]);
    expect(await check('15.4\n0\n*\n', {})).toEqual([true, []]);
    expect(await check('15.4\n1\nlocalhost\n', map)).toEqual([true, ['the database shop on db2.example.com']]);
  });

  it('accepts a registry only with a host name', () => {
    expect(parseRegistry('http://192.0.2.7:5000/dr/')).toEqual({
      host: '192.0.2.7:5000',
      address: '192.0.2.7:5000/dr',
      isPlain: true,
    });
    expect(
      ['', 'shop', '--help', 'a.example.com/Shop', 'a.example.com; ls'].map(parseRegistry).filter(Boolean),
    ).toEqual([]);
  });
});
