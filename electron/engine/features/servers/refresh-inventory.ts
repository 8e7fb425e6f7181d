/** Lists what each server or cluster runs, and records which system has each item. */
import { dirname } from 'node:path';
import { describeError, EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { ServerStatus } from '../../../contract/not-protected.ts';
import type { SnapshotSettings, TargetOf } from '../../../contract/system.ts';
import { iso } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { platformOf } from '../../platforms/registry.ts';
import { readServerInventory, type ServerInventory } from '../../platforms/server/read-inventory.ts';
import { findOwners } from '../../platforms/server/server-item.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { readInventory, writeInventory } from './inventory-store.ts';
import { addOtherDatabases } from '../../platforms/server/other-databases.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { addressOfCluster } from '../../../contract/cluster-address.ts';
import { fillerOf, type SourceRequest } from '../../snapshots/sources/source-request.ts';

interface Server {
  server: string;
  place: TargetOf<'ssh'> | TargetOf<'kubernetes'>;
}

interface InventoryReader extends Pick<Server, 'place'> {
  /** Returns null if the login may not list the whole site. */
  read(signal: AbortSignal): Promise<ServerInventory | null>;
  /** The problem to record in that case. */
  ifDenied?: string | undefined;
}

export function itemsOf(settings: SnapshotSettings, deployment: Deployment | null): string[] {
  const { onHost, inCluster } = platformOf(settings).discovery;
  return (onHost ?? inCluster)?.items(settings, deployment) ?? [];
}

export const listSystemsOn = ({ library }: DataFolder, server: string): OwnSystemFile[] =>
  listOwnSystemFiles(library).filter(
    ({ definition, runbooks }) => definition.snapshot !== undefined && siteOfSystem(runbooks) === server,
  );

/** Returns the ids of the items that the system's latest snapshot accounts for. */
export function listItemsOf(folder: DataFolder, { definition: { system, snapshot } }: OwnSystemFile): string[] {
  return snapshot === undefined ? [] : itemsOf(snapshot, new SnapshotCatalog(folder.dataDir).latest(system));
}

function loginOf(place: Server['place']): ServerStatus['login'] {
  if ('kubernetes' in place)
    return {
      from: addressOfCluster(place.kubernetes),
      via: '',
      identity: '',
      sudo: false,
      kubeconfig: place.kubeconfig,
    };
  const { ssh, port, via = '', identity = '', sudo = false } = place;
  const address = ssh.replace(/(?<=^|@)[\da-f]*:[\da-f:.]+$/iu, '[$&]');
  return { from: `ssh://${address}${port === undefined ? '' : `:${port}`}`, via, identity, sudo };
}

export function recordInventory(folder: DataFolder, { server, place }: Server, found: ServerInventory): void {
  const now = iso(folder.options.clock.now());
  const seen = new Map(readInventory(folder.dataDir, server)?.items.map(({ id, since }) => [id, since]));
  const systems = listSystemsOn(folder, server);
  const claims = systems.map((file) => [file.definition.system, listItemsOf(folder, file)] as const);
  const catalog = new SnapshotCatalog(folder.dataDir);
  const snapshots = systems.flatMap(({ definition }) => catalog.latest(definition.system) ?? []);
  const items = addOtherDatabases(found.items, snapshots);
  const owners = findOwners(items, claims);
  writeInventory(folder.dataDir, {
    server,
    login: loginOf(place),
    scanned_at: now,
    problems: found.problems,
    items: items.map((item) => ({
      ...item,
      since: seen.get(item.id) ?? now,
      system: owners.get(item.id) ?? null,
    })),
  });
}

function recordFailure({ dataDir }: DataFolder, { server, place }: Server, problem: string): void {
  const earlier = readInventory(dataDir, server) ?? { server, scanned_at: null, items: [] };
  writeInventory(dataDir, { ...earlier, login: loginOf(place), problems: [problem] });
}

function readerOfHost(folder: DataFolder, request: SourceRequest): InventoryReader | null {
  const platform = platformOf(request.settings);
  const access = nullIfRefused(() => platform.hostAccess(folder, request));
  const subject = platform.measuring.subject?.(request.settings);
  if (access === null || access.place === 'laptop' || subject === undefined) return null;
  return {
    place: access.place,
    read: (signal) => ProductionHost.use(access, subject, signal, readServerInventory),
  };
}

function readerOfCluster(folder: DataFolder, request: SourceRequest, server: string): InventoryReader | null {
  const { settings, definition } = request;
  const { inCluster } = platformOf(settings).discovery;
  const target = definition.places?.[settings.on];
  if (inCluster === undefined || typeof target !== 'object' || !('kubernetes' in target)) return null;
  const fill = fillerOf(request);
  const place = { kubernetes: fill(target.kubernetes) ?? '', kubeconfig: fill(target.kubeconfig) };
  const earlier = readInventory(folder.dataDir, server);
  const denied = `Its role may not list the namespaces. To update it, run: blackstart system access ${addressOfCluster(place.kubernetes)} --install`;
  return {
    place,
    read: (signal) => inCluster.inventory(folder, request, earlier?.items ?? [], signal),
    // A team that has only ever seen its own namespace is not responsible for the others.
    ifDenied: earlier === undefined ? undefined : denied,
  };
}

/** Any one of the systems' logins is enough. */
async function refreshServer(folder: DataFolder, server: string, files: OwnSystemFile[], signal: AbortSignal) {
  for (const { path, definition } of files) {
    const { snapshot: settings } = definition;
    if (settings === undefined) continue;
    const request = { settings, definition, baseDir: dirname(path) };
    const reader = readerOfCluster(folder, request, server) ?? readerOfHost(folder, request);
    if (reader === null) continue;
    const site = { server, place: reader.place };
    try {
      const found = await reader.read(signal);
      if (found !== null) return recordInventory(folder, site, found);
      if (reader.ifDenied !== undefined) recordFailure(folder, site, reader.ifDenied);
    } catch (thrown) {
      if (signal.aborted) return;
      if (!(thrown instanceof EngineError)) throw thrown;
      recordFailure(folder, site, `The last scan failed. ${describeError(thrown)}`);
      if (thrown.reason === 'unreachable') return;
    }
  }
}

/** Call this after the snapshots were refreshed. A server that cannot be read keeps its inventory, with the reason. */
export async function refreshInventories(
  folder: DataFolder,
  systems: readonly OwnSystemFile[],
  signal: AbortSignal,
): Promise<void> {
  for (const [server, files] of Map.groupBy(systems, ({ runbooks }) => siteOfSystem(runbooks)))
    if (server !== null) await refreshServer(folder, server, files, signal);
}
