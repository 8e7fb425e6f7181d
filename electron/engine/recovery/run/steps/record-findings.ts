/** Journals the findings of a live run that neither its selected restore points nor its comparison have. */
import type { Finding } from '../../../../contract/findings.ts';
import type { RebuildVerb } from '../../../../contract/rebuild.ts';
import type { PreparedInput } from '../../../restore/staging/prepared-input.ts';
import { findingsOfCaveats } from '../../point-selection/point-findings.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';

/** The operator may skip any of these, so the first one that runs records the findings. */
const AROUND_CUTOVER: ReadonlySet<unknown> = new Set<RebuildVerb>(['compare', 'hand-over', 'update-system-file']);

function record(context: RunContext, of_step: string | null, findings: readonly Finding[]): Promise<void> {
  return context.record(() => {
    const blob = context.journal.blobs.put(Buffer.from(JSON.stringify(findings)));
    return [{ type: 'run.findings', data: { of_step, findings: blob } }];
  });
}

export async function recordKnownFindings(context: RunContext, { plan }: StepState): Promise<void> {
  const { runState } = context;
  if (runState.mode !== 'live' || runState.findings.has(null) || !AROUND_CUTOVER.has(plan.block.at?.verb)) return;
  const known = await context.rebuildRecords(runbookOf(runState.plan, plan.scope).front.id)?.listKnownFindings();
  await record(context, null, known ?? []);
}

/** A restore test examines more than a restore does, so its warnings stand for those of the restore. */
export async function recordCaveats(
  context: RunContext,
  { plan }: StepState,
  read: PreparedInput,
  losses: readonly Finding[],
): Promise<void> {
  const { mode, created, chosenCopies, findings } = context.runState;
  const { copy = '' } = read.facts;
  const isTested = [...chosenCopies.values()].some(({ name, proven_at }) => name === copy && proven_at !== null);
  const caveats = isTested ? [] : (read.caveats ?? []).map((text) => context.redactor().text(text));
  const found = [...losses, ...findingsOfCaveats(created.system, copy, caveats)];
  if (mode === 'live' && (found.length > 0 || findings.has(plan.path))) await record(context, plan.path, found);
}
