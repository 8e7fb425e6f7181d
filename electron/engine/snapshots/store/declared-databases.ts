/** A server in a cluster cannot be asked for its databases, so the system file declares those that only its dump names. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { DatabaseServer, Deployment } from '../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../contract/system.ts';
import { databaseItem } from '../../databases/core/database-reading.ts';
import { engineOfServer } from '../../databases/registry.ts';

export type DeclaredDatabases = NonNullable<Extract<SnapshotSettings, { kubernetes: string }>['databases']>;

export const databaseId = (server: DatabaseServer, name: string): string => databaseItem(server.id, name, null).id;

/** Only a server in a cluster has `hosts`. An outside one may be shared, so its other databases are not this system's. */
export const takesDeclarations = (server: DatabaseServer): boolean =>
  server.hosts !== undefined && server.placement === undefined && engineOfServer(server).sql !== undefined;

/** If nothing names a database, the one that every server has stands in for them. */
export const namedDatabases = (server: DatabaseServer): DatabaseServer['databases'] =>
  server.databases.filter(({ name }) => name !== engineOfServer(server).server.remote?.systemDatabase);

function withDeclared(server: DatabaseServer, declared: DeclaredDatabases): DatabaseServer {
  const prefix = databaseId(server, '');
  const own = Object.entries(declared).filter(([id]) => id.startsWith(prefix));
  if (own.length === 0) return server;
  const named = namedDatabases(server).filter(({ name }) => declared[prefix + name] === undefined);
  // Without an owner, a restore keeps the owners in the dump.
  const added = own.map(([id, content]) => ({
    name: id.slice(prefix.length),
    owner: '',
    encoding: '',
    collation: '',
    extensions: [],
    is_empty: content === 'empty',
  }));
  return { ...server, databases: [...named, ...added].sort((a, b) => compareCodeUnits(a.name, b.name)) };
}

export function withDeclaredDatabases(deployment: Deployment, declared: DeclaredDatabases = {}): Deployment {
  let { data } = deployment;
  const servers = deployment.database_servers.map((server) => {
    const complete = withDeclared(server, declared);
    if (complete === server) return server;
    const others = data.filter(({ id }) => !id.startsWith(databaseId(server, '')));
    const items = complete.databases.map(({ name }) => databaseItem(server.id, name, null));
    data = [...others, ...items].sort((a, b) => compareCodeUnits(a.id, b.id));
    return complete;
  });
  return { ...deployment, data, database_servers: servers };
}
