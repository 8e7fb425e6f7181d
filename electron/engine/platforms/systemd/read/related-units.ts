/** Decides which units form a system, and the role of each. No side effects. */
import type { Workload } from '../../../../contract/snapshot.ts';
import { engineOfUnit } from '../../../databases/registry.ts';
import { isPartOfOs } from './operating-system.ts';
import { kindOfUnit, stemOf, type Unit } from './units.ts';

const PROXY = /^(?:nginx|caddy|apache2|httpd|haproxy)\.service$/u;
const JOB =
  /(?:^|[-_])(?:backups?|beat|celery|consumer|cron|horizon|jobs?|mailer|queue|scheduler|sidekiq|workers?)(?:$|[-_\d])/u;

export const isDatabase = ({ name }: Pick<Unit, 'name'>): boolean => engineOfUnit(name)?.server.packaged !== undefined;
export const isProxy = ({ name }: Unit): boolean => PROXY.test(name);

/** Files in /run are generated at boot, and a unit without a file is built in. */
export function isOsUnit({ name, file, package: owner }: Unit): boolean {
  const isInstalled = owner !== null || /^$|^\/run\/|^\/proc\/|^\/etc\/(?:fstab|crypttab)$/u.test(file);
  return isInstalled
    ? owner === null || isPartOfOs(name) || isPartOfOs(owner) || kindOfUnit(name) === 'target'
    : /^snap\./u.test(name);
}

const isScheduler = ({ name }: Unit): boolean => ['timer', 'path'].includes(kindOfUnit(name));
export const isScheduled = (unit: Unit, all: readonly Unit[]): boolean =>
  all.some((other) => isScheduler(other) && other.triggers.includes(unit.name));

function belongsTo(unit: Unit, member: Unit, isSelected: boolean): boolean {
  const isWanted = member.wants.includes(unit.name) || member.triggers.includes(unit.name);
  if (isWanted || unit.triggers.includes(member.name) || unit.boundTo.includes(member.name)) return true;
  if (unit.package !== null) return unit.isActive && member.after.includes(unit.name);
  if (kindOfUnit(unit.name) === 'target') return unit.wants.includes(member.name);
  // Unrelated services share accounts such as www-data, and depend on the same server.
  const hasOwnAccount =
    member.user !== '' && !/^(?:www-data|nobody|apache|nginx|ubuntu|debian|admin|deploy|pi)$/u.test(member.user);
  const stem = stemOf(member.name);
  const isNamedAlike = [`${stem}-`, `${stem}_`, `${stem}@`].some((start) => unit.name.startsWith(start));
  return isSelected && (isNamedAlike || (hasOwnAccount && unit.user === member.user));
}

/**
 * Adds the units that the selected ones start, are started by, or share a name or account with. Database servers and
 * proxies are only included if they are selected, because their configuration decides whether they are used.
 */
export function withRelatedUnits(
  selected: readonly Unit[],
  all: readonly Unit[],
  excluded: readonly string[] = [],
): Unit[] {
  const isInUse = (unit: Unit, member: Unit): boolean =>
    unit.isActive ||
    unit.isEnabled ||
    isScheduled(unit, all) ||
    [...member.wants, ...member.triggers].includes(unit.name);
  const others = all.filter(
    (unit) => !isOsUnit(unit) && !isDatabase(unit) && !isProxy(unit) && !excluded.includes(unit.name),
  );
  const members = new Set(selected);
  for (const member of members)
    for (const unit of isDatabase(member) ? [] : others)
      if (belongsTo(unit, member, selected.includes(member)) && isInUse(unit, member)) members.add(unit);
  return [...members];
}

export function roleOf(unit: Unit, members: readonly Unit[], isSelected: boolean): Workload['role'] {
  if (isDatabase(unit)) return 'database';
  if (isProxy(unit)) return 'proxy';
  if (isScheduler(unit)) return 'job';
  return !isSelected && (isScheduled(unit, members) || JOB.test(stemOf(unit.name))) ? 'job' : 'application';
}
