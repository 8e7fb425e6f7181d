/** Starts a backup of a server's root in a sandbox, so that the readers of production can scan it. */
import { posix } from 'node:path';
import { listAbsentMounts } from '../../detection/parts/absent-mounts.ts';
import { call } from './call.ts';
import type { LoadedDatabase, ServerCopy } from '../../snapshots/sources/source-request.ts';
import { listLargeOwners, type RootRequest, type RestoredRoot, restoreRoot } from './restore-root.ts';
import { CopyHost } from './copy-host.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import { gap } from '../../snapshots/sources/gaps.ts';
import { parseOldNetwork, NETWORK_FILE } from './old-network.ts';
import { parseDaemonSettings, listRunning, startContainers } from './start-containers.ts';
import { isOwnUnit } from '../../platforms/server/name-patterns.ts';
import { ENTER_BACKUP, BOOT_BACKUP } from '../../sandbox/scripts/host-scripts.ts';
import { initialiseDatabases, loadDatabases } from './load-databases.ts';
import { lostAddressOf } from '../../../contract/lost-server.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { parseResolver } from '../../platforms/server/read/resolver.ts';
import { findDnsFiles } from './find-dns-files.ts';
import { lookUp, readSiteNames } from './site-names.ts';
import type { HostMount } from '../../sandbox/throwaway-host.ts';
import { findRoot } from './find-root.ts';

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
