/** Defines the temporary pod that mounts a claim. A run, its checks and the printed plan all use this definition. */
import { textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { CLAIM_CONTAINER, claimPodName } from '../../../runbooks/system-file/targets/claim.ts';
import { type Fields, hasEnded, idOf, nameOf, recordsAt, removeFields, RESTRICTED } from './objects.ts';
import { NO_NODE } from './paused.ts';
import { type NamespaceLimits, POD_SIZES, withResources } from './pod-resources.ts';
import { podSpecOf, volumesOf } from '../pod-spec.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { SnapshotStore } from '../../../snapshots/store/store.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

/** The pod of an aborted run frees its claim by itself after this time. */
const LIFETIME_SECONDS = 48 * 3600;

/** Returns the claims of the workload's pod that mounts `claim`, or nothing if none of its pods does. */
function claimsBeside(workload: Fields, claim: string): string[] {
  const suffix = `-${nameOf(workload)}-${/\d*$/u.exec(claim)?.[0]}`;
  const all = [
    ...volumesOf(workload).flatMap((volume) => textAt(volume, 'persistentVolumeClaim', 'claimName') ?? []),
    ...recordsAt(workload, 'spec', 'volumeClaimTemplates').map((template) => `${nameOf(template)}${suffix}`),
  ];
  return all.includes(claim) ? all : [];
}

export const findClaim = (objects: readonly Fields[], claim: string): Fields | undefined =>
  objects.find((one) => one['kind'] === 'PersistentVolumeClaim' && nameOf(one) === claim);

/** Prefers a long-running workload, because a backup job often mounts the claim as another user. */
function findClaimUser(objects: readonly Fields[], claim: string): Fields {
  const users = objects.filter((one) => one['kind'] !== 'Pod' && claimsBeside(one, claim).length > 0);
  return users.find(({ kind }) => kind !== 'CronJob' && kind !== 'Job') ?? users[0] ?? {};
}

/** The stored images, which name the user of a workload that only sets runAsNonRoot. */
export interface StoredImages {
  store: SnapshotStore;
  snapshot: Snapshot;
}

/** Returns the uid and the gid, as far as the image gives them as numbers. */
function userOfImage({ store, snapshot }: StoredImages, workload: Fields): number[] {
  const image = snapshot.workloads.find(({ name }) => name === idOf(workload))?.image;
  const config = attempt(() => store.images.config(snapshot, image?.id ?? ''));
  const [ids] = /^[1-9]\d*(?::\d+)?(?=:|$)/u.exec(textAt(config, 'config', 'User') ?? '') ?? [];
  return ids?.split(':').map(Number) ?? [];
}

/** Only root can give the files the owners that they have in the backup, so it comes first. */
function listSecurityContexts(workload: Fields, images: StoredImages): Fields[] {
  const like = podSpecOf(workload);
  const [container] = recordsAt(like, 'containers');
  const setting = (name: string): unknown =>
    valueAt(container, 'securityContext', name) ?? valueAt(like, 'securityContext', name);
  const asUser = (runAsUser: unknown, group?: number): Fields => ({
    ...RESTRICTED,
    runAsUser,
    runAsGroup: setting('runAsGroup') ?? group,
  });
  if (typeof setting('runAsUser') === 'number') return [{ runAsUser: 0 }, asUser(setting('runAsUser'))];
  const [uid, gid] = userOfImage(images, workload);
  return [{ runAsUser: 0 }, ...(uid === undefined ? [] : [asUser(uid, gid)]), RESTRICTED];
}

/**
 * Returns the pod as root, then as the workload's user, and then without a user, for a cluster that assigns one.
 * @param objects Those of the namespace, from the cluster or from a snapshot.
 */
export function claimPodVariants(
  claim: string,
  { image, ...images }: StoredImages & { image: string },
  objects: readonly Fields[],
  limits: NamespaceLimits,
): Fields[] {
  const user = findClaimUser(objects, claim);
  const like = structuredClone(podSpecOf(user));
  removeFields(like['nodeSelector'], NO_NODE);
  // A class that waits for its first pod must put all claims of the real pod in the same zone.
  const isBound = textAt(findClaim(objects, claim), 'status', 'phase') === 'Bound';
  const siblings = isBound ? [] : claimsBeside(user, claim).filter((name) => findClaim(objects, name) !== undefined);
  const mounted = [...new Set([claim, ...siblings])];
  const neighbour = objects.find(
    (one) => one['kind'] === 'Pod' && !hasEnded(one) && claimsBeside(one, claim).length > 0,
  );
  const secrets = objects.flatMap((one) => recordsAt(podSpecOf(one), 'imagePullSecrets')).map(({ name }) => name);
  const container = {
    name: CLAIM_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['sleep', String(LIFETIME_SECONDS)],
    workingDir: '/claim',
    volumeMounts: mounted.map((_, index) => ({
      name: `claim-${index}`,
      mountPath: index === 0 ? '/claim' : `/beside/${index}`,
    })),
  };
  const podAs = (securityContext: Fields): Fields => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: claimPodName(claim), labels: { [TEMPORARY_LABEL]: 'claim', 'sidecar.istio.io/inject': 'false' } },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      activeDeadlineSeconds: LIFETIME_SECONDS,
      serviceAccountName: like['serviceAccountName'],
      automountServiceAccountToken: false,
      nodeName: textAt(neighbour, 'spec', 'nodeName'),
      nodeSelector: like['nodeSelector'],
      tolerations: like['tolerations'],
      affinity: { nodeAffinity: valueAt(like, 'affinity', 'nodeAffinity') },
      securityContext: { fsGroup: valueAt(like, 'securityContext', 'fsGroup') },
      imagePullSecrets: [...new Set(secrets)].map((name) => ({ name })),
      volumes: mounted.map((claimName, index) => ({ name: `claim-${index}`, persistentVolumeClaim: { claimName } })),
      containers: [{ ...container, securityContext }],
    },
  });
  return listSecurityContexts(user, images).map((one) => withResources(podAs(one), POD_SIZES.claim, limits));
}
