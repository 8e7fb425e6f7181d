/** Parses and compares MySQL and MariaDB server versions. */

export interface MysqlServer {
  kind: 'MySQL' | 'MariaDB';
  /** Version string as reported by the server, such as "10.11.6-MariaDB-0+deb12u1". */
  words: string;
  /** Release series as a number: 1011 for 10.11, 800 for 8.0. */
  version: number;
}

/** The most that can be inferred from the collations of a dump that states no version. */
export const MYSQL_8_OR_NEWER: MysqlServer = { kind: 'MySQL', words: '8 or newer', version: 800 };

export function parseServerVersion(words: string): MysqlServer {
  const [, major = '0', minor = '0'] = /(\d+)\.(\d+)/u.exec(words.replace(/^5\.5\.5-/u, '')) ?? [];
  return { kind: /mariadb/iu.test(words) ? 'MariaDB' : 'MySQL', words, version: Number(major) * 100 + Number(minor) };
}

/** Returns the release series as used in package names, such as "MariaDB 10.11". */
export function serverSeries({ kind, words, version }: MysqlServer): string {
  if (words === MYSQL_8_OR_NEWER.words) return `${kind} ${words}`;
  return `${kind} ${Math.floor(version / 100)}.${version % 100}`;
}

/** The account and time zone tables differ between release series. */
export function isSameSystem(one: MysqlServer, other: MysqlServer): boolean {
  return one.kind === other.kind && one.version === other.version;
}

/**
 * Returns true if the local server supports everything that a dump from `server` may contain. MySQL removes features
 * between release series.
 */
export function canRestoreDumpOf(laptop: MysqlServer, server: MysqlServer): boolean {
  if (laptop.kind === 'MySQL') return server !== MYSQL_8_OR_NEWER && isSameSystem(laptop, server);
  return laptop.kind === server.kind && laptop.version >= server.version;
}
