/** Input for the standard commands in a plan. */
import type { StageFact } from '../../../contract/stage-request.ts';

export interface PreparedInput {
  facts: Partial<Record<StageFact, string>>;
  /** Notes for the operator, as full sentences. */
  notes: string[];
  /** The warnings that apply to the restored data. */
  caveats?: string[];
  /** Says which data the backup was found to lack. */
  loss?: string | undefined;
}
