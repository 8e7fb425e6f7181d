/**
 * Finds the database servers of a namespace. The read-only role cannot log in to them, so their databases and accounts
 * are those that the servers' variables and the clients' settings name.
 */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { DatabaseServer, DataItem, SnapshotGap } from '../../../../contract/snapshot.ts';
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { databaseItem, type DatabaseReading } from '../../../databases/core/database-reading.ts';
import { assumedDatabase } from '../../../snapshots/sources/read-database.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { KnownAccount, ServerEngine } from '../../../databases/server-engine.ts';
import { SERVER_ENGINES, engineOfFamily } from '../../../databases/registry.ts';
import { type Connection, connectionsOf, familyNamedIn, LOCAL, withLibpqDefaults } from './connections.ts';
import type { LiveObject } from './kubectl.ts';
import { isKind, type LiveObjects, textsAt } from './live-objects.ts';
import type { OperatorDatabase } from './operator-databases.ts';
import type { LiveWorkload } from './workloads.ts';
import type { Need } from '../../../../contract/links.ts';
import { needOfService, type Neighbourhood, type ServiceAddress, serviceElsewhere } from './other-namespaces.ts';

export interface DatabaseScope extends Neighbourhood {
  /** Makes the salts of password hashes differ between sites. */
  seed: string;
  live: LiveObjects;
  workloads: readonly LiveWorkload[];
  operated: readonly OperatorDatabase[];
  isExcluded: (id: string) => boolean;
}

interface Server {
  id: string;
  family: string;
  placement?: DatabaseServer['placement'];
  /** Its image, operator or host name, which may name the product. */
  software: string;
  services: readonly LiveObject[];
  declared: string[];
  /** The variables and the command of its own container. */
  variables: ReadonlyMap<string, string>;
  command: readonly string[];
  clients: Connection[];
}

type Client = Pick<LiveWorkload, 'id' | 'role'> & { connection: Connection; elsewhere: ServiceAddress | null };

/** Only such a server is looked for in the settings of its clients. */
const canBeRemote = (family: string | null): boolean => engineOfFamily(family)?.server.remote !== undefined;
/** It is part of a data item's id, so it is the same for all engines. MySQL's own database must never be a target. */
const UNNAMED_DATABASE = 'postgres';
const HOST_NAME = /^(?:\w[\w.-]{0,252}|\[[\da-f:]+\])$/iu;
const PLAIN_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_.$@ -]{0,63}$/u;

/** The official images and Bitnami's use the same words, with different prefixes. */
function settingOf(variables: ReadonlyMap<string, string>, ...words: string[]): string | undefined {
  const prefixes = SERVER_ENGINES.flatMap(({ server }) => server.detect.variablePrefixes);
  return words.flatMap((word) => prefixes.map((prefix) => variables.get(`${prefix}_${word}`))).find(Boolean);
}

export const isReplica = ({ containers: [main] }: LiveWorkload): boolean =>
  ['slave', 'replica'].includes(settingOf(main?.environment ?? new Map(), 'REPLICATION_MODE') ?? '');

function serverOfWorkload({ id, family, services, containers: [main] }: LiveWorkload): Server {
  const variables = main?.environment ?? new Map<string, string>();
  return {
    id,
    family: family ?? '',
    services,
    variables,
    command: main?.command ?? [],
    clients: [],
    software: main?.image ?? '',
    declared: [settingOf(variables, 'DB', 'DATABASE') ?? []].flat(),
  };
}

const otherServer = (id: string, family: string, placement: Server['placement']): Server => ({
  id,
  family,
  placement,
  software: id,
  services: [],
  declared: [],
  variables: new Map(),
  command: [],
  clients: [],
});

/** Accepts NAME, POD.NAME, and either of them with NAMESPACE, NAMESPACE.svc or the whole cluster domain. */
function serviceOf(host: string, { namespace, live }: DatabaseScope): LiveObject | undefined {
  const short = host.toLowerCase().replace(new RegExp(`\\.${namespace}(?:\\.svc(?:\\..*)?)?$`, 'u'), '');
  const [, name = ''] = /^(?:[\w-]+-\d+\.)?([\w-]+)$/u.exec(short) ?? [];
  return live.get(`service/${name}`);
}

/** Returns where a Service without a selector leads. */
function targetOf(service: LiveObject, live: LiveObjects): string | undefined {
  if (textAt(service, 'spec', 'type') === 'ExternalName') return textAt(service, 'spec', 'externalName');
  if (listAt(service, 'spec', 'selector').length > 0) return undefined;
  return live
    .ofKind('EndpointSlice')
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service.metadata.name)
    .flatMap((slice) => listAt(slice, 'endpoints').flatMap((endpoint) => textsAt(endpoint, 'addresses')))
    .sort()[0];
}

function locateElsewhere({ host }: Connection, scope: DatabaseScope): ServiceAddress | null {
  const alias = serviceOf(host ?? '', scope);
  return serviceElsewhere((alias === undefined ? host : targetOf(alias, scope.live)) ?? '', scope);
}

const isNear = ({ host }: Connection, scope: DatabaseScope): boolean =>
  host === null || LOCAL.test(host) || serviceOf(host, scope) !== undefined;

/** The system of the other namespace restores such a database, so it is a need and not data. */
function needOfClient({ role, connection }: Client, at: ServiceAddress): Need {
  const { family, database, setting } = connection;
  const isMaintenance = role === 'job' && database === engineOfFamily(family)?.server.remote?.systemDatabase;
  const databases = PLAIN_NAME.test(database) && !isMaintenance ? [database] : [];
  return needOfService('database', at, { settings: [setting], databases });
}

/** @returns `indirect` for a pooler or a proxy, and `other` for a database whose claims are its data. */
function locate({ host, family }: Connection, servers: Server[], scope: DatabaseScope): Server | 'indirect' | 'other' {
  if (host === null || LOCAL.test(host)) return 'indirect';
  const service = serviceOf(host, scope);
  const inside = service && servers.find(({ services }) => services.includes(service));
  if (inside !== undefined) return inside;
  const behind = service && scope.workloads.find(({ services }) => services.includes(service));
  if (behind?.role === 'database' && !canBeRemote(behind.family)) return 'other';
  const outside = service === undefined ? host : targetOf(service, scope.live);
  if (outside === undefined || !HOST_NAME.test(outside)) return 'indirect';
  const known = servers.find(({ id }) => id === outside);
  if (known !== undefined || !canBeRemote(family)) return known ?? 'indirect';
  const server = otherServer(outside, family, 'outside');
  servers.push(server);
  return server;
}

/** Returns the server of another namespace to which the client's pooler or sidecar connects. */
function findBehindPooler(client: Client, all: readonly Client[], scope: DatabaseScope): ServiceAddress | null {
  const host = client.connection.host ?? '';
  const service = serviceOf(host, scope);
  const behind = service && scope.workloads.find(({ services }) => services.includes(service));
  const pooler = LOCAL.test(host) ? client : behind;
  return all.find(({ id, elsewhere }) => id === pooler?.id && elsewhere !== null)?.elsewhere ?? null;
}

function connectClients(servers: Server[], scope: DatabaseScope): { gaps: SnapshotGap[]; needs: Need[] } {
  const all = scope.workloads
    .filter(({ role }) => role !== 'database')
    // The first client of a database is taken for its owner.
    .toSorted((a, b) => Number(a.role === 'job') - Number(b.role === 'job'))
    .flatMap(({ id, role, containers }) =>
      containers.flatMap(connectionsOf).map((connection) => ({ id, role, connection })),
    )
    .map((client): Client => ({ ...client, elsewhere: locateElsewhere(client.connection, scope) }));
  const needs = all.flatMap((client) => (client.elsewhere === null ? [] : needOfClient(client, client.elsewhere)));
  const clients = all.filter(
    ({ connection, elsewhere }) => elsewhere === null && !scope.isExcluded(`database:${connection.setting}`),
  );
  // Only a connection that names its engine can add an outside server.
  for (const { connection } of clients) locate(connection, servers, scope);
  // DB_HOST alone names none, but the commands of its clients may, as in a migration or a backup job.
  for (const { id, connection } of clients.filter((one) => one.connection.family === '')) {
    const containers = scope.workloads.find((one) => one.id === id)?.containers ?? [];
    const family = familyNamedIn(containers.flatMap(({ image, command }) => [image, ...command]).join(' '));
    locate({ ...connection, family }, servers, scope);
  }
  const unlocated = clients.filter(
    ({ connection }) => connection.family === '' && locate(connection, servers, scope) === 'indirect',
  );
  for (const client of unlocated) {
    const containers = scope.workloads.find(({ id }) => id === client.id)?.containers ?? [];
    const completed = withLibpqDefaults(client.connection, containers);
    if (locate(completed, servers, scope) !== 'indirect') client.connection = completed;
  }
  const gaps = clients.flatMap((client) => {
    const { id, connection } = client;
    const { family, setting } = connection;
    const found = locate(connection, servers, scope);
    if (found === 'other') return [];
    // Its address is still reported as a data store.
    if (found === 'indirect' && connection.mayBeOtherEngine === true) return [];
    const pooled = found === 'indirect' ? findBehindPooler(client, all, scope) : null;
    if (pooled !== null) {
      needs.push(needOfClient(client, pooled));
      return [];
    }
    const fitting = isNear(connection, scope) ? servers.filter((one) => family === '' || one.family === family) : [];
    const [server, another] = found === 'indirect' ? fitting : [found];
    if (server !== undefined && another === undefined) {
      server.clients.push(connection);
      return [];
    }
    // The host's name is not shown, because an unusual password can end up in it.
    const text = `${setting} of ${id} points to a database that could not be identified. If it has a host variable, set the port beside it, such as DB_PORT. Otherwise add a backup for it, and exclude "database:${setting}".`;
    return [gap('backups', 'unknown', text, `database:${setting}`)];
  });
  return { gaps, needs };
}

function databasesOf({ id, family, placement, declared, variables, clients }: Server): string[] {
  const named = [...declared, ...clients.map(({ database }) => database)].filter((name) => PLAIN_NAME.test(name));
  // A backup job connects to the maintenance database, which every server has.
  const engine = engineOfFamily(family)?.server;
  const own = named.filter((name) => name !== engine?.remote?.systemDatabase);
  if (named.length > 0) return [...new Set(own.length > 0 ? own : named)].sort();
  const [user = UNNAMED_DATABASE] = [settingOf(variables, 'USER'), ...clients.map((one) => one.user)].filter(
    (name) => name !== undefined && PLAIN_NAME.test(name),
  );
  // Without a data item, nothing would ask for a backup of a server that has no claim here.
  if (placement === 'operator') return [id.slice(id.indexOf('/') + 1)];
  const hasDefault = engine?.expect({ environment: new Map(), command: [] }).databases.length === 1;
  return hasDefault || placement === 'outside' ? [user] : [];
}

/** The superuser of an outside server, and an account that a container creates itself, keep their own passwords. */
function accountsOf(server: Server, databases: readonly string[], administrator: string): KnownAccount[] {
  const { placement, variables, clients } = server;
  const own = { user: settingOf(variables, 'USER', 'USERNAME'), password: settingOf(variables, 'PASSWORD') };
  const logins = clients.filter(({ user, password }) => PLAIN_NAME.test(user) && password !== '');
  return [...Map.groupBy(placement === 'operator' ? [] : logins, ({ user }) => user)]
    .map(([user, all]) => ({
      user,
      password: all[0]?.password ?? '',
      databases: databases.filter((name) => all.some(({ database }) => database === name || database === '')),
    }))
    .filter(({ user, password }) => (user === own.user ? password === own.password : user !== administrator))
    .sort((a, b) => compareCodeUnits(a.user, b.user));
}

function describeServer(server: Server, engine: ServerEngine, seed: string): DatabaseReading {
  const { id, placement, services, variables, command, clients } = server;
  const databases = databasesOf(server);
  const expected = engine.expect({ environment: variables, command, isPod: true });
  const assumed = assumedDatabase({ ...expected, id, engine: engine.productOf(server.software), databases });
  const accounts = accountsOf(server, databases, assumed.server.administrator);
  const statements = accounts.flatMap((account) => engine.logins?.create(account, `${seed}/${id}`) ?? []);
  const ownerOf = (name: string): string | undefined =>
    clients.find(({ database, user }) => database === name && PLAIN_NAME.test(user))?.user;
  const hosts = [...services.map(({ metadata }) => metadata.name), ...clients.flatMap(({ host }) => host ?? [])];
  const port = placement === 'outside' ? clients.find((one) => one.port !== null)?.port : undefined;
  return {
    server: {
      ...assumed.server,
      ...(placement === undefined ? {} : { placement }),
      hosts: [...new Set(hosts)].filter((host) => HOST_NAME.test(host)).sort(),
      port: port ?? assumed.server.port,
      databases: assumed.server.databases.map((one) =>
        engine.hasOwners === true ? { ...one, owner: ownerOf(one.name) ?? one.owner } : one,
      ),
      accounts: accounts.map(({ user }) => user),
      ...(/\barchive_mode=(?:on|always)\b/u.test(command.join(' ')) ? { is_archiving: true } : {}),
    },
    // A hash that is made from a client's password would be no evidence that the password fits.
    accounts: { sql: statements.map((statement) => `${statement};\n`).join(''), hashes: {} },
    data: assumed.data,
  };
}

/** A dump is loaded into one pod, so the members of a replicated server keep their claims as their data. */
function runsAlone(workload: LiveWorkload, { workloads }: DatabaseScope): boolean {
  const replicas = Number(textAt(workload.object, 'spec', 'replicas') ?? 1);
  return replicas <= 1 && !workloads.some((other) => other.family === workload.family && isReplica(other));
}

export function findDatabases(scope: DatabaseScope): {
  servers: DatabaseReading[];
  data: DataItem[];
  gaps: SnapshotGap[];
  needs: Need[];
} {
  const all: Server[] = [
    ...scope.workloads.filter((one) => canBeRemote(one.family) && !isReplica(one)).map(serverOfWorkload),
    ...scope.operated.map(({ id, family, object, databases }) => ({
      ...otherServer(id, family, 'operator'),
      declared: databases,
      services: scope.live.partsOf(object).filter((part) => isKind(part, 'Service')),
    })),
  ];
  const { gaps, needs } = connectClients(all, scope);
  const servers = all.flatMap((server) => {
    const engine = engineOfFamily(server.family)?.server;
    return engine?.remote === undefined ? [] : describeServer(server, engine, scope.seed);
  });
  for (const workload of scope.workloads) {
    const engine = engineOfFamily(workload.family)?.server;
    if (engine !== undefined && engine.remote === undefined && runsAlone(workload, scope))
      servers.push(describeServer(serverOfWorkload(workload), engine, scope.seed));
  }
  const others = all.filter(({ family }) => !canBeRemote(family));
  const data = [
    ...servers.flatMap((one) => one.data),
    ...others.flatMap((server) => databasesOf(server).map((name) => databaseItem(server.id, name, null))),
  ];
  return { servers, data, gaps, needs };
}
