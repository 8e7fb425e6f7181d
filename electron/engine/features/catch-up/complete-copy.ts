/** Adds to the copy of a server what its backup leaves out, and an earlier snapshot has. */
import { posix } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { readChunks } from '../../base/files/file-access.ts';
import { END_OF_ARCHIVE } from '../../platforms/server/rebuild/call-merge.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import { archiveOf } from '../../snapshots/store/files-archive.ts';
import { listStoredLayers } from '../../snapshots/store/layer-images.ts';
import type { OpenedSnapshot } from '../../snapshots/store/source.ts';
import type { SnapshotStore } from '../../snapshots/store/store.ts';
import type { CopyHost } from '../lost-server/copy-host.ts';
import type { RestoredRoot } from '../lost-server/restore-root.ts';

/** A sandbox lacks the largest ids. */
const EXTRACT = `tar -x -p -f - --numeric-owner --skip-old-files --acls --xattrs --xattrs-include='*' -C "$1" 2>/dev/null || :`;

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
  const archive = files.length === 0 ? END_OF_ARCHIVE : await archiveOf(files);
  async function* read(): AsyncGenerator<Uint8Array> {
    for (const layer of layers) yield* (await opened.decrypt?.(readChunks(layer.path))) ?? [];
    yield archive;
  }
  if (layers.length + files.length > 0) await host.run(EXTRACT, [root.folder], { stream: read() });
}
