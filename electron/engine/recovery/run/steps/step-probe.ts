/** Finds the check that a step runs or the backup that it opens, and the secrets for that. */
import type { Probe } from '../../../../contract/check.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { probeOf } from '../../../checks/readiness/probe-of.ts';
import { leadingRestore } from '../../../rebuild/leading-restore.ts';
import { secretsOfProbe } from '../../../runbooks/format/probe-secrets.ts';
import { runbookOf } from '../state/plan.ts';
import { type RunState, type StepState, valuesInScope } from '../state/state.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

/** The result still has its templates. */
export function findStepProbe(runState: RunState, { plan: { block, scope } }: StepState): Probe | undefined {
  const { steps, checks } = runbookOf(runState.plan, scope);
  // The snapshot is selected for a restore point, which can only be listed with the backup's key.
  if (block.at?.verb === 'check-target') return leadingRestore(steps)?.backup;
  if (block.kind !== 'check') return stageRequestOf(block)?.backup;
  if (typeof block.check !== 'string') return block.check;
  const check = checks.find(({ id }) => id === block.check);
  return check && probeOf(check.block);
}

export function findProbeSecrets(runState: RunState, step: StepState): string[] {
  const probe = findStepProbe(runState, step);
  if (probe === undefined) return [];
  const { scope } = step.plan;
  const fill = (name: string): string =>
    name.includes('{{') ? fillForDisplay(name, { values: valuesInScope(runState, scope) }) : name;
  return secretsOfProbe(probe, runbookOf(runState.plan, scope).front, fill);
}
