import { expect, it } from 'vitest';
import { findNamedImages } from '../../../../../electron/engine/platforms/kubernetes/read/describe-namespace.ts';
import { LiveObjects } from '../../../../../electron/engine/platforms/kubernetes/read/live-objects.ts';
import { readWorkload } from '../../../../../electron/engine/platforms/kubernetes/read/workloads.ts';
import { planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import {
  digestOfTag,
  liveDeployment,
  liveObject,
  liveSecret,
  ownedBy,
  podTemplate,
  readWith,
  variables,
} from '../read/captured-namespace.ts';
import { rebuildOf } from './stand-in-cluster.ts';
import {
  applyConfig,
  applyStopped,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/apply-objects.ts';

useCheapScryptStandIn();

const WEB = 'registry.example.com/shop/web:1.4.1';
const RENAMED = { registry: 'new.example.com/dr', renamed_registries: 'registry.example.com docker.io' };
const volumesWith = (reference: string) => ({ volumes: [{ name: 'extension', image: { reference } }] });
const SIDECAR = sampleObject('v1', 'Secret', 'sidecar', { immutable: true, data: { SIDECAR_IMAGE: btoa(WEB) } });

it("stores the image volumes of a workload and of an operator's pod, and the image of an idle object", async () => {
  const cluster = liveObject('Cluster postgresql.cnpg.io/v1', 'pg', { spec: { imageName: 'example.com/pg:18.1' } });
  const { spec } = podTemplate('postgres', {}, volumesWith('example.com/vector:0.8'));
  const { images, workloads } = await readWith(
    liveDeployment('search', {}, volumesWith('example.com/model:3')),
    cluster,
    liveObject('Pod', 'pg-1', { spec }, ownedBy(cluster)),
  );
  expect(images.flatMap(({ names }) => names)).toEqual(
    expect.arrayContaining(['example.com/model:3', 'example.com/vector:0.8', 'example.com/pg:18.1']),
  );
  expect(workloads.find(({ name }) => name === 'deployment/search')?.other_images).toEqual([
    { container: 'volume extension', name: 'example.com/model:3', id: digestOfTag('example.com/model:3') },
  ]);
});

it("finds the images in a controller's variables and flags, but no catalogue and no plain word", () => {
  const { env } = variables({ RELATED_IMAGE_OLD_IMAGE: 'example.com/old:1', IMAGE: 'logo', CACHE: 'redis:6379' });
  const fromSecret = { name: 'SIDECAR_IMAGE', valueFrom: { secretKeyRef: { name: 'plugin', key: 'image' } } };
  const object = liveDeployment('plugin', { env: [...env, fromSecret], args: ['--solver-image=example.com/solver:2'] });
  const live = new LiveObjects([object, liveSecret('plugin', { image: 'example.com/sidecar:1' })]);
  const controllers = [readWorkload(object, live) ?? []].flat();
  expect(findNamedImages(controllers, [])).toEqual(['example.com/sidecar:1', 'example.com/solver:2']);
});

it('renames each whole value that is a stored image, and keeps its tag', async () => {
  const container = { image: WEB, args: [`--helper-image=${WEB}`], ...variables({ OPERATOR_IMAGE_NAME: WEB }) };
  const others = { host: 'postgres', port: 'postgres:5432', text: `see ${WEB}`, older: WEB.replace('1.4.1', '1.4.0') };
  const { context, snapshot } = await rebuildOf([
    sampleObject('apps/v1', 'Deployment', 'operator', {
      spec: { template: podTemplate('operator', container, volumesWith(WEB)) },
    }),
    sampleObject('postgresql.cnpg.io/v1', 'Cluster', 'pg', { spec: { imageName: 'docker.io/library/postgres:16' } }),
    sampleObject('postgresql.cnpg.io/v1', 'ImageCatalog', 'all', { spec: { images: [{ image: 'postgres:16' }] } }),
    sampleObject('v1', 'ConfigMap', 'others', { data: others }),
    SIDECAR,
  ]);
  const [dbId, webId] = snapshot.images.map(({ id }) => id);
  const db = `new.example.com/dr/library/postgres:16@${dbId}`;
  const web = `new.example.com/dr/shop/web:1.4.1@${webId}`;
  const planned = await planObjects({ ...context, values: { ...RENAMED, pulls_with_login: 'true' } }, false);
  const containers = [{ args: [`--helper-image=${web}`], env: [{ value: web }] }];
  expect(Object.fromEntries(planned.map(({ id, content }) => [id, content]))).toMatchObject({
    'deployment/operator': { spec: { template: { spec: { containers, ...volumesWith(web) } } } },
    'cluster.postgresql.cnpg.io/pg': { spec: { imageName: db, imagePullSecrets: [{ name: 'blackstart-registry' }] } },
    'imagecatalog.postgresql.cnpg.io/all': { spec: { images: [{ image: db }] } },
    'secret/sidecar': { data: { SIDECAR_IMAGE: btoa(web) } },
    'configmap/others': { data: others },
  });
});

it('creates a Secret that names an image only after the pull test', async () => {
  const { context, state, snapshot } = await rebuildOf([SIDECAR]);
  await applyConfig(context);
  expect(state.applied).toContain('shop-secrets');
  expect(state.applied).not.toContain('SIDECAR_IMAGE');
  await applyStopped({ ...context, values: RENAMED });
  expect(state.applied).toContain(btoa(`new.example.com/dr/shop/web:1.4.1@${snapshot.images[1]?.id}`));
});
