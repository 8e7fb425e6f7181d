/** Restores a backup's objects into a cluster in dependency order. */
import type { Cluster } from './cluster.ts';
import type { Stored } from './resources.ts';

/** Like Velero, restore these kinds first, then the rest sorted by kind. */
const FIRST = [
  'Namespace',
  'StorageClass',
  'PersistentVolumeClaim',
  'Secret',
  'ConfigMap',
  'ServiceAccount',
  'LimitRange',
  'Pod',
  'ReplicaSet',
];

export interface Outcome {
  restored: number;
  /** Objects that already existed and were left unchanged. */
  skipped: string[];
  errors: string[];
}

export function putBack(cluster: Cluster, objects: readonly Stored[]): Outcome {
  const outcome: Outcome = { restored: 0, skipped: [], errors: [] };
  const rank = ({ kind }: Stored): number => (FIRST.includes(kind) ? FIRST.indexOf(kind) : FIRST.length);
  const wanted = objects
    .filter((object) => !comesByItself(object))
    .sort((a, b) => rank(a) - rank(b) || a.kind.localeCompare(b.kind));
  for (const object of wanted) {
    const refused = cluster.create(bare(object));
    const name = `${object.kind}/${object.metadata.name}`;
    if (refused === null) {
      cluster.restoreManagedFields(object);
      outcome.restored += 1;
    } else if (refused === '') outcome.skipped.push(name);
    else outcome.errors.push(`${name}: ${refused}`);
  }
  return outcome;
}

/**
 * Returns true for objects that a controller recreates from a restored owner, and for those that every namespace has by
 * default.
 */
function comesByItself({ kind, metadata, type }: Stored): boolean {
  if ((metadata.ownerReferences ?? []).some(({ controller }) => controller === true)) return true;
  switch (kind) {
    case 'ServiceAccount':
      return metadata.name === 'default';
    case 'ConfigMap':
      return metadata.name === 'kube-root-ca.crt';
    case 'Secret':
      return type === 'kubernetes.io/service-account-token';
    default:
      return false;
  }
}

/** Strips the fields that are specific to the source cluster. */
function bare({ status: _status, metadata, spec, ...rest }: Stored): object {
  const { name, namespace, labels, annotations } = metadata;
  const { clusterIP, clusterIPs: _addresses, volumeName: _volume, ...kept } = spec ?? {};
  const address = clusterIP === 'None' ? { clusterIP } : {};
  return {
    ...rest,
    metadata: { name, namespace, labels, annotations },
    ...(spec === undefined
      ? {}
      : { spec: rest.kind === 'Service' || rest.kind === 'PersistentVolumeClaim' ? { ...kept, ...address } : spec }),
  };
}
