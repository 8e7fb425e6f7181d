/** Runs the parts of a rebuild against a stand-in for kubectl, which prints the objects that a test gives it. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../../../../electron/engine/platforms/kubernetes/rebuild/cluster.ts';
import { releaseDns, withoutDns } from '../../../../../electron/engine/platforms/kubernetes/rebuild/external-dns.ts';
import { idOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/objects.ts';
import { planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { refuseProduction } from '../../../../../electron/engine/platforms/kubernetes/rebuild/sandbox-namespace.ts';
import { waitForPods } from '../../../../../electron/engine/platforms/kubernetes/rebuild/wait-for-pods.ts';
import { parseObjects } from '../../../../../electron/engine/snapshots/store/kubectl.ts';
import { sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { rebuildOf } from './stand-in-cluster.ts';
import { handOverCluster } from '../../../../../electron/engine/platforms/kubernetes/rebuild/hand-over.ts';
import { listPaused } from '../../../../../electron/engine/platforms/kubernetes/rebuild/paused.ts';
import type { RebuildContext } from '../../../../../electron/engine/rebuild/context.ts';
import {
  verifyRunning,
  applyConfig,
  expose,
  startWorkloads,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/apply-objects.ts';
import { findClusterEndpoint } from '../../../../../electron/engine/platforms/kubernetes/rebuild/find-endpoint.ts';
import { requireOperatorDatabases } from '../../../../../electron/engine/platforms/kubernetes/rebuild/operator-databases.ts';
import { runVerb } from '../../../../../electron/engine/platforms/run-verb.ts';
import { problemOf, standInHost } from '../../../../support/rebuild-context.ts';

useCheapScryptStandIn();

describe("an operator's database without SQL", () => {
  const id = 'mongodbcommunity.mongodbcommunity.mongodb.com/events';
  const counted = (count?: string) =>
    sampleObject('mongodbcommunity.mongodb.com/v1', 'MongoDBCommunity', 'events', {
      metadata: { name: 'events', annotations: count === undefined ? {} : { 'blackstart/restored-records': count } },
    });

  it('only passes with a count of its records, and not with that of an earlier rebuild', async () => {
    const { context, answerWith } = await rebuildOf([counted('7')], {
      operator_databases: [{ id, operator: 'MongoDB' }],
    });
    const problemWith = async (...items: object[]) => {
      answerWith(items);
      return problemOf(requireOperatorDatabases(context));
    };
    expect(await problemWith()).toContain('does not exist');
    for (const count of [undefined, 'COUNT', '-1']) expect(await problemWith(counted(count))).toContain('may be empty');
    expect(await problemWith(counted('0'))).toContain('is empty');
    expect(await problemWith(counted('42'))).toBeUndefined();
    expect(JSON.stringify(await planObjects(context))).not.toContain('restored-records');
  });

  it('does not start on a claim that is neither restored nor excluded', async () => {
    const { context } = await rebuildOf([], { operator_claims: [{ id: 'redis.example.com/kv', claim: 'data-kv-0' }] });
    const problemWith = async (more: Partial<RebuildContext>) =>
      problemOf(requireOperatorDatabases({ ...context, ...more }));
    expect(await problemWith({})).toContain('would start empty');
    const places = { kv: { volume: 'data-kv-0', on: 'cluster' } };
    expect(await problemWith({ system: { system: 'shop', places } })).toBeUndefined();
    const exclude = { 'volume:data-kv-0': 'A cache' };
    expect(await problemWith({ settings: { ...context.settings, exclude } })).toBeUndefined();
  });
});

describe('the wait for the pods', () => {
  const labels = { app: 'api' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'api', image: 'postgres:16' }] } };
  const podOf = (owner: object, ready: string, imageID = '') =>
    sampleObject('v1', 'Pod', 'api-1', {
      metadata: { name: 'api-1', labels, ownerReferences: [owner] },
      status: { conditions: [{ type: 'Ready', status: ready }], containerStatuses: [{ name: 'api', imageID }] },
    });

  it.each([
    ['argoproj.io/v1alpha1', 'Rollout', { kind: 'ReplicaSet', name: 'api-6d4f8' }],
    ['example.com/v1', 'Worker', { kind: 'ReplicaSet', name: 'made-by-the-controller' }],
  ])('includes %s %s, and verifies its image', async (apiVersion, kind, owner) => {
    const workload = sampleObject(apiVersion, kind, 'api', { spec: { replicas: 1, template } });
    const { context, answerWith, snapshot } = await rebuildOf([workload]);
    const settings = { ...context.settings, exclude: { 'deployment/web': 'A test', 'statefulset/db': 'A test' } };
    const problemWith = async (...pods: object[]) => {
      answerWith([workload, ...pods]);
      return problemOf(verifyRunning({ ...context, settings }));
    };
    const stored = snapshot.images.find(({ names }) => names.includes('postgres:16'))?.id;
    expect(await problemWith()).toContain('/api has 0 of 1 pods');
    expect(await problemWith(podOf(owner, 'False', stored))).toContain('Pod api-1');
    expect(await problemWith(podOf(owner, 'True', `sha256:${'0'.repeat(64)}`))).toContain('does not run the image');
    expect(await problemWith(podOf(owner, 'True', stored))).toBeUndefined();
  });

  it.each([
    ['Failed', 'ready', true],
    ['Succeeded', 'running', true],
    ['Succeeded', 'ready', false],
  ] as const)('judges a bare pod that has %s at once, if it is to be %s', async (phase, until, isProblem) => {
    const { context, answerWith, state } = await rebuildOf();
    answerWith([sampleObject('v1', 'Pod', 'one', { status: { phase } })]);
    const { problem } = await waitForPods(context, ['pod/one'], until);
    expect([problem !== null, state.minutes]).toEqual([isProblem, 0]);
  });
});

describe('external-dns', () => {
  const OLD = 'external-dns.alpha.kubernetes.io';
  const NEW = 'external-dns.kubernetes.io';
  const annotations = { [`${OLD}/hostname`]: 'db.example.com', [`${OLD}/controller`]: 'dns-controller' };
  const service = sampleObject('v1', 'Service', 'edge', { metadata: { name: 'edge', annotations } });

  it('is told to ignore the Services and Ingresses that a rebuild applies', async () => {
    const { context, state, answerWith } = await rebuildOf([service]);
    answerWith([sampleObject('apps/v1', 'Deployment', 'external-dns')], 'deployments,pods');
    for (const applyPhase of [applyConfig, expose]) {
      await applyPhase(context);
      expect(state.applied.match(/external-dns[^"]*":"[^"]*/gu)).toEqual(
        [OLD, NEW].map((prefix) => `${prefix}/controller":"blackstart-held`),
      );
    }
  });

  it('is only held for annotated objects in a cluster without it', async () => {
    const { context, state, answerWith } = await rebuildOf([service]);
    const applied: object[] = [];
    for (const applyPhase of [applyConfig, expose]) {
      await applyPhase(context);
      applied.push(...(parseObjects(state.applied) ?? []));
    }
    answerWith(applied);
    const { paused } = await handOverCluster(context);
    expect(paused.filter(({ effect }) => effect === 'dns')).toMatchObject([{ name: 'external-dns for service/edge' }]);
  });

  it("gets production's annotations back at the hand-over", () => {
    expect(releaseDns(service)).toEqual([
      `${OLD}/hostname=db.example.com`,
      `${OLD}/controller=dns-controller`,
      `${NEW}/controller-`,
    ]);
    const unreleased = withoutDns(sampleObject('networking.k8s.io/v1', 'Ingress', 'shop'));
    expect(releaseDns(unreleased)).toEqual([`${OLD}/controller-`, `${NEW}/controller-`]);
  });
});

it.each([
  ['backup', 'true', true],
  ['nightly', 'pg_dump books >/out/books.sql', true],
  ['nightly', '/scripts/dump-all.sh', true],
  ['nightly', 'send-invoices', false],
])('the CronJob %s that runs "%s" is released as a backup job: %s', async (name, line, isBackup) => {
  const { context } = await rebuildOf();
  const job = (await planObjects(context)).find(({ kind }) => kind === 'CronJob') ?? expect.fail();
  const template = { spec: { containers: [{ image: 'postgres:16', command: ['sh', '-c'], args: [line] }] } };
  const content = sampleObject('batch/v1', 'CronJob', name, { spec: { jobTemplate: { spec: { template } } } });
  const paused = await listPaused(context, [{ ...job, name, content }], []);
  expect(paused.map(({ backup }) => backup !== undefined)).toEqual([isBackup]);
});

it('only creates the temporary Secrets that a release deletes', async () => {
  const { context, state } = await rebuildOf([sampleObject('cert-manager.io/v1', 'Certificate', 'www')]);
  await startWorkloads(context);
  const created = state.applied.match(/blackstart-held-[\w-]+/gu);
  const { paused } = await handOverCluster(context);
  expect(created).toHaveLength(1);
  expect(paused.flatMap(({ release }) => /delete secret\/(\S+)$/u.exec(release)?.[1] ?? [])).toEqual(created);
});

it('the cluster of a live rebuild is not a sandbox until a refresh finds production elsewhere', async () => {
  const { context, store, snapshot } = await rebuildOf();
  const useAsSandbox = (): Promise<void> => refuseProduction(new Cluster(context), store, 'shop');
  await useAsSandbox();
  await runVerb({ do: 'hand-over' }, context);
  await expect(useAsSandbox()).rejects.toThrow("It has production's cluster id");
  store.recordRebuilt('shop', Date.now(), null);
  await expect(useAsSandbox()).rejects.toThrow('it may be the same');
  store.recordRebuilt('shop', Date.parse(snapshot.taken_at) - 1, 'new-cluster');
  await useAsSandbox();
});

it('the health check waits minutes for the address of the Ingress that serves its path', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : 0;
  const rules = [{ host: 'shop.example.com', http: { paths: [{ path: '/api', pathType: 'Prefix' }] } }];
  const api = sampleObject('networking.k8s.io/v1', 'Ingress', 'api', { spec: { rules } });
  const hosts = ['shop', 'api'].map((name) => ({
    name: 'shop.example.com',
    object: `ingress/${name}`,
    has_tls: false,
    addresses: [],
  }));
  const { context, answerWith, state } = await rebuildOf([api], { hosts });
  answerWith([api], 'api');
  state.onPause = () => {
    if (state.minutes === 5)
      answerWith([{ ...api, status: { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } } }], 'api');
  };
  const url = `http://shop.example.com:${port}/api/orders`;
  expect(await findClusterEndpoint(context, new URL(url))).toEqual({ address: `127.0.0.1:${port}`, url });
});

it('copies the Secrets and ConfigMaps that differ before it replaces them, and lists the copies', async () => {
  const secret = (name: string, key: string, resourceVersion = '1') =>
    sampleObject('v1', 'Secret', name, {
      metadata: { name, resourceVersion, labels: { app: 'a' } },
      data: { key: btoa(key) },
    });
  const settings = (key: string) => sampleObject('v1', 'ConfigMap', 'flags', { data: { key } });
  const { context, answerWith } = await rebuildOf([secret('signing', 'old'), secret('smtp', 'same'), settings('off')]);
  const applyOver = async (existing: object[]) => {
    const inputs: string[] = [];
    const host = standInHost((input) => {
      inputs.push(input);
      return '';
    });
    answerWith(existing);
    await applyConfig({ ...context, host });
    return parseObjects(inputs[0] ?? '') ?? [];
  };
  const existing = [secret('signing', 'rotated'), secret('smtp', 'same'), settings('on')];
  const copies = await applyOver(existing);
  expect(copies).toMatchObject(['rotated', 'on'].map((key) => ({ kind: 'Secret', data: { key: btoa(key) } })));
  expect(JSON.stringify(copies)).not.toContain('"app"');
  expect(await applyOver(existing)).toEqual(copies);
  const [later] = await applyOver([secret('signing', 'rotated again', '2')]);
  expect(copies.map(idOf)).not.toContain(idOf(later));
  answerWith(copies, 'secrets');
  await runVerb({ do: 'hand-over' }, context);
  expect(JSON.parse(context.values['site_handover'] ?? '')).toMatchObject({
    kept: [{ original: 'secret/signing', copy: idOf(copies[0]) }, { original: 'configmap/flags' }],
  });
});
