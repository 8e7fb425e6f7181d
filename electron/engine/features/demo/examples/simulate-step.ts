/** Turns a step into one that only shows its commands. */
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import type { StepBlock } from '../../../../contract/step.ts';
import { compileStep } from '../../../runbooks/system-file/compile.ts';
import { ResolvedTargets } from '../../../runbooks/system-file/resolved-targets.ts';

/** A demo cannot be started in another mode. Its report counts these steps as part of a live recovery. */
const SIMULATED = { live: 'run', rehearsal: 'simulate' } as const;

/** Returns the fields that determine when a step happens. None of them runs anything. */
export function flowOf({ id, budget, when, teardown, restores_service }: StepBlock) {
  return { id, budget, when, teardown, restores_service };
}

/**
 * The result is built from an allowlist of fields. It has no assertion, undo, fallback, task or call, which an operator
 * could otherwise trigger on a simulated step.
 * @param verifiedBy What the step needs to run.
 */
export function simulateStep({ system, checks }: Runbook, step: Step, verifiedBy: string): StepBlock {
  // No cluster is pinned, so the commands must not refer to a pinned context.
  const unpinned = new ResolvedTargets(system?.definition ?? null, 'check');
  const block = step.written === undefined ? step.block : compileStep(step.written, unpinned);
  const common = {
    ...flowOf(step.block),
    when: undefined, // It may depend on what another simulated step would have captured.
    at: block.at && { name: block.at.name, title: block.at.title },
    point_of_no_return: block.point_of_no_return,
    modes: SIMULATED,
    proven_by: verifiedBy,
  };
  const showing = (run: string[] | undefined): StepBlock =>
    run === undefined ? { ...common, kind: 'manual', confirm: step.title } : { ...common, kind: 'run', run };
  switch (block.kind) {
    case 'run': {
      const actions = block.actions?.map(({ title, run, pipe, wait_until, env, health_check }) => ({
        title,
        health_check,
        pipe,
        env,
        run: pipe === undefined ? (run ?? wait_until?.run) : undefined,
      }));
      return {
        ...common,
        kind: 'run',
        run: block.run,
        pipe: block.pipe,
        for_each: block.for_each,
        env: block.env,
        actions,
      };
    }
    case 'secret':
      return showing(block.run);
    case 'wait':
      return showing(block.wait_until?.run);
    case 'check': {
      const probe = typeof block.check === 'string' ? checks.find(({ id }) => id === block.check)?.block : block.check;
      if (probe?.kind === 'http') return showing(['curl', '--fail', probe.url]);
      return showing(probe?.kind === 'command' ? probe.run : undefined);
    }
    case 'call':
      return showing(['blackstart', 'recover', block.runbook]);
    case 'manual':
      return { ...common, kind: 'manual', confirm: block.confirm, checklist: block.checklist };
    case 'notify':
      return {
        ...common,
        kind: 'notify',
        audience: block.audience,
        template: block.template,
        template_file: block.template_file,
      };
    case 'approve':
      return { ...common, kind: 'approve', by: block.by, quorum: block.quorum, not_self: block.not_self };
    case 'decide':
      return showing(undefined);
  }
}
