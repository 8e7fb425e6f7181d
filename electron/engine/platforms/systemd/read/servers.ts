/** Finds the database servers and stores that a service uses, from its settings. */
import type { DatabaseServer, SnapshotGap } from '../../../../contract/snapshot.ts';
import { databaseNamedBy } from '../../../snapshots/inventory/recognise.ts';
import type { DatabaseReading } from '../../../snapshots/sources/databases/database-reading.ts';
import { readDatabase } from '../../../snapshots/sources/databases/read-database.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Service } from './read-service.ts';
import { isDatabase } from './related-units.ts';
import { portsAmong } from './sockets.ts';
import type { Unit } from './units.ts';

/** Each server's unit, and how the settings of its clients refer to it. */
const SERVERS: readonly { unit: RegExp; client: RegExp }[] = [
  { unit: /^postgresql/u, client: /postgres|pgsql|\bPG(?:HOST|DATABASE)|\b5432\b/iu },
  { unit: /^(?:mariadb|mysqld?)\b/u, client: /mysql|mariadb|\b3306\b|define\(\s*'DB_NAME'/iu },
  { unit: /^(?:redis|valkey)(?:-server)?\b/u, client: /redis|valkey|\b6379\b/iu },
  { unit: /^memcached\b/u, client: /memcache|\b11211\b/iu },
  { unit: /^mongodb?\b/u, client: /mongo|\b27017\b/iu },
  { unit: /^rabbitmq-server\b/u, client: /amqp|rabbitmq/iu },
];

/** @param settings The commands, variables and configuration files of the services. */
export function findServers(all: readonly Unit[], members: readonly Unit[], settings: string): Unit[] {
  const named = members.flatMap(({ wants, after }) => [...wants, ...after]);
  return SERVERS.filter(({ unit, client }) => client.test(settings) || named.some((name) => unit.test(name))).flatMap(
    ({ unit: pattern }) =>
      // On Debian, postgresql.service only starts the units of the clusters.
      all.filter(
        (unit) =>
          pattern.test(unit.name) &&
          unit.name.endsWith('.service') &&
          !unit.isOneShot &&
          (unit.isActive || isFailedDependency(unit, named)),
      ),
  );
}

const isFailedDependency = (unit: Unit, named: readonly string[]): boolean =>
  isDatabase(unit) && (named.includes(unit.name) || unit.boundTo.some((name) => named.includes(name)));

/**
 * A server may be shared with other systems. Its databases belong to this one if the settings name them. If none is
 * named, all are kept.
 */
export async function readServer(
  host: ProductionHost,
  service: Service,
  settings: string,
): Promise<DatabaseReading & { gaps: SnapshotGap[] }> {
  const { name: id } = service;
  const engine = id.startsWith('postgresql') ? 'postgres' : id.startsWith('mariadb') ? 'mariadb' : 'mysql';
  const socket = service.endpoints.flatMap((one) =>
    typeof one === 'string' ? (/\.s\.PGSQL\.(\d+)$/u.exec(one)?.[1] ?? []) : [],
  );
  const port = socket[0] ?? String(portsAmong(service.endpoints)[0]?.port ?? 5432);
  const answer = service.isActive ? await host.ask('server', [id, engine, port]) : null;
  const read = readDatabase({ id, engine, databases: [] }, answer);
  const words = new Set(settings.match(/[\w$-]+/gu));
  const isNamed = ({ name }: { name: string }): boolean => words.has(name) || /[^\w$-]/u.test(name);
  if (!read.data.some(({ name }) => words.has(name))) return read;
  return {
    ...read,
    server: { ...read.server, databases: read.server.databases.filter(isNamed) },
    data: read.data.filter(isNamed),
  };
}

/** @param addresses The host's own IP addresses and names. */
export function findExternalDatabases(
  variables: Iterable<readonly [string, string]>,
  addresses: readonly string[],
  excluded: readonly string[],
): SnapshotGap[] {
  const isLocal = (host: string): boolean =>
    /^(?:$|localhost$|127\.|\[?::1|\/|%2F)/iu.test(host) || addresses.includes(host);
  return [...variables].flatMap(([name, value]) => {
    if (isLocal(databaseNamedBy(name, value)?.host ?? '') || excluded.includes(`database:${name}`)) return [];
    const text = `The variable ${name} points to a database on another host, which was not read. Add it as a system of its own, then add "database:${name}" to "snapshot.exclude".`;
    return [gap('backups', 'unknown', text)];
  });
}

/** Returns the files that would show which packages provide the extensions that a server's databases use. */
export function extensionFilesOf({ version, databases }: DatabaseServer): string[] {
  const major = Number.parseInt(version ?? '', 10);
  const folders = [`/usr/share/postgresql/${major}`, `/usr/pgsql-${major}/share`, '/usr/share/pgsql'];
  const names = databases.flatMap(({ extensions }) => extensions.map(({ name }) => name));
  return folders.flatMap((folder) => names.map((name) => `${folder}/extension/${name}.control`));
}
