/** Decides which of production's packages a target gets. No side effects. */
import { isOwnPackage } from '../name-patterns.ts';
import { indexPackages, type Package, withDependencies } from './database.ts';
import { compareVersions } from './versions.ts';

export interface PackagePlan {
  /** Production's packages that are added, or replace another version. */
  copied: Package[];
  /** The target's packages that conflict with production's, and those that need them. */
  removed: Package[];
  /** Production's packages that conflict with one that the target cannot do without. */
  skipped: Package[];
  /** The packages whose dependencies cannot be satisfied offline. */
  broken: Package[];
}

/** Keyed by the id. */
type Selection = Map<string, Package>;

const LOGIN_PACKAGES = ['apt', 'openssh-server', 'sudo', 'systemd', 'systemd-sysv'];

const byId = (packages: readonly Package[]): Selection => new Map(packages.map((one) => [one.id, one]));

function listUnsatisfied(selection: Selection): Package[] {
  const all = [...selection.values()];
  const find = indexPackages(all);
  return all.filter(({ depends }) => depends.some((alternatives) => alternatives.flatMap(find).length === 0));
}

function listConflicts(selection: Selection): Package[][] {
  const all = [...selection.values()];
  const find = indexPackages(all);
  return all.flatMap((one) => {
    const others = one.conflicts.flatMap(find).filter(({ name }) => name !== one.name);
    return others.map((other) => [one, other]);
  });
}

const listBroken = (selection: Selection): Package[] => [
  ...new Set([...listUnsatisfied(selection), ...listConflicts(selection).flat()]),
];

/**
 * The newer version wins, unless a package that only one side has requires the older one, as libc6-dev does of libc6.
 * apt refuses to upgrade a system with such a mismatch.
 */
function selectVersions(production: readonly Package[], target: Selection): Selection {
  let selection = new Map(target);
  const older: Package[] = [];
  for (const wanted of production) {
    const present = target.get(wanted.id);
    const order = present === undefined ? 1 : compareVersions(wanted.version, present.version);
    if (order > 0) selection.set(wanted.id, wanted);
    if (present !== undefined && order !== 0) older.push(order > 0 ? present : wanted);
  }
  let faults = listBroken(selection).length;
  for (const siblings of Map.groupBy(older, ({ source }) => source).values()) {
    if (faults === 0) break;
    const tried = new Map([...selection, ...byId(siblings)]);
    const left = listBroken(tried).length;
    if (left >= faults) continue;
    selection = tried;
    faults = left;
  }
  return selection;
}

/** Both lists have only installed packages. */
export function planPackages(production: readonly Package[], target: readonly Package[]): PackagePlan {
  const wanted = byId(production.filter(({ name }) => !isOwnPackage(name)));
  const present = byId(target);
  const selection = selectVersions([...wanted.values()], present);
  const roots = target.filter(
    ({ name, isEssential }) => isEssential || isOwnPackage(name) || LOGIN_PACKAGES.includes(name),
  );
  const vital = withDependencies(roots, target);
  const unsatisfied = listUnsatisfied(selection);
  const isRemovable = (one: Package): boolean => {
    if (wanted.has(one.id) || roots.includes(one)) return false;
    const without = new Map(selection);
    without.delete(one.id);
    return !listUnsatisfied(without).some(
      (other) => vital.has(present.get(other.id) ?? other) && !unsatisfied.includes(other),
    );
  };
  for (const pair of listConflicts(selection)) {
    if (!pair.every(({ id }) => selection.has(id))) continue;
    const loser = pair.find(isRemovable) ?? pair.find(({ id }) => !present.has(id));
    if (loser !== undefined) selection.delete(loser.id);
  }
  const findOrphan = (): Package | undefined =>
    listUnsatisfied(selection).find((one) => !unsatisfied.includes(one) && isRemovable(one));
  for (let orphan = findOrphan(); orphan !== undefined; orphan = findOrphan()) selection.delete(orphan.id);
  return {
    copied: [...wanted.values()].filter((one) => selection.get(one.id) === one),
    removed: target.filter(({ id }) => !selection.has(id)),
    skipped: [...wanted.values()].filter(({ id }) => !selection.has(id)),
    broken: listBroken(selection),
  };
}
