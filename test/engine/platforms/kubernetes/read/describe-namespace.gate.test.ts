import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseClusterAddress } from '../../../../../electron/contract/cluster-address.ts';
import { proposeMasterKey } from '../../../../../electron/engine/snapshots/checks/master-key/propose-master-key.ts';
import { makeAuthority, makeLeaf } from '../../../../support/certificates.ts';
import { commandFolder } from '../../../../support/command-folder.ts';
import {
  CAPTURED,
  capturedLater,
  digestOfTag,
  liveDeployment,
  liveObject,
  liveSecret,
  ownedBy,
  podTemplate,
  readCaptured,
  readWith,
  variables,
} from './captured-namespace.ts';

const without = (name: string) => CAPTURED.items.filter(({ metadata }) => metadata.name !== name);

it.each([
  ['kubernetes://prod/shop', { context: 'prod', namespace: 'shop' }],
  ['kubernetes://prod', { context: 'prod', namespace: '' }],
  [
    'kubernetes://arn:aws:eks:eu-west-1:1:cluster/a/shop',
    { context: 'arn:aws:eks:eu-west-1:1:cluster/a', namespace: 'shop' },
  ],
  ['kubernetes://arn:aws:eks:eu-west-1:1:cluster/a', { context: 'arn:aws:eks:eu-west-1:1:cluster/a', namespace: '' }],
  ['kubernetes://prod/--all', null],
  ['kubernetes:///shop', null],
])('parses %s', (text, parts) => expect(parseClusterAddress(text)).toEqual(parts));

describe('objects', () => {
  it('keeps user-defined content, without what the cluster assigned', async () => {
    const headless = liveObject('Service', 'peers', { spec: { clusterIP: 'None', clusterIPs: ['None'] } });
    const { ids, object, reading, runtime, gaps } = await readWith(headless);
    expect(gaps).toEqual([]);
    expect(ids.filter((id) => !/^(?:service|configmap|deployment)\//u.test(id))).toEqual([
      'namespace/shop',
      'cluster.postgresql.cnpg.io/ledger',
      'cronjob/reminders',
      'endpoints/archive',
      'horizontalpodautoscaler/notices',
      'ingress/shop',
      'persistentvolumeclaim/data-db-0',
      'persistentvolumeclaim/uploads',
      'secret/registry',
      'secret/shop-secrets',
      'statefulset/db',
    ]);
    expect(ids).not.toContain('configmap/kube-root-ca.crt');
    const stored = reading.files.filter(({ path }) => path.includes('/objects/')).map(({ content }) => String(content));
    expect(stored.join()).not.toMatch(/"(?:status|uid|namespace|managedFields|volumeName|clusterIPs)"|last-applied/u);
    expect(object('service/peers')).toMatchObject({ spec: { clusterIP: 'None' } });
    expect(JSON.stringify(object('service/direct')).match(/"nodePort":\d+|clusterIP/gu)).toEqual(['"nodePort":30080']);
    expect(runtime).toMatchObject({
      platforms: ['linux/amd64'],
      needs: {
        crds: ['clusters.postgresql.cnpg.io'],
        storage_classes: ['prod-disk'],
        ingress_classes: ['prod-ingress'],
      },
      hosts: [{ name: 'shop.example.com', has_tls: true, addresses: [new URL(CAPTURED.server).hostname] }],
    });
  });

  it('reads the same after pods have restarted, an autoscaled workload has grown and a CronJob has run', async () => {
    const later = await readCaptured({ items: capturedLater('notices-restarted').toReversed() });
    const { reading } = await readCaptured();
    expect({ ...later.reading, started: reading.started, fileTimes: reading.fileTimes }).toEqual(reading);
    expect(later.reading.started?.['deployment/notices']).toBeGreaterThan(
      reading.started?.['deployment/notices'] ?? Infinity,
    );
  });

  it("keeps an operator's Secret and schedule, but not what would run again", async () => {
    const issuer = liveObject('Certificate cert-manager.io/v1', 'api', {
      spec: { issuerRef: { kind: 'ClusterIssuer', name: 'acme' } },
    });
    const job = { spec: { selector: {}, template: podTemplate('once', {}, { restartPolicy: 'Never' }) } };
    const { ids, workloads, runtime, object } = await readWith(
      issuer,
      liveSecret('made', { password: 'only-copy' }, ownedBy(issuer)),
      liveObject('ConfigMap', 'made', {}, ownedBy(issuer)),
      liveObject('Backup postgresql.cnpg.io/v1', 'yesterday', { spec: {} }),
      liveObject('ScheduledBackup postgresql.cnpg.io/v1', 'daily', { spec: { schedule: '0 0 0 * * *' } }),
      liveObject('Job batch/v1', 'done', { ...job, status: { conditions: [{ type: 'Complete', status: 'True' }] } }),
      liveObject('Job batch/v1', 'busy', job),
    );
    const before = (await readCaptured()).ids;
    expect(ids.filter((id) => !before.includes(id))).toEqual([
      'certificate.cert-manager.io/api',
      'job/busy',
      'scheduledbackup.postgresql.cnpg.io/daily',
      'secret/made',
    ]);
    expect(workloads.filter(({ role }) => role === 'job')).toHaveLength(3);
    expect(object('job/busy')).not.toHaveProperty('spec.selector');
    expect(runtime.needs.objects).toEqual(['clusterissuer.cert-manager.io/acme']);
  });

  it('keeps the cluster roles of its own service accounts only', async () => {
    const rbac = (kind: string, name: string, body?: object) =>
      liveObject(`${kind} rbac.authorization.k8s.io/v1`, name, body);
    const subjects = ['shop', 'other'].map((namespace) => ({ kind: 'ServiceAccount', name: 'app', namespace }));
    const binding = rbac('ClusterRoleBinding', 'app', { roleRef: { kind: 'ClusterRole', name: 'app' }, subjects });
    const outside = [...CAPTURED.outside, binding, rbac('ClusterRole', 'app'), rbac('ClusterRole', 'unused')];
    const { runtime, object } = await readCaptured({ outside });
    const ids = runtime.objects.filter((one) => one.is_cluster_wide).map(({ id }) => id);
    expect(ids).toEqual(['clusterrole/app', 'clusterrolebinding/app', 'namespace/shop']);
    expect(object('clusterrolebinding/app')?.['subjects']).toEqual(subjects.slice(0, 1));
  });

  it('finds GitOps controllers inside and outside the namespace', async () => {
    const annotations = { 'argocd.argoproj.io/tracking-id': 'store:/ConfigMap:shop/a' };
    const { runtime } = await readWith(
      liveObject('HelmRelease helm.toolkit.fluxcd.io/v2', 'shop'),
      liveObject('ConfigMap', 'a', {}, { annotations }),
    );
    expect(runtime.gitops).toEqual([
      { tool: 'argocd', name: 'store', id: null },
      { tool: 'flux', name: 'shop', id: 'helmrelease.helm.toolkit.fluxcd.io/shop' },
    ]);
  });

  it('refuses an empty namespace', () =>
    expect(readCaptured({ items: [] })).rejects.toMatchObject({ reason: 'nothing-deployed' }));
});

describe('Helm', () => {
  it('has the objects of a subchart only in the rendered manifest', async () => {
    const [release] = (await readCaptured()).releases;
    expect(release).toMatchObject({ name: 'shop', version: '1.0.0', revision: 1, has_subcharts: true });
    expect(release?.record.config).toMatchObject({ storageClass: 'prod-disk' });
    expect(release?.record.manifest).toContain('# Source: shop/charts/notices/templates/notices.yaml');
    expect(JSON.stringify(release?.record.chart)).not.toContain('notices.yaml');
  });

  const revision = (name: string, status: string, record: string) =>
    liveSecret(`sh.helm.release.v1.${name}.v2`, { release: btoa(record) }, { labels: { name, status, version: '2' } });

  it('takes the deployed revision, and reports a failed upgrade and a corrupt record', async () => {
    const { releases, gaps } = await readWith(revision('shop', 'failed', '{}'), revision('other', 'deployed', '{'));
    expect(releases.map((one) => one.revision)).toEqual([1]);
    expect(gaps).toEqual([
      expect.stringMatching(/^config fail.*other is corrupt/u),
      expect.stringMatching(/^config warn.*is failed/u),
    ]);
  });

  it('stores the images of hooks and of snapshot.images, but not those of chart tests', async () => {
    const hook = (event: string) => {
      const template = podTemplate('hook', { image: `${event}:1` });
      return { name: event, events: [event], manifest: JSON.stringify({ kind: 'Job', spec: { template } }) };
    };
    const record = {
      name: 'b',
      version: 2,
      chart: { metadata: { name: 'b', version: '1' } },
      hooks: ['pre-install', 'test'].map(hook),
    };
    const items = [...CAPTURED.items, revision('b', 'deployed', JSON.stringify(record))];
    const names = (await readCaptured({ items }, { images: ['extra:1'] })).images.flatMap((one) => one.names);
    expect(names.filter((name) => !name.includes('/')).sort()).toEqual(['extra:1', 'pre-install:1']);
  });
});

describe('images', () => {
  it('takes the running build of a moved tag, also for a CronJob and an init container', async () => {
    const { workloads, images } = await readCaptured();
    const [job, , web] = workloads;
    expect(web?.image?.id).not.toBe(digestOfTag(web?.image?.name ?? ''));
    expect([job?.image?.id, web?.other_images?.[0]?.id]).toEqual([web?.image?.id, web?.image?.id]);
    expect(images).toHaveLength(3);
  });

  it("never gives a new tag the old pods' image during a rollout", async () => {
    const { workloads, images, gaps } = await readCaptured({ items: capturedLater('notices-rolling-out') });
    const { id, name = '' } = workloads.find((one) => one.name === 'deployment/notices')?.image ?? {};
    expect([name.slice(-9), id]).toEqual(['busybox:2', digestOfTag(name)]);
    expect(images.filter(({ names }) => names[0]?.endsWith('busybox:1'))).toHaveLength(1);
    expect(gaps).toEqual([
      expect.stringMatching(/^images warn: The rollout of deployment\/notices .*busybox:1 instead of/u),
    ]);
  });
});

describe('secrets', () => {
  it('lists the entries of Secrets, and keeps their values out of the unencrypted part', async () => {
    const entries = { key: 'k'.repeat(32), host: 'queue.internal.example.com', username: 'shop' };
    const env = [{ name: 'GITEA__security__SECRET_KEY', valueFrom: { secretKeyRef: { name: 'crypto', key: 'key' } } }];
    const items = [
      liveSecret('crypto', entries),
      liveDeployment('api', { env: [...env, { name: 'API_TOKEN', value: 'written-out' }] }),
    ];
    const { values, reading } = await readCaptured({ items });
    expect(Object.keys(values.secrets)).toEqual(['API_TOKEN', 'crypto/key']);
    expect(proposeMasterKey(reading)).toEqual({ secret: 'crypto/key' });
    const shop = await readCaptured();
    expect(proposeMasterKey(shop.reading)).toBeNull();
    for (const { value } of Object.values(shop.values.secrets))
      expect(JSON.stringify(shop.reading.deployment)).not.toContain(value);
  });

  it('checks the certificate that the Ingress serves, not a better one next to it', async () => {
    const cli = commandFolder();
    onTestFinished(() => cli.remove());
    makeAuthority(cli.folder, 'ca');
    for (const name of ['a', 'b']) makeLeaf(cli.folder, name, { by: 'ca', names: 'DNS:shop.example.com' });
    const read = (file: string): string => readFileSync(join(cli.folder, file), 'utf8');
    const pair = (name: string, crt: string) => liveSecret(name, { 'tls.crt': read(crt), 'tls.key': read('b.key') });
    const { certificates, values } = await readWith(pair('shop-tls', 'a.crt'), pair('spare', 'b.crt'));
    expect(certificates).toMatchObject([{ path: '/kubernetes/objects/secret/shop-tls.json', key_matches: false }]);
    expect(Object.keys(values.secrets).filter((name) => name.startsWith('shop-tls'))).toEqual([]);
  });
});

describe('gaps', () => {
  it('fails without Secrets, and leaves unchecked what depends on another refused kind', async () => {
    const items = CAPTURED.items.filter(({ kind }) => kind !== 'Secret');
    const outcomesOf = async (...refused: string[]) =>
      (await readCaptured(refused[0] === 'secrets' ? { items, refused } : { refused })).gaps
        .map((one) => one.split(':')[0])
        .sort();
    expect(await outcomesOf('secrets')).toEqual(['backups unknown', 'config fail', 'keys fail', 'tls fail']);
    expect(await outcomesOf('clusters.postgresql.cnpg.io')).toEqual(['backups unknown', 'config unknown']);
    expect(await outcomesOf('roles.rbac.authorization.k8s.io')).toEqual(['config unknown']);
    expect(await outcomesOf('nodes')).toEqual(['config unknown', 'images unknown']);
  });

  it('fails for a Secret that was deleted after its pods started', async () => {
    const { gaps } = await readCaptured({ items: without('shop-secrets') });
    expect(gaps).toContainEqual(expect.stringMatching(/^keys fail: deployment\/web needs secret\/shop-secrets/u));
  });

  it('reports data and secrets that a pod keeps outside the namespace, until they are excluded', async () => {
    const volumes = [
      { name: 'media', nfs: { server: 'nas', path: '/media' } },
      { name: 'keys', csi: { driver: 'secrets-store.csi.k8s.io', readOnly: true } },
      { name: 'zone', hostPath: { path: '/etc/localtime' } },
    ];
    const items = [liveDeployment('api', variables({}), { volumes })];
    expect((await readCaptured({ items })).gaps.map((one) => one.split(':')[0])).toEqual([
      'backups fail',
      'keys unknown',
    ]);
    const exclude = { 'volume:deployment/api/media': 'On the NAS', 'secrets:deployment/api': 'In Vault' };
    const { gaps } = (await readCaptured({ items })).reading.deployment;
    expect(gaps.map(({ exclusion }) => exclusion)).toEqual(Object.keys(exclude));
    expect((await readCaptured({ items }, { exclude })).gaps).toEqual([]);
  });
});
