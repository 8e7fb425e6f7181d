/**
 * Moves files from an earlier archive into the tree of the latest one. Each archive is extracted into its own
 * directory, so a symlink in one archive cannot redirect the files of the next.
 */
import { chmodSync, lstatSync, renameSync, type Stats, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { RestoreFailed } from '../../core/restored.ts';
import { foldersAround } from '../../streamed/entry-tree.ts';

/** @param names Maps each name in `from` to its name in `to`. */
export function moveMembers(from: string, to: string, names: ReadonlyMap<string, string>): void {
  unlockFolders(from, names.keys());
  const folders = unlockFolders(to, names.values());
  for (const [name, latest] of names) {
    // Sockets, devices and FIFOs are listed but not extracted.
    if (lstatSync(join(from, name), { throwIfNoEntry: false })?.isDirectory() === false)
      renameSync(join(from, name), join(to, latest));
  }
  for (const [path, { mode, atime, mtime }] of folders.toReversed()) {
    utimesSync(path, atime, mtime);
    chmodSync(path, mode);
  }
}

/** Returns the previous stats of each directory, outermost first. */
function unlockFolders(top: string, names: Iterable<string>): [string, Stats][] {
  return [...foldersAround([names])].toSorted().map((name) => {
    const path = join(top, name);
    const state = lstatSync(path, { throwIfNoEntry: false });
    if (state?.isDirectory() !== true)
      throw new RestoreFailed('a directory listed in the archive was not restored as a directory');
    chmodSync(path, state.mode | 0o700);
    return [path, state];
  });
}
