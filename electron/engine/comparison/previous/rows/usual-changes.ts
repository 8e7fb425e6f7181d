/** Derives what is usual for a table from the changes between its earlier backups. Pure. */
import type { RowChanges } from './match-rows.ts';

const DAY_MS = 86_400_000;
/** Accepted changes become usual only when they have occurred this often, as with a weekly import. */
const RECURRING = 3;

/** The changes of one table between two consecutive trusted backups. */
export interface Step {
  changes: RowChanges;
  spanMs: number;
  isAccepted: boolean;
}

export interface TableHistory {
  /** Oldest first, up to the reference backup. */
  steps: Step[];
  /** The time over which normal changes have accumulated since the reference backup. */
  spanMs: number;
  /** The changes since the previous backup, if that is later than the reference backup. */
  sincePrevious: RowChanges | null;
  /** The changes between the reference backup and that previous backup. */
  untilPrevious: RowChanges | null;
}

/** Returns the affected fraction of the old rows, or undefined if it was not measured. */
export type ShareOf = (changes: RowChanges) => number | undefined;

export interface Usual {
  /** Number of steps without accepted changes. */
  steps: number;
  median: number;
  /** The largest fraction that the history explains. */
  expected: number;
}

export function findUsual({ steps, spanMs }: TableHistory, shareOf: ShareOf): Usual {
  const measured = steps.flatMap((step) => {
    const share = shareOf(step.changes);
    const scale = Math.max(1, spanMs / Math.max(DAY_MS, step.spanMs));
    return share === undefined ? [] : [{ share, scaled: Math.min(1, share * scale), isAccepted: step.isAccepted }];
  });
  const ordinary = measured.filter(({ isAccepted }) => !isAccepted);
  const highest = (some: typeof measured, place: number): number =>
    some.map(({ scaled }) => scaled).toSorted((a, b) => b - a)[place - 1] ?? 0;
  return {
    steps: ordinary.length,
    median: ordinary.map(({ share }) => share).toSorted((a, b) => a - b)[Math.floor(ordinary.length / 2)] ?? 0,
    // One outlier is ignored. It may never have been compared, if the backups were tested out of order.
    expected: Math.max(highest(ordinary, ordinary.length > 2 ? 2 : 1), highest(measured, RECURRING)),
  };
}
