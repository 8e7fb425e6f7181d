/** Rebuilds on a cluster that restarts or already has objects, against a stand-in for kubectl. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { Journal } from '../../../../../electron/engine/audit-log/journal/journal.ts';
import { quietDatabases } from '../../../../../electron/engine/platforms/kubernetes/rebuild/archiving.ts';
import { samplesOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/images.ts';
import { judgePresence } from '../../../../../electron/engine/platforms/kubernetes/rebuild/judge-cluster-wide.ts';
import { switchWorkloads } from '../../../../../electron/engine/platforms/kubernetes/rebuild/move-images.ts';
import { type Fields, idOf, nameOf } from '../../../../../electron/engine/platforms/kubernetes/rebuild/objects.ts';
import { asStopped, listPaused } from '../../../../../electron/engine/platforms/kubernetes/rebuild/paused.ts';
import { planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { waitForImageServer } from '../../../../../electron/engine/platforms/kubernetes/rebuild/wait-for-nodes.ts';
import { waitForPods } from '../../../../../electron/engine/platforms/kubernetes/rebuild/wait-for-pods.ts';
import {
  asUnenforced,
  describeUnenforced,
  listToEnforce,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/webhooks.ts';
import { parseObjects } from '../../../../../electron/engine/snapshots/store/kubectl.ts';
import { sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { rebuildOf } from './stand-in-cluster.ts';
import type { PlannedObject } from '../../../../../electron/engine/platforms/kubernetes/rebuild/phases.ts';
import { standInHost } from '../../../../support/rebuild-context.ts';

useCheapScryptStandIn();

const asClusterWide = (content: Fields): PlannedObject => ({
  content,
  release: null,
  id: idOf(content),
  name: nameOf(content),
  kind: String(content['kind']),
  api_version: String(content['apiVersion']),
  is_cluster_wide: true,
  phase: 'cluster-first',
  images: new Map(),
});

it('keeps waiting for the nodes while their setting restarts the API server', async () => {
  const { context, answerWith, state, store } = await rebuildOf();
  answerWith([{}], 'default');
  const host = standInHost((input) => {
    const waiting = { reason: state.minutes === 0 ? 'ErrImagePull' : 'RunContainerError' };
    const [pod] = parseObjects(input) ?? [];
    answerWith([{ ...pod, status: { containerStatuses: [{ state: { waiting } }] } }], 'pods');
    return { ok: state.minutes !== 1, error: 'The connection was refused.' };
  });
  const serving = {
    dataDir: store.dataDir,
    nodePath: '',
    clock: context.clock,
    journal: { append: vi.fn<Journal['append']>() },
    incident: null,
  };
  await waitForImageServer({ ...context, host, serving, isLive: false, values: { image_server: '192.0.2.1:5444' } });
  expect(state.minutes).toBe(2);
});

it("undoes or reports what an earlier release's field manager has paused", async () => {
  const { context, answerWith } = await rebuildOf();
  const databases = quietDatabases(context, await planObjects(context)).map((one) =>
    Object.assign(one, { wasArchiving: true }),
  );
  const releaseAfter = async (manager: string) => {
    const metadata = { name: 'db', managedFields: [{ manager, operation: 'Apply' }] };
    answerWith([sampleObject('apps/v1', 'StatefulSet', 'db', { metadata })]);
    return (await listPaused(context, [], databases))[0]?.release;
  };
  expect(await releaseAfter('blackstart')).toContain('--field-manager=blackstart &&');
  expect(await releaseAfter('kubectl')).not.toContain('--field-manager=blackstart');

  const body = { spec: { template: { spec: { containers: [{}] } } }, status: { desiredNumberScheduled: 0 } };
  answerWith([asStopped(sampleObject('apps/v1', 'DaemonSet', 'agent', body))]);
  expect((await waitForPods(context, ['daemonset/agent'], 'ready')).problem).toContain('still paused');
});

it('does not enforce a webhook whose certificate names another namespace', async () => {
  const { context, answerWith } = await rebuildOf();
  const webhooks = [{ name: 'one', clientConfig: { caBundle: 'old' } }];
  const stored = sampleObject('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'nginx', {
    webhooks,
  });
  const planned = [asClusterWide(stored)];
  answerWith([asUnenforced(stored, 'shop')]);
  expect(await listToEnforce(context, planned)).toHaveLength(1);
  answerWith([asUnenforced(stored, 'other')]);
  const renamed = { ...context, kube: { context: 'dr', namespace: 'other' } };
  expect(await listToEnforce(renamed, planned)).toEqual([]);
  expect(await describeUnenforced(renamed, planned)).toEqual([expect.stringContaining('/nginx')]);
});

it("warns of the cluster's own controller for the same ingress class", () => {
  const metadata = { name: 'traefik', annotations: { 'meta.helm.sh/release-namespace': 'kube-system' } };
  const found = sampleObject('networking.k8s.io/v1', 'IngressClass', 'traefik', { metadata });
  const findings = judgePresence([{ entry: asClusterWide(found), state: 'exists', found }], 'traefik');
  expect(findings.at(-1)?.fix).toContain('--disable=traefik');
});

it('moves no workload to a registry that it serves, and restores the strategy after a partial change', async () => {
  const { context, answerWith, snapshot, store } = await rebuildOf();
  const origins = samplesOf(snapshot).map(({ name }) => name.registry);
  const moveTo = (registry: string) =>
    switchWorkloads({ ...context, values: { registry, renamed_registries: origins.join(' ') } }, []);
  answerWith([{ spec: { rules: [{ host: 'shop.example.com' }] } }], 'ingresses');
  await expect(moveTo('shop.example.com/images')).rejects.toThrow('serves the registry');

  const kubectl = join(store.dataDir, 'kubectl');
  const writes = 'case $* in *replace*) cat >"${0%/*}/answer"; exit 1 ;; *patch*) echo "$*" >"$0.patch" ;; esac';
  writeFileSync(
    kubectl,
    readFileSync(kubectl, 'utf8').replace('\n', () => `\n${writes}\n`),
  );
  const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2 } };
  const template = { spec: { containers: [{ image: snapshot.images[0]?.names[0] }] } };
  answerWith([sampleObject('apps/v1', 'Deployment', 'web', { spec: { strategy, template } })]);
  await expect(moveTo('registry.example.com')).rejects.toThrow('could not be changed');
  expect(readFileSync(join(store.dataDir, 'answer'), 'utf8')).toContain('"strategy":{"type":"Recreate"}');
  expect(readFileSync(`${kubectl}.patch`, 'utf8')).toContain(JSON.stringify({ strategy }));
});
