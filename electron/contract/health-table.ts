/** One table of the health checks of one or more systems, as the window, the terminal and the reports show it. */
import {
  type HealthReport,
  type HealthResult,
  type HealthRow,
  type HealthSummary,
  describeUncovered,
  summariseHealth,
} from './health-results.ts';
import type { Mode } from './vocabulary.ts';
import { systemName } from './wording.ts';

export interface CheckedSystem {
  system: string;
  health_checks?: HealthReport | undefined;
}

export interface TableRow extends HealthRow {
  /** The systems that it is about. Empty if that is all of them. */
  owners: string[];
}

export interface HealthTable {
  /** Worst first. */
  rows: TableRow[];
  summary: HealthSummary;
  /** The oldest of the times at which the checks ran on production. */
  productionAt: string | undefined;
  uncovered: string[];
  /** False for a single direct check, whose step says everything. */
  isList: boolean;
}

export const HEALTH_TEXTS = {
  title: 'Health checks',
  check: 'Check',
  origin: 'From',
  production: 'Production',
  site: (mode: Mode | undefined) => (mode === 'rehearsal' ? 'Rehearsal' : 'New site'),
  uncovered: ({ rows }: HealthTable) =>
    rows.some(({ origin }) => origin === 'script')
      ? 'No check covers these, unless your script does'
      : 'No check covers these',
  morePassed: (count: number) => `${count} more passed`,
  retry: 'Run the checks again',
  override: 'Cut over anyway',
  consequence: 'A cutover with a failed check needs a reason, and ends as “Recovery not verified”.',
};

const RANKS: Readonly<Record<HealthResult, number>> = { failed: 0, unknown: 1, skipped: 3, passed: 4 };
const RANK_OF_PRODUCTION_FAILURE = 2;
/** The table is filled up to this length with checks that passed. */
const SHOWN_ROWS = 6;

const rankOf = ({ result, production }: HealthRow): number =>
  Math.min(RANKS[result], production === 'failed' ? RANK_OF_PRODUCTION_FAILURE : Infinity);

export const isOpenRow = ({ result }: HealthRow): boolean => result === 'failed' || result === 'unknown';

type OwnedRow = HealthRow & { system: string };

/** A script of a site runs once, but each of its systems records the results. */
function mergeRows(all: readonly OwnedRow[]): { row: HealthRow; systems: string[] }[] {
  const run = new Set(all.filter((row) => row.origin === 'script' && row.result !== 'skipped').map((row) => row.check));
  // It has left the script to a system that was recovered later.
  const isLeft = ({ origin, result, check, name }: HealthRow): boolean =>
    origin === 'script' && result === 'skipped' && name === check && run.has(check);
  const keyOf = ({ origin, system, check, name, result }: OwnedRow): string =>
    JSON.stringify([origin === 'script' || system, check, name, result]);
  const groups = Map.groupBy(
    all.filter((row) => !isLeft(row)),
    keyOf,
  );
  return [...groups.values()].flatMap((same) => {
    const bySystem = Map.groupBy(same, ({ system }) => system);
    const [longest = []] = [...bySystem.values()].toSorted((a, b) => b.length - a.length);
    return longest.map(({ system: _, ...row }) => ({ row, systems: [...bySystem.keys()] }));
  });
}

/** Returns null if no check has a result. */
export function toHealthTable(systems: readonly CheckedSystem[]): HealthTable | null {
  const reports = systems.flatMap(({ system, health_checks: report }) => (report ? { ...report, system } : []));
  const rows = mergeRows(reports.flatMap(({ system, rows: own }) => own.map((row) => ({ ...row, system }))))
    .map(({ row, systems: owners }) => ({ ...row, owners: owners.length === systems.length ? [] : owners }))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
  if (rows.length === 0) return null;
  const on = (system: string): string => (systems.length === 1 ? '' : ` on ${systemName(system)}`);
  return {
    rows,
    summary: summariseHealth(rows),
    productionAt: reports.flatMap(({ production_at: at }) => at ?? []).toSorted()[0],
    uncovered: reports.flatMap(({ system, uncovered = [] }) =>
      uncovered.map((service) => `${describeUncovered(service)}${on(system)}`),
    ),
    // Only the checks from a client know what is uncovered.
    isList: rows.length > 1 || reports.some(({ uncovered }) => uncovered !== undefined),
  };
}

/** Returns null unless there is more to show than a single direct check. */
export function toHealthList(systems: readonly CheckedSystem[]): HealthTable | null {
  const table = toHealthTable(systems);
  return table?.isList === true ? table : null;
}

/** Only checks that passed are left for `rest`. */
export function splitRows({ rows }: HealthTable): { shown: TableRow[]; rest: TableRow[] } {
  const length = Math.max(SHOWN_ROWS, rows.filter((row) => rankOf(row) < RANKS.passed).length);
  // "1 more passed" would take the same room as its row.
  const end = rows.length === length + 1 ? rows.length : length;
  return { shown: rows.slice(0, end), rest: rows.slice(end) };
}

export const nameOwnersOf = ({ owners }: TableRow): string => owners.map(systemName).join(', ');

export function nameRow(row: TableRow): string {
  return row.owners.length === 0 ? row.name : `${nameOwnersOf(row)}: ${row.name}`;
}

/** @param format Returns a time with its preposition, such as "on 2027-01-05". */
export function describeProduction({ rows, productionAt }: HealthTable, format: (at: string) => string): string {
  const tried = rows.filter(({ production = 'skipped' }) => production !== 'skipped');
  if (tried.length === 0 || productionAt === undefined) return 'None has run on production.';
  const passed = tried.filter(({ production }) => production === 'passed').length;
  const untried = rows.length - tried.length;
  const all = untried === 0 && passed > 1 ? `All ${passed}` : String(passed);
  const count = passed === tried.length ? all : `${passed} of ${tried.length}`;
  const rest = untried === 0 ? '' : `, and ${untried} did not run there`;
  return `${count} passed on production ${format(productionAt)}${rest}.`;
}

export const labelTested = ({ tested }: { tested?: { is_live: boolean } | undefined }): string =>
  tested?.is_live === true ? 'Last recovery' : 'Last rehearsal';
