/** The comparison of the latest backups with production, as a part of the result of the Backups check. */
import { z } from 'zod';
import { describeDifference, effectOf, isOpenDifference, ProductionComparison } from './production-comparison.ts';
import { WORST_FIRST } from './restore-test-tree.ts';
import { type CheckResult, ProbeResult, Evidence } from './readiness.ts';
import { pluralize } from './wording.ts';

const DIFFERENCES_SHOWN = 3;

export const ComparedEvidence = z.object({
  production_comparison: ProductionComparison,
  /** The result of everything else that the check examines. */
  without_differences: ProbeResult.pick({ outcome: true, summary: true }),
});

/** The facts of a test that identify its restore point. */
export const POINT_IDENTITY: readonly string[] = ['path', 'size', 'revision', 'snapshot', 'label'];

/** Recorded as `compared_backups`, so that a restore point keeps its differences after later backups were compared. */
export const ComparedBackup = z.object({
  system: z.string(),
  check: z.string(),
  /** The facts of its test that identify the restore point. */
  identity: Evidence,
  differences: z.array(z.string()),
});
export type ComparedBackup = z.infer<typeof ComparedBackup>;

/** Adds a comparison to a result. The differences that nobody has accepted can make its outcome worse. */
export function withComparison(result: ProbeResult, comparison: ProductionComparison): ProbeResult {
  const { outcome, summary } = result;
  const evidence = {
    ...result.evidence,
    production_comparison: z.json().parse(JSON.parse(JSON.stringify(comparison))),
    without_differences: { outcome, summary },
  };
  const effect = effectOf(comparison.rows);
  if (effect === null) return { outcome, summary, evidence };
  const own = effect === 'not-ready' ? 'fail' : 'warn';
  const text = `The latest backup differs from production. ${describeDifferences(comparison)}${adviseRefresh(comparison)}`;
  if (WORST_FIRST.indexOf(outcome) <= WORST_FIRST.indexOf(own))
    return { outcome, summary: `${summary} ${text}`, evidence };
  const advice = 'Correct the backup job and make a new backup, or accept the difference.';
  const others = outcome === 'pass' ? [] : [summary];
  return { outcome: own, summary: [text, advice, ...others].join(' '), evidence };
}

/** Only a refresh measures production, so data may have been deleted on purpose since then. */
export function adviseRefresh({ measured_at: measured, backup_at: made }: ProductionComparison): string {
  if (measured === null || made === null || Date.parse(measured) >= Date.parse(made)) return '';
  return ' Production was last measured before this backup. If it has changed, refresh the snapshot and run the checks again.';
}

/** Names the first differences that nobody has accepted. */
export function describeDifferences({ rows }: Pick<ProductionComparison, 'rows'>): string {
  const open = rows.filter(isOpenDifference);
  const sentences = open.slice(0, DIFFERENCES_SHOWN).map(describeDifference);
  const more = open.length - sentences.length;
  if (more > 0) sentences.push(`${pluralize(more, 'more item differs', 'more items differ')}.`);
  return sentences.join(' ');
}

/** Returns the latest comparison among the results of a system's checks, with today's acceptances. */
export function backupComparisonOf(checks: readonly Pick<CheckResult, 'evidence'>[]): ProductionComparison | null {
  const all = checks.flatMap(({ evidence }) => ComparedEvidence.safeParse(evidence).data?.production_comparison ?? []);
  return all.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)).at(-1) ?? null;
}
