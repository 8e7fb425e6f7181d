/** Decides when a rebuild applies each object. */
import { typeOfId } from '../../../../contract/cluster-needs.ts';
import { HOLD_BACK } from '../../../../contract/rebuild.ts';
import type { ClusterWideEntry, Snapshot } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';
import { operatorOf } from '../../../snapshots/store/database-operators.ts';
import { isVeleroLocation } from '../velero/locations.ts';
import { groupOf, isBuiltInGroup } from '../../../snapshots/store/kubernetes-files.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { namespaceOf } from './cluster.ts';
import type { Fields } from './objects.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/**
 * - `cluster-first`, `kube-system` and `cluster-last` are outside the namespace, and only created if they are missing.
 *   The last need their controller to run.
 * - `config`, `claim` and `workload` are applied before the restore, and the workloads are stopped then.
 * - `custom` is applied after the restore, and `expose` when the pods are ready.
 * - `held` and `database` are left to the operator.
 */
export type Phase =
  | 'cluster-first'
  | 'kube-system'
  | 'cluster-last'
  | 'config'
  | 'claim'
  | 'workload'
  | 'custom'
  | 'expose'
  | 'held'
  | 'database'
  | 'never';

export type Entry = Omit<ClusterWideEntry, 'path'>;
export type PhasedEntry = Entry & { phase: Phase };

export interface Rules {
  snapshot: Snapshot;
  settings: SnapshotSettings;
  isLive: boolean;
  /** The run's parameters. */
  values?: Readonly<Record<string, string>>;
}

const WORKLOADS = [
  'Deployment',
  'StatefulSet',
  'ReplicaSet',
  'ReplicationController',
  'DaemonSet',
  'CronJob',
  'Job',
  'Pod',
];
/** A quota may lack room for the temporary pods, and a webhook refuses everything while its server is down. */
const LAST =
  /^(?:Ingress|HorizontalPodAutoscaler|PodDisruptionBudget|ResourceQuota|APIService|\w+WebhookConfiguration)$/u;
/** The pods of a restore, or an operator's database, may refer to these. */
const EARLY_CUSTOM =
  /^(?:objectstore\.barmancloud\.cnpg\.io|imagecatalog\.postgresql\.cnpg\.io|secretproviderclass\.secrets-store\.csi\.x-k8s\.io)\//u;
const HELD_GROUPS = [
  // These would sync from Git, start workers, request certificates or replace the restored Secrets.
  'fluxcd.io',
  'fluxcd.controlplane.io',
  'keda.sh',
  'cert-manager.io',
  'external-secrets.io',
  'bitnami.com',
  // These would write into the old backups.
  'velero.io',
  'k8up.io',
  'volsync.backube',
  'stash.appscode.com',
  'kasten.io',
  // These would take over the DNS records, load balancers and cloud resources of the old site.
  'externaldns.k8s.io',
  'elbv2.k8s.aws',
  'services.k8s.aws',
  'cnrm.cloud.google.com',
  'karpenter.sh',
  'crossplane.io',
  'upbound.io',
];
const HELD_KINDS = /Backup|Restore|Schedule|Workflow|Job$|Run$|^Application(?:Set)?$|^HelmChart$/u;

export const isWorkloadKind = ({ api_version, kind }: Pick<Entry, 'api_version' | 'kind'>): boolean =>
  WORKLOADS.includes(kind) && isBuiltInGroup(groupOf(api_version));

/** These do nothing until another object refers to them. */
const PASSIVE_KINDS = /(?:Issuer|Store|Class)$/u;

function actsOutside({ api_version: version, kind }: Entry): boolean {
  return HELD_GROUPS.some((one) => `.${groupOf(version)}`.endsWith(`.${one}`)) || HELD_KINDS.test(kind);
}

function clusterPhaseOf(entry: Entry, { snapshot, settings }: Rules): Phase {
  const { kind, served_by: servers = [] } = entry;
  if (entry.namespace !== undefined) return 'kube-system';
  if (kind === 'CustomResourceDefinition') return 'cluster-first';
  // The operator does not start a database before its catalogue exists.
  if (kind === 'ClusterImageCatalog' && namespaceOf(snapshot).operator_databases.length > 0) return 'config';
  // Without its server, a webhook or an APIService would make requests fail in every namespace.
  const paused = pausedServices(snapshot, settings);
  const isOff = (id: string): boolean => paused.includes(id) || Object.hasOwn(settings.exclude ?? {}, id);
  if (servers.length > 0 && servers.every(isOff)) return 'held';
  if (isBuiltInGroup(groupOf(entry.api_version))) return 'cluster-first';
  return actsOutside(entry) && !PASSIVE_KINDS.test(kind) ? 'held' : 'cluster-last';
}

export const listHoldBack = ({ values = {} }: Pick<Rules, 'values'>): string[] =>
  readValue(values, HOLD_BACK)
    .toLowerCase()
    .split(/[\s,]+/u)
    .filter(Boolean);

export const isNamedIn = (names: readonly string[], { id }: Pick<Entry, 'id'>): boolean =>
  names.includes(id.toLowerCase()) || names.includes(typeOfId(id));

/** The steps that restore data need the other objects. */
export const canHoldBack = ({ kind, phase }: PhasedEntry): boolean =>
  kind !== 'Namespace' && ['cluster-first', 'cluster-last', 'config', 'custom', 'expose'].includes(phase);

function livePhaseOf(entry: Entry, { snapshot, settings }: Rules): Phase {
  const { id, kind } = entry;
  const { operator_databases: databases, gitops } = namespaceOf(snapshot);
  const group = groupOf(entry.api_version);
  // A database that the role could not read is still in the manifest of its Helm release.
  if (databases.some((one) => one.id === id) || operatorOf(entry.api_version, kind) !== null) return 'database';
  if (!isBuiltInGroup(group)) {
    const isHeld = gitops.some((one) => one.id === id) || (actsOutside(entry) && !isVeleroLocation(id));
    if (isHeld || pausedServices(snapshot, settings).includes(id)) return 'held';
    return EARLY_CUSTOM.test(id) ? 'config' : 'custom';
  }
  // A volume of the old cluster may still hold the old site's data.
  if (kind === 'PersistentVolume') return 'never';
  if (kind === 'PersistentVolumeClaim') return 'claim';
  if (kind === 'Pod' && pausedServices(snapshot, settings).includes(id)) return 'held';
  return isWorkloadKind(entry) ? 'workload' : LAST.test(kind) ? 'expose' : 'config';
}

export function phaseOf(entry: Entry, rules: Rules): Phase {
  if (Object.hasOwn(rules.settings.exclude ?? {}, entry.id)) return 'never';
  const outside = namespaceOf(rules.snapshot).cluster_wide?.objects ?? [];
  const isOutside = entry.is_cluster_wide && outside.some(({ id }) => id === entry.id);
  const usual = isOutside ? clusterPhaseOf(entry, rules) : livePhaseOf(entry, rules);
  const phase = isNamedIn(listHoldBack(rules), entry) && canHoldBack({ ...entry, phase: usual }) ? 'held' : usual;
  if (rules.isLive) return phase;
  // In a sandbox, these could open the network, move DNS records or make an operator act outside the namespace.
  const reachesOut = entry.is_cluster_wide || ['NetworkPolicy', 'Ingress'].includes(entry.kind);
  return reachesOut || phase === 'held' || !isBuiltInGroup(groupOf(entry.api_version)) ? 'never' : phase;
}

export interface PlannedObject extends Entry {
  phase: Phase;
  /** As it ran in production, apart from what belongs to the old site. */
  content: Fields;
  /** The id of the stored image, keyed by the name of the container. */
  images: Map<string, string | undefined>;
  /** It names a stored image outside its containers. Only the pull test shows which name the cluster needs. */
  namesImages?: boolean;
}
