/** Sorts the parts of a server's disks by where they come back from. Each byte is counted once. No side effects. */
import type { RestoredTarget } from '../../../../contract/check.ts';
import type { StoragePart } from '../../../../contract/server-storage.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { StorageEntry, StorageGroup } from '../../../../contract/storage-view.ts';
import { storageOf, isOn } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { findUncovered, isExcluded } from '../../../snapshots/checks/judge-coverage.ts';
import { isRestored } from '../../../runbooks/system-file/rebuild/restored-items.ts';

export interface Coverage {
  snapshot: Deployment;
  targets: readonly RestoredTarget[];
  exclude: Readonly<Record<string, string>>;
}

export type GroupedEntry = StorageEntry & { group: StorageGroup };
type Placement = Omit<GroupedEntry, 'name' | 'bytes' | 'files'>;
type Facts = Coverage & { uncovered: readonly DataItem[] };

const EMPTY_FOLDER_BYTES = 4096;

/** The sizes of single databases are unknown, so their folder counts as lost only if none of them has a backup. */
const FOLDER_ORDER: readonly StorageGroup[] = ['backed-up', 'no-backup', 'excluded'];

function placeDatabaseFolder(facts: Facts, server: string): Placement {
  const groups = facts.snapshot.data.filter((item) => isOn(item, server)).map((item) => placeItem(facts, item).group);
  return { group: FOLDER_ORDER.find((one) => groups.includes(one)) ?? 'not-needed', note: `Files of ${server}` };
}

function placeItem(facts: Facts, item: DataItem): Placement {
  const { snapshot, targets, exclude, uncovered } = facts;
  const { id, kind, files_of: server } = item;
  const own = { id, kind, note: '' };
  if (uncovered.includes(item)) return { ...own, group: 'no-backup' };
  const hasBackup = [item, ...storageOf(snapshot, item)].some((one) => isRestored(snapshot, targets, one));
  if (hasBackup && !Object.hasOwn(exclude, id)) return { ...own, group: 'backed-up' };
  if (isExcluded(snapshot, Object.keys(exclude), item)) return { ...own, group: 'excluded', note: exclude[id] ?? '' };
  return server === null ? { ...own, group: 'not-needed', note: 'Created empty' } : placeDatabaseFolder(facts, server);
}

function placeUnstored({ exclude }: Facts, id: string): Placement {
  const reason = exclude[id];
  if (reason !== undefined) return { id, group: 'excluded', note: reason };
  return { id, group: 'no-backup', note: 'Too large for the snapshot. Use a folder that is backed up.' };
}

function placePart(facts: Facts, { class: kind, path, bytes, files }: StoragePart): Placement {
  const { data, database_servers: servers } = facts.snapshot;
  switch (kind) {
    case 'data': {
      const item = data.find(({ id }) => id === `folder:${path}`);
      return item === undefined ? placeUnstored(facts, `folder:${path}`) : placeItem(facts, item);
    }
    case 'databases':
      return placeDatabaseFolder(facts, servers.find((one) => one.data_directory === path)?.id ?? '');
    case 'unstored':
      return placeUnstored(facts, `files:${path}`);
    case 'other-system':
      if (files === null && bytes <= EMPTY_FOLDER_BYTES) return { group: 'not-needed', note: 'Empty' };
      return { group: 'other-systems', note: '' };
    case 'own':
      return { group: 'not-needed', note: 'The new server keeps its own' };
    default:
      return { group: kind, note: '' };
  }
}

/** A folder itself and the files in it can be separate parts. */
function mergeParts(parts: readonly StoragePart[]): StoragePart[] {
  const add = (a: StoragePart, b: StoragePart): StoragePart => ({
    ...a,
    bytes: a.bytes + b.bytes,
    files: a.files === null || b.files === null ? null : a.files + b.files,
  });
  return [...Map.groupBy(parts, (part) => `${part.class} ${part.path}`).values()].map((same) => same.reduce(add));
}

/** A database file is only listed if it does not share the fate of its folder. */
function listDatabases(facts: Facts): GroupedEntry[] {
  const { data } = facts.snapshot;
  return data
    .filter(({ kind }) => kind === 'database')
    .flatMap((item) => {
      const placement = placeItem(facts, item);
      const holder = data.find(({ id }) => id === item.file?.holder);
      if (holder !== undefined && placeItem(facts, holder).group === placement.group) return [];
      return { ...placement, name: `database ${item.name}`, bytes: null, files: null };
    });
}

export function groupStorage(coverage: Coverage): GroupedEntry[] {
  const { snapshot, targets, exclude } = coverage;
  const facts = { ...coverage, uncovered: findUncovered(snapshot, targets, Object.keys(exclude)) };
  const parts = mergeParts(snapshot.storage?.parts ?? []).toSorted((a, b) => b.bytes - a.bytes);
  const entries = parts.map((part) => ({
    ...placePart(facts, part),
    name: part.path,
    bytes: part.bytes,
    files: part.files,
  }));
  return [...entries, ...listDatabases(facts)];
}
