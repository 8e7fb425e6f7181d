/** Parses the connection strings of PostgreSQL and MySQL. */
import { decodePercent } from '../../../base/platform/attempt.ts';

/** A part that the address does not have is null or empty. */
export interface DatabaseAddress {
  family: string;
  /** Set for keywords that name no engine. SQL Server's connection strings look the same. */
  mayBeOtherEngine?: true;
  host: string | null;
  port: number | null;
  database: string;
  user: string;
  password: string;
}

const SCHEME = /^(?:jdbc:)?(?:(postgres(?:ql)?|pgsql|postgis)|mysql2?|mariadb)(?:\+\w+)?:\/\//u;
const KEYWORD = /(?:^|\s)(\w{1,30})=(?:'((?:[^'\\]|\\.)*)'|(\S*))/gu;
/** A value in quotes may contain semicolons, and its own quote if that is doubled. */
const ADO_KEYWORD = /(?:^|;)([\w ]{1,60})= *(?:"((?:[^"]|"")*)"|'((?:[^']|'')*)'|([^;]*))/gu;
/** SQL Server's forms, such as "tcp:db,1433" and "db\instance", do not match. */
const ADO_HOST = /^([\w./-]+(?:,[a-z][\w.-]*)*|\[[\da-f:]+\])(?::(\d{1,5}))?$/iu;
const NPGSQL_KEYWORDS = ['host', 'searchpath', 'includeerrordetail', 'targetsessionattributes'];
const MYSQL_KEYWORDS = ['allowpublickeyretrieval', 'allowuservariables', 'convertzerodatetime', 'treattinyasboolean'];
/** The drivers of SQL Server and ClickHouse use the same keywords. */
const OTHER_PORTS = new Set([1433, 8123, 8443, 9000]);

export const FAMILY_OF_PORT: Readonly<Record<string, string>> = {
  5432: 'PostgreSQL',
  6432: 'PostgreSQL',
  3306: 'MySQL',
};

const parsePort = (text = ''): number | null => (/^\d{1,5}$/u.test(text) && Number(text)) || null;

/** Accepts a URL or keywords. Returns null for anything else. */
export function parseDatabaseAddress(text: string): DatabaseAddress | null {
  const [scheme, postgres] = SCHEME.exec(text) ?? [];
  if (scheme === undefined) return parseKeywords(text);
  const url = URL.parse(`db://${text.slice(scheme.length)}`);
  // A slash or a hash sign in the password ends the host name early.
  if (url === null || `${url.pathname}${url.hash}`.includes('@')) return null;
  return {
    family: postgres === undefined ? 'MySQL' : 'PostgreSQL',
    host: url.hostname || null,
    port: parsePort(url.port),
    database: decodePercent(url.pathname.slice(1)),
    user: url.searchParams.get('user') ?? decodePercent(url.username),
    password: url.searchParams.get('password') ?? decodePercent(url.password),
  };
}

/** Accepts ADO.NET's `Host=db;Database=shop` and libpq's `host=db dbname=shop`. Returns null for anything else. */
export function parseKeywords(text: string): DatabaseAddress | null {
  const line = text.trim();
  if (!/^[\w ]+=[^\n]*$/u.test(line)) return null;
  return parseAdoNet(line) ?? parseLibpq(line);
}

function parseAdoNet(text: string): DatabaseAddress | null {
  const words = new Map(
    [...text.matchAll(ADO_KEYWORD)].map(([, key = '', double, single, bare = '']) => [
      key.replaceAll(' ', '').toLowerCase(),
      double?.replaceAll('""', '"') ?? single?.replaceAll("''", "'") ?? bare.trim(),
    ]),
  );
  const read = (...keys: string[]): string => keys.map((key) => words.get(key)).find(Boolean) ?? '';
  const [, host, portOfHost] = ADO_HOST.exec(read('host', 'server')) ?? [];
  const port = parsePort(portOfHost ?? read('port'));
  const database = read('database', 'db');
  if (host === undefined || database === '' || OTHER_PORTS.has(port ?? 0)) return null;
  const family = FAMILY_OF_PORT[port ?? ''] ?? familyOfKeywords(words);
  const user = read('username', 'userid', 'user', 'uid');
  const password = read('password', 'pwd', 'psw');
  return { family, host, port, database, user, password, ...(family === '' && { mayBeOtherEngine: true }) };
}

function familyOfKeywords(words: ReadonlyMap<string, string>): string {
  if (MYSQL_KEYWORDS.some((key) => words.has(key))) return 'MySQL';
  return NPGSQL_KEYWORDS.some((key) => words.has(key)) ? 'PostgreSQL' : '';
}

function parseLibpq(text: string): DatabaseAddress | null {
  if (!/^\w+=/u.test(text)) return null;
  const words = new Map(
    [...text.matchAll(KEYWORD)].map(([, key, quoted, bare]) => [key, quoted?.replace(/\\(.)/gu, '$1') ?? bare]),
  );
  const [host, port, database, user = '', password = ''] = ['host', 'port', 'dbname', 'user', 'password'].map((key) =>
    words.get(key),
  );
  if (host === undefined || database === undefined) return null;
  return { family: 'PostgreSQL', host, port: parsePort(port), database, user, password };
}
