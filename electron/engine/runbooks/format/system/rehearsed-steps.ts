/** Each step as a rehearsal carries it out: in a sandbox, in a temporary place, or not at all. */
import { Probe } from '../../../../contract/check.ts';
import type { Step } from '../../../../contract/runbook.ts';
import { capturesOf, type StepBlock } from '../../../../contract/step.ts';
import type { WrittenCheck, WrittenStep } from '../../../../contract/written-step.ts';
import { NoSandbox, type Scene } from './scene.ts';
import { spellOutCheck, spellOutStep } from './spell-out.ts';
import { asksWorks, NothingToAsk } from './works.ts';
import { askApplication } from './application-steps.ts';
import type { System } from './system.ts';
import { valuesFilledInto } from '../template.ts';

const OF_CHECK_ALONE = /^(?:id|title|severity|expires|remedy|suspects|needs_alive|covers|target)$/u;

interface Surroundings {
  scene: Scene;
  checks: readonly WrittenCheck[];
  before: readonly Step[];
  system: System | null;
}

/** Sets `rehearsed` where it differs from the block. @throws PlaceMistake */
export function rehearseStep(step: Step, written: WrittenStep, { scene, checks, before, system }: Surroundings): void {
  if (isLeftOut(step.block)) return;
  const block = inSandbox(step.block, written, { scene, checks, before, system });
  const missing = scene.system === null ? undefined : valueNeverTaken(block, before);
  const rehearsed = missing === undefined ? block : notProven(step.block, `A rehearsal of the step ${missing}.`);
  if (JSON.stringify(rehearsed) !== JSON.stringify(step.block)) step.rehearsed = rehearsed;
}

const isLeftOut = ({ modes }: StepBlock): boolean => modes?.rehearsal === 'simulate' || modes?.rehearsal === 'skip';

function inSandbox(live: StepBlock, written: WrittenStep, { scene, checks, before, system }: Surroundings): StepBlock {
  try {
    if (system !== null && asksWorks(written, scene.system) && system.definition.rehearsal?.works === undefined)
      return askApplication(written, { scene, system, before });
    const block = spellOutStep(written, scene);
    const check = block.kind === 'check' ? checks.find(({ id }) => id === block.check) : undefined;
    if (block.kind !== 'check' || check === undefined || !namesPlace(check)) return block;
    const fields = Object.entries(spellOutCheck(check, scene)).filter(([field]) => !OF_CHECK_ALONE.test(field));
    return { ...block, check: Probe.parse(Object.fromEntries(fields)) };
  } catch (thrown) {
    if (!(thrown instanceof NoSandbox)) throw thrown;
    if (thrown instanceof NothingToAsk) return notProven(live, thrown.message);
    // A person is still asked, but what would be looked at lies on the live place.
    if (['decide', 'approve', 'notify'].includes(live.kind) && live.verify === undefined) return live;
    return notProven(live, `A sandbox for the place ${thrown.message}, under rehearsal.places in the system file.`);
  }
}

export const namesPlace = (block: WrittenCheck | WrittenStep): boolean =>
  /"on":|\{\{place\./u.test(JSON.stringify(block));

function notProven(live: StepBlock, provenBy: string): StepBlock {
  const rehearsal = live.kind === 'decide' ? 'skip' : 'simulate';
  return { ...live, modes: { ...live.modes, rehearsal }, proven_by: live.proven_by ?? provenBy };
}

/** A step that is left out captures nothing, so a step that needs such a value is left out too. @returns the id of the first */
function valueNeverTaken(block: StepBlock, before: readonly Step[]): string | undefined {
  if (isLeftOut(block) || ['decide', 'approve', 'notify', 'manual'].includes(block.kind)) return undefined;
  const names = [...valuesFilledInto({ ...block, at: undefined }), ...(block.when?.match(/\w+/gu) ?? [])];
  return leftOutTaker(names, before);
}

/** A step that is left out anyway does not wait for a condition whose value no step of the rehearsal takes. */
export function withoutOpenCondition(step: Step, steps: readonly Step[]): Step {
  const isOpen = isLeftOut(step.block) && leftOutTaker(step.block.when?.match(/\w+/gu) ?? [], steps) !== undefined;
  return isOpen ? { ...step, block: { ...step.block, when: undefined } } : step;
}

function leftOutTaker(names: readonly string[], before: readonly Step[]): string | undefined {
  return names
    .map((name) => before.filter((step) => name in capturesOf(step.block)))
    .find((takers) => takers.length > 0 && takers.every((step) => isLeftOut(step.rehearsed ?? step.block)))?.[0]?.id;
}
