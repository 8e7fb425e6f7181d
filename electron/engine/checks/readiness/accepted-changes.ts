/** Recomputes a recorded result after an operator accepts the changes found by its comparison. No side effects. */
import { z } from 'zod';
import { LevelRecord } from '../../../contract/backup-facts.ts';
import { BackupFault, ProbeResult } from '../../../contract/readiness.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';

export const CHANGES_ACCEPTED = 'proof.accepted';

const WithoutChanges = z.object({
  outcome: ProbeResult.shape.outcome,
  fault: BackupFault.optional(),
  rungs: z.array(LevelRecord),
});

/** Returns null if the event refers to a different comparison. */
export function afterAccepting(
  { evidence }: Pick<ProbeResult, 'evidence'>,
  { data, actor }: JournalEvent,
): ProbeResult | null {
  const {
    comparison,
    if_accepted: verdict,
    changes: _changes,
    changes_text: _text,
    fault: _fault,
    last_clean_at: _clean,
    ...rest
  } = evidence;
  const without = WithoutChanges.safeParse(verdict).data;
  if (without === undefined || comparison !== data['id']) return null;
  const { outcome, fault, rungs } = without;
  const more = outcome === 'pass' ? '' : ' The test also found other problems. Test the backup again to see them.';
  return {
    outcome,
    summary: `${actor} accepted the changes in this backup.${more}`,
    evidence: { ...rest, rungs, ...(fault === undefined ? {} : { fault }) },
  };
}
