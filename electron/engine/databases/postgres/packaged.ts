/** A PostgreSQL server that is installed from a package. */
import { posix } from 'node:path';
import { shellWord, shellCommand } from '../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { seedStandby } from './standby.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { PackagedServer } from '../server-engine.ts';
import { textOfSettings, keptLines, replaceSettings } from '../core/settings-files.ts';

/** The database settings that a rebuild takes over from production. */
export const POSTGRES_OVERRIDES = 'blackstart.conf';
export const POSTGRES_INCLUSION = `include_if_exists = '${POSTGRES_OVERRIDES}'`;
const POSTGRES_SETTINGS = ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf', 'conf.d', POSTGRES_OVERRIDES];

export const POSTGRES_KEPT =
  /^(?:listen_addresses|max_connections|max_locks_per_transaction|shared_preload_libraries|timezone|datestyle|archive_command)$/u;
/** Any build of the same major version replaces these. */
const POSTGRES_PACKAGE = /^postgresql(?:-common|-?\d*(?:-server|-contrib|-libs)?|-client-[\w]+)$/u;

const LIST = "runuser -u postgres -- psql -XAtwc 'SELECT datname FROM pg_database' postgres";

export const PACKAGED_POSTGRES: PackagedServer = {
  settingsPaths(unit, environment) {
    const ofCluster = postgresConfigOf([], unit);
    const folder = ofCluster === null ? environment['PGDATA'] : posix.dirname(ofCluster);
    return folder === undefined ? [] : POSTGRES_SETTINGS.map((name) => posix.resolve('/', folder, name));
  },
  modules: /\/(?:postgresql|pgsql[^/]*)\//u,
  socketPort: /\.s\.PGSQL\.(\d+)$/u,
  extensionFiles: extensionFilesOf,
  mainConfig: postgresConfigOf,
  initCommand(unit) {
    const [, version, cluster = ''] = /^postgresql@(\d+)-([\w.-]+)\.service$/u.exec(unit) ?? [];
    if (version !== undefined) return shellCommand(['pg_createcluster', '--start', version, cluster]);
    const major = /^postgresql-(\d+)\./u.exec(unit)?.[1];
    const setup = major === undefined ? 'postgresql-setup --initdb' : `postgresql-${major}-setup initdb`;
    return `${setup} && systemctl start ${shellWord(unit)}`;
  },
  listCommand: ({ port }) => `cd /; PGPORT=${port} ${LIST} || ${LIST}`,
  initialDatabases: ['postgres', 'template0', 'template1'],
  withSettings({ id, port }, files) {
    const main = postgresConfigOf(files, id);
    if (main === null) return [...files];
    const folder = posix.dirname(main);
    const path = `${folder}/${POSTGRES_OVERRIDES}`;
    const inOrder = [
      ...files.filter((file) => file.path === main),
      ...files.filter((file) => file.path.startsWith(`${folder}/conf.d/`)),
      ...files.filter((file) => file.path === path),
    ];
    const own = inOrder.filter(({ kind }) => kind !== 'folder');
    const lines = [...keptLines(own.map(textOfSettings), POSTGRES_KEPT), `port = ${port}`, 'archive_mode = off'];
    // An archive command may contain a password.
    return replaceSettings(files, own, { path, lines, ownedLike: own[0] });
  },
  withoutArchiving({ id, is_archiving: isArchiving }, files) {
    const main = files.find(({ path }) => path === postgresConfigOf(files, id));
    if (main === undefined || isArchiving === false) return [...files];
    const path = `${posix.dirname(main.path)}/${POSTGRES_OVERRIDES}`;
    const earlier = files.filter((file) => file.path === path);
    const lines = [...keptLines(earlier.map(textOfSettings), POSTGRES_KEPT), 'archive_mode = off', ''];
    const inclusion = `\n${POSTGRES_INCLUSION}\n`;
    const added = Buffer.from(textOfSettings(main).includes(inclusion) ? '' : inclusion);
    return [
      ...files.filter((file) => file.path !== path && file !== main),
      { ...main, content: Buffer.concat([main.content, added]) },
      { ...main, path, content: Buffer.from(lines.join('\n')) },
    ];
  },
  initialise: scriptFile(new URL('./initialise.sh', import.meta.url)),
  seedStandby,
  dumpFormats: ['postgres-plain', 'postgres-custom', 'postgres-dumpall'],
  fromDumps: scriptFile(new URL('./from-dumps.sh', import.meta.url)),
  standIn: scriptFile(new URL('./stand-in.sh', import.meta.url)),
  replacesPackage: (name) => POSTGRES_PACKAGE.test(name),
};

/** Returns the path of a PostgreSQL server's main configuration file, which is the same on a new host. */
function postgresConfigOf(files: readonly { path: string }[], unit: string): string | null {
  const [, version, cluster] = /^postgresql@(\d+)-([\w.-]+)\.service$/u.exec(unit) ?? [];
  if (version !== undefined) return `/etc/postgresql/${version}/${cluster ?? ''}/postgresql.conf`;
  return files.find(({ path }) => path.endsWith('/postgresql.conf'))?.path ?? null;
}

/** Returns the files that would show which packages provide the extensions that a server's databases use. */
function extensionFilesOf({ version, databases }: DatabaseServer): string[] {
  const major = Number.parseInt(version ?? '', 10);
  const folders = [`/usr/share/postgresql/${major}`, `/usr/pgsql-${major}/share`, '/usr/share/pgsql'];
  const names = databases.flatMap(({ extensions }) => extensions.map(({ name }) => name));
  return folders.flatMap((folder) => names.map((name) => `${folder}/extension/${name}.control`));
}
