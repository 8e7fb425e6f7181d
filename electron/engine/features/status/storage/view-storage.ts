/** Builds the storage table of a whole server from its latest snapshot and its current system file. */
import { type Finding, isOpen } from '../../../../contract/findings.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { Deployment, WholeServer } from '../../../../contract/snapshot.ts';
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
import { judgeCoverage } from '../../../snapshots/checks/judge-coverage.ts';
import { listNames } from '../../../snapshots/links/describe-need.ts';
import { isSameHost } from '../../../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { JudgedSystem } from '../system-row.ts';
import { type Coverage, type GroupedEntry, groupStorage } from './group-storage.ts';
import { listServerNeeds } from './server-needs.ts';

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
