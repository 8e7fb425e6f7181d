/** Turns the classes of a server's files into the layers of its snapshot, its data items and its gaps. No side effects. */
import { createHash } from 'node:crypto';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { SERVER_LIMITS, type StoragePart } from '../../../../contract/server-storage.ts';
import type { DataItem, SnapshotGap, WholeServer } from '../../../../contract/snapshot.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { PlannedLayer } from '../../../snapshots/store/source.ts';
import { ancestorsOf, type DiskClasses, type FileGroup, isReviewed } from './disk-classes.ts';
import { type DiskEntry, ownerOfEntry } from './disk-listing.ts';
import { sortedByPath } from '../../../snapshots/store/digest-reading.ts';

export interface DiskPlan {
  layers: PlannedLayer[];
  /** It includes the small folders, whose layers are planned too. `withBackedUp` decides between the two. */
  data: DataItem[];
  parts: StoragePart[];
  programs: WholeServer['programs'];
  gaps: SnapshotGap[];
}

/** Each refresh reads the reviewed files again, and holds them in memory. */
const REVIEW_LIMITS = { fileBytes: 1_000_000, groupFiles: 2_000, files: 8_000, bytes: 16_000_000 };
/** Each is measured and looked for in the backups. */
const MAX_SMALL_ITEMS = 100;

const isFolder = ({ type }: DiskEntry): boolean => type === 'd';
const isState = ({ limit }: FileGroup): boolean => limit === SERVER_LIMITS.state;

function digestOf(entries: readonly DiskEntry[], describe: (entry: DiskEntry) => string): string {
  const digest = createHash('sha256');
  for (const entry of entries) digest.update(`${entry.path}\0${describe(entry)}\0`);
  return digest.digest('hex').slice(0, 32);
}

/** A layer must be complete by itself, so only the names within it share their content. */
function withHardLinks(entries: readonly DiskEntry[]): DiskEntry[] {
  const firstNames = new Map<string, string>();
  return entries.map((entry) => {
    if (entry.inode === undefined) return entry;
    const linksTo = firstNames.get(entry.inode);
    if (linksTo !== undefined) return { ...entry, size: 0, linksTo };
    firstNames.set(entry.inode, entry.path);
    return entry;
  });
}

function toLayer(kind: PlannedLayer['kind'], name: string, entries: readonly DiskEntry[]): PlannedLayer[] {
  const files = withHardLinks(sortedByPath(entries));
  // The ctime of a folder also changes with its content, which would make every night's snapshot a new one.
  const describe = ({ type, stamp, size, modified }: DiskEntry): string =>
    type === 'd' && name === '' ? stamp.replace(/[^:]*$/u, '') : `${stamp} ${size} ${modified}`;
  return files.length === 0 ? [] : [{ kind, name: name.toWellFormed(), id: digestOf(files, describe), files }];
}

/** Selects the settings that a snapshot lists one by one: those in /etc, SSH keys, start files, crontabs and changed package files. */
export function selectReviewed(classes: DiskClasses, isPackaged: (path: string) => boolean): DiskEntry[] {
  const isListed = ({ path, type, size }: DiskEntry): boolean =>
    'fl'.includes(type) && size <= REVIEW_LIMITS.fileBytes && path.isWellFormed() && !path.includes('/.git/');
  const isSetting = (entry: DiskEntry): boolean =>
    isListed(entry) && (isReviewed(entry.path) || isPackaged(entry.path));
  const lists = sortedByPath([...classes.groups.values()])
    .filter(({ isSettings }) => isSettings)
    .map(({ entries }) => sortedByPath(entries?.filter(isSetting) ?? []).slice(0, REVIEW_LIMITS.groupFiles));
  const selected: DiskEntry[] = [];
  let bytes = 0;
  const settings = lists.flat().toSorted((a, b) => a.size - b.size);
  for (const entry of new Set([...settings, ...sortedByPath(classes.startFiles.filter(isListed))])) {
    bytes += entry.size;
    if (bytes <= REVIEW_LIMITS.bytes && selected.length < REVIEW_LIMITS.files) selected.push(entry);
  }
  return selected;
}

/** The largest folders become data if the small ones are too large together. */
function withinStateLimit(groups: readonly FileGroup[]): FileGroup[] {
  let bytes = 0;
  return groups
    .toSorted((a, b) => a.bytes - b.bytes)
    .map((group) => {
      if (group.entries === null || !isState(group)) return group;
      bytes += group.bytes;
      return bytes > SERVER_LIMITS.allStateBytes ? { ...group, entries: null } : group;
    });
}

function toDataItem({ path, top, bytes }: FileGroup): DataItem {
  const owner = top && ownerOfEntry(top);
  return { id: `folder:${path}`, kind: 'folder', name: path, path, workloads: [], owner, size: bytes, files_of: null };
}

function toGap({ path, limit, files, isInnerCache }: FileGroup): SnapshotGap {
  const name = path.toWellFormed();
  if (isInnerCache) {
    const text = `A service or job runs from ${name}, which exceeds the snapshot's limit.`;
    return gap(
      'backups',
      'unknown',
      `${text} Check that a backup has it, then exclude "files:${name}".`,
      `files:${name}`,
    );
  }
  const subject = files === 1 ? `The file ${name} exceeds` : `The files directly in ${name} exceed`;
  const text = `${subject} the snapshot's limit of ${formatBytes(limit.bytes)} or ${limit.files} files, and would be lost.`;
  const fix = `Use a folder that is backed up, or exclude "files:${name}".`;
  return gap('backups', 'fail', `${text} ${fix}`, `files:${name}`);
}

/** Small state changes daily, so only its executable files count as drift. */
function toProgram({ path, isSettings }: FileGroup, entries: readonly DiskEntry[]): WholeServer['programs'] {
  const counts = (entry: DiskEntry): boolean =>
    entry.type === 'f' &&
    ((ownerOfEntry(entry).mode & 0o111) !== 0 || (isSettings && /^\/etc\/(?!\.git\/)|\.so[.\d]*$/u.test(entry.path)));
  const files = sortedByPath(entries.filter(counts));
  const digest = digestOf(files, ({ size, modified }) => `${size} ${modified}`);
  return files.length === 0 ? [] : [{ path: path.toWellFormed(), digest }];
}

/** @param listed The paths that the snapshot has among its `files`. */
export function planLayers(classes: DiskClasses, listed: ReadonlySet<string>): DiskPlan {
  const plan: DiskPlan = { layers: [], data: [], parts: classes.parts, programs: [], gaps: [] };
  for (const [{ id }, entries] of classes.software) plan.layers.push(...toLayer('package', id, entries));
  const groups = withinStateLimit([...classes.groups.values()]);
  const small = groups
    .filter(({ top, isSettings, entries, bytes }) => top !== null && !isSettings && entries !== null && bytes > 0)
    .slice(-MAX_SMALL_ITEMS);
  const folders = new Map(classes.folders.map((entry) => [entry.path, entry]));
  const ofSettings: DiskEntry[] = [];
  for (const group of sortedByPath(groups)) {
    const { path, top, entries } = group;
    const part = { path: path.toWellFormed(), bytes: group.diskBytes, files: group.files };
    if (entries === null && (top === null || group.isInnerCache)) {
      plan.parts.push({ ...part, class: 'unstored' });
      plan.gaps.push(toGap(group));
      continue;
    }
    // The home around an SSH key needs its owner, even if it is not restored.
    if (top !== null)
      for (const above of ancestorsOf(path).filter((one) => !folders.has(one)))
        folders.set(above, { ...top, path: above });
    if (top !== null) folders.set(path, top);
    if (entries === null) {
      plan.parts.push({ ...part, class: 'data' });
      plan.data.push(toDataItem(group));
      continue;
    }
    const files = entries.filter((entry) => !isFolder(entry) && !listed.has(entry.path));
    plan.layers.push(...toLayer('files', path, files));
    plan.programs.push(...toProgram(group, files));
    if (small.includes(group)) {
      plan.layers.push(...toLayer('folders', path, entries.filter(isFolder)));
      plan.parts.push({ ...part, class: 'settings', is_small: true });
      plan.data.push(toDataItem(group));
    } else {
      for (const folder of entries.filter(isFolder)) ofSettings.push(folder);
      plan.parts.push({ ...part, class: 'settings' });
    }
  }
  // The folders above a start file need their owners too. Those come from the disk, and the stamp only dates the layer.
  for (const file of classes.startFiles)
    for (const above of ancestorsOf(file.path).filter((one) => !folders.has(one)))
      folders.set(above, { path: above, type: 'd', stamp: file.stamp, size: 0, diskBytes: 0, modified: 0 });
  plan.layers.push(...toLayer('folders', '', [...folders.values()]), ...toLayer('folders', '/', ofSettings));
  plan.layers.sort((a, b) => compareCodeUnits(a.name, b.name));
  return plan;
}
