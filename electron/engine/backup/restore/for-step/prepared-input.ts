/** What the stock commands of a `restore` step read. */
import type { StageFact } from '../../../../contract/stage-order.ts';

export interface PreparedInput {
  facts: Partial<Record<StageFact, string>>;
  /** Whole sentences for the operator. */
  notes: string[];
}

export const DATA_FILE = 'data';
