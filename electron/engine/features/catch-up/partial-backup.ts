/**
 * A partial backup has /etc and some folders, but not the software. The copy gets everything else from the snapshot, and
 * the new snapshot keeps those parts as production had them. No side effects.
 */
import { posix } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import type { ListedPath } from '../../comparison/host/disk-listing.ts';
import { parseStatus } from '../../platforms/server/dpkg/database.ts';
import { ancestorsOf } from '../../platforms/server/read/disk-classes.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import { imagesOfLayers } from '../../snapshots/store/layer-images.ts';
import type { LayerLabel, PlannedLayer, Reading, ServerSetup } from '../../snapshots/store/source.ts';
import type { RestoredRoot } from '../lost-server/restore-root.ts';
import { BORGMATIC_FOLDER } from './newer-files.ts';

export interface PartialBackup {
  root: Pick<RestoredRoot, 'paths' | 'dumps'>;
  snapshot: Pick<Snapshot, 'data' | 'files' | 'runtime' | 'storage'>;
  setup: Pick<ServerSetup, 'deleted' | 'logs' | 'status'>;
  /** Production's disks, if they were listed. */
  disk: readonly ListedPath[] | undefined;
  /** When the snapshot last matched production. */
  matchedMs: number;
}

const ENABLED_UNIT = /^etc\/systemd\/system\/[^/]+\.(?:wants|requires)\/[^/]+$/u;

const entryAt = ({ root }: PartialBackup, path: string) => root.paths.get(path.slice(1));

/** A deletion changes the time of its folder. If that is older than the snapshot, the backup job excludes the file. */
function isDeleted(backup: PartialBackup, path: string): boolean {
  const folder = ancestorsOf(path).findLast((one) => entryAt(backup, one) !== undefined);
  if (entryAt(backup, path) !== undefined || folder === undefined) return false;
  const { place = -1, mtimeMs = Number.NaN } = entryAt(backup, folder) ?? {};
  // A folder such as /var only leads to what the job has selected.
  const isCovered = isInside(path, '/etc') || folder === posix.dirname(path) || path.startsWith(`${folder}/.ssh/`);
  // An archive may round a time down.
  return isCovered && place !== -1 && !(mtimeMs + 2000 < backup.matchedMs);
}

/** Lists the snapshot's files that production had deleted by the time of the backup. */
export function listDeleted(backup: PartialBackup): string[] {
  const { snapshot, setup } = backup;
  const ofPackages = parseStatus(setup.status).flatMap(({ conffiles }) => conffiles);
  const paths = [...snapshot.files.map(({ path }) => path), ...ofPackages.filter((path) => isInside(path, '/etc'))];
  return [...new Set(paths)].filter((path) => isDeleted(backup, path));
}

/** The copy has such a file from the snapshot. */
export const isExcluded = (backup: PartialBackup, path: string): boolean =>
  entryAt(backup, path) === undefined && !isDeleted(backup, path);

/** Lists what the backup job has put at the top of its archive, such as dumps. It was never on the server. */
export function listForeign({ root, disk }: PartialBackup): string[] {
  const ofDumps = root.dumps.map(({ path }) => path.split('/', 1)[0]);
  const known = new Set(disk?.map(({ path }) => path));
  return [...root.paths]
    .filter(([name]) => name !== '' && !name.includes('/') && !known.has(`/${name}`))
    .filter(
      ([name, { type }]) =>
        type === 'file' || (disk !== undefined && [BORGMATIC_FOLDER.slice(1), ...ofDumps].includes(name)),
    )
    .map(([name]) => `/${name}`);
}

/** Lists the units that the backup enables, and whose package was installed after the snapshot. */
export function listUnitsWithoutPackage(backup: PartialBackup): string[] {
  const known = new Set(backup.snapshot.files.map(({ path }) => path));
  const listed = new Set(backup.disk?.map(({ path }) => path.replace(/^\/usr/u, '')));
  const units = [...backup.root.paths].flatMap(([name, { target }]) => {
    const unit = /^(?:\/usr)?(\/lib\/.+)/u.exec(target)?.[1];
    const isNew = ENABLED_UNIT.test(name) && !known.has(`/${name}`);
    return isNew && unit !== undefined && !listed.has(unit) ? posix.basename(name) : [];
  });
  return [...new Set(units)];
}

/** A layer with an earlier id is not copied again. So it has neither the sandbox's limits nor what services wrote there. */
export function withEarlierLayers(reading: Reading, backup: PartialBackup, earlier: readonly LayerLabel[]): Reading {
  const { snapshot, setup } = backup;
  const edited = new Set([...snapshot.files.map(({ path }) => path), ...setup.deleted]);
  const isUnchanged = ({ kind, name, files }: PlannedLayer): boolean => {
    // The earlier layer lacks a file that has since been reset to its package's version.
    if (kind === 'package') return !files.some(({ path }) => edited.has(path));
    if (kind === 'folders' && ['', '/'].includes(name)) return false;
    return !isInside(name, '/etc') && !files.some(({ path }) => entryAt(backup, path) !== undefined);
  };
  const layers = (reading.layers ?? []).map((layer) => {
    const known = earlier.find(({ kind, name }) => kind === layer.kind && name === layer.name);
    return known !== undefined && isUnchanged(layer) ? { ...layer, id: known.id } : layer;
  });
  const { deployment, values } = reading;
  const { runtime, host } = deployment;
  const capabilities = snapshot.runtime.kind === 'server' ? snapshot.runtime.capabilities : undefined;
  return {
    ...reading,
    layers,
    deployment: {
      ...deployment,
      runtime: runtime.kind === 'server' ? { ...runtime, capabilities } : runtime,
      images: imagesOfLayers(layers, host?.platform ?? ''),
      storage: snapshot.storage,
    },
    values: { ...values, server: values.server && { ...values.server, logs: setup.logs } },
  };
}

/** The copy's listing only counts for the backup's own settings. */
export function mergeListings(backup: PartialBackup, ofCopy: readonly ListedPath[]): ListedPath[] {
  const folders = backup.snapshot.data.flatMap(({ path }) => path ?? []);
  const isOfBackup = ({ path }: ListedPath): boolean =>
    entryAt(backup, path) !== undefined && !folders.some((folder) => isInside(path, folder));
  const deleted = new Set(listDeleted(backup));
  const kept = backup.disk?.filter((entry) => !isOfBackup(entry) && !deleted.has(entry.path)) ?? [];
  return [...kept, ...ofCopy.filter(isOfBackup)];
}
