/** Decides which objects a rebuild must create. Controllers create the others again. */
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { isHelmStorage } from './helm-releases.ts';
import type { LiveObject } from './kubectl.ts';
import { controllerOf, isCustom, isKind, type LiveObjects } from './live-objects.ts';
import { stopFieldOf } from '../finished-jobs.ts';
import { KEPT_MARK } from '../own-marks.ts';

/** The name of the read-only role's objects, and their `app.kubernetes.io/name`. They belong to the old cluster. */
export const READER = 'blackstart-read';

const PUBLISHED_CA = /^(?:kube-root-ca\.crt|openshift-service-ca\.crt|istio-ca-root-cert|istio-ca-crl)$/u;

export const isBootstrapped = ({ metadata }: LiveObject): boolean =>
  metadata.labels?.['kubernetes.io/bootstrapping'] !== undefined;

export const isOfReader = ({ metadata }: LiveObject): boolean => metadata.labels?.['app.kubernetes.io/name'] === READER;

export const isSchedule = (object: LiveObject): boolean =>
  isCustom(object) && valueAt(object, 'spec', 'schedule') !== undefined;

export function isFinished(object: LiveObject): boolean {
  const conditions = listAt(object, 'status', 'conditions').filter((one) => textAt(one, 'status') === 'True');
  return (
    stopFieldOf(object) !== null ||
    ['Succeeded', 'Failed'].includes(textAt(object, 'status', 'phase') ?? '') ||
    conditions.some((one) => ['Complete', 'Failed'].includes(textAt(one, 'type') ?? ''))
  );
}

/** Kubernetes fills in the endpoints of a Service that has a selector. */
function hasOwnEndpoints(service: LiveObject | undefined, live: LiveObjects): boolean {
  return service !== undefined && valueAt(service, 'spec', 'selector') === undefined && isNeeded(service, live);
}

function isGeneratedSecret({ metadata: { name, labels = {}, annotations = {} } }: LiveObject, live: LiveObjects) {
  const account = annotations['kubernetes.io/service-account.name'];
  const tokens = listAt(live.get(`serviceaccount/${account ?? ''}`), 'secrets');
  return (
    labels['cert-manager.io/next-private-key'] === 'true' ||
    'openshift.io/internal-registry-auth-token.service-account' in annotations ||
    (/-(?:token|dockercfg)-\w{5}$/u.test(name) && tokens.some((token) => textAt(token, 'name') === name))
  );
}

export function isNeeded(object: LiveObject, live: LiveObjects): boolean {
  const { name, labels = {}, annotations = {} } = object.metadata;
  if (isOfReader(object) || isHelmStorage(object) || KEPT_MARK in labels) return false;
  // A Secret that an operator made may be the only copy of a password.
  if (isKind(object, 'Secret')) return !isGeneratedSecret(object, live);
  // A claim is filled before its StatefulSet exists. Only a pod's own temporary claim holds no data.
  if (isKind(object, 'PersistentVolumeClaim'))
    return !(object.metadata.ownerReferences ?? []).some((owner) => owner['kind'] === 'Pod');
  if (controllerOf(object) !== undefined || live.rootOf(object) !== object) return false;
  if (valueAt(object, 'metadata', 'deletionTimestamp') !== undefined) return false;
  // Velero's other kinds are its work items, and one of them deletes a backup.
  if (object.apiVersion.startsWith('velero.io/')) return /(?:Location|Schedule)$/u.test(object.kind);
  // Creating such an object again would start a backup or a restore.
  if (isCustom(object)) return !/(?:Backup|Restore)$/u.test(object.kind) || isSchedule(object);
  switch (object.kind) {
    case 'Pod':
    case 'Job':
      return !isFinished(object) && !('helm.sh/hook' in annotations);
    case 'ConfigMap':
      return !PUBLISHED_CA.test(name) && !('control-plane.alpha.kubernetes.io/leader' in annotations);
    case 'ServiceAccount':
      return (
        name !== 'default' ||
        Object.keys(annotations).length > 0 ||
        ['imagePullSecrets', 'automountServiceAccountToken'].some((field) => field in object)
      );
    case 'Endpoints':
      return hasOwnEndpoints(live.get(`service/${name}`), live);
    case 'EndpointSlice':
      return (
        labels['endpointslice.kubernetes.io/managed-by']?.endsWith('controller.k8s.io') !== true &&
        hasOwnEndpoints(live.get(`service/${labels['kubernetes.io/service-name'] ?? ''}`), live)
      );
    default:
      return true;
  }
}

/** Returns the bindings of the namespace's service accounts, without their other subjects. */
export function selectBindings(objects: readonly LiveObject[], namespace: string): LiveObject[] {
  return objects.flatMap((binding) => {
    const subjects = listAt(binding, 'subjects').filter((one) => textAt(one, 'namespace') === namespace);
    return subjects.length === 0 || isOfReader(binding) || isBootstrapped(binding) ? [] : [{ ...binding, subjects }];
  });
}

/** Returns the namespace, the bindings of its service accounts, and the cluster roles that a new cluster lacks. */
export function selectClusterWide(
  outside: readonly LiveObject[],
  namespace: string,
  inside: readonly LiveObject[],
): LiveObject[] {
  const own = outside.filter((one) => !isOfReader(one) && !isBootstrapped(one));
  const bindings = selectBindings(outside, namespace);
  const roles = [...bindings, ...inside]
    .filter((binding) => textAt(binding, 'roleRef', 'kind') === 'ClusterRole')
    .map((binding) => textAt(binding, 'roleRef', 'name'));
  return [
    ...outside.filter(({ kind, metadata }) => kind === 'Namespace' && metadata.name === namespace),
    ...own.filter(({ kind, metadata }) => kind === 'ClusterRole' && roles.includes(metadata.name)),
    ...bindings,
  ];
}
