/** Finds the privileges that a backup or a rebuilt database lacks. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import type { DatabaseContent } from '../../databases/core/measured-content.ts';
import { type Cells, different } from '../rows.ts';
import type { DatabasePair } from './timeline.ts';

function privilegesOf(database: DatabaseContent | undefined, account: string): Set<string> | null {
  const entry = database?.privileges?.find((one) => one.account === account);
  if (entry === undefined) return null;
  return new Set(entry.tables.flatMap(({ name, allowed }) => allowed.map((action) => `${action} ${name}`)));
}

export function comparePrivileges({ wanted, found, timeline }: DatabasePair): ComparisonRow[] {
  return (wanted.privileges ?? []).flatMap(({ account, tables }) => {
    const restored = privilegesOf(found, account);
    // A missing account or table has a row of its own.
    if (restored === null) return [];
    const comparable = tables.filter(({ name }) => found.byName.has(name));
    // A privilege that production lacked before the backup may be newer than the backup.
    const earlier = privilegesOf(timeline.before, account);
    const isLost = (privilege: string): boolean => !restored.has(privilege) && (earlier?.has(privilege) ?? true);
    const denied = comparable.filter(({ name, allowed }) => allowed.some((action) => isLost(`${action} ${name}`)));
    if (denied.length === 0) return [];
    const names = denied.map(({ name }) => name).toSorted();
    const cells: Cells = {
      part: 'databases',
      item: `Privileges of ${account} in ${wanted.name}`,
      production: `On ${countOf(tables.length, 'table', 'tables')}`,
      found: `Missing on ${countOf(names.length, 'table', 'tables')}: ${names.join(', ')}`,
    };
    const identity = [wanted.item, 'privileges', account, ...names];
    return different(cells, { identity, effect: 'at-risk', data_item: wanted.item });
  });
}

/** A restore test applies no privileges, so only a dump without any grant is reported. */
export function compareGrants({ wanted, found, timeline }: DatabasePair): ComparisonRow[] {
  const granted = found.tables.filter(({ name }) =>
    [timeline.before, timeline.after].every((side) => side?.byName.get(name)?.has_grants === true),
  );
  if (granted.length === 0 || granted.some(({ has_grants }) => has_grants !== false)) return [];
  const cells: Cells = {
    part: 'databases',
    item: `Grants in ${wanted.name}`,
    production: `On ${countOf(granted.length, 'table', 'tables')}`,
    found: 'Missing: the dump was made without privileges',
  };
  return [different(cells, { identity: [wanted.item, 'grants'], effect: 'at-risk', data_item: wanted.item })];
}
