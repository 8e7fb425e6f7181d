/** Input for the standard commands in a plan. */
import type { StageFact } from '../../../contract/stage-request.ts';
import type { DataReceiver } from '../core/data-receiver.ts';
import type { Verdict } from '../core/outcome.ts';

export interface PreparedInput {
  facts: Partial<Record<StageFact, string>>;
  /** Notes for the operator, as full sentences. */
  notes: string[];
  /** Reads a streamed dump again, for a plan that loads it twice. Returns null on success. */
  resend?: (receiver: DataReceiver) => Promise<Verdict | null>;
}
