/** Reads lists of files that are sorted by name, without making a copy of them. */
import { countLeading, type Packing, type ReadonlyList } from './packed-list.ts';
import { sortList } from './sort-list.ts';

export interface Named {
  name: string;
}

export interface RestoredFile {
  /** Slash-separated relative path. */
  name: string;
  size: number;
  mtimeMs: number;
}

export type FileList = ReadonlyList<RestoredFile>;

export const FILE_PACKING: Packing<RestoredFile> = {
  write({ name, size, mtimeMs }, texts, numbers) {
    texts.push(name);
    numbers.push(size, mtimeMs);
  },
  read: (fields) => ({ name: fields.text(), size: fields.number(), mtimeMs: fields.number() }),
};

export const sortByName = <File extends Named>(files: Iterable<File>, packing: Packing<File>): ReadonlyList<File> =>
  sortList(files, packing, (a, b) => (a.name < b.name ? -1 : Number(a.name !== b.name)));

/** Returns the index of the first file whose name is not before this one. */
export const indexOfName = (sorted: ReadonlyList<Named>, name: string): number =>
  countLeading(sorted, (file) => file.name < name);

export function findFile<File extends Named>(sorted: ReadonlyList<File>, name: string): File | undefined {
  const file = sorted.at(indexOfName(sorted, name));
  return file?.name === name ? file : undefined;
}

export function* filesWithPrefix<File extends Named>(sorted: ReadonlyList<File>, prefix: string): Generator<File> {
  for (let index = indexOfName(sorted, prefix); ; index += 1) {
    const file = sorted.at(index);
    if (file?.name.startsWith(prefix) !== true) return;
    yield file;
  }
}

/**
 * Yields the files and folders directly in a folder, and skips the content of those folders.
 * @param folder It ends in a slash or is empty. The folders in the result end in one too.
 */
export function* listChildren(sorted: ReadonlyList<Named>, folder: string): Generator<string> {
  for (let index = indexOfName(sorted, folder); ;) {
    const name = sorted.at(index)?.name;
    if (name?.startsWith(folder) !== true) return;
    const end = name.indexOf('/', folder.length);
    yield end < 0 ? name : name.slice(0, end + 1);
    // The character after the slash is 0.
    index = end < 0 ? index + 1 : indexOfName(sorted, `${name.slice(0, end)}0`);
  }
}

/** The result can be iterated repeatedly, like that of `concatenate`. */
export const namesOfFiles = (files: Iterable<Named>, above = ''): Iterable<string> => ({
  *[Symbol.iterator]() {
    for (const { name } of files) yield above + name;
  },
});

export const concatenate = <Item>(...lists: readonly Iterable<Item>[]): Iterable<Item> => ({
  *[Symbol.iterator]() {
    for (const list of lists) yield* list;
  },
});

/** Returns an array, so the test must not accept most files of a large backup. */
export function selectNames<File extends Named>(files: Iterable<File>, test: (file: File) => boolean): string[] {
  const names: string[] = [];
  for (const file of files) if (test(file)) names.push(file.name);
  return names;
}
