/** The result of comparing a backup or a rebuilt system with production. Every screen, report and command shows these rows. */
import { z } from 'zod';
import { Acceptance, Finding } from './findings.ts';
import { Sha256 } from './scalars.ts';

export const COMPARISON_LIMITS = { rows: 300, text: 500, logLines: 20 } as const;

const Text = z.string().max(COMPARISON_LIMITS.text);
const Time = z.iso.datetime();

export const ComparisonResult = z.enum(['matches', 'expected', 'different', 'not-compared']);
export type ComparisonResult = z.infer<typeof ComparisonResult>;

export const RESULT_LABELS: Readonly<Record<ComparisonResult, string>> = {
  matches: 'Matches',
  expected: 'Expected',
  different: 'Different',
  'not-compared': 'Not compared',
};

export const Difference = z.object({
  /**
   * Identifies the item and what is wrong with it. It is the same in both comparisons, and does not change with daily
   * growth. An acceptance holds for as long as the id stays the same.
   */
  id: z.string().regex(/^[0-9a-f]{12}$/u),
  /** Missing data and a failed service or site are `not-ready`. */
  effect: z.enum(['not-ready', 'at-risk']),
  /** The id of the data item, if another backup of it could remove the difference. */
  data_item: z.string().max(4096).optional(),
  /** The last lines of the service's log, with secrets masked. */
  log: z.array(Text).max(COMPARISON_LIMITS.logLines).optional(),
  /** It is a fact about a backup that several systems use, so one decision holds for all. */
  is_shared: Finding.shape.is_shared,
  accepted: Acceptance.optional(),
});
export type Difference = z.infer<typeof Difference>;

export const ComparisonRow = z.object({
  part: z.enum(['sites', 'services', 'databases', 'files']),
  /** For example "Folder uploads/originals". */
  item: Text,
  /** For example "8 files, 2.1 GB". */
  production: Text,
  /** What the backup or the rebuilt system has, such as "Missing: not in the backup". */
  found: Text,
  result: ComparisonResult,
  /** Why it is expected, such as "14 are newer", or why it was not compared and how to change that. */
  reason: Text.optional(),
  /** Set exactly if the result is `different`. */
  difference: Difference.optional(),
  /** Makes a row that is not a difference a finding. */
  raises: Finding.pick({ code: true, level: true }).optional(),
  /** Set if the dates in a database show that it is older than its backup. Data loss counts from this time. */
  content_at: Time.optional(),
  /** What a service tried to reach when it failed in a rehearsal: a host name, or "the internet". */
  needs: Text.optional(),
});
export type ComparisonRow = z.infer<typeof ComparisonRow>;

export const ProductionComparison = z.object({
  subject: z.enum(['backup', 'rehearsal', 'live']),
  at: Time,
  /** When production was measured. Null without a baseline. */
  measured_at: Time.nullable(),
  /** The name of the server, if a copy from its backup was measured in place of production. */
  lost_server: Text.optional(),
  /** When the oldest of the compared backups was made. Null if the system has no data. */
  backup_at: Time.nullable(),
  /** The dependencies that were running in a rehearsal, and those that it could not rebuild. */
  rehearsed_with: z.array(Text).optional(),
  rehearsed_without: z.array(Text).optional(),
  /** Differences come first, the worst at the top. */
  rows: z.array(ComparisonRow).max(COMPARISON_LIMITS.rows),
});
export type ProductionComparison = z.infer<typeof ProductionComparison>;

/** What a run records about its comparison. The verdict follows from this alone, so lists of runs never load the rows. */
export const ComparisonSummary = z.object({
  /** The `ProductionComparison` as JSON, in the audit log. */
  blob: z.object({ sha256: Sha256, size: z.int() }),
  has_baseline: z.boolean(),
  /** The parts in which a service or a data item was not compared. A match only counts if there are none. */
  uncompared: z.array(ComparisonRow.shape.part),
  /** The ids of all differences by their effect, including the accepted ones. */
  not_ready: z.array(Difference.shape.id),
  at_risk: z.array(Difference.shape.id),
  /** A difference with the effect `not-ready` had not been accepted. */
  has_failed: z.boolean(),
  /** One of those differences is in the files or the databases, so the data loss is greater than the backup's age. */
  lacks_data: z.boolean().exactOptional(),
  /** A service needs the internet, so it never started in this rehearsal. */
  has_unstarted: z.boolean().exactOptional(),
});
export type ComparisonSummary = z.infer<typeof ComparisonSummary>;

/** The latest comparisons of a system, with today's acceptances. */
export const SystemComparisons = z.object({
  backup: ProductionComparison.nullable(),
  rebuild: ProductionComparison.nullable(),
});
export type SystemComparisons = z.infer<typeof SystemComparisons>;

export type DifferentRow = ComparisonRow & { difference: Difference };

export const isOpenDifference = (row: ComparisonRow): row is DifferentRow =>
  row.difference !== undefined && row.difference.accepted === undefined;

/** A rebuild can match without these sites and services, so whatever reports the match must name them. */
export const listUntried = (rows: readonly ComparisonRow[]): string[] =>
  rows.flatMap(({ part, result, item, needs }) =>
    needs !== undefined || (part === 'sites' && result === 'not-compared' && /^https?:/u.test(item)) ? item : [],
  );

/** Returns the worst effect of the differences that nobody has accepted. */
export function effectOf(rows: readonly ComparisonRow[]): Difference['effect'] | null {
  const open = rows.filter(isOpenDifference);
  if (open.length === 0) return null;
  return open.some(({ difference }) => difference.effect === 'not-ready') ? 'not-ready' : 'at-risk';
}

/** Returns a sentence such as "Folder originals: Missing (production: 8 files, 2.1 GB)." */
export const describeDifference = ({ item, production, found }: ComparisonRow): string =>
  `${item}: ${found} (production: ${production}).`;
