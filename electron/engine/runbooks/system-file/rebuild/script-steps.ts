/** Compiles the steps that run the team's own provisioning and DNS scripts. */
import { CUTOVER_STEP } from '../../../../contract/cutover.ts';
import type { RebuildVerb, ScriptPurpose } from '../../../../contract/rebuild.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import type { StepAction, StepBlock } from '../../../../contract/step.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { purposeOfVerb } from '../../../../contract/team-scripts.ts';

const BY_HAND: Readonly<Record<ScriptPurpose, string>> = {
  provision: 'Create the new machines.',
  dns: 'Change the DNS records that the hand-over has listed.',
};

export function scriptActions({ scripts }: SystemFile, purpose: ScriptPurpose): StepAction[] {
  if (scripts?.[purpose] === undefined) return [];
  return [{ title: 'Run your script', by_hand: BY_HAND[purpose], team_script: purpose }];
}

/** A rehearsal only runs what the user has written for it. */
export function scriptModes(system: SystemFile | null, verb: RebuildVerb): Pick<StepBlock, 'modes' | 'proven_by'> {
  const purpose = purposeOfVerb(verb);
  if (purpose === undefined || system?.scripts?.[purpose]?.rehearsal !== undefined) return {};
  return {
    modes: { rehearsal: 'simulate' },
    proven_by: 'A rehearsal script, which "system set --rehearsal-script" adds.',
  };
}

/** With a DNS script, the cutover only gives the go-ahead, so the clock runs until the script has finished. */
export function moveEndOfRecovery(steps: readonly Step[]): void {
  if (!steps.some(({ block }) => block.at?.verb === 'switch-dns')) return;
  for (const { id, block } of steps) if (id === CUTOVER_STEP) delete block.restores_service;
}

export function withoutVerb(runbook: Runbook, verb: RebuildVerb): Runbook {
  const ids = runbook.steps.filter(({ block }) => block.at?.verb === verb).map(({ id }) => id);
  if (ids.length === 0) return runbook;
  const isKept = (id: string): boolean => !ids.includes(id);
  const steps = runbook.steps.filter(({ id }) => isKept(id));
  return {
    ...runbook,
    steps: steps.map((step) => ({ ...step, needs: step.needs.filter(isKept) })),
    phases: runbook.phases.map((phase) => ({ ...phase, steps: phase.steps.filter(isKept) })),
  };
}
