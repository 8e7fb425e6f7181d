/** Finds the databases that a container connects to, in its variables and in the files that it mounts. */
import {
  type DatabaseAddress,
  FAMILY_OF_PORT,
  parseDatabaseAddress,
  parseKeywords,
} from '../../../snapshots/checks/data/database-address.ts';
import { databaseNamedBy, familyOf } from '../../../snapshots/inventory/recognise.ts';
import type { Container } from './pod-settings.ts';
import { hasPlaceholder, settingsInFile, withoutComments } from '../../links/file-settings.ts';

export interface Connection extends DatabaseAddress {
  /** The variable or file that names it. */
  setting: string;
}

export const LOCAL = /^(?:localhost|127\.[\d.]+|\[?::1\]?|\/.*)$/u;

const HOST_VARIABLE = /HOST(?:NAME)?$/iu;
const ADDRESS_SUFFIX = /(?:HOST(?:NAME)?|ADDR(?:ESS)?|ENDPOINT|SERVER)$/iu;
/** An Aurora reader endpoint has no data of its own. */
const RDS_ENDPOINT = /^([\w-]+\.(?!cluster-ro-)[\w-]+\.[\w-]+\.rds\.amazonaws\.com)(?::\d+)?$/u;
const URL_IN_TEXT = /(?:jdbc:)?(?:postgres(?:ql)?|mysql2?|mariadb)(?:\+\w+)?:\/\/[^\s"'`]+/gu;
const TYPE_WORDS = ['connection', 'type', 'db_type', 'engine', 'driver', 'adapter'];
const MAX_HOSTS_IN_FILE = 100;
const MAX_VALUE_LENGTH = 4096;

/** Returns the family that a host name or a command mentions, or '' if it is not exactly one. */
export function familyNamedIn(text: string): string {
  const isPostgres = /postgres|(?<![a-z])(?:psql|pgsql|pg_\w+|PG[A-Z]{4,})/u.test(text);
  return isPostgres === /mysql|mariadb/u.test(text) ? '' : isPostgres ? 'PostgreSQL' : 'MySQL';
}

type Variables = ReadonlyMap<string, string>;

/** Returns a function that finds a variable with the same prefix, such as DB_PORT for DB_HOST. */
function siblingsOf(name: string, environment: Variables): (...words: string[]) => string {
  const prefix = name.replace(ADDRESS_SUFFIX, '').toLowerCase();
  const variables = new Map([...environment].map(([key, text]) => [key.toLowerCase(), text]));
  return (...words) => words.map((word) => variables.get(prefix + word)).find(Boolean) ?? '';
}

const familyOfType = (type: string): string | null => familyOf(/postgres|pg|mysql|mariadb/u.exec(type)?.[0] ?? '');

/** Such a host is a database server, whatever its variable is called. */
function managedDatabaseAt(value: string): { family: string; host: string } | null {
  const host = RDS_ENDPOINT.exec(value)?.[1];
  return host === undefined ? null : { family: '', host };
}

/** Reads a group of variables with one prefix, such as DB_HOST, DB_PORT and DB_NAME. */
function readGroup(
  name: string,
  value: string,
  environment: Variables,
  named = databaseNamedBy(name, value) ?? managedDatabaseAt(value),
): DatabaseAddress | null {
  if (named === null) return null;
  // If the URL of an SQL database could not be parsed, a part of its password may be where the host should be.
  if (value.includes('://')) {
    const host = named.family === 'MongoDB' ? named.host.replace(/,.*/u, '') : '';
    return { family: named.family, host, port: null, database: '', user: '', password: '' };
  }
  const beside = siblingsOf(name, environment);
  const port = Number(/:(\d{1,5})$/u.exec(value)?.[1] ?? beside('port', 'port_number')) || null;
  const ofType = familyOfType(beside(...TYPE_WORDS));
  return {
    family: named.family || (ofType ?? FAMILY_OF_PORT[port ?? ''] ?? familyNamedIn(named.host)),
    host: named.host.startsWith('/') ? 'localhost' : named.host,
    port,
    database: beside('database', 'name', 'db', 'dbname') || (name === 'RDS_HOSTNAME' ? beside('db_name') : ''),
    user: beside('user', 'username'),
    password: beside('password', 'passwd', 'pass', 'pwd'),
  };
}

function readGroupsInFile(path: string, text: string): DatabaseAddress[] {
  const settings = settingsInFile(path, text);
  const hosts = [...settings].filter(([name, value]) => HOST_VARIABLE.test(name) && /^[\w.:[\]-]+$/u.test(value));
  return hosts.slice(0, MAX_HOSTS_IN_FILE).flatMap(([name, value]) => {
    const type = siblingsOf(name, settings)(...TYPE_WORDS);
    const family = familyOfType(type);
    const host = value.replace(/:\d+$/u, '');
    if (family !== null) return readGroup(name, value, settings, { family, host }) ?? [];
    // A file often keeps the default host of a database server that is not in use.
    return LOCAL.test(host) || /sqlite/iu.test(type) ? [] : (readGroup(name, value, settings) ?? []);
  });
}

/** A mounted entry of a Secret consists of the connection string alone. */
function readKeywordsInFile(path: string, text: string): DatabaseAddress[] {
  const values = new Set([text.trim(), ...settingsInFile(path, text).values()]);
  return [...values]
    .filter((value) => value.length <= MAX_VALUE_LENGTH && !hasPlaceholder(value))
    .flatMap((value) => parseKeywords(value) ?? []);
}

export function connectionsOf({ environment, files }: Pick<Container, 'environment' | 'files'>): Connection[] {
  const ofVariables = [...environment].flatMap(([setting, text]) => {
    const value = text.trim().slice(0, MAX_VALUE_LENGTH);
    const address = parseDatabaseAddress(value) ?? readGroup(setting, value, environment);
    return address === null ? [] : { ...address, setting };
  });
  const ofFiles = [...files].flatMap(([setting, text]) => {
    const urls = (withoutComments(text).match(URL_IN_TEXT) ?? []).filter((url) => !hasPlaceholder(url));
    const addresses = [
      ...urls.flatMap((url) => parseDatabaseAddress(url) ?? []),
      ...readKeywordsInFile(setting, text),
      ...readGroupsInFile(setting, text),
    ];
    return addresses.map((address) => ({ ...address, setting }));
  });
  return [...ofVariables, ...ofFiles];
}

/** PostgreSQL's clients take the rest from PGUSER and its siblings. Beside PGHOST, those describe another connection. */
export function withLibpqDefaults(connection: Connection, containers: readonly Container[]): Connection {
  const environment = containers.find((one) => one.environment.has(connection.setting))?.environment;
  if (environment === undefined || environment.has('PGHOST') || connection.port !== null) return connection;
  const read = siblingsOf('PGHOST', environment);
  if (read('user', 'database', 'password', 'port') === '') return connection;
  return {
    ...connection,
    family: 'PostgreSQL',
    port: Number(read('port')) || null,
    database: connection.database || read('database'),
    user: connection.user || read('user'),
    password: connection.password || read('password'),
  };
}
