/**
 * Mounts a claim in a temporary pod. The pod follows the workloads in the cluster instead of those in the snapshot, so
 * that a restore in place needs no snapshot key.
 */
import { EngineError } from '../../../../contract/errors.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { claimPodName } from '../../../runbooks/system-file/targets/claim.ts';
import { selectSnapshot } from '../../../rebuild/select-snapshot.ts';
import {
  type Admission,
  admit,
  describeRefusal,
  listLeavingPods,
  readLimits,
  type Refusal,
  uidOf,
} from './admission.ts';
import { claimPodVariants, findClaim, type StoredImages } from './claim-pod-spec.ts';
import { Cluster } from './cluster.ts';
import { findClaimImage, nameInCluster, NO_TOOL_IMAGE } from './images.ts';
import { asInput, type Fields } from './objects.ts';
import { waitForPods } from './wait-for-pods.ts';
import { containersOf } from '../pod-spec.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { RebuildProblem, failWith } from '../../../rebuild/host.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { resumeImageServer } from './serve-images.ts';

const KINDS = ['persistentvolumeclaims,pods,deployments,statefulsets,daemonsets,cronjobs'];
/** A stopped workload's pods count against the quota until they have terminated. */
const QUOTA_SECONDS = 300;

/** @throws EngineError `not-found` */
async function findImage(
  context: RebuildContext,
  workloads: readonly Fields[],
): Promise<StoredImages & { image: string }> {
  const { store, system, values } = context;
  const snapshot = selectSnapshot(store, system.system, readValue(values, 'snapshot_id'), null);
  const image =
    snapshot.images.find(({ id }) => id === findValue(values, 'tool_image')) ?? (await findClaimImage(store, snapshot));
  if (image === null) throw new EngineError('not-found', NO_TOOL_IMAGE.text, { hint: NO_TOOL_IMAGE.fix });
  // An earlier rebuild may have renamed it.
  const used = workloads.flatMap(containersOf).flatMap((container) => textAt(container, 'image') ?? []);
  const renamed = used.find((name) => name.endsWith(`@${image.id}`));
  return { store, snapshot, image: renamed ?? nameInCluster(context, image.names[0] ?? '', image.id) };
}

function refuse(claim: string, refusal: Refusal): RebuildProblem {
  const { text, fix } = describeRefusal(`the claim ${claim}`, refusal);
  return new RebuildProblem(`${text} ${fix}`);
}

/** Runs while the application is still up. `stopped` lists the workloads that are stopped later. */
export async function dryRunClaimPod(
  context: RebuildContext,
  claim: string,
  stopped: readonly string[],
): Promise<void> {
  const cluster = new Cluster(context);
  const objects = await cluster.get(KINDS);
  const image = await findImage(context, objects);
  const limits = { ...(await readLimits(cluster)), leaving: listLeavingPods(objects, stopped) };
  const admission = await admit(cluster, claimPodVariants(claim, image, objects, limits), limits);
  if (admission.outcome !== 'admitted') throw refuse(claim, admission);
}

/** Returns the variant of the pod that the namespace admits. The claim does not have to exist. */
export async function admitClaimPod(context: RebuildContext, claim: string, known?: Fields[]): Promise<Fields> {
  const cluster = new Cluster(context);
  const objects = known ?? (await cluster.get(KINDS));
  const image = await findImage(context, objects);
  const ask = async (): Promise<Admission> => {
    const limits = await readLimits(cluster);
    return admit(cluster, claimPodVariants(claim, image, objects, limits), limits);
  };
  let admission = await ask();
  await waitUntil(context, QUOTA_SECONDS, async () => {
    if (admission.outcome === 'over-quota') admission = await ask();
    return admission.outcome === 'over-quota' ? admission.reason : null;
  });
  if (admission.outcome !== 'admitted') throw refuse(claim, admission);
  return admission.pod;
}

export async function mountClaim(context: RebuildContext, claim: string): Promise<void> {
  await resumeImageServer(context);
  const cluster = new Cluster(context);
  const objects = await cluster.get(KINDS);
  if (findClaim(objects, claim) === undefined)
    throw new RebuildProblem(
      `The claim ${claim} does not exist in the namespace ${cluster.namespace}. Create it, then retry.`,
    );
  const pod = await admitClaimPod(context, claim, objects);
  const { ok, error } = await context.host.try(['kubectl', 'create', '--filename=-'], asInput([pod]));
  if (!ok) throw new RebuildProblem(error);
  const uid = uidOf(pod);
  const owner = uid === undefined ? 'the user that the cluster assigns' : `uid ${uid}`;
  if (uid !== '0')
    context.print(`The namespace admits no pod that runs as root, so all files will belong to ${owner}.`);
  const { problem } = await waitForPods(context, [`pod/${claimPodName(claim)}`], 'running');
  failWith(problem);
}
