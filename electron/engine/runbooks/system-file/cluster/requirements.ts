/** Lists what an empty cluster must provide for a namespace, and which other system brings it. */
import { isOptionalNeed, nameOfId, neededBy, typeOfId } from '../../../../contract/cluster-needs.ts';
import type { KubernetesNamespace } from '../../../../contract/snapshot.ts';
import { VELERO_CRD, VELERO_REQUIREMENT } from '../../../../contract/velero.ts';
import { systemName } from '../../../../contract/wording.ts';

const LABELS = new Map([
  ['storageclass', 'Storage classes'],
  ['ingressclass', 'Ingress classes'],
  ['customresourcedefinition', 'Custom resources'],
]);
const OTHERS = 'Other objects';
const OPTIONAL = 'Optional CRDs';

const NOT_READ =
  'CRDs, classes and webhooks. To store them, apply the role that "blackstart system access NAME" prints, and refresh the snapshot.';

/** A stored custom resource, such as an issuer, still needs its controller. A stored PriorityClass needs nothing. */
export function listOutsideNeeds(runtime: KubernetesNamespace): string[] {
  const stored = runtime.cluster_wide?.objects.filter(({ kind }) => kind === 'PriorityClass') ?? [];
  return neededBy(runtime).filter((id) => !stored.some((one) => one.id === id));
}

export function clusterRequirements(
  runtime: KubernetesNamespace,
  providers: ReadonlyMap<string, string> = new Map(),
): Record<string, string[]> {
  const labelOf = (id: string): string => (isOptionalNeed(id) ? OPTIONAL : (LABELS.get(typeOfId(id)) ?? OTHERS));
  const describe = (id: string): string => {
    const name = labelOf(id) === OTHERS ? id : nameOfId(id);
    const provider = providers.get(id);
    return provider === undefined ? name : `${name} (from the system ${systemName(provider)})`;
  };
  const needs = Map.groupBy(listOutsideNeeds(runtime), labelOf);
  const rows = [...LABELS.values(), OTHERS, OPTIONAL].map(
    (label) => [label, needs.get(label)?.map(describe) ?? []] as const,
  );
  return {
    Software: [`Kubernetes (production: ${runtime.version})`],
    'Backup software': neededBy(runtime).includes(VELERO_CRD) && !providers.has(VELERO_CRD) ? [VELERO_REQUIREMENT] : [],
    Images: ['A registry, or a route from the nodes to this laptop'],
    ...Object.fromEntries(rows),
    'Not in the snapshot': runtime.cluster_wide === undefined ? [NOT_READ] : [],
  };
}
