/** Says what a colleague can recover from the kit that was last packed here. It does not need the drive. */
import { factsOf } from '../../../contract/backup-facts.ts';
import { isBackupAvailable, type KitStatus } from '../../../contract/kit.ts';
import type { KitSystem, KitView } from '../../../contract/kit-view.ts';
import { isUnusableShare } from '../../../contract/key-register.ts';
import { iso } from '../../../contract/wording.ts';
import { readKitStatus, readPackedSources } from '../../data-folder/open/kit-status.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { keyView } from '../../keys/register/view-register.ts';
import {
  type KitPacked,
  type PackedSources,
  readLastPacked,
  readPackDefaults,
  readVerification,
} from '../../runbooks/kit/kit-events.ts';
import { listPlannedRunbooks } from '../recovery-plan/plan-content.ts';
import { bySafety, listSystemBackups, type SystemBackup } from './backups/system-backups.ts';

type Packed = Omit<KitSystem, 'offer'>;

export function viewPackedKit(folder: DataFolder): KitView {
  const { journal, options } = folder;
  const runbooks = listPlannedRunbooks(folder);
  const status = readKitStatus(folder, options.clock.now());
  const last = readLastPacked(journal);
  const sources = last === null ? undefined : readPackedSources(folder, last);
  const defaults = readPackDefaults(journal);
  const backups = listSystemBackups(folder, runbooks, defaults.folder);
  const names = [...new Set(runbooks.map(({ front }) => front.system))];
  const packed = names.map((system) => describeSystem(system, sources, status));
  const dependenciesOf = (name: string): string[] =>
    runbooks.flatMap(({ front, system }) => (front.system === name ? (system?.definition.depends_on ?? []) : []));
  const systems = withDependencies(packed, dependenciesOf).map((one) => {
    const own = backups.filter(({ system, site }) => system === one.system && site.kind !== 'kit');
    return { ...one, offer: offerBackups(folder, own, defaults.withBackups.includes(one.system)) };
  });
  const verified = last && readVerification(journal, last);
  return {
    at: iso(options.clock.now()),
    status,
    obstacle: verified?.problem == null ? last && findObstacle(folder, last, sources) : 'corrupt',
    key: last?.key ?? null,
    systems: systems.sort((a, b) => Number(a.obstacle === null) - Number(b.obstacle === null)),
    gaps: sources?.gaps ?? [],
    verified,
    defaults: { to: defaults.folder ?? '', kept_at: defaults.keptAt ?? '' },
  };
}

function findObstacle(folder: DataFolder, last: KitPacked, sources: PackedSources | undefined): KitView['obstacle'] {
  if (last.lacks_key_shares || (last.key !== null && !hasQuorum(folder, last.key))) return 'key-shares';
  const ofSystems = sources?.gaps.flatMap(({ system, missing }) => (system === null ? [] : missing)) ?? [];
  return sources?.missing.every((one) => ofSystems.includes(one)) === true ? null : 'incomplete';
}

function hasQuorum({ escrow: { host } }: DataFolder, id: string): boolean {
  const register = host.registerState();
  const key = register.keys.get(id);
  const version = key && keyView(register, key, host.clock.now()).versions.find(({ state }) => state === 'current');
  if (version === undefined) return false;
  return version.shares.filter(({ state }) => !isUnusableShare(state)).length >= version.quorum.threshold;
}

function describeSystem(system: string, sources: PackedSources | undefined, { packed }: KitStatus): Packed {
  const { backups } = sources?.systems.find((one) => one.system === system) ?? {};
  if (backups === undefined) return { system, state: 'absent', backups: null, obstacle: 'absent' };
  if (sources?.gaps.some((gap) => gap.system === system && gap.missing !== undefined) === true)
    return { system, state: 'incomplete', backups, obstacle: 'incomplete' };
  // A changed credential is not attributed to a system.
  const isOutdated = packed?.changes.some(({ kind, systems }) => kind === 'credentials' || systems?.includes(system));
  const obstacle = backups === null ? 'unrecorded' : backups.every(isBackupAvailable) ? null : 'backups';
  return { system, state: isOutdated === true ? 'outdated' : 'current', backups, obstacle };
}

function withDependencies(all: readonly Packed[], dependenciesOf: (system: string) => string[]): Packed[] {
  const lost = new Set(all.filter(({ obstacle }) => obstacle !== null).map(({ system }) => system));
  // The loop also visits the systems that it adds.
  for (const needed of lost)
    for (const { system } of all) if (dependenciesOf(system).includes(needed)) lost.add(system);
  return all.map((one) => ({ ...one, obstacle: one.obstacle ?? (lost.has(one.system) ? 'dependency' : null) }));
}

function offerBackups(folder: DataFolder, backups: readonly SystemBackup[], wasSelected: boolean): KitSystem['offer'] {
  const sites = backups.map(({ site }) => site).sort(bySafety);
  const site = sites.at(-1);
  if (site === undefined) return null;
  const bytes = backups.reduce((sum, backup) => sum + testedSize(folder, backup), 0);
  const is_selected = wasSelected || sites.some(({ kind }) => kind === 'laptop');
  return { site, bytes: Number.isNaN(bytes) ? null : bytes, is_selected };
}

/** Returns NaN if it is unknown. The test of a repository or a chain only has the size of one restore point. */
function testedSize({ readiness }: DataFolder, { runbook, check }: SystemBackup): number {
  const result = readiness.view(runbook).checks.find(({ id }) => id === check);
  const { size, dated_by, depends_on } = factsOf(result?.evidence ?? {});
  return size == null || dated_by === undefined || depends_on !== undefined ? Number.NaN : size;
}
