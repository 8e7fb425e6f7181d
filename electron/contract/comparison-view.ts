/** The order and the wording of a comparison, which the window, the terminal, the nightly result and reports share. */
import type { SystemRow } from './home.ts';
import {
  type ComparisonRow,
  type DifferentRow,
  isOpenDifference,
  type ProductionComparison,
  RESULT_LABELS,
  type SystemComparisons,
} from './production-comparison.ts';
import { capitalize, formatUtcDateTime, joinWithAnd, pluralize, systemName } from './wording.ts';
import type { Acceptance } from './findings.ts';

export const COMPARISON_TITLE = 'Comparison with production';

type Subject = ProductionComparison['subject'];
export type ListedDifference = DifferentRow & { subject: Subject };

export const SUBJECT_LABELS: Readonly<Record<Subject, string>> = {
  backup: 'Backup',
  rehearsal: 'Rebuild',
  live: 'Rebuild',
};

export function listComparisons(comparisons: SystemComparisons | undefined): ProductionComparison[] {
  return [comparisons?.rebuild, comparisons?.backup].filter((comparison) => comparison != null);
}

function rankOf({ difference }: DifferentRow): number {
  if (difference.accepted !== undefined) return 2;
  return difference.effect === 'not-ready' ? 0 : 1;
}

/** Lists each difference once, as the first comparison has it. The worst come first, and the accepted ones last. */
export function listDifferences(comparisons: readonly ProductionComparison[]): ListedDifference[] {
  const byId = new Map<string, ListedDifference>();
  for (const { subject, rows } of comparisons) {
    for (const { difference, ...row } of rows) {
      if (difference !== undefined && !byId.has(difference.id))
        byId.set(difference.id, { ...row, difference, subject });
    }
  }
  return [...byId.values()].toSorted((a, b) => rankOf(a) - rankOf(b));
}

export interface OtherRows {
  title: string;
  subject: Subject;
  rows: ComparisonRow[];
}

/** Returns one table for each comparison that has rows besides its differences. */
export function listOtherRows(comparisons: readonly ProductionComparison[]): OtherRows[] {
  const heading = listDifferences(comparisons).length === 0 ? 'All items' : 'Everything else';
  const tables = comparisons.map(({ subject, rows }) => ({
    title: subject === 'backup' && comparisons.length > 1 ? `${heading} in the latest backup` : heading,
    subject,
    rows: rows.filter(({ difference }) => difference === undefined),
  }));
  return tables.filter(({ rows }) => rows.length > 0);
}

export const labelSubjects = (rows: readonly { subject: Subject }[]): string[] =>
  [...new Set(rows.map(({ subject }) => SUBJECT_LABELS[subject]))].toSorted().toReversed();

function startClause(rows: readonly { subject: Subject }[], singular: string, plural: string): string {
  const subjects = labelSubjects(rows).map((label) => `the ${label.toLowerCase()}`);
  return `${joinWithAnd(subjects)} ${subjects.length === 1 ? singular : plural}`;
}

/** Returns a clause such as "the rebuild differs from production in 2 ways". It only says "matches" if everything was compared. */
export function summarizeComparisons(comparisons: readonly ProductionComparison[]): string {
  if (comparisons.length === 0) return 'nothing has been compared with production';
  const differences = listDifferences(comparisons);
  const open = differences.filter(isOpenDifference);
  if (open.length > 0)
    return `${startClause(open, 'differs', 'differ')} from production in ${pluralize(open.length, 'way', 'ways')}`;
  const uncompared = comparisons.filter(
    ({ measured_at, rows }) => measured_at === null || rows.every(({ result }) => result === 'not-compared'),
  );
  if (uncompared.length > 0) return `${startClause(uncompared, 'was', 'were')} not compared with production`;
  const gaps = comparisons.flatMap(({ rows }) => rows).filter(({ result }) => result === 'not-compared');
  const gapCount = new Set(gaps.map(({ item }) => item)).size;
  if (gapCount > 0) return `${pluralize(gapCount, 'item was', 'items were')} not compared with production`;
  const matches = `${startClause(comparisons, 'matches', 'match')} production`;
  if (differences.length === 0) return matches;
  return `${matches}, except for ${pluralize(differences.length, 'accepted difference', 'accepted differences')}`;
}

export const describeComparisons = (comparisons: readonly ProductionComparison[]): string =>
  `${capitalize(summarizeComparisons(comparisons))}.`;

const NAMED_ITEMS = 3;

/** Returns one sentence with the first open differences, or null if there are none. */
export function nameOpenDifferences(comparison: ProductionComparison | undefined): string | null {
  if (comparison === undefined) return null;
  const open = listDifferences([comparison]).filter(isOpenDifference);
  if (open.length === 0) return null;
  const names = open.slice(0, NAMED_ITEMS).map(({ item }) => item);
  if (open.length > NAMED_ITEMS) names.push(`${open.length - NAMED_ITEMS} more`);
  return `${capitalize(summarizeComparisons([comparison]))}: ${joinWithAnd(names)}.`;
}

interface TimeFormats {
  time(instant: string): string;
  /** Includes its preposition, if it needs one. */
  when(instant: string): string;
}

const IN_UTC: TimeFormats = { time: formatUtcDateTime, when: (instant) => `at ${formatUtcDateTime(instant)}` };

function describeMeasurement(
  { measured_at: at, lost_server: lost }: ProductionComparison,
  formats: TimeFormats,
): string {
  if (lost !== undefined) return 'Production was never measured, so a started copy of its backup stands in for it.';
  return at === null ? 'Production was not measured.' : `Production was measured at ${formats.time(at)}.`;
}

export function describeTimes(comparison: ProductionComparison, formats = IN_UTC): string {
  const { subject, at, backup_at: backupAt } = comparison;
  const measured = describeMeasurement(comparison, formats);
  const backup = backupAt === null ? 'backup' : `backup of ${formats.time(backupAt)}`;
  if (subject === 'backup') return `The ${backup} was tested ${formats.when(at)}. ${measured}`;
  const source = backupAt === null ? '' : `, from the ${backup}`;
  return `${subject === 'live' ? 'Rebuilt' : 'Rehearsed'} ${formats.when(at)}${describeCompany(comparison)}${source}. ${measured}`;
}

function describeCompany({
  rehearsed_with: present = [],
  rehearsed_without: absent = [],
}: ProductionComparison): string {
  const list = (word: string, systems: string[]): string[] =>
    systems.length === 0 ? [] : [` ${word} ${joinWithAnd(systems.map(systemName))}`];
  return [...list('with', present), ...list('without', absent)].join(' but');
}

export const describeAcceptance = ({ by, at, reason }: Acceptance): string =>
  `Accepted by ${by} on ${at.slice(0, 10)} at ${at.slice(11, 16)} UTC: ${reason}`;

export function describeRowResult({ result, reason, difference }: ComparisonRow): string {
  if (difference?.accepted !== undefined) return describeAcceptance(difference.accepted);
  return reason === undefined ? RESULT_LABELS[result] : `${RESULT_LABELS[result]}: ${reason}`;
}

export type RowStatus = 'not-ready' | 'at-risk' | 'accepted' | 'not-compared' | 'expected' | 'fine';

/** Selects the symbol and the colour of a row. */
export function statusOfRow({ result, difference }: ComparisonRow): RowStatus {
  if (difference !== undefined) return difference.accepted === undefined ? difference.effect : 'accepted';
  if (result === 'expected') return result;
  return result === 'matches' ? 'fine' : 'not-compared';
}

/** Says which comparison the system lacks, and how to get it. Returns null if its rebuild has one. */
export function describeMissingComparison(
  { source }: Pick<SystemRow, 'source'>,
  { backup, rebuild }: SystemComparisons,
): string | null {
  if (rebuild !== null) return null;
  if (source === null)
    return 'Production has not been read. To compare this system with it, add a snapshot of its server.';
  if (source === 'kubernetes')
    return 'A Kubernetes namespace is not measured. Its rehearsal is judged by the health check.';
  if (backup !== null)
    return 'Services and sites are only compared in a rebuild. To compare them, rehearse the recovery.';
  return 'To compare this system, refresh its snapshot from the running server. Then run its checks and rehearse the recovery.';
}
