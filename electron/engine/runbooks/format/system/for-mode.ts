/** A runbook as one run carries it out. */
import type { Runbook } from '../../../../contract/runbook.ts';
import type { Mode } from '../../../../contract/vocabulary.ts';
import { withoutOpenCondition } from './rehearsed-steps.ts';
import { namesUsedIn } from './shared-values.ts';
import { withOpenValues } from './open-values.ts';

/**
 * In a rehearsal no command of a live place is left to run. Values that nothing uses are left out, so that no record lists them.
 * @param given names of the values that a person gave
 */
export function runbookForMode(read: Runbook, mode: Mode, given: readonly string[]): Runbook {
  const runbook = mode === 'live' ? withOpenValues(read) : read;
  const isRehearsal = mode === 'rehearsal';
  const chosen = runbook.steps.map(({ rehearsed, written: _, ...step }) =>
    isRehearsal && rehearsed !== undefined ? { ...step, block: { ...rehearsed, ...ofPart(step) } } : step,
  );
  const { system, front } = runbook;
  if (system === undefined) return { ...runbook, steps: chosen };
  const steps = isRehearsal ? chosen.map((step) => withoutOpenCondition(step, chosen)) : chosen;
  const used = namesUsedIn({ ...runbook, steps });
  const params = Object.entries(front.params ?? {}).flatMap(([name, param]) => {
    const declared = system.unasked[name];
    if (declared === undefined || given.includes(name)) return [[name, param] as const];
    return used.has(name) ? [[name, declared] as const] : [];
  });
  const text = JSON.stringify(steps);
  const scratch = Object.entries({ ...front.scratch, ...(isRehearsal ? system.rehearsal.scratch : {}) }).filter(
    ([name]) => `${text}${JSON.stringify(params)}`.includes(`scratch.${name}.`),
  );
  return {
    ...runbook,
    steps,
    front: { ...front, params: Object.fromEntries(params), scratch: Object.fromEntries(scratch) },
    system: { ...system, pins: isRehearsal ? system.rehearsal.pins : system.pins },
  };
}

/** What a part has changed in the live block holds in a rehearsal too. */
function ofPart({ block: { needs, when, restores_service } }: Runbook['steps'][number]) {
  return { needs, when, restores_service };
}
