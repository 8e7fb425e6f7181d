/** Decides which paths a restore step extracts from a repository that may hold a whole server. No side effects. */
import { PackedList, type ReadonlyList } from '../core/packed-list.ts';
import { FILE_PACKING, selectNames, sortByName } from '../core/file-list.ts';
import type { ListedEntry } from '../core/repository-source.ts';
import { commonFolder, type RestoredFile } from '../core/restored-files.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { isChecksumList } from '../core/sums-beside.ts';
import { mayBeInChain } from '../names/chain-names.ts';
import { leadsInto, pathPattern } from '../names/selection.ts';
import { LEVEL_WORD, seriesPattern } from '../names/series.ts';
import { foldersAround, parentOf } from '../streamed/entry-tree.ts';

/** Each root may need its own run of a program. */
const MAX_ROOTS = 200;
/** A listing may have these characters in place of the real ones. */
export const NOT_LITERAL = /[?\p{Cc}\uFFFD‹]/u;

const LEVEL = new RegExp(LEVEL_WORD, 'iu');

export type { ListedEntry };

export interface Extraction {
  /** Each is extracted with everything below it. */
  roots: string[];
  omitted: PackedList<RestoredFile>;
}

/** Returns null if everything must be extracted. */
export function planExtraction(entries: ReadonlyList<ListedEntry>, only: string): Extraction | null {
  const matches = findMatches(entries, only);
  if (matches.size === 0 || matches.size > MAX_ROOTS) return null;
  // An incremental backup may build on any other file or folder.
  if (mayBeIncremental(entries, matches)) return null;
  const roots = new Set([...matches, ...findCompanions(entries, matches)]);
  if (roots.size > MAX_ROOTS || [...roots].some((root) => NOT_LITERAL.test(root))) return null;
  const extraction: Extraction = { roots: [...roots], omitted: new PackedList(FILE_PACKING) };
  for (const { name, type, size, mtimeMs = 0 } of entries) {
    if (type === 'file' && !isInRoots(name, extraction)) extraction.omitted.push({ name, size, mtimeMs });
  }
  return extraction.omitted.length === 0 ? null : extraction;
}

const isInRoots = (name: string, { roots }: Extraction): boolean =>
  roots.some((root) => name.startsWith(root) && (name.length === root.length || name[root.length] === '/'));

/** The selection includes the folders that lead to it. */
export function selectorOf(extraction: Extraction | null): PathFilter {
  if (extraction === null) return () => true;
  const above = foldersAround([extraction.roots]);
  return (name) => isInRoots(name, extraction) || above.has(name);
}

/** Returns the folders above a path, outermost first, and then the path. */
export function pathsTo(name: string): string[] {
  const paths: string[] = [];
  for (let end = name.indexOf('/'); end !== -1; end = name.indexOf('/', end + 1)) paths.push(name.slice(0, end));
  paths.push(name);
  return paths;
}

/** The folders above the one that was backed up, such as /mnt/l2, say nothing about a selected folder. */
function mayBeIncremental(entries: ReadonlyList<ListedEntry>, matches: ReadonlySet<string>): boolean {
  const named = [...matches].filter((name) => LEVEL.test(name));
  if (named.length === 0) return false;
  const files = Iterator.from(entries).filter(({ type }) => type === 'file');
  const sorted = sortByName(
    files.map(({ name, size }) => ({ name, size, mtimeMs: 0 })),
    FILE_PACKING,
  );
  const above = commonFolder(sorted).replace(/[^/]*\/$/u, '');
  return named.some((name) => mayBeInChain(name) || LEVEL.test(name.slice(above.length)));
}

function findMatches(entries: ReadonlyList<ListedEntry>, only: string): Set<string> {
  // A step takes the outermost folder. Images and chroots have further ones, such as root and home.
  if (entries.some(({ name, type }) => name === only && type === 'folder')) return new Set([only]);
  const pattern = pathPattern(only);
  const outermost = new Set<string>();
  for (const { name } of entries)
    if (pattern.test(name)) outermost.add(pathsTo(name).find((path) => pattern.test(path)) ?? name);
  if (outermost.size > 0) return outermost;
  return new Set(selectNames(entries, ({ name, type }) => type === 'file' && leadsInto(only, name)));
}

/** A dump needs its checksums, journal and other pieces, and the earlier links of its chain. */
function findCompanions(entries: ReadonlyList<ListedEntry>, matches: ReadonlySet<string>): string[] {
  const folders = new Set([...matches].map(parentOf));
  const siblings = entries.filter(({ name }) => folders.has(parentOf(name)));
  const files = siblings.filter(({ name, type }) => type === 'file' && matches.has(name));
  const stems = Array.from(files, ({ name }) => name.replace(/(?<=[^/])\.[^./]*$/u, ''));
  const series = new Set([...matches].map(seriesPattern));
  const belongsToFile = (name: string): boolean => stems.some((stem) => name.startsWith(stem) || isChecksumList(name));
  return selectNames(
    siblings,
    ({ name, type }) => series.has(seriesPattern(name)) || (type === 'file' && belongsToFile(name)),
  );
}
