// @needs hosts, shellcheck
/** Reads an operator from a real cluster, deletes it, and rebuilds its objects with the tasks and on paper. No pod runs. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeFinding } from '../../../../electron/contract/rebuild.ts';
import type { Snapshot } from '../../../../electron/contract/snapshot.ts';
import { ProductionCluster } from '../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import { listNamespace } from '../../../../electron/engine/platforms/kubernetes/read/list-namespace.ts';
import { manifestOfRole } from '../../../../electron/engine/platforms/kubernetes/read/read-only-role.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../../../support/hosts/kubernetes/cluster.ts';
import { runProgram } from '../../../support/hosts/shell.ts';
import { sampleKubernetesReading } from '../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { SAMPLE_KEY, storeSnapshot } from '../../../support/snapshots.ts';
import { readCaptured } from './read/captured-namespace.ts';
import {
  CLUSTER_ROLES,
  DEFINITIONS,
  ingressClass,
  INSIDE,
  manifest,
  MONITOR_DEFINITION,
  OUTSIDE,
  WEBHOOK,
} from './sample-operator.ts';
import { KUBERNETES } from '../../../../electron/engine/platforms/kubernetes/rebuild/rebuild-namespace.ts';
import type { RebuildContext } from '../../../../electron/engine/rebuild/context.ts';
import { sampleRebuildContext, standInHost } from '../../../support/rebuild-context.ts';
import {
  applySystemRoles,
  applyConfig,
  applyStopped,
  startWorkloads,
  expose,
} from '../../../../electron/engine/platforms/kubernetes/rebuild/apply-objects.ts';

useCheapScryptStandIn();

const { signal } = new AbortController();
const SLOW = { timeout: 300_000 };
const settings = { kubernetes: 'works', on: 'cluster' };
const NAMESPACE = manifest('Namespace', 'works');
const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
const CLAIM = manifest('PersistentVolumeClaim', 'cache', { spec }, { namespace: 'works' });
const config = (speed: string) => manifest('ConfigMap', 'config', { data: { speed } }, { namespace: 'works' });
let lab: HostLab;
let cluster: Cluster;
let snapshot: Snapshot;

const dataDir = (): string => join(lab.folder, 'data');
const send = (args: string[], items: object[]): Promise<string> =>
  cluster.kubectl([...args, '--filename=-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
const apply = (...items: object[]): Promise<string> => send(['apply', '--server-side'], items);
const get = (id: string, path: string, namespace = 'works'): Promise<string> =>
  cluster.kubectl(['get', id, `--namespace=${namespace}`, `--output=jsonpath=${path}`]);
const webhookState = (): Promise<string> =>
  get('validatingwebhookconfiguration/gears', '{.webhooks[0].failurePolicy}{.metadata.labels}');
const inShell = (line: string): Promise<string> =>
  runProgram([
    'env',
    '-i',
    ...Object.entries(cluster.env).map((pair) => pair.join('=')),
    'bash',
    '--norc',
    '-ec',
    line,
  ]);

async function define(...definitions: object[]): Promise<void> {
  await apply(...definitions);
  await send(['wait', '--for=condition=Established'], definitions);
}

async function read(context: string) {
  const kubectl = await ProductionCluster.open({ env: cluster.env, place: { kubernetes: context } }, signal);
  return readCaptured(await listNamespace(kubectl, settings), settings);
}

/** What remains is another default ingress class, and a priority class of the same name. */
async function emptyCluster(): Promise<void> {
  const all = [WEBHOOK, ...OUTSIDE, ...CLUSTER_ROLES, ...DEFINITIONS, MONITOR_DEFINITION];
  await send(['delete'], [NAMESPACE]);
  await send(['delete', '--ignore-not-found'], all);
  await apply(
    ingressClass('other', 'other.example/controller'),
    manifest('PriorityClass scheduling.k8s.io/v1', 'urgent', { value: 7 }),
  );
}

async function expectRebuilt(): Promise<void> {
  expect(await webhookState()).toBe('Fail');
  expect(await get('gears,gearissuers,deployments', '{.items[*].metadata.name} {..spec.replicas}')).toBe(
    'first main gear-scheduler 1',
  );
  expect(await get('rolebinding/works', '{.subjects[0].namespace}', 'kube-system')).toBe('works');
  expect(await get('priorityclass/urgent', '{.value}')).toBe('7');
}

function contextOf(): RebuildContext {
  const store = new SnapshotStore(dataDir());
  return sampleRebuildContext({
    kube: { context: 'prod', namespace: 'works' },
    store,
    settings,
    env: cluster.env,
    snapshot: () => snapshot,
    open: () => store.open(snapshot, SAMPLE_KEY),
    // The last option wins.
    host: standInHost((input, argv) => cluster.kubectl(['--namespace=works', ...argv.slice(1)], { input })),
  });
}

beforeAll(async () => {
  lab = await startHostLab();
  cluster = await startCluster(lab, { context: 'prod' });
  await define(...DEFINITIONS, MONITOR_DEFINITION);
  await apply(NAMESPACE, ...CLUSTER_ROLES, ...OUTSIDE, ...INSIDE, CLAIM, config('1'), WEBHOOK);
  const { runtime, reading } = await read('prod');
  const sample = await sampleKubernetesReading();
  const deployment = { ...sample.deployment, runtime, workloads: [], data: [], database_servers: [] };
  mkdirSync(dataDir());
  snapshot = await storeSnapshot(dataDir(), { ...sample, deployment, files: reading.files });
}, FIRST_START_MS);
afterAll(() => lab.close(), 120_000);

it(
  'reads the same with the read-only role, and the namespace itself with one that may not list CRDs',
  SLOW,
  async () => {
    const { runtime, gaps } = await read('prod');
    const install = (input: string) => cluster.kubectl(['apply', '--filename=-'], { input });
    await install(
      manifestOfRole('works').replace('customresourcedefinitions', 'none').replace('ingressclasses', 'none'),
    );
    await cluster.addContext('reader', { namespace: 'works', name: 'blackstart-read' });
    const released = await read('reader');
    expect([released.runtime.cluster_wide, released.gaps]).toEqual([undefined, gaps]);
    await install(manifestOfRole('works'));
    const partial = await read('reader');
    expect(partial.gaps.join()).toContain('may not read gearissuers.gears.example');
    await install(manifestOfRole('works', false, partial.runtime));
    expect((await read('reader')).runtime.cluster_wide).toEqual(runtime.cluster_wide);
  },
);

it('creates only what the cluster lacks, and holds back the monitor until its CRD exists', SLOW, async () => {
  await emptyCluster();
  const context = contextOf();
  const request = { ...context, snapshot, now: 0, restorePoint: null, wasEmpty: false, isQuick: true };
  const files = context.open().then((opened) => opened.files);
  const { findings } = await KUBERNETES.inspect({ ...request, askServer: async () => null }, files);
  expect(
    findings.filter(({ about, outcome }) => about !== 'registry' && outcome !== 'pass').map(describeFinding),
  ).toEqual([expect.stringContaining('servicemonitor.monitoring.coreos.com/manager will be held back')]);
  for (const applyPhase of [applySystemRoles, applyConfig, applyConfig, applyStopped, startWorkloads])
    await applyPhase(context);
  expect(await webhookState()).toContain('Ignore');
  await expose(context);
  await expectRebuilt();
  expect(await get('ingressclass/gears', '{.metadata.annotations}')).toBe('');
  // The team's next deployment must not conflict with the rebuild.
  await apply(CLAIM, config('2'));

  await define(MONITOR_DEFINITION);
  for (const { release } of (await KUBERNETES.handOver(context)).paused) await inShell(release);
  expect(await get('secrets', '{.items[*].metadata.name}')).not.toContain('blackstart-held');
  expect(await get('servicemonitors', '{.items[*].metadata.name}')).toBe('manager');
});
