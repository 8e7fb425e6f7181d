/** Completes the scan of a cluster with the databases that only the dump of a whole server names. */
import type { Deployment } from '../../../contract/snapshot.ts';
import { engineOfServer } from '../../databases/registry.ts';
import {
  databaseId,
  type DeclaredDatabases,
  namedDatabases,
  takesDeclarations,
  withDeclaredDatabases,
} from '../../snapshots/store/declared-databases.ts';
import type { BackupContents } from '../system-plan/backup-contents.ts';
import type { Scan } from './scan-production.ts';

type Dumped = Pick<BackupContents['databases'][number], 'part' | 'kind' | 'name' | 'tables'>;
type Backups = readonly { databases: readonly Dumped[] }[];

/** A dump belongs to the only server that has one of its databases, or else to the only server if it names none. */
function declare({ database_servers: all }: Deployment, dump: readonly Dumped[]): DeclaredDatabases {
  const ofEngine = all.filter((server) => engineOfServer(server).id === dump[0]?.kind);
  const [server, rival] = ofEngine.filter((candidate) => {
    const named = namedDatabases(candidate);
    if (named.length === 0) return ofEngine.length === 1;
    return named.some(({ name }) => dump.some((database) => database.name === name));
  });
  if (server === undefined || rival !== undefined || !takesDeclarations(server)) return {};
  const declared: DeclaredDatabases = {};
  for (const { name, tables } of dump) {
    const isKnown = server.databases.some((database) => database.name === name && database.is_empty !== true);
    if (name !== null && !isKnown) declared[databaseId(server, name)] = tables.length === 0 ? 'empty' : 'data';
  }
  return declared;
}

export function withDumpedDatabases<T extends Pick<Scan, 'source' | 'reading'>>(scan: T, backups: Backups): T {
  const dumps = backups.flatMap(({ databases }) => [...Map.groupBy(databases, ({ part }) => part).values()]);
  let { deployment } = scan.reading;
  let { settings } = scan.source;
  for (const dump of dumps.filter(({ length }) => length > 1)) {
    const found = declare(deployment, dump);
    if (Object.keys(found).length === 0) continue;
    const declared = { databases: { ...('databases' in settings ? settings.databases : {}), ...found } };
    settings = { ...settings, ...declared };
    deployment = withDeclaredDatabases(deployment, declared.databases);
  }
  return { ...scan, source: { ...scan.source, settings }, reading: { ...scan.reading, deployment } };
}
