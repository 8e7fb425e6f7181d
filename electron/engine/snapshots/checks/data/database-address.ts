/** Parses the connection strings of PostgreSQL and MySQL. */
import { attempt } from '../../../base/platform/attempt.ts';

/** A part that the address does not have is null or empty. */
export interface DatabaseAddress {
  family: string;
  host: string | null;
  port: number | null;
  database: string;
  user: string;
  password: string;
}

const SCHEME = /^(?:jdbc:)?(?:(postgres(?:ql)?|pgsql|postgis)|mysql2?|mariadb)(?:\+\w+)?:\/\//u;
const KEYWORD = /(?:^|\s)(\w{1,30})=(?:'((?:[^'\\]|\\.)*)'|(\S*))/gu;

const parsePort = (text = ''): number | null => (/^\d{1,5}$/u.test(text) && Number(text)) || null;

/** Accepts a URL, or libpq's `host=db dbname=shop`. Returns null for anything else. */
export function parseDatabaseAddress(text: string): DatabaseAddress | null {
  const [scheme, postgres] = SCHEME.exec(text) ?? [];
  if (scheme === undefined) return parseKeywords(text);
  const url = URL.parse(`db://${text.slice(scheme.length)}`);
  // A slash or a hash sign in the password ends the host name early.
  if (url === null || `${url.pathname}${url.hash}`.includes('@')) return null;
  const decode = (part: string): string => attempt(() => decodeURIComponent(part)) ?? part;
  return {
    family: postgres === undefined ? 'MySQL' : 'PostgreSQL',
    host: url.hostname || null,
    port: parsePort(url.port),
    database: decode(url.pathname.slice(1)),
    user: url.searchParams.get('user') ?? decode(url.username),
    password: url.searchParams.get('password') ?? decode(url.password),
  };
}

function parseKeywords(text: string): DatabaseAddress | null {
  if (!/^\w+=[^\n]*$/u.test(text)) return null;
  const words = new Map(
    [...text.matchAll(KEYWORD)].map(([, key, quoted, bare]) => [key, quoted?.replace(/\\(.)/gu, '$1') ?? bare]),
  );
  const [host, port, database, user = '', password = ''] = ['host', 'port', 'dbname', 'user', 'password'].map((key) =>
    words.get(key),
  );
  if (host === undefined || database === undefined) return null;
  return { family: 'PostgreSQL', host, port: parsePort(port), database, user, password };
}
