/** Builds the storage table of a whole server from its latest snapshot and its current system file. */
import { type Finding, isOpen } from '../../../../contract/findings.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { Deployment, WholeServer, DataItem } from '../../../../contract/snapshot.ts';
import { isRebuild } from '../../../../contract/step.ts';
import {
  type StorageEntry,
  StorageGroup,
  type StorageRow,
  type StorageView,
} from '../../../../contract/storage-view.ts';
import { formatBytes, joinWithAnd, pluralize, systemName } from '../../../../contract/wording.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { restoresOf } from '../../../runbooks/system-file/snapshot-checks.ts';
import { judgeCoverage, findUncovered, isExcluded } from '../../../snapshots/checks/judge-coverage.ts';
import { listNames } from '../../../snapshots/links/describe-need.ts';
import { isSameHost } from '../../../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { JudgedSystem } from '../system-row.ts';
import { listServerNeeds } from './server-needs.ts';
import type { RestoredTarget } from '../../../../contract/check.ts';
import type { StoragePart } from '../../../../contract/server-storage.ts';
import { storageOf, isOn } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { isRestored } from '../../../runbooks/system-file/rebuild/restored-items.ts';

const LABELS: Readonly<Record<StorageGroup, string>> = {
  'no-backup': 'In no backup',
  excluded: 'Excluded',
  unverified: 'Data, backup not verified',
  'backed-up': 'Data, in the backup',
  'other-systems': 'Other systems',
  software: 'Software, on this laptop',
  settings: 'Settings, on this laptop',
  'not-needed': 'Not needed',
};
const MAX_NAMED = 3;

const sumOf = (entries: readonly StorageEntry[]): number => entries.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);

export function describeLoss(entries: readonly GroupedEntry[], { gaps }: Pick<Deployment, 'gaps'>): string {
  const total = `${formatBytes(sumOf(entries))} on this server`;
  const lost = entries.filter(({ group }) => group === 'no-backup');
  const databases = lost.filter(({ kind }) => kind === 'database').length;
  const counted = pluralize(databases, 'database', 'databases');
  if (lost.length > databases)
    return `A recovery would lose ${databases === 0 ? '' : `${counted} and `}${formatBytes(sumOf(lost))} of the ${total}.`;
  if (databases > 0) return `A recovery would lose ${counted} on this server.`;
  if (gaps.some(({ prerequisite, severity }) => prerequisite === 'backups' && severity === 'unknown'))
    return `Blackstart found ${total}, but could not read everything.`;
  const exception = entries.some(({ group }) => group === 'excluded') ? ' or an exclusion' : '';
  return `All data outside containers has a backup${exception} assigned.`;
}

function describeSettings({ accounts, firewalls, jobs }: WholeServer): string {
  const parts = ['/etc', pluralize(accounts.length, 'account', 'accounts')];
  if (firewalls.length > 0) parts.push('the firewall');
  if (jobs.length > 0) parts.push(pluralize(jobs.length, 'job', 'jobs'));
  return `${joinWithAnd([...parts, 'small state'])}; encrypted`;
}

function nameEntries(group: StorageGroup, entries: readonly StorageEntry[]): string {
  const items = entries.filter(({ id }) => id !== undefined);
  const names = items.map(({ name, note }) => (group === 'excluded' && note !== '' ? `${name} (${note})` : name));
  return listNames(names, MAX_NAMED);
}

function toRows(all: readonly GroupedEntry[], server: WholeServer, neighbours: readonly string[]): StorageRow[] {
  const packages = server.packages.map(({ name, version }) => ({ name, note: version, bytes: null, files: null }));
  const details: Partial<Record<StorageGroup, string>> = {
    'other-systems': listNames(neighbours) || 'Container storage, which no system restores',
    software: pluralize(packages.length, 'package', 'packages'),
    settings: describeSettings(server),
    'not-needed': 'Logs, caches, swap, kernel and boot files',
  };
  return StorageGroup.options.flatMap((group) => {
    const entries = all.filter((entry) => entry.group === group).map(({ group: _, ...entry }) => entry);
    if (entries.length === 0) return [];
    const detail = details[group] ?? nameEntries(group, entries);
    return {
      group,
      label: LABELS[group],
      detail,
      bytes: sumOf(entries),
      entries: group === 'software' ? packages : entries,
    };
  });
}

function listNeighbours(catalog: SnapshotCatalog, { host }: Deployment): string[] {
  const snapshots = catalog.systems().flatMap((system) => catalog.latest(system) ?? []);
  return snapshots
    .filter((one) => modelOf(one).hasContainers && isSameHost(one.host, host))
    .map(({ system }) => systemName(system));
}

/** @param shown The keys for `snapshot.exclude` of everything in the tables. */
function findRepeated(
  findings: readonly Finding[],
  { snapshot, targets, exclude }: Coverage,
  shown: readonly string[],
): Finding[] {
  const gaps = snapshot.gaps.filter(
    ({ exclusion = '' }) => shown.includes(exclusion) && !Object.hasOwn(exclude, exclusion),
  );
  const texts = [judgeCoverage(snapshot, targets, Object.keys(exclude)), ...gaps].map(({ text }) => text);
  return findings.filter(({ code, level, subject, text }) => {
    if (level === 'note') return code === 'outside-address' || (code === 'excluded' && shown.includes(subject));
    return level === 'not-ready' && texts.includes(text);
  });
}

function withVerification(entries: GroupedEntry[], system: JudgedSystem, repeated: readonly Finding[]): GroupedEntry[] {
  const isDoubt = (finding: Finding): boolean =>
    finding.prerequisite === 'backups' && isOpen(finding) && !repeated.includes(finding);
  const isTested =
    system.inputs.backupProblem === null && ['ok', 'failed'].includes(system.prerequisites.backups.state);
  if (isTested && !system.findings.some(isDoubt)) return entries;
  return entries.map((entry) => (entry.group === 'backed-up' ? { ...entry, group: 'unverified' } : entry));
}

/** Returns undefined unless the system has the snapshot of a whole server. */
export function viewStorage(
  dataDir: string,
  runbooks: readonly Runbook[],
  system: JudgedSystem,
): StorageView | undefined {
  const rebuild = runbooks.find(isRebuild);
  if (system.source !== 'server' || rebuild?.system === undefined) return undefined;
  const { definition } = rebuild.system;
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot = catalog.latest(system.system);
  if (snapshot?.runtime.kind !== 'server') return undefined;
  const targets = restoresOf(rebuild.steps, definition).map(({ into }) => into);
  const coverage = { snapshot, targets, exclude: definition.snapshot?.exclude ?? {} };
  const entries = groupStorage(coverage);
  const needs = listServerNeeds(snapshot, snapshot.runtime, definition, system);
  const shown = [...entries, ...needs.flatMap(({ exclusion }) => exclusion ?? [])].flatMap(({ id }) => id ?? []);
  const repeated = findRepeated(system.findings, coverage, shown);
  return {
    headline: describeLoss(entries, snapshot),
    rows: toRows(withVerification(entries, system, repeated), snapshot.runtime, listNeighbours(catalog, snapshot)),
    needs,
    findings: repeated.map(({ id }) => id),
  };
}

interface Coverage {
  snapshot: Deployment;
  targets: readonly RestoredTarget[];
  exclude: Readonly<Record<string, string>>;
}

type GroupedEntry = StorageEntry & { group: StorageGroup };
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

/** Sorts the parts of a server's disks by where they come back from. Each byte is counted once. */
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
