/** Compares two measurements of a system's databases. `docs/dev/spec/baseline-databases.md` has the rules. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { countOf } from '../../../contract/wording.ts';
import type { DatabaseContent } from '../../backups/core/measured-content.ts';
import { compareAccounts, compareLocale, compareObjects, compareSettings } from './compare-definitions.ts';
import { compareTables, describeDatabase, describeMissing } from './compare-tables.ts';
import type { DatabaseEntry, MeasuredDatabase, MeasuredDatabases } from './measured.ts';
import { indexed, timelineOf, type DatabasePair } from './timeline.ts';
import { withOmittedLog } from './omitted-log.ts';

export function compareDatabases(compared: Compared<MeasuredDatabases>, occasion: Occasion): ComparisonRow[] {
  const history = compared.history.flat().filter((entry) => entry.kind === 'database');
  return compared.expected.flatMap((wanted) => {
    const found = compared.found.find(({ item }) => item === wanted.item);
    if (wanted.kind === 'server') {
      // A backup has no settings, and the databases of a server that does not answer have rows of their own.
      if (found?.kind !== 'server') return [];
      return [...compareSettings(wanted, found, occasion), ...compareAccounts(wanted, found, occasion)];
    }
    if (wanted.kind === 'unmeasured') return notCompared(cellsOf(wanted, describe(found)), wanted.reason);
    if (found?.kind === 'unmeasured') return notCompared(cellsOf(wanted, describe(found)), found.reason);
    if (found?.kind !== 'database') return reportMissing(wanted, occasion);
    const neighbours = history.filter(({ item }) => item === wanted.item);
    return compareDatabase(wanted, found, neighbours, occasion);
  });
}

const describe = (entry: DatabaseEntry | undefined): string =>
  entry?.kind === 'database' ? describeDatabase(entry) : 'Not measured';

function cellsOf(wanted: DatabaseEntry, found: string): Cells {
  return { part: 'databases', item: `Database ${wanted.name}`, production: describe(wanted), found };
}

function reportMissing(wanted: MeasuredDatabase, occasion: Occasion): ComparisonRow[] {
  const isEmpty = wanted.tables.length === 0;
  if (occasion.subject === 'backup' && (isEmpty || wanted.is_in_files === true)) return [];
  const cells = cellsOf(wanted, describeMissing(occasion));
  const effect = isEmpty ? 'at-risk' : 'not-ready';
  return [different(cells, { identity: [wanted.item, 'missing'], effect, data_item: wanted.item })];
}

function compareDatabase(
  reference: MeasuredDatabase,
  restored: MeasuredDatabase,
  history: readonly MeasuredDatabase[],
  occasion: Occasion,
): ComparisonRow[] {
  const found = indexed(restored);
  const given = indexed(reference);
  if (occasion.reference === 'backup')
    return compareTables({ wanted: given, found, timeline: timelineOf(history, reference), occasion });
  // Without the date of the backup, it is unknown which of the other baselines precede it.
  const neighbours = restored.period === undefined ? [] : history.filter(({ at }) => at !== reference.at);
  const timeline = timelineOf([reference, ...neighbours], restored);
  const pair = { wanted: timeline.after ?? timeline.before ?? given, found, timeline, occasion };
  if (occasion.subject === 'backup') return [...withOmittedLog(compareTables(pair), pair), ...compareGrants(pair)];
  const tables = restored.has_measured_backup === true ? [] : compareTables(pair);
  return [...tables, ...compareLocale({ ...pair, wanted: given }), ...compareObjects(pair), ...comparePrivileges(pair)];
}

// Finds the privileges that a backup or a rebuilt database lacks. No side effects.

function privilegesOf(database: DatabaseContent | undefined, account: string): Set<string> | null {
  const entry = database?.privileges?.find((one) => one.account === account);
  if (entry === undefined) return null;
  return new Set(entry.tables.flatMap(({ name, allowed }) => allowed.map((action) => `${action} ${name}`)));
}

function comparePrivileges({ wanted, found, timeline }: DatabasePair): ComparisonRow[] {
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
function compareGrants({ wanted, found, timeline }: DatabasePair): ComparisonRow[] {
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
