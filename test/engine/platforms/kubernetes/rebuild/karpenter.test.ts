import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listPaused } from '../../../../../electron/engine/platforms/kubernetes/rebuild/paused.ts';
import { planObjects } from '../../../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { pausedServices } from '../../../../../electron/engine/rebuild/paused-workloads.ts';
import { upgradeManifest } from '../../../../../electron/engine/snapshots/store/upgrade-manifest.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { sampleObject } from '../../../../support/kubernetes-snapshots.ts';
import { liveDeployment, podTemplate, readWith, variables } from '../read/captured-namespace.ts';
import { rebuildOf } from './stand-in-cluster.ts';

useCheapScryptStandIn();

const ID = 'deployment/karpenter';
const IMAGE = 'public.ecr.aws/karpenter/controller:1.8.2';
const SETTINGS = { kubernetes: 'shop', on: 'cluster' };

/** Returns a rebuild from a snapshot in which an earlier release took Karpenter for an application. */
async function listJobsOfEarlierSnapshot(clusterId: string) {
  const template = podTemplate('controller', { image: IMAGE, ...variables({ CLUSTER_NAME: "kim's prod" }) });
  const object = sampleObject('apps/v1', 'Deployment', 'karpenter', { spec: { replicas: 2, template } });
  const { context, snapshot, store } = await rebuildOf([object], { cluster_id: clusterId });
  const workloads = snapshot.workloads.flatMap((one) =>
    one.role === 'application' && one.image !== null ? { ...one, name: ID, image: { ...one.image, name: IMAGE } } : [],
  );
  const upgraded = { ...upgradeManifest({ ...snapshot, workloads }), id: snapshot.id };
  const rebuild = { ...context, snapshot: () => upgraded };
  return { jobs: await listPaused(rebuild, await planObjects(rebuild), []), folder: store.dataDir };
}

it.each([
  [IMAGE, true],
  ['mcr.microsoft.com/aks/karpenter/controller:1.6.5', true],
  ['mirror.example.com/aws-karpenter-controller:1.8.2', true],
  ['registry.k8s.io/autoscaling/cluster-autoscaler:v1.34.0', true],
  ['registry.k8s.io/ingress-nginx/controller:v1.13.0', false],
  ['registry.example.com/karpenter/shop:1', false],
])('decides whether %s stays paused', async (image, isPaused) => {
  const { reading } = await readWith(liveDeployment('acting', { image }));
  expect(pausedServices(reading.deployment, SETTINGS).includes('deployment/acting')).toBe(isPaused);
});

it("releases Karpenter only once its cluster name is no longer production's", async () => {
  const { jobs, folder } = await listJobsOfEarlierSnapshot('old-cluster');
  const [job] = jobs;
  expect(job).toMatchObject({ name: ID, caution: expect.stringContaining('CLUSTER_NAME') });
  const release = (answer: string) => {
    const kubectlStandIn = `#!/bin/sh\ncase "$*" in *jsonpath*) ${answer} ;; *) echo "$*" ;; esac`;
    writeFileSync(join(folder, 'kubectl'), kubectlStandIn);
    return spawnSync('sh', ['-c', job?.release ?? ''], { env: { PATH: `${folder}:/usr/bin:/bin` }, encoding: 'utf8' });
  };
  const refused = { status: 1, stdout: '' };
  expect(release(`printf "kim's prod"`)).toMatchObject({ ...refused, stderr: expect.stringContaining('blackstart: ') });
  expect(release('exit 1')).toMatchObject(refused);
  expect(release('printf dr')).toMatchObject({
    status: 0,
    stdout: expect.stringContaining(`scale ${ID} --replicas=2`),
  });
});

it("asks for no change on production's own cluster", async () => {
  const { jobs } = await listJobsOfEarlierSnapshot('new-cluster');
  expect(jobs[0]).toEqual({ name: ID, release: `kubectl --context=dr --namespace=shop scale ${ID} --replicas=2` });
});
