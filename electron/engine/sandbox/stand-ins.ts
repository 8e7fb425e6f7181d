/**
 * Prepares a throwaway host as an operator would prepare a new one for systemd services. The machine's own programs
 * stand in for the packages, and an empty database server runs under the name of production's unit.
 */
import { dirname } from 'node:path';
import { shellText } from '../../contract/quoting.ts';
import { isUnitName, type DatabaseServer, type Snapshot } from '../../contract/snapshot.ts';
import { findPostgres } from '../backups/contents/postgres/find-postgres.ts';
import { postgresAdvice } from '../backups/servers/install-advice.ts';
import {
  comparePackages,
  installCommand,
  isPackageName,
  majorVersion,
  packageQuery,
  postgresConfigOf,
} from '../snapshots/store/packages.ts';
import { DATA_DISK } from './scripts/build.ts';
import type { HostMount } from './throwaway-host.ts';

/** Exists in a host whose packages have been compared. */
export const STAND_INS = '/run/blackstart-stand-ins';

/** Any build of the same major version replaces these. */
const POSTGRES_PACKAGE = /^postgresql(?:-common|-?\d*(?:-server|-contrib|-libs)?|-client-[\w]+)$/u;

/** The copy of the machine's /etc has its own sites, and its /var is empty. A user namespace has no real-time priority. */
const FOLDERS = String.raw`rm -f /etc/nginx/sites-enabled/* /etc/nginx/conf.d/* /etc/apache2/sites-enabled/*
for name; do dpkg-query -L -- "$name" "$name-common" || rpm -ql -- "$name"; done 2>/dev/null |
  grep -E '^/var/(lib|log|cache|www)/[^.]*$' | xargs -r -d '\n' mkdir -p
mkdir -p /etc/systemd/system/service.d
printf '%s\n' '[Service]' CPUSchedulingPolicy= IOSchedulingClass= >/etc/systemd/system/service.d/zz-sandbox.conf
: >${STAND_INS}`;

const START_UNIT = String.raw`start() {
  printf '%s\n' '[Service]' "User=$1" "RuntimeDirectory=$2" "ExecStart=$3" "ExecStartPost=/bin/sh -c '$4'" 'KillMode=mixed' "KillSignal=$5" \
    '[Install]' 'WantedBy=multi-user.target' >"/etc/systemd/system/$unit"
  systemctl daemon-reload; systemctl start -- "$unit" || { journalctl --quiet --lines=3 --output=cat --unit="$unit"; exit 1; }
}
account() { getent passwd "$1" >/dev/null || useradd --system --user-group "$1"; }
set -e; exec 2>&1; cd /`;

/** Arguments: the unit, the major version, the path of postgresql.conf, a folder with the programs, then extensions. */
const POSTGRES = String.raw`${START_UNIT}
unit=$1 major=$2 config=$3 data=${DATA_DISK}/postgres-$(printf %s "$1" | cksum | cut -d ' ' -f 1)
for bin in "$4" "/usr/lib/postgresql/$major/bin" "/usr/pgsql-$major/bin" ''; do
  [ -n "$bin" ] || { echo lacks server; exit; }
  if [ -x "$bin/psql" ] && "$bin/postgres" --version 2>/dev/null | grep -q ") $major[^0-9]"; then break; fi
done
shift 4
for name; do
  ls "$bin/../share/extension" "$bin/../share/postgresql/extension" "/usr/share/postgresql/$major/extension" /usr/share/pgsql/extension 2>/dev/null |
    grep -qxF -- "$name.control" || { echo "lacks extension $name"; exit; }
done
account postgres
for name in psql pg_restore pg_dump pg_isready; do ln -sf "$bin/$name" /usr/local/bin; done
folder=$(dirname "$config"); mkdir -p "$folder" "$data"; chown postgres: "$data"
runuser -u postgres -- "$bin/initdb" --no-sync --auth-local=peer --auth-host=md5 --encoding=UTF8 --locale="$(locale -a | grep -im 1 '^C\.utf' || echo C)" "$data" >/dev/null
cp -p "$data"/pg_hba.conf "$data"/pg_ident.conf "$data"/postgresql.conf "$folder"
printf '%s\n' "data_directory = '$data'" "unix_socket_directories = '/run/postgresql, /tmp'" 'fsync = off' >>"$config"
if openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sandbox -keyout "$data/server.key" -out "$data/server.crt" 2>/dev/null; then
  chown postgres: "$data"/server.*; echo 'ssl = on' >>"$config"
fi
printf '%s\n' '[Unit]' "Wants=$unit" "After=$unit" '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' 'ExecStart=/bin/true' >/etc/systemd/system/postgresql.service
start postgres postgresql "$bin/postgres -D $folder" "until grep -qs ^ready $data/postmaster.pid; do kill -0 \$MAINPID || exit; sleep 0.05; done" SIGINT
echo started`;

/** Arguments: the unit and the engine. */
const MYSQL = String.raw`${START_UNIT}
unit=$1 PATH=$PATH:/usr/libexec
account mysql; mkdir -p /var/lib/mysql /var/log/mysql; chown mysql: /var/lib/mysql /var/log/mysql
if [ "$2" = mariadb ]; then mariadb-install-db --user=mysql --datadir=/var/lib/mysql --skip-test-db >/dev/null
else mysqld --initialize-insecure --user=mysql --datadir=/var/lib/mysql; fi
start mysql mysqld "$(command -v mariadbd || command -v mysqld) --datadir=/var/lib/mysql" \
  "until $(command -v mariadb-admin || command -v mysqladmin) ping >/dev/null 2>&1; do kill -0 \$MAINPID || exit; sleep 0.1; done" SIGTERM
echo started`;

const majorOf = ({ id, version }: DatabaseServer): number =>
  Number.parseInt(version ?? /\d+/u.exec(id)?.[0] ?? '0', 10);

function postgresFolderFor(server: DatabaseServer, env: Readonly<Record<string, string>>): string | null {
  const found = server.engine === 'postgres' ? findPostgres(env, majorOf(server)) : null;
  return found === null || /^\/usr\/(?!local\/)/u.test(found.folder) ? null : found.folder;
}

/** Shares the servers that are installed outside /usr, such as those from `kit add`. */
export function standInMounts(snapshot: Snapshot | undefined, env: Readonly<Record<string, string>>): HostMount[] {
  const servers = snapshot?.runtime.kind === 'systemd' ? snapshot.database_servers : [];
  const folders = servers.flatMap((server) => postgresFolderFor(server, env) ?? []).map((folder) => dirname(folder));
  return [...new Set(folders)].filter((folder) => folder !== '/usr/local').map((folder) => ['ro', folder, folder]);
}

/**
 * @param inside Runs a script in the host with `sh -c`.
 * @returns What the machine lacks, or null if the host is ready.
 */
export async function installStandIns(
  snapshot: Snapshot,
  inside: (script: string) => Promise<{ stdout: string }>,
  { where, env }: { where: string; env: Readonly<Record<string, string>> },
): Promise<string | null> {
  const { runtime, database_servers: servers } = snapshot;
  if (runtime.kind !== 'systemd') return null;
  const run = async (script: string, args: readonly string[]): Promise<string> =>
    (await inside(`set -- ${args.map(shellText).join(' ')}\n${script}`)).stdout;
  const hasPostgres = servers.some(({ engine }) => engine === 'postgres');
  // The package around a server's core only adds the unit and the data directory.
  const hasCore = (name: string): boolean =>
    runtime.packages.some(
      (one) => one.name === name.replace(/^(mariadb|mysql)-server/u, '$&-core') && one.name !== name,
    );
  const wanted = runtime.packages.filter(({ name }) => !(hasPostgres && POSTGRES_PACKAGE.test(name)) && !hasCore(name));
  const names = wanted.map(({ name }) => name).filter(isPackageName);
  const rows = (await run(`${packageQuery(names)}\n${FOLDERS}`, names)).split('\n').map((line) => line.split(' '));
  const { missing, different } = comparePackages(
    wanted,
    rows.flatMap(([key, ...rest]) => (key === 'package' ? [rest] : [])),
  );
  if (missing.length > 0)
    return `Packages on ${where}. Run: ${installCommand(rows.find(([key]) => key === 'manager')?.[1] ?? '', missing)}`.slice(
      0,
      500,
    );
  const [other] = different;
  if (other !== undefined)
    return `Version ${majorVersion(other)} of the package ${other.name} on ${where}, which has ${other.found}.`;
  for (const server of servers.filter(({ id }) => isUnitName(id))) {
    const { id, engine, databases } = server;
    const extensions = new Set(databases.flatMap((one) => one.extensions.map(({ name }) => name)));
    const config = postgresConfigOf(snapshot.files, id) ?? '/etc/postgresql/postgresql.conf';
    const output = await (engine === 'postgres'
      ? run(POSTGRES, [
          id,
          String(majorOf(server)),
          config,
          postgresFolderFor(server, env) ?? '/usr/bin',
          ...extensions,
        ])
      : run(MYSQL, [id, engine]));
    const last = output.trim().split('\n').at(-1)?.slice(0, 300) ?? '';
    if (last === 'lacks server') return `PostgreSQL ${majorOf(server)} on ${where}. ${postgresAdvice(majorOf(server))}`;
    if (last.startsWith('lacks '))
      return `The ${last.slice('lacks '.length)} for PostgreSQL ${majorOf(server)} on ${where}.`;
    if (last !== 'started') return `A database server that starts in the sandbox on ${where}. Error: ${last}`;
  }
  return null;
}
