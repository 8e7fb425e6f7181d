/** Reads the accounts in a dump of all databases, and compares them with those of an older snapshot. No side effects. */
import { z } from 'zod';
import { quoteValue } from '../../../../contract/quoting.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { SYSTEM_ACCOUNT } from '../parse.ts';
import type { LaterLogins } from '../../../backups/formats/dump-pass.ts';

/** MariaDB's and MySQL's, in the database `mysql`. Both start with the host and the user. */
export const ACCOUNT_TABLES = ['global_priv', 'user'];

const STRING_OR_ROW_END = /'((?:[^'\\]|\\[^])*)'|\)/gu;
const ESCAPES: Readonly<Record<string, string>> = { 0: '\0', n: '\n', r: '\r', Z: '\u001a' };
const MYSQL_PLUGIN = /^(?:mysql_native|caching_sha2|sha256)_password$/u;
/** An account with several methods keeps what the snapshot has. */
const MariaDbLogin = z.object({
  plugin: z.string().regex(/^\w+$/u),
  authentication_string: z.string(),
  auth_or: z.undefined().optional(),
});

/** Returns the strings of each row, with one character for each byte. */
function splitRows(insert: Buffer): string[][] {
  const rows: string[][] = [];
  let row: string[] = [];
  for (const [, text] of insert.toString('latin1').matchAll(STRING_OR_ROW_END)) {
    if (text === undefined) {
      rows.push(row);
      row = [];
    } else row.push(text.replace(/\\([^])/gu, (_, sign: string) => ESCAPES[sign] ?? sign));
  }
  return rows;
}

function readLogin(columns: readonly string[]): string {
  const ofMariaDb = MariaDbLogin.safeParse(parseJson(columns[0] ?? '')).data;
  if (ofMariaDb !== undefined) return `${ofMariaDb.plugin} ${ofMariaDb.authentication_string}`;
  const at = columns.findIndex((column) => MYSQL_PLUGIN.test(column));
  return at < 0 ? '' : `${columns[at]} ${columns[at + 1] ?? ''}`;
}

/** Returns USER@HOST with its plugin and hash, or with an empty string if those are unknown. */
export function readLogins(insert: Buffer): [account: string, login: string][] {
  return splitRows(insert).flatMap(([host, user, ...columns]): [string, string][] =>
    user === undefined ? [] : [[Buffer.from(`${user}@${host}`, 'latin1').toString(), readLogin(columns)]],
  );
}

function alterUser(account: string, change: string): string {
  const at = account.lastIndexOf('@');
  const parts = [account.slice(0, at), account.slice(at + 1)].map((part) => `'${quoteValue(part, '|mysql')}'`);
  return `ALTER USER IF EXISTS ${parts.join('@')} ${change};\n`;
}

/** MariaDB takes no hex here, and only MySQL's hashes have control characters. */
const quoteHash = (hash: string): string =>
  /^[\w*+/=:]+$/u.test(hash) ? `'${hash}'` : `0x${Buffer.from(hash, 'latin1').toString('hex')}`;

/**
 * @param hashes The snapshot's password hashes, by account.
 * @param administrator The restore logs in as this user, so it keeps its passwords.
 */
export function findLaterAccounts(
  logins: ReadonlyMap<string, string>,
  hashes: Readonly<Record<string, string>>,
  administrator: string,
): LaterLogins {
  const isOwn = (account: string): boolean => !SYSTEM_ACCOUNT.test(account) && !account.startsWith(`${administrator}@`);
  const known = new Map(Object.entries(hashes).filter(([account]) => isOwn(account)));
  const withPassword = [...logins].flatMap(([account, login]) => {
    const [, plugin, hash] = /^(\w+) ([^]+)$/u.exec(login) ?? [];
    return hash === undefined || hash === 'invalid' || !isOwn(account) ? [] : { account, plugin, hash };
  });
  const changed = withPassword.filter(({ account, hash }) => known.has(account) && known.get(account) !== hash);
  const gone = [...known.keys()].filter((account) => !logins.has(account));
  const statements = [
    ...changed.map(({ account, plugin, hash }) =>
      alterUser(account, `IDENTIFIED WITH ${plugin} AS ${quoteHash(hash)}`),
    ),
    ...gone.map((account) => alterUser(account, 'ACCOUNT LOCK')),
  ];
  return {
    roles: [...changed.map(({ account }) => account), ...gone],
    sql: statements.join(''),
    missing: withPassword.flatMap(({ account }) => (known.has(account) ? [] : account)),
  };
}
