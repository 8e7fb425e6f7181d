/** Completes the scan of a namespace with the databases that only the settings of other namespaces name. */
import { needsOf } from '../../../contract/links.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { serversBehind } from '../../snapshots/links/cluster-links.ts';
import { isExcludedNeed, type LinkedSystem } from '../../snapshots/links/link-systems.ts';
import { isProvidedBy } from '../../snapshots/links/provides.ts';
import { databaseId, type DeclaredDatabases, namedDatabases } from '../../snapshots/store/declared-databases.ts';
import type { Scan } from './scan-production.ts';
import { withDatabases } from './measured-databases.ts';

export function withUsedDatabases<T extends Pick<Scan, 'source' | 'reading'>>(
  scan: T,
  clients: readonly LinkedSystem[],
): T {
  const { source, reading } = scan;
  const needs = clients.flatMap(({ deployment, excluded = [] }) =>
    needsOf(deployment).filter(
      (need) => !isExcludedNeed(need, excluded) && isProvidedBy(need, deployment, reading.deployment),
    ),
  );
  const found: DeclaredDatabases = {};
  for (const { at, databases } of needs) {
    const [server, rival] = 'namespace' in at ? serversBehind(reading.deployment, at.service) : [];
    if (server === undefined || rival !== undefined || engineOfServer(server).sql === undefined) continue;
    const known = namedDatabases(server).map(({ name }) => name);
    for (const name of databases) if (!known.includes(name)) found[databaseId(server, name)] = 'data';
  }
  if (Object.keys(found).length === 0 || !('kubernetes' in source.settings)) return scan;
  return withDatabases(scan, { ...found, ...source.settings.databases });
}
