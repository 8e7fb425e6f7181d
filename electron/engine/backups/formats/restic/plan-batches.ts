/** Divides files into batches for `restic restore`, and selects each with a few patterns. No side effects. */
import type { ListedEntry } from '../plan-extraction.ts';
import type { Packing, ReadonlyList } from '../../core/packed-list.ts';
import { indexOfName, type Named, namesOfFiles, sortByName } from '../../core/file-list.ts';

const MAX_FILES = 50_000;
const BLOCK_BYTES = 4096;
/** Windows allows 32,767 characters in a command. */
const MAX_ARGUMENT_LENGTH = 24_000;
const INCLUDE = '--include=';
/** A pattern cannot have these literally on every platform. `?` matches each of them. */
const NOT_LITERAL = /[*?[\\\p{Cc}\p{Cs}\uFFFD]/gu;
const NAME_PACKING: Packing<Named> = {
  write: ({ name }, texts) => void texts.push(name),
  read: (fields) => ({ name: fields.text() }),
};

export interface Batch<File> {
  files: File[];
  /** They may also select folders, links and empty files. */
  options: string[];
}

export const hasContent = ({ type, size }: ListedEntry): boolean => type === 'file' && size > 0;

/** A single file may not fit on the disk, or only its start may be needed. A name that is not UTF-8 is no argument. */
export const isStreamed = ({ files }: Batch<ListedEntry>): boolean =>
  files.length === 1 && files.every(({ name }) => !name.includes('\uFFFD'));

/**
 * @param entries The whole snapshot.
 * @param files Those to read. The batches keep their order, and a file above `maxBytes` is alone in its batch.
 */
export function* planBatches<File extends ListedEntry>(
  entries: Iterable<File>,
  files: Iterable<File>,
  maxBytes: number,
): Generator<Batch<File>, void> {
  const avoidable = Iterator.from(entries).filter((entry) => hasContent(entry) || entry.type === 'special');
  const sorted = sortByName<Named>(
    avoidable.map(({ name }) => ({ name })),
    NAME_PACKING,
  );
  const toBatches = (group: File[]): Batch<File>[] => {
    const selected = findPlaces(sorted, group);
    const options = patternsOf(sorted, selected).map((pattern) => INCLUDE + pattern);
    if (group.length === 1 || options.join(' ').length <= MAX_ARGUMENT_LENGTH) return [{ files: group, options }];
    const half = Math.ceil(group.length / 2);
    return [group.slice(0, half), group.slice(half)].flatMap(toBatches);
  };
  for (const group of groupFiles(files, maxBytes)) yield* toBatches(group);
}

/** Names that are not UTF-8 can coincide, and a pattern then selects all of them. */
function findPlaces(sorted: ReadonlyList<Named>, group: readonly Named[]): Set<number> {
  const places = new Set<number>();
  for (const name of [...namesOfFiles(group)].sort())
    for (let place = indexOfName(sorted, name); sorted.at(place)?.name === name; place += 1) places.add(place);
  return places;
}

function* groupFiles<File extends ListedEntry>(files: Iterable<File>, maxBytes: number): Generator<File[]> {
  let group: File[] = [];
  let bytes = 0;
  for (const file of files) {
    const size = file.size + BLOCK_BYTES;
    if (group.length > 0 && (bytes + size > maxBytes || group.length === MAX_FILES)) {
      yield group;
      group = [];
      bytes = 0;
    }
    group.push(file);
    bytes += size;
  }
  if (group.length > 0) yield group;
}

/** Selects each file by the shortest prefix that the nearest other files do not have. */
function patternsOf(sorted: ReadonlyList<Named>, selected: ReadonlySet<number>): string[] {
  const patterns = new Set<string>();
  for (const start of selected) {
    if (selected.has(start - 1)) continue;
    let end = start;
    while (selected.has(end)) end += 1;
    const before = start === 0 ? undefined : sorted.at(start - 1)?.name;
    const after = sorted.at(end)?.name;
    for (let place = start; place < end; place += 1) {
      const name = sorted.at(place)?.name ?? '';
      const length = 1 + Math.max(sharedLength(name, before), sharedLength(name, after));
      const prefix = name.slice(0, length).replace(NOT_LITERAL, '?');
      patterns.add(length > name.length ? `/${prefix}` : `/${prefix}*`);
    }
  }
  return [...patterns];
}

function sharedLength(name: string, other = ''): number {
  let length = 0;
  while (length < name.length && name[length] === other[length]) length += 1;
  return length;
}
