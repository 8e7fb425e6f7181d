import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { describeFinding } from '../../../../electron/contract/rebuild.ts';
import { describeChange } from '../../../../electron/contract/snapshot-changes.ts';
import { listClusterRequirements } from '../../../../electron/engine/features/status/requirements.ts';
import { listShippedDefinitions } from '../../../../electron/engine/platforms/kubernetes/read/helm-releases.ts';
import type { LiveObject } from '../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import {
  candidateOf,
  parseDefinitions,
} from '../../../../electron/engine/platforms/kubernetes/read/list-cluster-wide.ts';
import {
  findClassControllers,
  findOwnDefinitions,
} from '../../../../electron/engine/platforms/kubernetes/read/ownership.ts';
import { judgeApis } from '../../../../electron/engine/platforms/kubernetes/rebuild/judge-cluster-wide.ts';
import { phaseOf } from '../../../../electron/engine/platforms/kubernetes/rebuild/phases.ts';
import { providersAmong } from '../../../../electron/engine/snapshots/links/cluster-providers.ts';
import { compareSnapshots, supersedes } from '../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../electron/engine/snapshots/store/describe-reading.ts';
import { entriesOf } from '../../../../electron/engine/snapshots/store/kubernetes-files.ts';
import { sampleKubernetesReading } from '../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { storeSnapshot } from '../../../support/snapshots.ts';
import { liveDeployment, liveSecret, readCaptured, readWith } from './read/captured-namespace.ts';
import {
  CLUSTER_ROLES,
  CONTROLLER,
  DEFINITIONS,
  grant,
  ingressClass,
  INSIDE,
  manifest,
  OUTSIDE,
  WEBHOOK,
} from './sample-operator.ts';
import { rebuildOf } from './rebuild/stand-in-cluster.ts';
import { listChanges } from '../../../../electron/engine/platforms/kubernetes/measure/measuring.ts';
import { findUnconfinable } from '../../../../electron/engine/platforms/kubernetes/controllers.ts';
import { expose, applyConfig } from '../../../../electron/engine/platforms/kubernetes/rebuild/apply-objects.ts';
import { standInHost } from '../../../support/rebuild-context.ts';

useCheapScryptStandIn();

const home = mkdtempSync(join(tmpdir(), 'cluster-wide-'));
afterAll(() => rmSync(home, { recursive: true }));

describe('the owner', () => {
  const roles = Object.entries({
    edge: ['watch traefik.io middlewares,ingressroutes,tlsstores', 'update networking.k8s.io ingresses/status'],
    'ingress-nginx': ['update networking.k8s.io ingresses/status'],
    certs: ['update cert-manager.io certificates/status', 'watch cert-manager.io issuers'],
    postgres: ['patch postgresql.cnpg.io clusters/status', 'create,watch monitoring.coreos.com podmonitors'],
    metrics: ['list,watch traefik.io,cert-manager.io *', 'create authentication.k8s.io tokenreviews'],
    dns: ['watch traefik.io ingressroutes', 'update apps deployments'],
    argocd: ['* * *'],
    velero: ['* * *'],
    app: ['* cert-manager.io *'],
  }).flatMap(([namespace, rules]) => grant(namespace, rules));
  const lines = `middlewares.traefik.io ingressroutes.traefik.io tlsstores.traefik.io certificates.cert-manager.io
    issuers.cert-manager.io clusters.postgresql.cnpg.io podmonitors.monitoring.coreos.com probes.monitoring.coreos.com
    backups.velero.io applications.argoproj.io,argocd gears.example.com,,converter generated.velero.io,,,true`;
  const definitions = parseDefinitions(lines.replace(/\s+/gu, '\n'));
  const ownedBy = (namespace: string, shipped: string[] = []): string => {
    const own = findOwnDefinitions(definitions, candidateOf(namespace, [CONTROLLER], roles), shipped);
    return [...own.keys()].map((name) => name.split('.')[0]).join(' ');
  };

  it.each([
    ['edge', 'middlewares ingressroutes tlsstores'],
    ['certs', 'certificates issuers'],
    ['postgres', 'clusters'],
    ['argocd', 'applications'],
    ['velero', 'backups'],
    ['converter', 'gears'],
    ['metrics', ''],
    ['dns', ''],
    ['app', ''],
  ])('%s has the CRDs "%s"', (namespace, expected) => {
    expect(ownedBy(namespace)).toBe(expected);
  });

  it("has the CRDs in its chart's crds folder", () => {
    const files = [{ name: 'crds/all.yaml', data: btoa('metadata:\n  name: probes.monitoring.coreos.com\n') }];
    const record = { name: 'a', version: 1, chart: { metadata: { name: 'a', version: '1' }, files } };
    const release = gzipSync(JSON.stringify(record)).toString('base64');
    const secret = liveSecret('sh.helm.release.v1.a.v1', { release }, { labels: { status: 'deployed' } });
    expect(ownedBy('app', listShippedDefinitions([secret]))).toBe('probes');
  });

  it('has only its own ingress class', () => {
    const classes = [ingressClass('a', 'traefik.io/ingress-controller'), ingressClass('b', 'k8s.io/ingress-nginx')];
    const classesOf = (namespace: string, image: string): string[] => {
      const workload = liveDeployment('one', { image }, { serviceAccountName: 'manager' });
      const candidate = candidateOf(namespace, [workload], roles);
      return classes.flatMap((one) => findClassControllers(one, classes, candidate).map(() => one.metadata.name));
    };
    expect(classesOf('edge', 'traefik:3')).toEqual(['a']);
    expect(classesOf('ingress-nginx', 'controller:1')).toEqual(['b']);
    expect(classesOf('argocd', 'argocd:3')).toEqual([]);
  });
});

const resource = (kind: string, group: string) => ({
  name: `${kind.toLowerCase()}s.${group}`,
  apiVersion: `${group}/v1`,
  kind,
});
const issuer = (name: string, manager: string, spec = {}): LiveObject =>
  manifest('GearIssuer gears.example/v1', name, { spec }, { managedFields: [{ manager }] });

/** @param more Null reads it as a login does that may not list CRDs. */
function readNamespace(namespace: string, more: LiveObject[] | null = []) {
  const clusterWide = {
    definitions: parseDefinitions(DEFINITIONS.map(({ metadata }) => metadata.name).join('\n')),
    resources: [resource('GearIssuer', 'gears.example')],
    items: [...DEFINITIONS, ...OUTSIDE, WEBHOOK, ...(more ?? [])],
    refused: [],
  };
  const resources = [resource('Gear', 'gears.example'), resource('ServiceMonitor', 'monitoring.coreos.com')];
  const items = [...INSIDE, manifest('Ingress networking.k8s.io/v1', 'classless')];
  const listing = { items, resources, outside: CLUSTER_ROLES, clusterWide: more === null ? undefined : clusterWide };
  return readCaptured(listing, { kubernetes: namespace });
}

const sample = await storeSnapshot(home, await sampleKubernetesReading());
const operator = await readNamespace('works', [issuer('spare', 'kubectl'), issuer('node-1', 'gear-agent')]);
const client = await readNamespace('client');
const providers = providersAmong([{ ...operator, system: 'works' }]);

it.each([
  ['--log.level=INFO', true],
  ['--configFile=/etc/traefik.yaml', false],
])('knows before a rehearsal whether it can confine a Traefik with %s', async (flag, isConfinable) => {
  const container = { image: 'traefik:3', args: ['--providers.kubernetesingress', flag] };
  const items = [liveDeployment('traefik', container, { serviceAccountName: 'manager' })];
  const outside = grant('edge', ['update networking.k8s.io ingresses/status']);
  const classes = [ingressClass('public', 'traefik.io/ingress-controller')];
  const clusterWide = { definitions: [], resources: [], items: classes, refused: [] };
  const edge = await readCaptured({ items, outside, clusterWide }, { kubernetes: 'edge' });
  expect(findUnconfinable(edge) === null).toBe(isConfinable);
});

function withPhases({ runtime, workloads }: typeof operator, holdBack = '', paused: string[] = []) {
  const settings = { kubernetes: runtime.namespace, on: 'cluster', paused };
  const rules = {
    snapshot: { ...sample, runtime, workloads },
    settings,
    isLive: true,
    values: { hold_back: holdBack },
  };
  return entriesOf(runtime).map((entry) => ({ ...entry, phase: phaseOf(entry, rules) }));
}

it("stores what an operator needs outside its namespace, without the operator's own state", () => {
  expect(withPhases(operator).flatMap((one) => (one.is_cluster_wide ? `${one.id} ${one.phase}` : []))).toEqual([
    'clusterrole/works config',
    'clusterrolebinding/works config',
    'customresourcedefinition/gearissuers.gears.example cluster-first',
    'customresourcedefinition/gears.gears.example cluster-first',
    'gearissuer.gears.example/main cluster-last',
    'gearissuer.gears.example/spare cluster-last',
    'ingressclass/gears cluster-first',
    'priorityclass/urgent cluster-first',
    'role/works kube-system',
    'rolebinding/works kube-system',
    'validatingwebhookconfiguration/gears cluster-first',
  ]);
  expect(client.runtime.cluster_wide?.objects.map(({ name }) => name)).toEqual(['main', 'urgent']);
});

it('starts a controller unless it acts by itself, and holds back the webhook of a paused one', async () => {
  expect([operator, client].map(({ workloads }) => workloads[0]?.role)).toEqual(['proxy', 'job']);
  const { workloads } = await readWith(liveDeployment('dns', { image: 'example.com/external-dns:1' }));
  expect(workloads.find(({ name }) => name === 'deployment/dns')?.role).toBe('job');
  const held = withPhases(operator, '', ['deployment/gear-scheduler']).filter(({ phase }) => phase === 'held');
  expect(held.map(({ kind }) => kind)).toEqual([WEBHOOK.kind]);
});

it('says what an empty cluster must provide, and which system brings it', async () => {
  expect(listClusterRequirements([client.reading.deployment], providers).slice(2)).toEqual([
    { label: 'Ingress classes', value: 'gears (from the system Works)' },
    { label: 'Custom resources', value: 'gears.gears.example (from the system Works)' },
    { label: 'Other objects', value: 'gearissuer.gears.example/main (from the system Works)' },
    { label: 'Optional CRDs', value: 'servicemonitors.monitoring.coreos.com' },
  ]);
  const { reading } = await readNamespace('works', null);
  expect(listClusterRequirements([reading.deployment], providers).at(-1)?.value).toContain('system access');
});

it('requires the RuntimeClass of a workload', async () => {
  const { reading } = await readWith(liveDeployment('runner', {}, { runtimeClassName: 'gvisor' }));
  expect(listClusterRequirements([reading.deployment], providers)).toContainEqual({
    label: 'Other objects',
    value: expect.stringContaining('runtimeclass/gvisor'),
  });
});

it('reports a replaced storage class once, also if the claim template names none', () => {
  const rows = listChanges({
    snapshot: () => sample,
    kube: { context: 'dr', namespace: 'shop' },
    values: { storage_class_map: 'fast=disk,none=disk' },
  });
  expect(rows).toMatchObject([{ item: 'Storage class', production: 'fast', found: 'disk' }]);
});

it('only refuses a cluster for a CRD that the system cannot do without', () => {
  const failures = (holdBack: string, coming: string[] = []): string[] => {
    const custom = withPhases(client, holdBack).filter(({ id }) => /\..*\//u.test(id));
    const findings = judgeApis(custom, { resources: [], versions: [], coming }, providers);
    expect(findings.map(describeFinding).join()).toContain('monitoring.coreos.com/manager will be held back');
    return findings.filter(({ outcome }) => outcome === 'fail').map(describeFinding);
  };
  expect(failures('')).toEqual([expect.stringMatching(/system Works first.* add gear\.gears\.example to/u)]);
  expect(failures('gear.gears.example')).toEqual([]);
  expect(failures('', [...providers.keys()])).toEqual([]);
});

it('reports a changed or lost object, but not one that an earlier release could not read', async () => {
  const stateOf = async (more: LiveObject[] | null) =>
    describeReading(home, (await readNamespace('works', more)).reading);
  const released = await stateOf(null);
  const current = await stateOf([issuer('spare', 'helm', { teeth: 1 })]);
  expect(compareSnapshots(released, current)).toEqual([]);
  expect(supersedes(current, released)).toBe(true);
  const edited = await stateOf([issuer('spare', 'helm', { teeth: 12 })]);
  expect(compareSnapshots(current, edited).map(describeChange)).toEqual([
    'Object gearissuer.gears.example/spare changed.',
  ]);
  expect(compareSnapshots(current, released).map(describeChange)).toContain('Object ingressclass/gears was removed.');
});

it('enforces only the webhook that it has created, with the CA that its controller has injected', async () => {
  const { context, answerWith } = await rebuildOf();
  const policiesOf = async (applyPhase: typeof expose, ...existing: object[]): Promise<string[]> => {
    answerWith(existing);
    const applied: string[] = [];
    const host = standInHost((input) => {
      applied.push(...(input.match(/(?<="(?:failurePolicy|caBundle)":")\w+/gu) ?? []));
      return '';
    });
    const snapshot = { ...sample, runtime: operator.runtime };
    await applyPhase({ ...context, host, snapshot: () => snapshot, open: async () => operator.reading });
    return applied;
  };
  const webhooks = [{ name: 'deployments.gears.example', clientConfig: { caBundle: 'new' } }];
  const created = { ...WEBHOOK, webhooks, metadata: { name: 'gears', labels: { 'blackstart/unenforced': 'shop' } } };
  expect(await policiesOf(applyConfig)).toEqual(['Ignore']);
  expect(await policiesOf(expose, created)).toEqual(['new', 'Fail']);
  for (const applyPhase of [applyConfig, expose]) expect(await policiesOf(applyPhase, WEBHOOK)).toEqual([]);
});
