/**
 * Mounts a claim in a temporary pod. The pod follows the workloads in the cluster instead of those in the snapshot, so
 * that a restore in place needs no snapshot key.
 */
import { EngineError } from '../../../../contract/errors.ts';
import { textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { CLAIM_CONTAINER, claimPodName } from '../../definition/places/claim.ts';
import { TEMPORARY_LABEL } from '../../definition/rebuild/cluster-access.ts';
import { selectSnapshot } from '../select-snapshot.ts';
import { type RebuildTask, resultOf, type TaskContext } from '../task.ts';
import { Cluster } from './cluster.ts';
import { findClaimImage, nameInCluster, NO_TOOL_IMAGE } from './images.ts';
import {
  asInput,
  containersOf,
  type Fields,
  fieldsAt,
  hasEnded,
  nameOf,
  podSpecOf,
  recordsAt,
  removeFields,
  RESTRICTED,
} from './objects.ts';
import { NO_NODE } from './paused.ts';
import { waitForPods } from './wait-for-pods.ts';

/** The pod of an aborted run frees its claim by itself after this time. */
const LIFETIME_SECONDS = 48 * 3600;

/** Returns the claims of the workload's pod that mounts `claim`, or nothing if none of its pods does. */
function claimsBeside(workload: Fields, claim: string): string[] {
  const suffix = `-${nameOf(workload)}-${/\d*$/u.exec(claim)?.[0]}`;
  const all = [
    ...recordsAt(podSpecOf(workload), 'volumes').flatMap(
      (volume) => textAt(volume, 'persistentVolumeClaim', 'claimName') ?? [],
    ),
    ...recordsAt(workload, 'spec', 'volumeClaimTemplates').map((template) => `${nameOf(template)}${suffix}`),
  ];
  return all.includes(claim) ? all : [];
}

/** @throws EngineError `not-found` */
async function findImage(context: TaskContext, workloads: readonly Fields[]): Promise<string> {
  const { store, system, values } = context;
  const snapshot = selectSnapshot(store, system.system, values['snapshot_id'] ?? '', null);
  const image =
    snapshot.images.find(({ id }) => id === values['tool_image']) ?? (await findClaimImage(store, snapshot));
  if (image === null) throw new EngineError('not-found', NO_TOOL_IMAGE.text, { hint: NO_TOOL_IMAGE.fix });
  // An earlier rebuild may have renamed it.
  const used = workloads.flatMap(containersOf).flatMap((container) => textAt(container, 'image') ?? []);
  return used.find((name) => name.endsWith(`@${image.id}`)) ?? nameInCluster(context, image.names[0] ?? '', image.id);
}

export const mountClaim: RebuildTask = async (context) => {
  const cluster = new Cluster(context);
  const claim = context.args['claim'] ?? '';
  const all = await cluster.get(['persistentvolumeclaims,pods,deployments,statefulsets,daemonsets,cronjobs']);
  const [claims, pods] = ['PersistentVolumeClaim', 'Pod'].map((wanted) => all.filter(({ kind }) => kind === wanted));
  const workloads = all.filter(({ kind }) => kind !== 'PersistentVolumeClaim' && kind !== 'Pod');
  const own = claims?.find((one) => nameOf(one) === claim);
  if (own === undefined)
    return {
      problem: `The claim ${claim} does not exist in the namespace ${cluster.namespace}. Create it, then retry.`,
    };
  const user = workloads.find((one) => claimsBeside(one, claim).length > 0) ?? {};
  const like = podSpecOf(user);
  removeFields(like['nodeSelector'], NO_NODE);
  // A class that waits for its first pod must put all claims of the real pod in the same zone.
  const siblings =
    textAt(own, 'status', 'phase') === 'Bound'
      ? []
      : claimsBeside(user, claim).filter((name) => claims?.some((one) => nameOf(one) === name));
  const mounted = [...new Set([claim, ...siblings])];
  const neighbour = pods?.find((pod) => !hasEnded(pod) && claimsBeside(pod, claim).length > 0);
  const secrets = workloads.flatMap((one) => recordsAt(podSpecOf(one), 'imagePullSecrets')).map(({ name }) => name);
  const image = await findImage(context, workloads);
  const podAs = (securityContext: Fields): Fields => ({
    ...{ apiVersion: 'v1', kind: 'Pod' },
    metadata: { name: claimPodName(claim), labels: { [TEMPORARY_LABEL]: 'claim', 'sidecar.istio.io/inject': 'false' } },
    spec: {
      ...{ restartPolicy: 'Never', terminationGracePeriodSeconds: 1, activeDeadlineSeconds: LIFETIME_SECONDS },
      ...{ serviceAccountName: like['serviceAccountName'], automountServiceAccountToken: false },
      ...{
        nodeName: textAt(neighbour, 'spec', 'nodeName'),
        nodeSelector: like['nodeSelector'],
        tolerations: like['tolerations'],
      },
      affinity: { nodeAffinity: valueAt(like, 'affinity', 'nodeAffinity') },
      securityContext: { fsGroup: valueAt(like, 'securityContext', 'fsGroup') },
      imagePullSecrets: [...new Set(secrets)].map((name) => ({ name })),
      volumes: mounted.map((claimName, index) => ({ name: `claim-${index}`, persistentVolumeClaim: { claimName } })),
      containers: [
        {
          ...{ name: CLAIM_CONTAINER, image, imagePullPolicy: 'IfNotPresent', securityContext },
          ...{ command: ['sleep', String(LIFETIME_SECONDS)], workingDir: '/claim' },
          volumeMounts: mounted.map((_, index) => ({
            name: `claim-${index}`,
            mountPath: index === 0 ? '/claim' : `/beside/${index}`,
          })),
        },
      ],
    },
  });
  // Only root can give the files the owners that they have in the backup.
  let result = await context.run(asInput([podAs({ runAsUser: 0 })]));
  const identity = {
    ...fieldsAt(like, 'securityContext'),
    ...fieldsAt(recordsAt(like, 'containers')[0] ?? {}, 'securityContext'),
  };
  const { runAsUser, runAsGroup } = identity;
  if (!result.ok && typeof runAsUser === 'number') {
    result = await context.run(asInput([podAs({ ...RESTRICTED, runAsUser, runAsGroup })]));
    if (result.ok)
      context.print(`The namespace admits no pod that runs as root, so all files will belong to uid ${runAsUser}.`);
  }
  if (!result.ok) return resultOf(result);
  const { problem } = await waitForPods(context, [`pod/${claimPodName(claim)}`], 'running');
  return problem === null ? {} : { problem };
};
