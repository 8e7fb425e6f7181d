/** Records the backups that a full rehearsal has restored in a sandbox, so that they count as tested. */
import { z } from 'zod';
import { readBlobText } from '../../../audit-log/journal/blob-text.ts';
import type { Journal, JournalReader } from '../../../audit-log/journal/journal.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { SANDBOX_RESTORED, type SandboxRestore } from '../../../checks/readiness/sandbox-restores.ts';
import { measureCoverage } from '../state/coverage.ts';
import type { RunState } from '../state/state.ts';
import { actionsOf } from '../../../../contract/step.ts';
import { isVeleroPath } from '../../../../contract/velero.ts';

const Passed = z.object({ findings: z.array(z.string().startsWith('pass:')) });

/** @param blobs Those of the run's own journal. */
export function recordSandboxRestore(journal: Journal, run: RunState, blobs: JournalReader['blobs']): void {
  if (run.mode !== 'rehearsal' || run.restoredCopies.size === 0) return;
  const { scope, is_remote, snapshot, comparison, is_content_verified, not_restored } = measureCoverage(run);
  if (not_restored !== undefined) return;
  const isConfirmed = is_content_verified || comparison?.uncompared.length === 0;
  const hasSandbox = is_remote === true || snapshot !== null;
  if (scope !== 'full' || !hasSandbox || !isConfirmed || comparison?.has_failed === true) return;
  const output = run.order.find(({ plan }) => plan.block.at?.verb === 'verify-data')?.output;
  const actions = run.order.flatMap(({ state, plan }) => (state === 'succeeded' ? actionsOf(plan.block) : []));
  const velero_claims = actions.map(({ stage }) => stage?.backup.only).filter(isVeleroPath);
  const data: SandboxRestore = {
    system: run.created.system,
    snapshot,
    copies: [...run.restoredCopies.values()].map(({ copy, source, sha256, made_at }) => ({
      copy,
      source,
      sha256,
      made_at,
    })),
    velero_claims,
    has_verified_keys: output != null && Passed.safeParse(parseJson(readBlobText(blobs, output.sha256) ?? '')).success,
  };
  journal.append({ type: SANDBOX_RESTORED, run: null, actor: 'engine', data });
}
