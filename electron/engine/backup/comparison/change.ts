/** One change between two copies, and how large a loss must be to be one. */
import type { ComparedCount, CopyChange } from '../../../contract/comparison.ts';

export interface FoundChange extends Omit<CopyChange, 'path'> {
  count?: Omit<ComparedCount, 'is_warning'>;
}

/** Of fewer, the loss of a quarter is an ordinary day. */
const FEWEST_LOST = 10;

export const hasLostMuch = (before: number, now: number): boolean => before - now >= Math.max(FEWEST_LOST, before / 4);

export const formatCount = (count: number): string => count.toLocaleString('en-US');
