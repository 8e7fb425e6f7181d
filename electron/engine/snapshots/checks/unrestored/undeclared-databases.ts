/** Finds the databases that a server in a cluster was measured to have, but that its snapshot does not know. */
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { describeDatabase } from '../../../comparison/databases/compare-tables.ts';
import type { MeasuredDatabase, MeasuredDatabases } from '../../../comparison/databases/measured.ts';
import { type Cells, different } from '../../../comparison/rows.ts';
import { databaseId, namedDatabases, takesDeclarations } from '../../store/declared-databases.ts';

/** Includes a database that was declared empty, and now has tables. */
export function findUndeclared({ database_servers }: Deployment, measured: MeasuredDatabases): MeasuredDatabase[] {
  const databases = measured.filter((entry) => entry.kind === 'database');
  return database_servers.filter(takesDeclarations).flatMap((server) =>
    databases.filter(({ item, name, tables }) => {
      if (item !== databaseId(server, name)) return false;
      if (tables.length === 0) return !server.databases.some((database) => database.name === name);
      return !namedDatabases(server).some((database) => database.name === name && database.is_empty !== true);
    }),
  );
}

/** @param handled The ids of the data items that are restored or excluded. */
export function reportUndeclared(
  deployment: Deployment,
  measured: MeasuredDatabases,
  handled: readonly string[],
): ComparisonRow[] {
  return findUndeclared(deployment, measured)
    .filter(({ item, tables }) => tables.length > 0 && !handled.includes(item))
    .map((database) => {
      const cells: Cells = {
        part: 'databases',
        item: `Database ${database.name}`,
        production: describeDatabase(database),
        found: 'Missing: no step restores it until you add the system again',
      };
      return different(cells, { identity: [database.item, 'undeclared'], effect: 'not-ready' });
    });
}
