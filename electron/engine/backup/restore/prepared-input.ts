/** What the stock commands of a plan read. */
import type { StageFact } from '../../../contract/stage-order.ts';

export interface PreparedInput {
  facts: Partial<Record<StageFact, string>>;
  /** Whole sentences for the operator. */
  notes: string[];
}
