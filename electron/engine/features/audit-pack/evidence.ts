/** One row of the pack's index, and the rule that keeps a year of nightly tests small enough to send. */
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { RecordedTest, TestKind } from '../../../contract/annual-summary.ts';

/** The folders of the pack, in the order of the index. */
export const SECTIONS = ['restore-tests', 'recoveries', 'exercises', 'keys'] as const;
export type Section = (typeof SECTIONS)[number];

export const SECTION_OF_TEST: Readonly<Record<TestKind, Section>> = {
  restore: 'restore-tests',
  recovery: 'recoveries',
  exercise: 'exercises',
  key: 'keys',
};

export type EvidenceReport =
  | { kind: 'restore-test'; proof: RestoreTest }
  | { kind: 'backup-check'; test: RecordedTest; entry: number }
  | { kind: 'run'; id: string; revision?: number }
  | { kind: 'incident'; id: string }
  | { kind: 'verification'; id: string }
  | { kind: 'read-back' }
  | { kind: 'none'; reason: string };

export interface Evidence extends Pick<RecordedTest, 'at' | 'system' | 'title' | 'result' | 'detail' | 'not_counted'> {
  section: Section;
  report: EvidenceReport;
  /** The names of the people who signed the report. Omitted if people do not sign this kind of report. */
  signers?: string[];
  /** Equal for the repetitions of one routine test. Omitted for evidence that always gets its own report. */
  series?: string;
}

export type Grouping = 'none' | 'month' | 'year';
/** `earlier` is the number of tests that this one represents besides itself. */
export type SelectedEvidence = Evidence & { earlier: number };

const MAX_UNGROUPED = 200;
const MAX_MONTHLY = 1500;

/**
 * Keeps the latest test of each series, month and result, so a failure is never represented by a pass.
 * @param evidence Sorted oldest first.
 */
export function selectEvidence(evidence: readonly Evidence[]): { grouping: Grouping; selected: SelectedEvidence[] } {
  if (evidence.length <= MAX_UNGROUPED)
    return { grouping: 'none', selected: evidence.map((one) => ({ ...one, earlier: 0 })) };
  const monthly = keepLatest(evidence, 'YYYY-MM'.length);
  return monthly.length <= MAX_MONTHLY
    ? { grouping: monthly.length === evidence.length ? 'none' : 'month', selected: monthly }
    : { grouping: 'year', selected: keepLatest(evidence, 'YYYY'.length) };
}

function keepLatest(evidence: readonly Evidence[], dateLength: number): SelectedEvidence[] {
  const groups = Map.groupBy(evidence, (one) => {
    const { series, at, result, not_counted, report } = one;
    if (series === undefined) return one;
    return JSON.stringify([series, at.slice(0, dateLength), result, not_counted, report.kind]);
  });
  const sizes = new Map([...groups.values()].map((group) => [group.at(-1), group.length]));
  return evidence.flatMap((one) => {
    const size = sizes.get(one);
    return size === undefined ? [] : { ...one, earlier: size - 1 };
  });
}
