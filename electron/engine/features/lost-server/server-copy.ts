/** Starts a backup of a server's root in a sandbox, so that the readers of production can scan it. */
import { posix } from 'node:path';
import { isIPv4 } from 'node:net';
import { z } from 'zod';
import { listAbsentMounts } from '../../detection/parts/absent-mounts.ts';
import { call } from './call.ts';
import type { LoadedDatabase, ServerCopy } from '../../snapshots/sources/source-request.ts';
import { listLargeOwners, type RootRequest, type RestoredRoot, restoreRoot } from './restore-root.ts';
import { CopyHost } from './copy-host.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import { gap } from '../../snapshots/sources/gaps.ts';
import { isOwnUnit } from '../../platforms/server/name-patterns.ts';
import { ENTER_BACKUP, BOOT_BACKUP } from '../../sandbox/scripts/host-scripts.ts';
import { initialiseDatabases, loadDatabases } from './load-databases.ts';
import { lostAddressOf } from '../../../contract/lost-server.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { parseResolver } from '../../platforms/server/read/resolver.ts';
import { lookUp, readSiteNames, DNS_FILE, type DnsFile } from './site-names.ts';
import type { HostMount } from '../../sandbox/throwaway-host.ts';
import { findRoot } from './find-root.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';
import type { Resolver } from '../../../contract/links.ts';
import { textOf } from '../../rebuild/addresses.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';

export interface RunningCopy extends ServerCopy {
  stop(): Promise<void>;
}

interface KnownServer {
  addresses: string[];
  interface: string;
  /** The backup has /etc at its top, and `complete` adds the software. */
  isPartial: boolean;
  /** The ids that production uses, which the sandbox then has. */
  ids: HostMount[];
  /** Adds what the backup lacks, before the copy boots. */
  complete(host: CopyHost, root: RestoredRoot): Promise<void>;
}

interface CopyRequest extends RootRequest {
  sandbox: string | null;
  onStage(doing: string): void;
  /** Set if the server has an earlier snapshot. That also knows its databases, so no dump is loaded. */
  known?: KnownServer;
}

const ENABLED_UNIT = /^etc\/systemd\/system\/[^/]+\.wants\/[\w:@.-]+$/u;
/** The others would configure disks and networks that a sandbox does not have. */
const HARMLESS_OWN_UNIT = /^(?:ssh|dbus)/u;

async function findAbsentMounts(host: CopyHost, { paths }: RestoredRoot): Promise<SnapshotGap[]> {
  const settings = { fstab: await host.read('/etc/fstab'), pctConf: await host.read('/etc/vzdump/pct.conf') };
  const hasFiles = (folder: string): boolean => [...paths.keys()].some((path) => `/${path}`.startsWith(`${folder}/`));
  return listAbsentMounts(settings, hasFiles).map(({ path, source }) =>
    gap(
      'backups',
      'warn',
      `${path} was mounted from ${source}, and the backup has none of its files.`,
      `mount:${path}`,
    ),
  );
}

/** Public exclude lists have /var/spool. The packages show what was in it, even if the backup's job is gone too. */
async function findAbsentSpools(host: CopyHost, { paths }: RestoredRoot): Promise<SnapshotGap[]> {
  const absent = (await host.run(call('list_spools'))).filter((path) => !paths.has(path.slice(1)));
  if (absent.length === 0) return [];
  const text = `The backup lacks ${absent.join(', ')}, so the crontabs, queued jobs or mail in there are lost.`;
  return [gap('backups', 'warn', `${text} Recreate what you need, then exclude "spools".`, 'spools')];
}

async function boot(folder: DataFolder, host: CopyHost, root: RestoredRoot, request: CopyRequest): Promise<ServerCopy> {
  const { copy, onStage } = request;
  const read = (...paths: string[]): Promise<string> => host.read(...paths.map((path) => root.folder + path));
  const matching = (pattern: RegExp): string[] => [...root.paths.keys()].filter((path) => pattern.test(path));
  const network = parseOldNetwork({
    hostname: await read('etc/hostname'),
    hosts: await read('etc/hosts'),
    network: await read(...matching(NETWORK_FILE)),
  });
  const resolver = parseResolver(await read('etc/resolv.conf'));
  const daemon = parseDaemonSettings(await read('etc/docker/daemon.json'));
  const enabled = matching(ENABLED_UNIT).map((path) => posix.basename(path));
  const masked = enabled.filter((name) => isOwnUnit(name) && !HARMLESS_OWN_UNIT.test(name));
  onStage(`Starting ${network.name} in a sandbox`);
  const names = readSiteNames(request.known === undefined ? await findDnsFiles(folder, host, root, resolver) : []);
  const resolve = (name: string): string[] => lookUp(names, name, resolver.search);
  const found = { ...network, addresses: network.addresses.length > 0 ? network.addresses : resolve(network.name) };
  const { interface: device, addresses } = request.known ?? found;
  const args = [root.folder, network.name, device, addresses.join(' '), masked.join(' ')];
  await host.run(ENTER_BACKUP, args, JSON.stringify(daemon));
  const containers = await listRunning(host, daemon['data-root']);
  const emptyServers = await initialiseDatabases(host);
  await host.run(BOOT_BACKUP);
  const gaps = [...(await findAbsentMounts(host, root)), ...(await findAbsentSpools(host, root))];
  const loaded: LoadedDatabase[] = [];
  for (const server of request.known === undefined ? emptyServers : []) {
    const result = await loadDatabases({ folder, host, request }, server, root);
    gaps.push(...result.gaps);
    loaded.push(...result.loaded);
  }
  await host.run(call('start_again'));
  gaps.push(...(await startContainers(host, root, daemon['data-root'], containers)));
  const failed = [...new Set(await host.run(call('list_failed')))].filter((name) => !isOwnUnit(name));
  for (const name of failed)
    gaps.push(gap('config', 'warn', `${name} does not stay up when the backup is started in a sandbox.`, name));
  return {
    shell: { address: lostAddressOf(network.name), start: () => host.startShell() },
    madeAt: Date.parse(copy.made_at),
    idleUnits: [...failed, ...enabled.filter((name) => name.endsWith('.timer'))],
    largeOwners: listLargeOwners(root),
    resolver,
    resolve,
    loaded,
    gaps,
  };
}

/** @throws EngineError if the backup has no whole server, or cannot be started here */
export async function startServerCopy(folder: DataFolder, request: CopyRequest): Promise<RunningCopy> {
  const { signal, known } = request;
  const host = await CopyHost.start(folder, request.sandbox, request.part?.bytes ?? request.copy.size, known?.ids);
  // The next host removes what this one leaves.
  const stop = (): Promise<void> => host.stop().catch(() => {});
  const cancel = (): void => void stop();
  signal?.addEventListener('abort', cancel);
  try {
    const restored = await restoreRoot(folder, host, request);
    const root = known?.isPartial === true ? { ...restored, folder: `${restored.folder}/` } : findRoot(restored);
    await known?.complete(host, root);
    return { ...(await boot(folder, host, root, request)), stop };
  } catch (thrown) {
    await stop();
    signal?.throwIfAborted();
    throw thrown;
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

// Reads a lost server's name, interface and static addresses from its settings.

const NETWORK_FILE = /^etc\/(?:network\/interfaces(?:\.d\/[\w.-]+)?|netplan\/.+\.yaml|systemd\/network\/.+\.network)$/u;

/** In Netplan, only the server's own addresses have a prefix length, apart from the networks of routes. */
const ADDRESS = /^[ \t]*(?:address\s+([\d.]+)|(?:Address=|addresses: *\[|-) *["']?([\d.]+)\/\d)/gmu;
const INTERFACE = /^[ \t]*(?:iface\s+|Name=|ethernets:\s+)(?!lo\b)(\w[\w-]{0,14})(?=[:\s]|$)/mu;

export function parseOldNetwork(files: { hostname: string; hosts: string; network: string }) {
  const name = /^[a-z\d][a-z\d.-]{0,62}/imu.exec(files.hostname)?.[0] ?? 'server';
  const configured = [...files.network.matchAll(ADDRESS)].map(([, plain, prefixed]) => plain ?? prefixed ?? '');
  const lines = files.hosts.split('\n').map((line) => line.replace(/#.*/u, '').trim().split(/\s+/u));
  const named = lines.flatMap(([address = '', ...names]) => (names.includes(name) ? address : []));
  const addresses = [...new Set([...configured, ...named])].filter((one) => isIPv4(one) && !/^(?:0|127)\./u.test(one));
  return { name, addresses, interface: INTERFACE.exec(files.network)?.[1] ?? 'eth0' };
}

// Starts the containers in the copy of a lost server, and names those that the backup cannot bring back.

/** The settings that say where Docker's images and networks are. The others may not work in a sandbox. */
const DaemonSettings = z.object({
  'data-root': z.string().default('/var/lib/docker'),
  'storage-driver': z.unknown().optional(),
  'default-address-pools': z.unknown().optional(),
  features: z.unknown().optional(),
  bip: z.unknown().optional(),
});

const COMPOSE_FILE = /^(?:etc|home|opt|root|srv|docker|data)\/(?:[^/.][^/]*\/){0,3}(?:docker-)?compose\.ya?ml$/u;
const FILES_PER_CALL = 100;

const parseDaemonSettings = (text: string) =>
  DaemonSettings.safeParse(parseJson(text)).data ?? DaemonSettings.parse({});

/** Call this before the host boots, because Docker then marks them as stopped. */
async function listRunning(host: CopyHost, engineFolder: string): Promise<{ id: string; image: string }[]> {
  const lines = await host.run(call('list_running_containers'), [engineFolder]);
  return lines.map((line) => line.split(' ')).map(([id = '', image = '']) => ({ id, image }));
}

const notRebuilt = (why: string): SnapshotGap =>
  gap(
    'config',
    'fail',
    `${why} After the rebuild, restore their volumes with "blackstart restore", and create them again.`,
    'containers',
  );

async function listComposeImages(host: CopyHost, { paths }: RestoredRoot): Promise<string[]> {
  const files = [...paths.keys()].filter((path) => COMPOSE_FILE.test(path));
  let lines = '';
  for (const some of inChunks(files, FILES_PER_CALL))
    lines += `${(await host.ask('cd /; grep -h image: "$@" /dev/null', some)).stdout}\n`;
  return lines.match(/(?<=^[^#\n]{0,80}\bimage: {1,9}["']?)[\w./:@${}-]+/gmu) ?? [];
}

async function startContainers(
  host: CopyHost,
  root: RestoredRoot,
  engineFolder: string,
  running: readonly { id: string; image: string }[],
): Promise<SnapshotGap[]> {
  const gaps: SnapshotGap[] = [];
  const images = new Set<string>();
  for (const { id, image } of running)
    if ((await host.ask('timeout 120 docker start -- "$1"', [id])).status !== 0) images.add(image);
  if (images.size > 0)
    gaps.push(
      notRebuilt(`Some containers do not start from the backup. It may lack their images: ${[...images].join(', ')}.`),
    );
  const folder = posix.join('.', engineFolder, 'containers');
  // An exclusion of a folder's contents leaves the folder itself in the backup.
  if (root.paths.has('usr/bin/docker') && ![...root.paths.keys()].some((path) => path.startsWith(`${folder}/`))) {
    const named = [...new Set(await listComposeImages(host, root))].join(', ');
    const which = named === '' ? '' : ` The Compose files need these images: ${named}.`;
    if (named !== '' || !root.paths.has(folder))
      gaps.push(notRebuilt(`The backup lacks the containers in ${engineFolder}, so they are not rebuilt.${which}`));
  }
  const ofOthers =
    /^(?:var\/lib|home\/[^/]+\/\.local\/share)\/containers\/storage\/\w+-containers\/\w{64}$|\/\.local\/share\/docker\/containers\/\w+$/u;
  if ([...root.paths.keys()].some((path) => ofOthers.test(path)))
    gaps.push(notRebuilt('The containers of Podman and rootless Docker cannot be read from a backup.'));
  return gaps;
}

async function readFromBackup(host: CopyHost, root: RestoredRoot): Promise<DnsFile[]> {
  const paths = [...root.paths.keys()].filter((path) => DNS_FILE.test(`/${path}`));
  const files: DnsFile[] = [];
  for (const path of paths) files.push({ path: `/${path}`, text: await host.read(root.folder + path) });
  return files;
}

async function readFromSnapshots(folder: DataFolder, { servers }: Resolver): Promise<DnsFile[]> {
  const store = new SnapshotStore(folder.dataDir);
  const asked = store
    .systems()
    .flatMap((system) => store.latest(system) ?? [])
    .filter(({ host }) => host?.ip_addresses.some((address) => servers.includes(address)));
  const key = asked.length === 0 ? null : await readSnapshotKey(folder);
  if (key === null) return [];
  try {
    // Its own checks report a snapshot that cannot be opened.
    const opened = await Promise.all(asked.map((snapshot) => store.open(snapshot, key).catch(() => null)));
    const files = opened.flatMap((one) => one?.files ?? []).filter(({ path }) => DNS_FILE.test(path));
    return files.map((file) => ({ path: file.path, text: textOf(file) ?? '' }));
  } finally {
    key.fill(0);
  }
}

/** Collects the settings of a lost server's DNS server: from its own backup, and from the systems that are added. */
async function findDnsFiles(
  folder: DataFolder,
  host: CopyHost,
  root: RestoredRoot,
  resolver: Resolver,
): Promise<DnsFile[]> {
  return [...(await readFromBackup(host, root)), ...(await readFromSnapshots(folder, resolver))];
}
