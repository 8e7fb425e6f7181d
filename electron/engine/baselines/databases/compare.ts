/** Compares two measurements of a system's databases. `docs/spec/baseline-databases.md` has the rules. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { compareAccounts, compareLocale, compareObjects, compareSettings } from './compare-definitions.ts';
import { compareGrants, comparePrivileges } from './compare-privileges.ts';
import { compareTables, describeDatabase, describeMissing } from './compare-tables.ts';
import type { DatabaseEntry, MeasuredDatabase, MeasuredDatabases } from './measured.ts';
import { indexed, timelineOf } from './timeline.ts';

export function compareDatabases(compared: Compared<MeasuredDatabases>, occasion: Occasion): ComparisonRow[] {
  const history = compared.history.flat().filter((entry) => entry.kind === 'database');
  return compared.expected.flatMap((wanted) => {
    const found = compared.found.find(({ item }) => item === wanted.item);
    if (wanted.kind === 'server') {
      // A backup has no settings, and the databases of a server that does not answer have rows of their own.
      if (found?.kind !== 'server') return [];
      return [...compareSettings(wanted, found, occasion), ...compareAccounts(wanted, found)];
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
  if (occasion.subject === 'backup') return [...compareTables(pair), ...compareGrants(pair)];
  const tables = restored.has_measured_backup === true ? [] : compareTables(pair);
  return [...tables, ...compareLocale({ ...pair, wanted: given }), ...compareObjects(pair), ...comparePrivileges(pair)];
}
