/** A MariaDB or MySQL server that is installed from a package. */
import { scriptFile } from '../../base/shell/script-file.ts';
import type { PackagedServer } from '../server-engine.ts';
import { textOfSettings, keptLines, replaceSettings } from '../core/settings-files.ts';

const MYSQL_SETTINGS = [
  '/etc/my.cnf',
  '/etc/my.cnf.d',
  ...['conf.d', 'mariadb.conf.d', 'mysql.conf.d'].map((name) => `/etc/mysql/${name}`),
];
export const MYSQL_KEPT =
  /^(?:bind_address|sql_mode|max_allowed_packet|max_connections|character_set_server|collation_server)$/u;
const MYSQL_FILE = /^\/etc\/(?:mysql\/.*|my\.cnf\.d\/.*|my)\.cnf$/u;
/** Of the folders that exist, the server reads the first of these last. */
const MYSQL_FOLDERS = ['/etc/mysql/mariadb.conf.d', '/etc/mysql/mysql.conf.d', '/etc/mysql/conf.d', '/etc/my.cnf.d'];

const serverSections = (text: string): string[] =>
  text.split(/^(?=\[)/mu).filter((section) => /^\[(?:mysqld|mariadbd?|server)\]/u.test(section));

export const PACKAGED_MYSQL: PackagedServer = {
  settingsPaths: () => MYSQL_SETTINGS,
  listCommand: () => `$(command -v mariadb || command -v mysql) -BNe 'SHOW DATABASES'`,
  initialDatabases: ['information_schema', 'mysql', 'performance_schema', 'sys', 'test'],
  withSettings({ port }, files) {
    const folder = MYSQL_FOLDERS.find((candidate) => files.some(({ path }) => path === candidate));
    if (folder === undefined) return [...files];
    const path = `${folder}/zz-blackstart.cnf`;
    const own = files
      .filter((file) => file.kind !== 'folder' && MYSQL_FILE.test(file.path))
      .toSorted((a, b) => Number(a.path === path) - Number(b.path === path));
    const kept = keptLines(own.map(textOfSettings).flatMap(serverSections), MYSQL_KEPT);
    return replaceSettings(files, own, { path, lines: ['[mysqld]', ...kept, `port = ${port}`] });
  },
  initialise: scriptFile(new URL('./initialise.sh', import.meta.url)),
  dumpFormats: ['mysqldump'],
  fromDumps: scriptFile(new URL('./from-dumps.sh', import.meta.url)),
  standIn: scriptFile(new URL('./stand-in.sh', import.meta.url)),
  // The package around a server's core only adds the unit and the data directory.
  replacesPackage(name, all) {
    const core = name.replace(/^(?:mariadb|mysql)-server/u, '$&-core');
    return core !== name && all.includes(core);
  },
};
