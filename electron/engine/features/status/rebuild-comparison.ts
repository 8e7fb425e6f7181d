/** Selects the comparison of a rebuild on which a system's verdict rests. It never loads a baseline. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import {
  type ComparisonSummary,
  isOpenDifference,
  ProductionComparison,
} from '../../../contract/production-comparison.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type Acceptances, readAcceptances, withAcceptances } from '../../findings/acceptances.ts';
import type { Attempt } from './rehearsals.ts';

export interface ComparisonReader {
  acceptances: Acceptances;
  /** Applies today's acceptances. Returns null if there is no comparison, or the audit log has lost it. */
  load(summary: ComparisonSummary | undefined): ProductionComparison | null;
}

export function createComparisonReader(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  system: string,
): ComparisonReader {
  const acceptances = readAcceptances(journal, system);
  return {
    acceptances,
    load(summary) {
      if (summary === undefined) return null;
      return attempt(() => {
        const text = Buffer.from(journal.blobs.read(summary.blob.sha256)).toString();
        return withAcceptances(ProductionComparison.parse(JSON.parse(text)), acceptances);
      });
    },
  };
}

/**
 * Returns the latest compared attempt of the newest snapshot. An earlier one stays in force while it has a difference in
 * a part that the later ones could not compare.
 * @param attempts Latest first.
 */
export function selectCompared(attempts: readonly Attempt[], reader: ComparisonReader): Attempt | undefined {
  const oldestFirst = attempts
    .filter(({ coverage }) => coverage.comparison !== undefined)
    .toReversed()
    .toSorted((a, b) => compareCodeUnits(a.coverage.snapshot ?? '', b.coverage.snapshot ?? ''));
  let selected: Attempt | undefined;
  for (const later of oldestFirst) if (selected === undefined || !wouldHide(later, selected, reader)) selected = later;
  return selected;
}

function wouldHide(later: Attempt, earlier: Attempt, reader: ComparisonReader): boolean {
  if (earlier.result !== 'different' || later.coverage.comparison?.has_failed === true) return false;
  const { comparison } = earlier.coverage;
  const lost = later.coverage.comparison?.uncompared.filter((part) => comparison?.uncompared.includes(part) !== true);
  if (lost === undefined || lost.length === 0) return false;
  return reader.load(comparison)?.rows.some((row) => isOpenDifference(row) && lost.includes(row.part)) === true;
}
