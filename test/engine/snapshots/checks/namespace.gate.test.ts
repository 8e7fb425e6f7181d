import { beforeEach, expect, it } from 'vitest';
import { describeChange, describeDrift } from '../../../../electron/contract/snapshot-changes.ts';
import { KubernetesNamespace } from '../../../../electron/contract/snapshot.ts';
import { versionOf } from '../../../../electron/engine/snapshots/checks/data/server-software.ts';
import { judgeToolImage } from '../../../../electron/engine/snapshots/checks/judge-images.ts';
import { compareSnapshots } from '../../../../electron/engine/snapshots/store/changes.ts';
import { CheckedSystem } from '../../../support/checked-system.ts';
import { sampleKubernetesReading } from '../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const NAMESPACE = {
  places: { cluster: { kubernetes: 'prod', namespace: 'shop' } },
  snapshot: { compose: undefined, kubernetes: 'shop', on: 'cluster' },
};

let shop: CheckedSystem;

beforeEach(() => {
  shop = new CheckedSystem();
  shop.define(NAMESPACE);
});

const take = async (...options: Parameters<typeof sampleKubernetesReading>) =>
  shop.snapshot(await sampleKubernetesReading(...options));

it('checks the objects, the images and the certificates of a namespace', async () => {
  const snapshot = await take();
  expect(await shop.check('config')).toMatchObject({
    outcome: 'pass',
    summary: expect.stringContaining('1 Helm release (shop 0.3.0) and 9 objects are intact.'),
  });
  expect((await shop.check('images')).outcome).toBe('pass');
  expect(await shop.check('tls')).toMatchObject({
    outcome: 'unknown',
    summary: expect.stringContaining('in a Secret'),
  });
  expect(snapshot.database_servers.map((server) => versionOf(snapshot, server, shop))).toEqual(['16']);
});

it('fails for an object without its file, and for a sidecar without its image', async () => {
  const reading = await sampleKubernetesReading();
  const other_images = [{ container: 'proxy', name: 'envoy:1', id: `sha256:${'0'.repeat(64)}` }];
  const workloads = reading.deployment.workloads.map((one) => ({ ...one, other_images }));
  await shop.snapshot({ ...reading, files: reading.files.slice(1), deployment: { ...reading.deployment, workloads } });
  expect([(await shop.check('config')).outcome, (await shop.check('images')).outcome]).toEqual(['fail', 'fail']);
});

it('needs an image with the programs of a restore only if a claim is to be filled', async () => {
  const snapshot = await take();
  const bare = { ...snapshot, images: snapshot.images.slice(1) };
  const claims = [{ kind: 'volume', name: 'uploads' } as const];
  expect(await judgeToolImage(shop.store.images, snapshot, claims)).toEqual([]);
  expect(await judgeToolImage(shop.store.images, bare, [])).toEqual([]);
  expect(await judgeToolImage(shop.store.images, bare, claims)).toMatchObject([{ outcome: 'fail' }]);
  const minimal = await shop.snapshot(await sampleKubernetesReading({ programs: ['sh', 'tar'] }));
  expect(await judgeToolImage(shop.store.images, minimal, claims)).toMatchObject([{ outcome: 'fail' }]);
});

it.each([
  [['sh', 'nc'], false],
  [['sh'], true],
])('with the programs %j, a rehearsal lacks an image for its isolation test: %s', async (programs, isLacking) => {
  const required = { id: 'git', title: 'Git', kind: 'tool', tool: 'git', severity: 'blocker', expires: '7d' };
  const check = `\`\`\`yaml check\n${JSON.stringify(required)}\n\`\`\`\n`;
  shop.define({ ...NAMESPACE, not_needed: { tls: 'It is internal.' } }, {}, check);
  await take({ programs });
  expect((await shop.check('images')).outcome).toBe('pass');
  await shop.run(['git', 'snapshot-backups', 'snapshot-keys', 'snapshot-config']);
  const status = await shop.status();
  expect(status.includes('system add shop --image'), status).toBe(isLacking);
});

it('names a new tag, an upgraded release, a rotated key and another cluster', async () => {
  const before = await take();
  const releases = KubernetesNamespace.parse(before.runtime).releases.map((one) => ({
    ...one,
    version: '0.4.0',
    revision: 2,
  }));
  const after = await take({
    web: 'registry.example.com/shop/web:1.5.0',
    masterKey: 'another-master-key-of-the-shop',
    runtime: { releases, cluster_id: null },
  });
  const changes = compareSnapshots(before, after);
  expect(describeDrift(changes)).toMatch(/^Production runs \S+web:1\.5\.0; this laptop has \S+web:1\.4\.1 /u);
  expect(changes.map(describeChange)).toEqual(
    expect.arrayContaining([
      'Helm release shop changed from shop 0.3.0 (revision 1) to shop 0.4.0 (revision 2).',
      'The values of Helm release shop changed.',
      'Secret shop-secrets/MASTER_KEY changed.',
      'Object deployment/web changed.',
      expect.stringMatching(/^The id of the cluster changed/u),
    ]),
  );
});
