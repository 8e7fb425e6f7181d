/**
 * Prepares a throwaway host as an operator would prepare a new one for systemd services. The machine's own programs
 * stand in for the packages, and an empty database server runs under the name of production's unit.
 */
import { dirname } from 'node:path';
import { shellText } from '../../contract/quoting.ts';
import { isUnitName, type DatabaseServer, type Snapshot } from '../../contract/snapshot.ts';
import { howToChooseSandbox } from '../../contract/setup-commands.ts';
import { SERVER_PRODUCTS } from '../../contract/databases.ts';
import {
  comparePackages,
  installCommand,
  isPackageName,
  majorVersion,
  packageQuery,
} from '../snapshots/store/packages.ts';
import { LOCAL_SERVERS } from '../databases/local-servers.ts';
import { engineOfServer } from '../databases/registry.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { DATA_DISK } from './scripts/disk-folders.ts';
import type { HostMount } from './throwaway-host.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';

/** Exists in a host whose packages have been compared. */
export const STAND_INS = '/run/blackstart-stand-ins';

/** The copy of the machine's /etc has its own sites, and its /var is empty. A user namespace has no real-time priority. */
const FOLDERS = String.raw`rm -f /etc/nginx/sites-enabled/* /etc/nginx/conf.d/* /etc/apache2/sites-enabled/*
for name; do dpkg-query -L -- "$name" "$name-common" || rpm -ql -- "$name"; done 2>/dev/null |
  grep -E '^/var/(lib|log|cache|www)/[^.]*$' | xargs -r -d '\n' mkdir -p
mkdir -p /etc/systemd/system/service.d
printf '%s\n' '[Service]' CPUSchedulingPolicy= IOSchedulingClass= >/etc/systemd/system/service.d/zz-sandbox.conf
: >${STAND_INS}`;

const STAND_IN = scriptFile(new URL('./stand-in.sh', import.meta.url));

const NAME_OS = '. /etc/os-release; echo "os $PRETTY_NAME"';

/** Compares the names up to the major version, because a point release has the same packages. */
function areDifferentReleases(one: string, other: string): boolean {
  const releaseOf = (name: string): string => name.replace(/(?<=\d)\D.*/u, '');
  return one !== '' && other !== '' && releaseOf(one) !== releaseOf(other);
}

const majorOf = ({ id, version }: DatabaseServer): number =>
  Number.parseInt(version ?? /\d+/u.exec(id)?.[0] ?? '0', 10);

function programFolderFor(server: DatabaseServer, env: Readonly<Record<string, string>>): string | null {
  const found = LOCAL_SERVERS[server.engine]?.find(env, majorOf(server)) ?? null;
  return found === null || /^\/usr\/(?!local\/)/u.test(found.folder) ? null : found.folder;
}

/** Shares the servers that are installed outside /usr, such as those from `kit add`. */
export function standInMounts(snapshot: Snapshot | undefined, env: Readonly<Record<string, string>>): HostMount[] {
  if (snapshot === undefined || modelOf(snapshot).sandbox !== 'systemd') return [];
  const servers = snapshot.database_servers;
  const folders = servers.flatMap((server) => programFolderFor(server, env) ?? []).map((folder) => dirname(folder));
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
  if (modelOf(snapshot).sandbox !== 'systemd') return null;
  const { packages = [] } = runtimeFacts(snapshot);
  const servers = snapshot.database_servers;
  const run = async (script: string, args: readonly string[]): Promise<string> =>
    (await inside(`set -- ${args.map(shellText).join(' ')}\n${script}`)).stdout;
  const packaged = servers.flatMap((server) => engineOfServer(server).server.packaged ?? []);
  const installed = packages.map(({ name }) => name);
  const wanted = packages.filter(({ name }) => !packaged.some((server) => server.replacesPackage(name, installed)));
  const names = wanted.map(({ name }) => name).filter(isPackageName);
  const answer = await run(`${packageQuery(names)}\n${FOLDERS}\n${NAME_OS}`, names);
  const rows = answer.split('\n').map((line) => line.split(' '));
  const { missing, different } = comparePackages(
    wanted,
    rows.flatMap(([key, ...rest]) => (key === 'package' ? [rest] : [])),
  );
  const unavailable = [...missing, ...different].map(({ name }) => name).filter(isPackageName);
  const os = /^os (.+)$/mu.exec(answer)?.[1] ?? '';
  const productionOs = snapshot.host?.os ?? '';
  if (unavailable.length > 0 && areDifferentReleases(os, productionOs)) {
    const list = unavailable.join(', ').slice(0, 200);
    return `A sandbox server with ${productionOs}, or production's versions of these packages on ${where} (${os}): ${list}. ${howToChooseSandbox(snapshot.system)}`;
  }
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
    const own = engineOfServer(server).server.packaged;
    if (own === undefined) continue;
    const major = majorOf(server);
    const config = own.mainConfig?.(snapshot.files, id) ?? '';
    const programs = programFolderFor(server, env) ?? '/usr/bin';
    const output = await run(`${STAND_IN}\n${own.standIn}`, [
      id,
      engine,
      String(major),
      config,
      programs,
      DATA_DISK,
      ...extensions,
    ]);
    const product = `${SERVER_PRODUCTS[engine].title} ${major}`;
    const last = output.trim().split('\n').at(-1)?.slice(0, 300) ?? '';
    if (last === 'lacks server') return `${product} on ${where}. ${LOCAL_SERVERS[engine]?.advise(major) ?? ''}`;
    if (last.startsWith('lacks ')) return `The ${last.slice('lacks '.length)} for ${product} on ${where}.`;
    if (last !== 'started') return `A database server that starts in the sandbox on ${where}. Error: ${last}`;
  }
  return null;
}
