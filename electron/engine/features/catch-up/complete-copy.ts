/** Adds to the copy of a server what its backup leaves out, and an earlier snapshot has. */
import { posix } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { readChunks } from '../../base/files/file-access.ts';
import { DPKG_FOLDER, parseStatus } from '../../platforms/server/dpkg/database.ts';
import { END_OF_ARCHIVE } from '../../platforms/server/rebuild/call-merge.ts';
import { setupOf } from '../../platforms/server/rebuild/server-snapshot.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import { archiveOf } from '../../snapshots/store/files-archive.ts';
import { listStoredLayers, type StoredLayer } from '../../snapshots/store/layer-images.ts';
import { type ConfigFile, fileOfRoot, type OpenedSnapshot } from '../../snapshots/store/source.ts';
import type { SnapshotStore } from '../../snapshots/store/store.ts';
import type { CopyHost } from '../lost-server/copy-host.ts';
import type { RestoredRoot } from '../lost-server/restore-root.ts';
import { listDeleted, listForeign, type PartialBackup } from './partial-backup.ts';
import { nulSeparated } from '../../rebuild/host.ts';

const EXTRACT = `tar -x -i -p -f - --numeric-owner --skip-old-files --acls --xattrs --xattrs-include='*' -C "$1"`;
/** A sandbox may lack an id. */
const TRY_EXTRACT = `${EXTRACT} 2>/dev/null || :`;
const REMOVE = 'cd "$1" && xargs -0 -r rm -rf --';

interface EarlierSnapshot {
  store: SnapshotStore;
  snapshot: Snapshot;
  opened: OpenedSnapshot;
}

function listFilledFolders({ paths }: RestoredRoot): Set<string> {
  const filled = new Set<string>();
  for (const [path, { type }] of paths) {
    if (type !== 'file') continue;
    for (let folder = `/${path}`; folder !== '/' && !filled.has(folder); folder = posix.dirname(folder))
      filled.add(folder);
  }
  return filled;
}

/** A folder without any file was probably excluded. What is missing in /etc, or beside other files, was deleted. */
export async function completeCopy(
  { store, snapshot, opened }: EarlierSnapshot,
  host: CopyHost,
  root: RestoredRoot,
): Promise<void> {
  const filled = listFilledFolders(root);
  const isLeftOut = (folder: string): boolean => !isInside(folder, '/etc') && !filled.has(folder);
  // An emptied .ssh folder means that somebody has lost access.
  const isRevoked = (folder: string): boolean => folder.endsWith('/.ssh') && filled.has(posix.dirname(folder));
  const isWanted = (folder: string): boolean => isLeftOut(folder) && !isRevoked(folder);
  const layers = listStoredLayers(store.images, snapshot).filter(
    ({ kind, name }) => kind === 'files' && isWanted(name),
  );
  const files = opened.files.filter(
    ({ path }) => isWanted(posix.dirname(path)) && !root.paths.has(posix.dirname(path).slice(1)),
  );
  if (layers.length + files.length > 0)
    await host.run(TRY_EXTRACT, [root.folder], { stream: readArchives(opened, layers, files) });
}

async function* readArchives(
  opened: OpenedSnapshot,
  layers: readonly StoredLayer[],
  files: readonly ConfigFile[],
): AsyncGenerator<Uint8Array> {
  for (const { kind, path } of layers)
    yield* kind === 'package' ? readChunks(path) : ((await opened.decrypt?.(readChunks(path))) ?? []);
  yield files.length === 0 ? END_OF_ARCHIVE : await archiveOf(files);
}

/** A snapshot has no layers for the packages that each server has of its own. Their lists keep their settings apart. */
function listPackageRecords(opened: OpenedSnapshot): ConfigFile[] {
  const { status, diversions } = setupOf(opened);
  const lists = parseStatus(status)
    .filter(({ isInstalled, isOwn }) => isInstalled && isOwn)
    .map(({ id, conffiles }) => [`info/${id}.list`, `${['/.', ...conffiles].join('\n')}\n`] as const);
  const records = [['status', status], ['diversions', diversions], ['info/format', '1\n'], ...lists] as const;
  return records.map(([name, text]) => fileOfRoot(`${DPKG_FOLDER}/${name}`, text));
}

/** Makes a whole server of a backup without software. The backup's files take precedence. */
export async function completePartialCopy(
  { store, snapshot, opened }: EarlierSnapshot,
  host: CopyHost,
  { folder }: RestoredRoot,
  backup: PartialBackup,
): Promise<void> {
  const remove = (paths: readonly string[]) => host.run(REMOVE, [folder], nulSeparated(paths.map((one) => `.${one}`)));
  const layers = listStoredLayers(store.images, snapshot);
  const extract = (script: string, wanted: StoredLayer['kind'], files: readonly ConfigFile[] = []) => {
    const selected = layers.filter(({ kind }) => kind === wanted);
    return host.run(script, [folder], { stream: readArchives(opened, selected, files) });
  };
  await remove([DPKG_FOLDER, ...listForeign(backup)]);
  await extract(TRY_EXTRACT, 'folders');
  await extract(EXTRACT, 'package', listPackageRecords(opened));
  await extract(TRY_EXTRACT, 'files', opened.files);
  await remove([
    ...listDeleted(backup),
    ...setupOf(opened).deleted.filter((path) => !backup.root.paths.has(path.slice(1))),
  ]);
}
