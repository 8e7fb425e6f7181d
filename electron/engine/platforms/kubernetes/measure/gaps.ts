/** Decides whether the baseline of a namespace can replace a health check. That depends on the role. No side effects. */
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';
import { treesOf } from '../../../comparison/files/measured.ts';
import type { Measurement } from '../../../comparison/measurement.ts';
import { isMeasuredService } from '../../../comparison/services/measured.ts';
import { isServed } from '../../../comparison/sites/measured.ts';
import { isExcluded } from '../../../snapshots/checks/judge-coverage.ts';
import { withoutOwnedDatabases } from '../../../runbooks/system-file/cluster/database-owners.ts';

/** The databases of a server stand for its claim. */
function isMeasured({ id, kind, files_of: server }: DataItem, { files, databases }: Measurement): boolean {
  if (kind !== 'database' && server === null)
    return treesOf([files], id).some(({ incomplete }) => incomplete === undefined);
  const item = server === null ? id : `server:${server}`;
  return databases.some((entry) => entry.item === item && entry.kind !== 'unmeasured');
}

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
