/**
 * A database server keeps the settings of its package, because production's may not fit the new host and may write into
 * the old backups. Only what clients depend on is taken over. No side effects.
 */
import { posix } from 'node:path';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { POSTGRES_OVERRIDES } from '../../../runbooks/system-file/rebuild/systemd-target.ts';
import { postgresConfigOf } from '../../../snapshots/store/packages.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

const POSTGRES_KEPT =
  /^(?:listen_addresses|max_connections|max_locks_per_transaction|shared_preload_libraries|timezone|datestyle|archive_command)$/u;
const MYSQL_KEPT =
  /^(?:bind_address|sql_mode|max_allowed_packet|max_connections|character_set_server|collation_server)$/u;
const MYSQL_FILE = /^\/etc\/(?:mysql\/.*|my\.cnf\.d\/.*|my)\.cnf$/u;
/** Of the folders that exist, the server reads the first of these last. */
const MYSQL_FOLDERS = ['/etc/mysql/mariadb.conf.d', '/etc/mysql/mysql.conf.d', '/etc/mysql/conf.d', '/etc/my.cnf.d'];
const NOTE = "# Written by Blackstart. Production's full settings are in the files named *.production.";

const textOf = ({ content }: ConfigFile): string => Buffer.from(content).toString();

/** The last value of a setting wins. */
function keptLines(texts: readonly string[], kept: RegExp): string[] {
  const lines = texts.flatMap((text) => [
    ...text.matchAll(/^[ \t]*([\w-]+)[ \t]*=[ \t]*('(?:[^'\n]|'')*'|[^#\n]*)/gmu),
  ]);
  const values = new Map(
    lines.map(([, name = '', value = '']) => [name.toLowerCase().replaceAll('-', '_'), value.trim()]),
  );
  return [...values].filter(([name, value]) => kept.test(name) && value !== "''").map((pair) => pair.join(' = '));
}

const serverSections = (text: string): string[] =>
  text.split(/^(?=\[)/mu).filter((section) => /^\[(?:mysqld|mariadbd?|server)\]/u.test(section));

const generated = (path: string, lines: readonly string[]): ConfigFile => ({
  path,
  kind: 'file',
  uid: 0,
  gid: 0,
  mode: 0o644,
  content: Buffer.from(`${[NOTE, ...lines].join('\n')}\n`),
});

export function withDatabaseSettings(
  { database_servers: servers }: Pick<Snapshot, 'database_servers'>,
  given: readonly ConfigFile[],
): ConfigFile[] {
  return servers.reduce(
    (files, { id, engine, port }) => {
      const main = engine === 'postgres' ? postgresConfigOf(files, id) : null;
      const folder =
        main === null ? MYSQL_FOLDERS.find((one) => files.some(({ path }) => path === one)) : posix.dirname(main);
      if (folder === undefined || (engine === 'postgres') !== (main !== null)) return files;
      const path = `${folder}/${main === null ? 'zz-blackstart.cnf' : POSTGRES_OVERRIDES}`;
      const order = (file: ConfigFile): number => (file.path === main ? 0 : file.path === path ? 2 : 1);
      const isSettings = (one: string): boolean =>
        main === null ? MYSQL_FILE.test(one) : [main, path].includes(one) || one.startsWith(`${folder}/conf.d/`);
      const own = files
        .filter((file) => file.kind !== 'folder' && isSettings(file.path))
        .toSorted((a, b) => order(a) - order(b));
      const lines =
        main === null
          ? ['[mysqld]', ...keptLines(own.map(textOf).flatMap(serverSections), MYSQL_KEPT), `port = ${port}`]
          : [...keptLines(own.map(textOf), POSTGRES_KEPT), `port = ${port}`, 'archive_mode = off'];
      // An archive command may contain a password.
      const like = main === null ? undefined : own[0];
      const access = like === undefined ? {} : { uid: like.uid, gid: like.gid, mode: like.mode };
      return [
        ...files.map((file) => (own.includes(file) ? { ...file, path: `${file.path}.production` } : file)),
        { ...generated(path, lines), ...access },
      ];
    },
    [...given],
  );
}
