/** Servers that speak MySQL's SQL, by what they say of their version. */

export interface MysqlServer {
  kind: 'MySQL' | 'MariaDB';
  /** As it says itself: "10.11.6-MariaDB-0+deb12u1". */
  words: string;
  /** Of the release series: 1011 for 10.11, 800 for 8.0. */
  version: number;
}

/** All that a dump without a version can show, by its collations. */
export const MYSQL_8_OR_NEWER: MysqlServer = { kind: 'MySQL', words: '8 or newer', version: 800 };

export function parseServerVersion(words: string): MysqlServer {
  const [, major = '0', minor = '0'] = /(\d+)\.(\d+)/u.exec(words.replace(/^5\.5\.5-/u, '')) ?? [];
  return { kind: /mariadb/iu.test(words) ? 'MariaDB' : 'MySQL', words, version: Number(major) * 100 + Number(minor) };
}

/** "MariaDB 10.11", as packages are called. */
export function serverSeries({ kind, words, version }: MysqlServer): string {
  if (words === MYSQL_8_OR_NEWER.words) return `${kind} ${words}`;
  return `${kind} ${Math.floor(version / 100)}.${version % 100}`;
}

/** The tables of accounts and time zones change from series to series. */
export function isSameSystem(one: MysqlServer, other: MysqlServer): boolean {
  return one.kind === other.kind && one.version === other.version;
}

/** Whether a laptop's server knows everything that a dump of another may hold. MySQL removes things from series to series. */
export function canRestoreDumpOf(laptop: MysqlServer, server: MysqlServer): boolean {
  if (laptop.kind === 'MySQL') return server !== MYSQL_8_OR_NEWER && isSameSystem(laptop, server);
  return laptop.kind === server.kind && laptop.version >= server.version;
}
