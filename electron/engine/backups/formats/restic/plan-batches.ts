/** Divides files into batches for `restic restore`, and selects each with a few patterns. No side effects. */
import type { ListedEntry } from '../plan-extraction.ts';

const MAX_FILES = 50_000;
const BLOCK_BYTES = 4096;
/** Windows allows 32,767 characters in a command. */
const MAX_ARGUMENT_LENGTH = 24_000;
const INCLUDE = '--include=';
/** A pattern cannot have these literally on every platform. `?` matches each of them. */
const NOT_LITERAL = /[*?[\\\p{Cc}\p{Cs}\uFFFD]/gu;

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
export function planBatches<File extends ListedEntry>(
  entries: readonly File[],
  files: readonly File[],
  maxBytes: number,
): Batch<File>[] {
  const avoidable = entries.filter((entry) => hasContent(entry) || entry.type === 'special');
  const sorted = avoidable.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const places = new Map(sorted.map((entry, place) => [entry, place]));
  const toBatches = (group: File[]): Batch<File>[] => {
    const selected = new Set(group.map((file) => places.get(file) ?? 0));
    const options = patternsOf(sorted, selected).map((pattern) => INCLUDE + pattern);
    if (group.length === 1 || options.join(' ').length <= MAX_ARGUMENT_LENGTH) return [{ files: group, options }];
    const half = Math.ceil(group.length / 2);
    return [group.slice(0, half), group.slice(half)].flatMap(toBatches);
  };
  return groupFiles(files, maxBytes).flatMap(toBatches);
}

function groupFiles<File extends ListedEntry>(files: readonly File[], maxBytes: number): File[][] {
  const groups: File[][] = [];
  let group: File[] = [];
  let bytes = Infinity;
  for (const file of files) {
    const size = file.size + BLOCK_BYTES;
    if (bytes + size > maxBytes || group.length === MAX_FILES) {
      group = [];
      groups.push(group);
      bytes = 0;
    }
    group.push(file);
    bytes += size;
  }
  return groups;
}

/** Selects each file by the shortest prefix that the nearest other files do not have. */
function patternsOf(sorted: readonly ListedEntry[], selected: ReadonlySet<number>): string[] {
  const patterns = new Set<string>();
  for (const start of selected) {
    if (selected.has(start - 1)) continue;
    let end = start;
    while (selected.has(end)) end += 1;
    for (const { name } of sorted.slice(start, end)) {
      const length = 1 + Math.max(sharedLength(name, sorted[start - 1]?.name), sharedLength(name, sorted[end]?.name));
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
