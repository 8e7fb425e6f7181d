/** Selects the files of a restored folder that the checks see. They hold each in memory, so a huge folder is thinned. */
import type { BackupContext } from '../core/context.ts';
import type { RestoredFile } from '../core/restored-files.ts';
import { predictPart } from '../names/part-names.ts';
import type { TargetEntry, TargetTree } from './target-tree.ts';

export interface ExaminedFile extends RestoredFile {
  /** The name with its exact bytes. */
  path: string;
}

const MAX_COMPLETE = 250_000;
/** A thinned list has at most this many ordinary files, as many large ones, and as many dumps and archives. */
const MAX_OF_KIND = 30_000;
/** A check would conclude from the absence of these that data is lost. */
const INDISPENSABLE = /lfs|\/core\/_|\.tfstate$/u;

export const isThinned = ({ files }: TargetTree): boolean => files > MAX_COMPLETE;

/** Returns a filter for one pass over the files of a tree. Each pass selects the same files. */
export function createFileFilter(
  tree: TargetTree,
  digestsFile: BackupContext['digestsFile'],
): (file: TargetEntry) => boolean {
  if (!isThinned(tree)) return () => true;
  const step = Math.ceil(tree.files / MAX_OF_KIND);
  const large = tree.folder.bytes / MAX_OF_KIND;
  const seen = { files: 0, parts: 0 };
  return ({ name, size }) => {
    seen.files += 1;
    if (seen.files % step === 0 || size > large || INDISPENSABLE.test(name)) return true;
    if (digestsFile?.(name, size) === true) return true;
    if (seen.parts === MAX_OF_KIND || predictPart(name) === null) return false;
    seen.parts += 1;
    return true;
  };
}

export interface ExaminedTree {
  /** Sorted by name. */
  list: ExaminedFile[];
  /** Maps each folder to its mtime. */
  folders: Map<string, number>;
  links: Map<string, string>;
}

/** @throws TargetUnable */
export function examineTree(tree: TargetTree, digestsFile: BackupContext['digestsFile']): ExaminedTree {
  const examined: ExaminedTree = { list: [], folders: new Map(), links: new Map() };
  const isExamined = createFileFilter(tree, digestsFile);
  // A name is a slice of a block of the listing, which a thinned list must not keep in memory.
  const detach = isThinned(tree) ? structuredClone<string> : String;
  for (const entry of tree.entries()) {
    const { type, name, path, size, mtimeMs } = entry;
    if (type === 'folder') examined.folders.set(detach(name), mtimeMs);
    if (type === 'symlink') examined.links.set(detach(name), entry.target);
    if (type !== 'file' || !isExamined(entry)) continue;
    const kept = detach(name);
    examined.list.push({ name: kept, path: path === name ? kept : path, size, mtimeMs });
  }
  examined.list.sort((a, b) => (a.name < b.name ? -1 : 1));
  return examined;
}
