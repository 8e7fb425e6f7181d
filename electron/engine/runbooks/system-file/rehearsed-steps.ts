/** Compiles the rehearsal variant of each step, which runs in a sandbox, runs on a temporary target, or is omitted. */
import { Probe } from '../../../contract/check.ts';
import type { Step } from '../../../contract/runbook.ts';
import { capturesOf, type StepBlock } from '../../../contract/step.ts';
import type { WrittenCheck, WrittenStep } from '../../../contract/written-step.ts';
import { NoSandbox, type ResolvedTargets } from './resolved-targets.ts';
import { compileCheck, compileStep } from './compile.ts';
import { isHealthCheckStep, NoHealthCheckTarget } from './health-check.ts';
import { compileApplicationCheck } from './application-steps.ts';
import type { System } from './system.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';

export const OF_CHECK_ALONE = /^(?:id|title|severity|expires|remedy|suspects|needs_alive|covers|target)$/u;

interface RehearsalContext {
  resolver: ResolvedTargets;
  checks: readonly WrittenCheck[];
  before: readonly Step[];
  system: System | null;
}

/**
 * Sets `rehearsed` if it differs from the live block.
 * @throws TargetError
 */
export function rehearseStep(step: Step, written: WrittenStep, context: RehearsalContext): void {
  const { resolver, before } = context;
  if (isLeftOut(step.block)) return;
  const block = inSandbox(step.block, written, context);
  const missing = resolver.system === null ? undefined : findOmittedDependency(block, before);
  const rehearsed = missing === undefined ? block : notVerified(step.block, `A rehearsal of step ${missing}.`);
  if (JSON.stringify(rehearsed) !== JSON.stringify(step.block)) step.rehearsed = rehearsed;
}

export const isLeftOut = ({ modes }: StepBlock): boolean =>
  modes?.rehearsal === 'simulate' || modes?.rehearsal === 'skip';

function inSandbox(
  live: StepBlock,
  written: WrittenStep,
  { resolver, checks, before, system }: RehearsalContext,
): StepBlock {
  try {
    const hasNothingToAsk = resolver.hosted === undefined && resolver.system?.rehearsal?.works === undefined;
    if (system !== null && isHealthCheckStep(written, resolver.system) && hasNothingToAsk)
      return compileApplicationCheck(written, { resolver, system, before });
    const block = compileStep(written, resolver);
    const check = block.kind === 'check' ? checks.find(({ id }) => id === block.check) : undefined;
    if (block.kind !== 'check' || check === undefined || !namesPlace(check)) return block;
    const fields = Object.entries(compileCheck(check, resolver)).filter(([field]) => !OF_CHECK_ALONE.test(field));
    return { ...block, check: Probe.parse(Object.fromEntries(fields)) };
  } catch (thrown) {
    if (!(thrown instanceof NoSandbox)) throw thrown;
    if (thrown instanceof NoHealthCheckTarget) return notVerified(live, thrown.message);
    // Interactive steps still run, unless they have assertions that would query the live target.
    if (['decide', 'approve', 'notify'].includes(live.kind) && live.verify === undefined) return live;
    return notVerified(live, thrown.requires);
  }
}

export const namesPlace = (block: WrittenCheck | WrittenStep): boolean =>
  /"on":|\{\{place\./u.test(JSON.stringify(block));

export function notVerified(live: StepBlock, verifiedBy: string): StepBlock {
  const rehearsal = live.kind === 'decide' ? 'skip' : 'simulate';
  return { ...live, modes: { ...live.modes, rehearsal }, proven_by: live.proven_by ?? verifiedBy };
}

/**
 * An omitted step captures nothing, so any step that uses its captures is omitted too.
 * @returns The id of the first omitted step that this block depends on.
 */
export function findOmittedDependency(block: StepBlock, before: readonly Step[]): string | undefined {
  if (isLeftOut(block) || ['decide', 'approve', 'notify', 'manual'].includes(block.kind)) return undefined;
  const names = [...valuesFilledInto({ ...block, at: undefined }), ...(block.when?.match(/\w+/gu) ?? [])];
  return findOmittedProducer(names, before);
}

/**
 * Removes the condition from an omitted step if it uses a value that is never captured in the rehearsal, so the step
 * does not wait for it.
 */
export function withoutOpenCondition(step: Step, steps: readonly Step[]): Step {
  const producer = findOmittedProducer(step.block.when?.match(/\w+/gu) ?? [], steps);
  // The conditions that a rebuild's check captures select the steps of a live run.
  if (steps.some(({ id, block }) => id === producer && block.at?.verb === 'check-target'))
    return { ...step, block: { ...step.block, when: 'false', modes: undefined } };
  const isOpen = isLeftOut(step.block) && producer !== undefined;
  return isOpen ? { ...step, block: { ...step.block, when: undefined } } : step;
}

function findOmittedProducer(names: readonly string[], before: readonly Step[]): string | undefined {
  const isOmitted = (step: Step): boolean => isLeftOut(step.rehearsed ?? step.block);
  const omitted = before.filter(isOmitted);
  for (const name of new Set(names)) {
    const produces = (step: Step): boolean => name in capturesOf(step.block);
    const producer = omitted.find(produces);
    if (producer !== undefined && before.filter(produces).every(isOmitted)) return producer.id;
  }
  return undefined;
}
