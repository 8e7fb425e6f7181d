/** Finds the database servers and stores that a service uses, from its settings. */
import type { Links } from '../../../../contract/links.ts';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { ADDRESSING } from '../../../../contract/databases.ts';
import { databaseNamedBy } from '../../../snapshots/inventory/recognise.ts';
import type { DatabaseReading } from '../../../databases/core/database-reading.ts';
import { readDatabase } from '../../../snapshots/sources/read-database.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type EngineWithServer, SERVER_ENGINES } from '../../../databases/registry.ts';
import { outsideDatabase } from '../../links/connection-settings.ts';
import { linksWith } from '../../links/merge-needs.ts';
import type { Service } from './read-service.ts';
import { isDatabase } from './related-units.ts';
import { portsAmong } from './sockets.ts';
import { stemOf, type Unit } from './units.ts';

/** Each server's unit, and how the settings of its clients refer to it. */
const SERVERS: readonly { unit: RegExp; client: RegExp }[] = [
  ...SERVER_ENGINES.map(({ server: { detect } }) => ({
    unit: detect.relatedUnits ?? detect.units,
    client: detect.clientSettings,
  })),
  { unit: /^memcached\b/u, client: /memcache|\b11211\b/iu },
  { unit: /^rabbitmq-server\b/u, client: /amqp|rabbitmq/iu },
];

/** @param settings The commands, variables and configuration files of the services. */
export function findServers(all: readonly Unit[], members: readonly Unit[], settings: string): Unit[] {
  const named = members.flatMap(({ wants, after }) => [...wants, ...after]);
  return SERVERS.filter(
    ({ unit, client }) => client.test(settings) || named.some((name) => unit.test(stemOf(name))),
  ).flatMap(({ unit: pattern }) =>
    // On Debian, postgresql.service only starts the units of the clusters.
    all.filter(
      (unit) =>
        pattern.test(stemOf(unit.name)) &&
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
 * named, all are kept. `others` has the rest, as SERVER/NAME, unless they are empty.
 */
export async function readServer(
  host: ProductionHost,
  service: Service,
  { id: kind, server }: EngineWithServer,
  settings: string,
): Promise<DatabaseReading & { gaps: SnapshotGap[]; others?: string[] }> {
  const { name: id } = service;
  const engine = server.productOf(id);
  const socket = service.endpoints.flatMap((one) =>
    typeof one === 'string' ? (server.packaged?.socketPort?.exec(one)?.[1] ?? []) : [],
  );
  const port = socket[0] ?? String(portsAmong(service.endpoints)[0]?.port ?? ADDRESSING[kind].port);
  const stated = server.expect({ environment: new Map(), command: service.commands[0] ?? [] }).facts;
  const facts = server.packaged === undefined ? { ...stated, port: Number(port) } : {};
  const expected = { id, engine, databases: [], facts };
  const answer = service.isActive ? await host.ask('server', [id, engine, port]) : null;
  const read = readDatabase(expected, answer);
  const words = new Set(settings.match(/[\w$-]+/gu));
  const isNamed = ({ name }: { name: string }): boolean => words.has(name) || /[^\w$-]/u.test(name);
  if (!read.data.some(({ name }) => words.has(name))) return read;
  const empty = read.server.databases.flatMap(({ name, is_empty: isEmpty }) => (isEmpty === true ? name : []));
  const others = read.data.filter((item) => !isNamed(item) && !empty.includes(item.name));
  return {
    ...read,
    others: others.map(({ name }) => `${id}/${name}`),
    server: { ...read.server, databases: read.server.databases.filter(isNamed) },
    data: read.data.filter(isNamed),
  };
}

/** @param addresses The host's own IP addresses and names. */
export function findExternalDatabases(
  variables: readonly (readonly [string, string])[],
  addresses: readonly string[],
  excluded: readonly string[],
): Links {
  const isLocal = (host: string): boolean =>
    /^(?:$|localhost$|127\.|\[?::1|\/|%2F)/iu.test(host) || addresses.includes(host);
  const needs = variables.flatMap(([name, value]) => {
    if (isLocal(databaseNamedBy(name, value)?.host ?? '') || excluded.includes(`database:${name}`)) return [];
    return outsideDatabase(new Map(variables).set(name, value), name);
  });
  return linksWith(needs);
}
