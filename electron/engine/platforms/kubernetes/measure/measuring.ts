/** Measures a namespace: workloads from the API server, sites from this laptop, and data from inside the pods. */
import type { KubernetesSettings, SnapshotSettings } from '../../../../contract/system.ts';
import type { PlatformMeasuring } from '../../measuring.ts';
import { ProductionCluster } from '../read/kubectl.ts';
import { accessToCluster, mayExec } from '../read/kubernetes-source.ts';
import { Cluster, namespaceOf } from '../rebuild/cluster.ts';
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import { capitalize } from '../../../../contract/wording.ts';
import { expected } from '../../../comparison/rows.ts';
import { classMapOf } from '../rebuild/planned-objects.ts';
import { NO_CLASS } from '../../../../contract/rebuild.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { treesOf } from '../../../comparison/files/measured.ts';
import type { Measurement } from '../../../comparison/measurement.ts';
import { isMeasuredService } from '../../../comparison/services/measured.ts';
import { isServed } from '../../../comparison/sites/measured.ts';
import { isExcluded } from '../../../snapshots/checks/judge-coverage.ts';
import { withoutOwnedDatabases } from '../../../runbooks/system-file/cluster/database-owners.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

const changed = (item: string, production: string, found: string, reason: string): ComparisonRow =>
  expected({ part: 'services', item, production, found }, reason);

/** Lists the names that a rebuild has replaced on purpose. No side effects. */
export function listChanges(context: Pick<RebuildContext, 'snapshot' | 'kube' | 'values'>): ComparisonRow[] {
  const { namespace } = namespaceOf(context.snapshot());
  const target = context.kube.namespace;
  const registries = readValue(context.values, 'renamed_registries');
  const rows: ComparisonRow[] = [];
  if (target !== namespace) rows.push(changed('Namespace', namespace, target, 'the target has this name'));
  if (registries !== '') rows.push(changed('Image registry', registries, 'Replaced', 'the digests are the same'));
  for (const kind of ['storage', 'ingress'] as const)
    for (const [old, now] of classMapOf(context, kind)) {
      // A claim template without a class gets the default one, which its claims then name.
      if (kind === 'storage' && old === NO_CLASS) continue;
      rows.push(changed(`${capitalize(kind)} class`, old, now, 'the rebuild has replaced the class'));
    }
  return rows;
}

export const KUBERNETES_MEASURING: PlatformMeasuring<KubernetesSettings> = {
  production: (folder, request) => async (signal, work) => {
    const { withNamespaceReaders } = await import('./readers.ts');
    const { kubernetes: namespace } = request.settings;
    const kubectl = await ProductionCluster.open(accessToCluster(folder, request), signal);
    return withNamespaceReaders({ kubectl, namespace, mayExec: mayExec(request.settings) }, work);
  },

  rebuilt:
    ({ kube, env }) =>
    async (signal, work) => {
      const { withNamespaceReaders } = await import('./readers.ts');
      const kubectl = new Cluster({ kube, env, signal });
      return withNamespaceReaders({ kubectl, namespace: kubectl.namespace, mayExec: true }, work);
    },

  listChanges,
  listGaps,
};

/** The databases of a server stand for its claim. */
function isMeasured({ id, kind, files_of: server }: DataItem, { files, databases }: Measurement): boolean {
  if (kind !== 'database' && server === null)
    return treesOf([files], id).some(({ incomplete }) => incomplete === undefined);
  const item = server === null ? id : `server:${server}`;
  return databases.some((entry) => entry.item === item && entry.kind !== 'unmeasured');
}

/** Decides whether the baseline of a namespace can replace a health check. That depends on the role. */
export function listGaps(
  production: Measurement,
  deployment: Deployment,
  settings: SnapshotSettings,
): ComparisonRow['part'][] {
  const { exclude = {} } = settings;
  const { services, sites } = production;
  const parts = new Set<ComparisonRow['part']>();
  for (const item of withoutOwnedDatabases(deployment, settings).data) {
    if (isExcluded(deployment, Object.keys(exclude), item) || isMeasured(item, production)) continue;
    parts.add(item.kind === 'database' || item.files_of !== null ? 'databases' : 'files');
  }
  if (services.length === 0 || !services.every(isMeasuredService)) parts.add('services');
  if (sites.length > 0 && !sites.some(isServed)) parts.add('sites');
  return [...parts];
}
