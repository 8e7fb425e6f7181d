/** Finds the cloud roles of a namespace's service accounts. The cloud grants them to one cluster. */
import type { WorkloadIdentity } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { volumesOf } from '../pod-spec.ts';
import type { LiveObject } from './kubectl.ts';
import { isKind, type LiveObjects } from './live-objects.ts';
import { distinct } from './references.ts';

const ANNOTATIONS = [
  ['aws-role', 'eks.amazonaws.com/role-arn'],
  ['azure', 'azure.workload.identity/client-id'],
  ['google', 'iam.gke.io/gcp-service-account'],
] as const;

/** An association of EKS Pod Identity is no Kubernetes object. It only shows in the volume that EKS adds to a pod. */
const POD_IDENTITY_VOLUME = 'eks-pod-identity-token';

/** @param stored The objects that a rebuild creates. */
export function findWorkloadIdentities(stored: readonly LiveObject[], live: LiveObjects): WorkloadIdentity[] {
  const annotated = stored
    .filter((one) => isKind(one, 'ServiceAccount'))
    .flatMap(({ metadata: { name: account, annotations = {} } }) =>
      ANNOTATIONS.flatMap(([kind, key]) => (annotations[key] ? { account, kind, role: annotations[key] } : [])),
    );
  const associated = live
    .podsAmong(live.all)
    .filter((pod) => volumesOf(pod).some(({ name }) => name === POD_IDENTITY_VOLUME))
    .map((pod) => textAt(pod, 'spec', 'serviceAccountName') ?? 'default');
  return [...annotated, ...distinct(associated).map((account) => ({ account, kind: 'aws-pod-identity' as const }))];
}
