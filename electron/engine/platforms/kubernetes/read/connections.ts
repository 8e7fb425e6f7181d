/** Finds the databases that a container connects to, in its variables and in the files that it mounts. */
import { type DatabaseAddress, parseDatabaseAddress } from '../../../snapshots/checks/data/database-address.ts';
import { databaseNamedBy, familyOf } from '../../../snapshots/inventory/recognise.ts';
import type { Container } from './pod-settings.ts';

export interface Connection extends DatabaseAddress {
  /** The variable or file that names it. */
  setting: string;
}

const HOST_VARIABLE = /^(.*?)(?:HOST(?:NAME)?)$/iu;
const URL_IN_TEXT = /(?:jdbc:)?(?:postgres(?:ql)?|mysql2?|mariadb)(?:\+\w+)?:\/\/[^\s"'`]+/gu;
const FAMILY_OF_PORT: Readonly<Record<string, string>> = { 5432: 'PostgreSQL', 6432: 'PostgreSQL', 3306: 'MySQL' };
const LARGEST_FILE = 256 * 1024;
const MAX_VALUE_LENGTH = 4096;

/** Returns the family that a host name or a command mentions, or '' if it is not exactly one. */
export function familyNamedIn(text: string): string {
  const isPostgres = /postgres|(?<![a-z])(?:psql|pgsql|pg_\w+|PG[A-Z]{4,})/u.test(text);
  return isPostgres === /mysql|mariadb/u.test(text) ? '' : isPostgres ? 'PostgreSQL' : 'MySQL';
}

/** Reads a group of variables with one prefix, such as DB_HOST, DB_PORT and DB_NAME. */
function readGroup(name: string, value: string, environment: ReadonlyMap<string, string>): DatabaseAddress | null {
  const named = databaseNamedBy(name, value);
  if (named === null) return null;
  // If the URL of an SQL database could not be parsed, a part of its password may be where the host should be.
  if (value.includes('://')) {
    const host = named.family === 'MongoDB' ? named.host.replace(/,.*/u, '') : '';
    return { family: named.family, host, port: null, database: '', user: '', password: '' };
  }
  const prefix = HOST_VARIABLE.exec(name)?.[1]?.toLowerCase() ?? '';
  const variables = new Map([...environment].map(([key, text]) => [key.toLowerCase(), text]));
  const beside = (...words: string[]): string => words.map((word) => variables.get(prefix + word)).find(Boolean) ?? '';
  const port = Number(/:(\d{1,5})$/u.exec(value)?.[1] ?? beside('port')) || null;
  const type = /postgres|pg|mysql|mariadb/u.exec(
    beside('connection', 'type', 'db_type', 'engine', 'driver', 'adapter'),
  );
  return {
    family: named.family || (familyOf(type?.[0] ?? '') ?? FAMILY_OF_PORT[port ?? ''] ?? familyNamedIn(named.host)),
    host: named.host.startsWith('/') ? 'localhost' : named.host,
    port,
    database: beside('database', 'name', 'db', 'dbname'),
    user: beside('user', 'username'),
    password: beside('password', 'passwd', 'pass', 'pwd'),
  };
}

export function connectionsOf({ environment, files }: Container): Connection[] {
  const ofVariables = [...environment].flatMap(([setting, text]) => {
    const value = text.trim().slice(0, MAX_VALUE_LENGTH);
    const address = parseDatabaseAddress(value) ?? readGroup(setting, value, environment);
    return address === null ? [] : { ...address, setting };
  });
  const ofFiles = [...files].flatMap(([setting, text]) => {
    const lines = text.length > LARGEST_FILE ? '' : text.replace(/^[ \t]*(?:#|;|\/\/).*$/gmu, '');
    // A placeholder is filled in when the application starts.
    const urls = (lines.match(URL_IN_TEXT) ?? []).filter((url) => !/\$[{(]|\{\{|<%|[:@/]\$\w/u.test(url));
    return urls.flatMap((url) => parseDatabaseAddress(url) ?? []).map((address) => ({ ...address, setting }));
  });
  return [...ofVariables, ...ofFiles];
}
