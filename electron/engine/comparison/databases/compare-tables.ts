/** Compares the tables of one database. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { capitalize, countOf, formatDuration, formatUtcDateTime, HOUR_MS, iso } from '../../../contract/wording.ts';
import { exactly, type MeasuredTable } from '../../backups/core/measured-content.ts';
import { engineOf } from '../../databases/registry.ts';
import { listSome } from '../files/labels.ts';
import type { Occasion } from '../occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import { findOldContent, type OldContent } from './judge-dates.ts';
import { findRenamed, judgeAbsence, judgeUnrestored, latestRestoredOrder } from './judge-missing.ts';
import {
  excuseDrained,
  hasOtherTexts,
  isUnexplained,
  judgeAgainstBackup,
  judgeAgainstProduction,
  WITHOUT_LOG,
} from './judge-rows.ts';
import type { MeasuredDatabase } from './measured.ts';
import type { DatabasePair } from './timeline.ts';
import { LOST, MAY_BE_DELETED, MAY_BE_NEWER, rowOf, type LossVerdict } from './loss-verdict.ts';

const NOT_COUNTED: LossVerdict = {
  is: 'undecided',
  reason: 'It was locked, was not readable or took too long to count. Try again when the server is less busy.',
};
const OTHER_ROWS: LossVerdict = { is: 'lost', note: "none of the sampled rows is production's" };

function describeRows(tables: readonly MeasuredTable[], unit: string): string {
  if (tables.length > 0 && tables.every(({ rows }) => rows === null)) return 'not counted';
  const total = tables.reduce((sum, { rows }) => sum + (rows?.estimate ?? 0), 0);
  if (tables.every(({ rows }) => rows !== null && rows.min === rows.max)) return countOf(total, unit, `${unit}s`);
  return `about ${countOf(Number(total.toPrecision(2)), unit, `${unit}s`)}`;
}

export function describeDatabase({ engine, tables }: MeasuredDatabase): string {
  const { group, item } = engineOf(engine).measuring.units;
  return `${countOf(tables.length, group, `${group}s`)}, ${describeRows(tables, item)}`;
}

export const describeMissing = ({ subject }: Occasion): string =>
  subject === 'backup' ? 'Missing: not in the backup' : 'Missing';

function judgePresent(table: MeasuredTable, restored: MeasuredTable, pair: DatabasePair): LossVerdict | null {
  const { found, timeline, occasion } = pair;
  if (table.rows === null || restored.rows === null) return NOT_COUNTED;
  if (occasion.subject === 'backup' && hasOtherTexts(table, restored, timeline)) return OTHER_ROWS;
  const verdict =
    occasion.reference === 'backup'
      ? judgeAgainstBackup(table, restored)
      : judgeAgainstProduction(table, restored, timeline);
  if (verdict === null || verdict.is === 'explained') return verdict;
  const isEmpty = found.tables.every(({ rows }) => rows?.max === 0);
  const excuse = occasion.subject === 'backup' ? null : excuseDrained(table, restored, timeline, !isEmpty);
  if (excuse !== null) return excuse;
  const hasExpiringRows = engineOf(found.engine).measuring.hasImplicitTables === true && found.tables.length > 0;
  // A database without any rows does not get the benefit of the doubt.
  return isEmpty && !hasExpiringRows && table.rows.min > 0 ? LOST : verdict;
}

function missingTableJudge({ wanted, found, timeline, occasion }: DatabasePair): (table: MeasuredTable) => LossVerdict {
  const renamed = findRenamed(wanted, found);
  const restoredOrder = latestRestoredOrder(wanted, found);
  const sharesTable = wanted.tables.some(({ name }) => found.byName.has(name));
  const isOtherDatabase = !sharesTable && renamed.size < wanted.tables.length;
  return (missing) => {
    const mayBeRenamed = renamed.has(missing);
    if (occasion.reference === 'backup') return judgeUnrestored(missing.name, mayBeRenamed, timeline);
    const earlier = timeline.before?.byName.get(missing.name);
    const verdict = judgeAbsence({ missing, earlier, mayBeRenamed, restoredOrder }, timeline);
    return isOtherDatabase && verdict.is === 'undecided' ? LOST : verdict;
  };
}

export function cellsOf({ wanted, found }: DatabasePair): Cells {
  return {
    part: 'databases',
    item: `Database ${wanted.name}`,
    production: describeDatabase(wanted),
    found: describeDatabase(found),
  };
}

const listNames = (tables: readonly MeasuredTable[]): string => listSome(tables.map(({ name }) => name));

function reportOldContent({ at, tables, isStale }: OldContent, pair: DatabasePair): ComparisonRow {
  const { item, engine } = pair.wanted;
  const cells = cellsOf(pair);
  const age = formatDuration(Math.round((pair.timeline.cutoff - at) / HOUR_MS) * 3600);
  const lacking = `the ${engineOf(engine).measuring.units.item}s of ${listNames(tables)} since ${formatUtcDateTime(iso(at))}`;
  const text = `its content is ${age} older than the backup, and lacks ${lacking}`;
  const difference = { identity: [item, 'old-content'], effect: 'not-ready', data_item: item } as const;
  const row = isStale ? different({ ...cells, found: `${cells.found}; ${text}` }, difference) : expected(cells, text);
  return { ...row, content_at: iso(at) };
}

function describeDoubt({ timeline, occasion }: DatabasePair): string {
  if (occasion.reference === 'backup') return 'The application may have deleted it after the restore.';
  return (timeline.after === undefined ? MAY_BE_DELETED : MAY_BE_NEWER).reason;
}

/** @param similar The tables that have no row of their own. */
function summarize(pair: DatabasePair, similar: readonly MeasuredTable[]): ComparisonRow {
  const { wanted, found, occasion } = pair;
  const cells = cellsOf(pair);
  const doubted = similar.filter((table) => isUnexplained(table, found.byName.get(table.name) ?? table, pair));
  if (doubted.length > 0)
    return notCompared(cells, `It lacks some data of ${listNames(doubted)}. ${describeDoubt(pair)}`);
  const agrees = ({ name, rows }: MeasuredTable): boolean => {
    const other = found.byName.get(name)?.rows;
    if (rows === null || other == null) return false;
    return other.min <= (rows.max ?? Infinity) && rows.min <= (other.max ?? Infinity);
  };
  const isSame = wanted.tables.length === found.tables.length && wanted.tables.every(agrees);
  if (isSame) return matching(cells);
  return expected(cells, `changes since the ${occasion.reference === 'backup' ? 'restore' : 'backup'}`);
}

export function compareTables(pair: DatabasePair): ComparisonRow[] {
  const { wanted, found, occasion } = pair;
  const { units, hasImplicitTables } = engineOf(wanted.engine).measuring;
  const judgeMissing = missingTableJudge(pair);
  const old = occasion.reference === 'backup' ? null : findOldContent(pair);
  const similar: MeasuredTable[] = [];
  const rows = wanted.tables.flatMap((table) => {
    const implicit =
      hasImplicitTables === true
        ? { name: table.name, rows: exactly(0), deleted: { rows: found.deleted ?? 0 } }
        : undefined;
    const restored = found.byName.get(table.name) ?? implicit;
    const verdict = restored === undefined ? judgeMissing(table) : judgePresent(table, restored, pair);
    const isReported = old?.isStale === true && old.tables.includes(table) && verdict !== WITHOUT_LOG;
    if (verdict === null) similar.push(table);
    if (verdict === null || isReported) return [];
    const cells: Cells = {
      part: 'databases',
      item: `${capitalize(units.group)} ${table.name} in ${wanted.name}`,
      production: describeRows([table], units.item),
      found: restored === undefined ? describeMissing(occasion) : describeRows([restored], units.item),
    };
    const identity = [wanted.item, 'table', table.name, verdict === OTHER_ROWS ? 'other-rows' : faultOf(restored)];
    return rowOf(cells, verdict, { identity, effect: 'not-ready', data_item: wanted.item });
  });
  if (old !== null) return [reportOldContent(old, pair), ...rows];
  return rows.every(({ result }) => result === 'expected') ? [summarize(pair, similar), ...rows] : rows;
}

function faultOf(restored: MeasuredTable | undefined): string {
  if (restored === undefined) return 'missing';
  return restored.rows?.max === 0 ? 'empty' : 'fewer-rows';
}
