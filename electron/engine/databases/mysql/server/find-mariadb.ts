/**
 * Locates the MariaDB binaries (the server is often not on the user's PATH), and selects the MySQL server from `kit
 * add` for a dump.
 */
import { delimiter, isAbsolute } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { mariaDbAdvice } from '../../../backups/servers/install-advice.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { type AddedServer, listAddedServers } from '../../../backups/servers/added-servers.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { MYSQL_8_OR_NEWER, parseServerVersion } from './mysql-server.ts';

export interface MariaDbPrograms {
  server: string;
  installer: string;
  client: string;
}

const FOLDERS = [
  '/usr/sbin',
  '/usr/libexec',
  '/usr/bin',
  '/usr/local/sbin',
  '/usr/local/bin',
  '/usr/local/mysql/bin',
  '/opt/homebrew/bin',
  '/opt/homebrew/opt/mariadb/bin',
  '/usr/local/opt/mariadb/bin',
];

/** Throws EngineError `not-found` if a binary is missing. */
export function requireMariaDb(env: Readonly<Record<string, string>>): MariaDbPrograms {
  const path = [env['PATH'] ?? '', ...FOLDERS].filter((folder) => folder !== '').join(delimiter);
  const find = (name: string): string | null => {
    const found = findProgramPath(name, { ...env, PATH: path });
    return found !== null && isAbsolute(found) ? found : null;
  };
  const names = ['mariadbd', 'mariadb-install-db', 'mariadb'];
  const [server = null, installer = null, client = null] = names.map(find);
  if (server !== null && installer !== null && client !== null) return { server, installer, client };
  const missing = names.filter((name) => find(name) === null);
  throw new EngineError(
    'not-found',
    `Cannot restore: MariaDB is not installed on this laptop (missing: ${missing.join(', ')}).`,
    { hint: mariaDbAdvice() },
  );
}

/**
 * Returns the oldest MySQL server that is recent enough, or else the latest. MariaDB is preferred for MySQL 5 dumps,
 * because it is more compatible with them than MySQL 8.
 * @param series release series of the dump
 */
export function findMySqlFor(
  series: string | null,
  { env, dataDir }: { env: Readonly<Record<string, string>>; dataDir: string },
): AddedServer | null {
  const wanted = parseServerVersion(series ?? '').version;
  if (wanted > 0 && wanted < MYSQL_8_OR_NEWER.version && attempt(() => requireMariaDb(env)) !== null) return null;
  const added = listAddedServers(dataDir, 'mysql');
  return added.findLast(({ version }) => parseServerVersion(version).version >= wanted) ?? added[0] ?? null;
}
