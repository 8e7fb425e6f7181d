/** Rebuilds a namespace beside others, against a stand-in for kubectl. */
import { expect, it } from 'vitest';
import { claimPodVariants } from '../../../../../electron/engine/platforms/kubernetes/rebuild/claim-pod-spec.ts';
import { uidOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/admission.ts';
import { idOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/objects.ts';
import { planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { parseObjects } from '../../../../../electron/engine/snapshots/store/kubectl.ts';
import { sampleKubernetesReading, sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { storeSnapshot } from '../../../../support/snapshots.ts';
import { rebuildOf } from './stand-in-cluster.ts';
import {
  startWorkloads,
  applyConfig,
  expose,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/apply-objects.ts';
import { confineController } from '../../../../../electron/engine/platforms/kubernetes/rebuild/confine-controller.ts';
import type { RebuildContext } from '../../../../../electron/engine/rebuild/context.ts';

useCheapScryptStandIn();

const MIDDLEWARES = 'traefik.ingress.kubernetes.io/router.middlewares';
const neighbour = { system: 'data', old: 'data', now: 'rehearsal-data', is_controller: false, is_running: true };
const IN_SANDBOX = {
  isLive: false,
  kube: { context: 'staging', namespace: 'rehearsal-shop' },
  values: { 'scratch.place_cluster.neighbours': JSON.stringify([neighbour]) },
};

it('follows another namespace that was renamed, and leaves similar text alone', async () => {
  const referringTo = (namespace: string) =>
    sampleObject('example.com/v1', 'Client', 'one', {
      metadata: { name: 'one', annotations: { [MIDDLEWARES]: `${namespace}-web@kubernetescrd` } },
      spec: {
        texts: [`db-0.db.${namespace}.svc.cluster.local`, `db.${namespace}:5432`, `--service=${namespace}/web`],
        unrelated: ['users.data', 'data/web', 'db.data.example.com', 'data-lake-web@kubernetescrd'],
        backend: { name: 'web', namespace },
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      },
    });
  const { context, store } = await rebuildOf([referringTo('data')]);
  await storeSnapshot(store.dataDir, await sampleKubernetesReading({ runtime: { namespace: 'data' } }), {
    system: 'data',
  });
  const planned = await planObjects({ ...context, values: { address_map: 'data.svc=data-2.svc' } });
  expect(planned.find(({ kind }) => kind === 'Client')?.content).toEqual(referringTo('data-2'));
});

it("points production's names at the rehearsal's Services, but not in a live rebuild", async () => {
  const { context, answerWith, state } = await rebuildOf();
  const labels = { 'service.kubernetes.io/headless': '', 'kubernetes.io/service-name': 'all' };
  answerWith([
    sampleObject('v1', 'Service', 'pg', { spec: { clusterIP: '192.0.2.5' } }),
    { kind: 'EndpointSlice', metadata: { labels }, endpoints: [{ hostname: 'pg-0', addresses: ['192.0.2.6'] }] },
  ]);
  await startWorkloads({ ...context, ...IN_SANDBOX });
  expect(state.applied).toMatch(/"192\.0\.2\.5"[^}]*"pg\.data\.svc\.cluster\.local"/u);
  expect(state.applied).toMatch(/"192\.0\.2\.6"[^}]*"pg-0\.all\.data"/u);
  await startWorkloads(context);
  expect(state.applied).not.toContain('hostAliases');
});

it('confines a rehearsed Traefik, and only gives it the routes that work in a sandbox', async () => {
  const container = { name: 'traefik', args: ['--providers.kubernetesingress.ingressendpoint.ip=192.0.2.21'] };
  const route = (name: string, spec: object) => [
    sampleObject('traefik.io/v1alpha1', 'Middleware', name, { spec }),
    sampleObject('networking.k8s.io/v1', 'Ingress', name, {
      metadata: { name, annotations: { [MIDDLEWARES]: `shop-${name}@kubernetescrd` } },
      spec: { ingressClassName: 'traefik' },
    }),
  ];
  const objects = [
    sampleObject('apps/v1', 'Deployment', 'traefik', { spec: { template: { spec: { containers: [container] } } } }),
    sampleObject('rbac.authorization.k8s.io/v1', 'RoleBinding', 'admin'),
    sampleObject('traefik.io/v1alpha1', 'TLSOption', 'default'),
    ...route('open', { headers: {} }),
    ...route('sso', { forwardAuth: {} }),
  ];
  const served = { provides: ['ingressclass/traefik'], controllers: ['deployment/traefik'] };
  const { context, state } = await rebuildOf(objects, {
    cluster_wide: { ...served, confinable: served.controllers, objects: [], references: [], resources: [] },
  });
  const applyWith = async (applyPhase: (context: RebuildContext) => Promise<void>) => {
    await applyPhase({ ...context, ...IN_SANDBOX });
    return parseObjects(state.applied) ?? [];
  };
  const readers = (await applyWith(confineController)).filter((one) => JSON.stringify(one).includes('secrets'));
  expect(readers).toMatchObject(
    ['rehearsal-shop', 'rehearsal-data'].map((namespace) => ({ kind: 'Role', metadata: { namespace } })),
  );
  expect((await applyWith(applyConfig)).map(idOf)).not.toContain('rolebinding/admin');
  await applyWith(startWorkloads);
  expect(state.applied.match(/(?<=--providers\.kubernetesingress\.)[^"]*/gu)).toEqual([
    'namespaces=rehearsal-shop,rehearsal-data',
    'ingressclass=blackstart-rehearsal.rehearsal-shop',
  ]);
  expect((await applyWith(expose)).map(idOf)).toEqual(['middleware.traefik.io/open', 'ingress/open']);
  expect(state.applied).not.toContain('ingressClassName');
});

it('restores a claim as the user of the image, if the workload names none', async () => {
  const { context, store } = await rebuildOf();
  const reading = await sampleKubernetesReading({ web: 'web:2', user: '1001:0' });
  const snapshot = await storeSnapshot(store.dataDir, reading, { system: 'other' });
  const objects = (await planObjects(context)).map(({ content }) => content);
  const pods = claimPodVariants('uploads', { store, snapshot, image: 'busybox' }, objects, { objects, leaving: [] });
  expect(pods.map(uidOf)).toEqual(['0', '1001', undefined]);
});
