/** Recognises a file that the other measurement has under another name. Each file there explains only one. */
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { TreeEntry } from './measured.ts';
import { endingOf, fileNameOf } from './paths.ts';
import { wholeSeconds } from './tree-index.ts';

export const LIKENESS = {
  untouched: ({ size, mtime }: TreeEntry) => `${size} ${wholeSeconds(mtime)}`,
  /** Tells apart the files that were written within one second, such as a counter and its previous value. */
  content: ({ size, mtime, digest }: TreeEntry) => `${size} ${wholeSeconds(mtime)} ${digest}`,
  /** Its folder was renamed. */
  name: ({ path }: TreeEntry) => fileNameOf(path),
  /** A log that was rotated keeps the start of its name. */
  stem: ({ path }: TreeEntry) => `${parentOf(path)}/${fileNameOf(path).replace(/(?<=.)[._-].*/su, '')}`,
  /** It may have been renamed and edited. */
  kind: ({ path }: TreeEntry) => `${parentOf(path)}/${endingOf(path)}`,
} as const;

export class Moves {
  readonly #likeness: (file: TreeEntry) => string;
  readonly #candidates: Map<string, TreeEntry[]>;

  constructor(candidates: readonly TreeEntry[], likeness: (file: TreeEntry) => string) {
    this.#likeness = likeness;
    this.#candidates = Map.groupBy(candidates, likeness);
  }

  claim(file: TreeEntry): boolean {
    return this.#candidates.get(this.#likeness(file))?.pop() !== undefined;
  }
}
