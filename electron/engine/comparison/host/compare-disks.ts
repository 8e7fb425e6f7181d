/**
 * Compares the plain listings of production and of a rebuilt server whose services have not started. It has no rule for
 * what a rebuild leaves out or changes: whatever was neither declared nor written later is a difference. No side effects.
 */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import { listSome } from '../files/labels.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import type { ListedPath } from './disk-listing.ts';

export interface Deviation {
  /** Follows a number of paths. */
  text: string;
  allows: 'anything' | 'absence' | 'content';
  covers(entry: ListedPath): boolean;
}

export interface DiskSides {
  production: readonly ListedPath[];
  /** When production was listed, in seconds by its own clock. */
  listedAt: number;
  rebuilt: ReadonlyMap<string, ListedPath>;
  deviations: readonly Deviation[];
  /** They come from backups. Other rows compare their files, owners and modes, and date each against the backup. */
  dataFolders: readonly string[];
  /** A sandbox mounts each data folder by itself, so it cannot link a file across them. */
  isSandbox?: boolean;
  /** Returns production's owner with the ids of the rebuilt server, or null if one side cannot represent them. */
  expectOwner(entry: ListedPath): string | null;
}

const PROPERTIES = {
  presence: 'Missing files',
  type: 'File types',
  owner: 'Owners',
  mode: 'Modes',
  capabilities: 'Capabilities',
  links: 'Hard links',
  size: 'File sizes',
};
type Property = keyof typeof PROPERTIES;

interface Mismatch {
  property: Property;
  path: string;
  before: string;
  after: string;
}

const ALLOWED: Record<Deviation['allows'], (property: Property) => boolean> = {
  anything: () => true,
  absence: (property) => property === 'presence',
  content: (property) => property === 'size',
};
/** Production keeps running between its listing and the copy of its files. */
const BUSY_SECONDS = 600;
const STEADY = /^\/(?:etc|usr)\//u;
const MAX_IDENTIFYING = 50;

const folderOf = (path: string, folders: readonly string[]): string =>
  folders.find((folder) => path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/')) ??
  '';

function compareEntry(before: ListedPath, after: ListedPath | undefined, sides: DiskSides): Mismatch[] {
  const { path } = before;
  if (after === undefined) return [{ property: 'presence', path, before: 'present', after: 'missing' }];
  if (after.type !== before.type) return [{ property: 'type', path, before: before.type, after: after.type }];
  const owner = `${after.uid}:${after.gid}`;
  const pairs: Mismatch[] = [
    { property: 'owner', path, before: sides.expectOwner(before) ?? owner, after: owner },
    { property: 'mode', path, before: before.mode, after: after.mode },
    { property: 'size', path, before: `${before.size} bytes`, after: `${after.size} bytes` },
    // Production may have no program that reads them.
    { property: 'capabilities', path, before: before.capabilities || after.capabilities, after: after.capabilities },
  ];
  return pairs.filter((pair) => pair.before !== pair.after);
}

const isSameVersion = (before: ListedPath, after: ListedPath | undefined): boolean =>
  after?.size === before.size && after.modified === before.modified;

/** Returns the names of each file that is in several data folders. */
export function findLinksAcrossFolders(production: readonly ListedPath[], dataFolders: readonly string[]): string[][] {
  const inData = production.filter(({ inode, path }) => inode !== '' && folderOf(path, dataFolders) !== '');
  const files = [...Map.groupBy(inData, ({ inode }) => inode).values()].map((names) => names.map(({ path }) => path));
  return files.filter((paths) => new Set(paths.map((path) => folderOf(path, dataFolders))).size > 1);
}

/** A name from a backup never shares its file with one from the snapshot, or with another version. */
function findBrokenLinks({ production, rebuilt, dataFolders, isSandbox }: DiskSides): Map<string, Mismatch> {
  const isData = ({ path }: ListedPath): boolean => folderOf(path, dataFolders) !== '';
  const isComparable = (one: ListedPath): boolean =>
    isData(one) ? isSameVersion(one, rebuilt.get(one.path)) : rebuilt.has(one.path);
  const scopeOf = (one: ListedPath) => (isSandbox === true ? folderOf(one.path, dataFolders) : isData(one));
  const linked = production.filter((one) => one.inode !== '' && isComparable(one));
  const broken = new Map<string, Mismatch>();
  for (const [first, ...others] of Map.groupBy(linked, (one) => `${one.inode} ${scopeOf(one)}`).values()) {
    const inode = rebuilt.get(first?.path ?? '')?.inode;
    for (const { path } of others.filter((other) => inode === '' || rebuilt.get(other.path)?.inode !== inode))
      broken.set(path, { property: 'links', path, before: `linked to ${first?.path}`, after: 'a copy' });
  }
  return broken;
}

/** Leaves out what is due to the time at which the file was backed up or copied. */
function withoutLater(found: Mismatch[], before: ListedPath, sides: DiskSides): Mismatch[] {
  const after = sides.rebuilt.get(before.path);
  if (folderOf(before.path, sides.dataFolders) !== '')
    return found.filter(({ property }) => isSameVersion(before, after) && ['capabilities', 'links'].includes(property));
  if (STEADY.test(before.path)) return found;
  const isBusy = before.path.startsWith('/var/') && before.modified > sides.listedAt - BUSY_SECONDS;
  const isRewritten = after !== undefined && after.modified >= sides.listedAt;
  return found.filter(({ property }) => !(property === 'presence' ? isBusy : property === 'size' && isRewritten));
}

function reportMismatches(property: Property, mismatches: readonly Mismatch[]): ComparisonRow {
  const cells: Cells = {
    part: 'files',
    item: `${PROPERTIES[property]} on the disk`,
    production: listSome(mismatches.map(({ path, before }) => `${path}: ${before}`)),
    found: listSome(mismatches.map(({ path, after }) => `${path}: ${after || 'none'}`)),
  };
  const paths = mismatches.map(({ path }) => path).toSorted();
  return different(cells, { identity: ['disk', property, ...paths.slice(0, MAX_IDENTIFYING)], effect: 'at-risk' });
}

function reportUnlinkable({ production, rebuilt, dataFolders, isSandbox }: DiskSides): ComparisonRow[] {
  const areCopies = (paths: readonly string[]): boolean => {
    const inodes = new Set(paths.map((path) => rebuilt.get(path)?.inode ?? ''));
    return inodes.size > 1 || inodes.has('');
  };
  const files = isSandbox === true ? findLinksAcrossFolders(production, dataFolders).filter(areCopies) : [];
  if (files.length === 0) return [];
  const cells: Cells = {
    part: 'files',
    item: 'Hard links across data folders',
    production: countOf(files.length, 'file', 'files'),
    found: 'Copies',
  };
  return [notCompared(cells, 'The sandbox mounts each folder separately. A live rebuild compares this.')];
}

export const compareDisks = (sides: DiskSides): ComparisonRow[] => [...comparePaths(sides), ...reportUnlinkable(sides)];

function comparePaths(sides: DiskSides): ComparisonRow[] {
  const brokenLinks = findBrokenLinks(sides);
  const open: Mismatch[] = [];
  const declared = new Map<string, number>();
  // A program creates its sockets when it starts.
  const entries = sides.production.filter(({ type }) => type !== 's');
  for (const entry of entries) {
    const found = compareEntry(entry, sides.rebuilt.get(entry.path), sides).concat(brokenLinks.get(entry.path) ?? []);
    if (found.length === 0) continue;
    const mismatches = withoutLater(found, entry, sides);
    const reasons = mismatches.map(({ property }) =>
      sides.deviations.find((deviation) => ALLOWED[deviation.allows](property) && deviation.covers(entry)),
    );
    open.push(...mismatches.filter((_, index) => reasons[index] === undefined));
    if (reasons[0] !== undefined) declared.set(reasons[0].text, (declared.get(reasons[0].text) ?? 0) + 1);
  }
  if (open.length > 0)
    return Array.from(
      Map.groupBy(open, ({ property }) => property),
      ([property, group]) => reportMismatches(property, group),
    );
  const count = (paths: number): string => countOf(paths, 'path', 'paths');
  const cells: Cells = {
    part: 'files',
    item: 'Types, owners, modes, capabilities, links and sizes on the disk',
    production: count(entries.length),
    found: count(entries.filter(({ path }) => sides.rebuilt.has(path)).length),
  };
  const reasons = Array.from(declared, ([text, paths]) => `${paths.toLocaleString('en-US')} ${text}`);
  return [reasons.length === 0 ? matching(cells) : expected(cells, reasons.join('; '))];
}
