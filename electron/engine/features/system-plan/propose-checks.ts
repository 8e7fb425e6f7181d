/**
 * Proposes checks from the results of one restore test. Thresholds allow for normal variation, because a check that
 * fails on a quiet weekend gets ignored.
 */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import { describeCheck, type ProposedCheck } from '../../../contract/proposed-check.ts';
import { unitsOf, type RestoreTest, type CountedTable, ownTables } from '../../../contract/restore-test.ts';
import { HOUR_MS } from '../../../contract/wording.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { isTransientTable } from '../../backups/names/transient-data.ts';
import { withoutDates } from '../../backups/names/series.ts';
import { isWritable } from '../../base/files/writable-text.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';

const MAX_COUNTED = 3;
const MAX_NOT_EMPTY = 4;
const MAX_UNTICKED = 3;
/** Excludes tables that are routinely emptied, or that have rows even in an otherwise empty database. */
const MIGRATIONS = /(?<![a-z])migrations?$/iu;

export function proposeRowCount({ backup }: RestoreTest, { name, rows }: CountedTable, limit: number): ProposedCheck {
  const unit = unitsOf(backup).item;
  return { id: `rows:${name}`, kind: 'rows', table: name, unit, limit, found: rows, ticked: true };
}

/** Skips a check if its table, column or folder name cannot be written to a system file. */
export function proposeChecks(proof: RestoreTest): ProposedCheck[] {
  return listCandidates(proof).filter((check) =>
    toAssertions(proof, [check]).every(({ title = '', query }) => isWritable(title) && isWritable(query)),
  );
}

function listCandidates(proof: RestoreTest): ProposedCheck[] {
  const { engine } = proof.backup;
  const tables = ownTables(proof).toSorted((a, b) => b.rows - a.rows);
  if (engine === null || tables.length === 0) return [];
  const filled = tables.filter(({ rows }) => rows > 0);
  const telling = filled.filter(({ name }) => !isTransientTable(name) && !MIGRATIONS.test(name));
  const main = telling.length > 0 ? telling : filled;
  const count = tables.length;
  const all: ProposedCheck = {
    id: 'tables',
    kind: 'tables',
    table: null,
    unit: 'table',
    limit: count,
    found: count,
    ticked: true,
  };
  return [
    ...main.slice(0, MAX_COUNTED).map((table) => proposeRowCount(proof, table, lowerLimit(table.rows))),
    // Files in a healthy backup can go unchanged for months.
    ...proposeEntryAge(main, Date.parse(proof.copy.made_at)).map((check) =>
      unitsOf(proof.backup).item === 'file' ? { ...check, ticked: false } : check,
    ),
    ...(FORMATS[engine].content.dialect === undefined ? [] : [all]),
    ...main.slice(MAX_COUNTED, MAX_COUNTED + MAX_NOT_EMPTY).map((table) => proposeRowCount(proof, table, 1)),
    proposeBackupAge(proof),
    ...tables
      .filter((table) => !main.includes(table))
      .slice(0, MAX_UNTICKED)
      .map((table) => ({ ...proposeRowCount(proof, table, 1), ticked: false })),
  ];
}

/** Subtracts 10% and rounds down to two significant digits, so 1,342 becomes 1,200. */
function lowerLimit(rows: number): number {
  const less = Math.max(1, Math.floor(rows * 0.9));
  return less - (less % 10 ** Math.max(0, String(less).length - 2));
}

function proposeEntryAge(tables: readonly CountedTable[], madeMs: number): ProposedCheck[] {
  return tables
    .flatMap(({ name, newest }): ProposedCheck[] => {
      if (newest === null) return [];
      const found = Math.max(0, (madeMs - Date.parse(newest.at)) / HOUR_MS);
      const days = [1, 3, 7, 30].find((one) => one * 24 >= found * 4) ?? Math.ceil(found / 12);
      return [
        {
          id: `entry-age:${name}`,
          kind: 'entry-age',
          table: name,
          unit: 'hour',
          limit: days * 24,
          found,
          // Rows that were written at once do not show how often new ones come.
          ticked: found <= 7 * 24 && newest.is_burst !== true,
        },
      ];
    })
    .toSorted((a, b) => Number(b.ticked) - Number(a.ticked) || a.limit - b.limit || a.found - b.found)
    .slice(0, 1);
}

/**
 * Assumes a nightly or weekly job. An older backup is not a good reference, so the check is then offered but not
 * preselected.
 */
function proposeBackupAge({ backup, copy, ended_at }: RestoreTest): ProposedCheck {
  const found = Math.max(0, (Date.parse(ended_at) - Date.parse(copy.made_at)) / HOUR_MS);
  // With a WAL archive, base backups are usually weekly.
  const limit = (found <= 36 && !hasWalArchive(backup.engine, backup.source.wal) ? 2 : 8) * 24;
  return { id: 'copy-age', kind: 'copy-age', table: null, unit: 'hour', limit, found, ticked: found < limit };
}

export function formatHours(hours: number): string {
  return hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`;
}

/** Queries always come from the restore test, never from the caller. The backup age check has no query. */
export function toAssertions({ backup, tables }: RestoreTest, checks: readonly ProposedCheck[]): QueryAssertion[] {
  return checks.flatMap((check) => {
    if (check.kind === 'copy-age') return [];
    const table = ownTables({ tables }).find(({ name }) => name === check.table);
    const dialect = backup.engine === null ? undefined : FORMATS[backup.engine].content.dialect;
    const query = { rows: table?.query, 'entry-age': table?.newest?.query, tables: dialect?.tableCount }[check.kind];
    const title = describeCheck(check);
    if (query === undefined)
      throw new EngineError('usage', `Check "${title}" does not apply to this backup.`, {
        hint: 'Specify a table from the restore test results.',
      });
    return [
      {
        title,
        // Future backups may store these files in a folder with a different date.
        query: unitsOf(backup).item === 'file' ? withoutDates(query) : query,
        ...(check.kind === 'entry-age' ? { max_age: formatHours(check.limit) } : { number: { min: check.limit } }),
      },
    ];
  });
}
