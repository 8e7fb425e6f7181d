/**
 * Every rebuild is compared with production and runs its system's client checks and scripts, also if its runbook was
 * written and signed without those steps.
 */
import { CUTOVER_STEP } from '../../../../contract/cutover.ts';
import { listClientChecks } from '../../../../contract/health-checks.ts';
import type { Step } from '../../../../contract/runbook.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { standbyOf } from '../../../../contract/standby.ts';

/** In the order in which they are inserted. */
export const IMPLIED_VERBS = ['compare', 'client-checks', 'provision', 'switch-dns', 'keep-standby'] as const;
export type ImpliedVerb = (typeof IMPLIED_VERBS)[number];

interface ImpliedStep {
  id: string;
  /** The step is listed next to this one, in the same stage. */
  neighbour: Step;
  isFirst?: true;
  needs: string[];
  /** The step that must wait for it. */
  next: Step | undefined;
}

interface Rule {
  isWanted(system: SystemFile): boolean;
  /** It comes after the last step with one of these verbs. */
  follows: readonly unknown[];
  isNext(block: Step['block']): boolean;
  /** Used if another step has the verb as its id. */
  otherId: string;
}

const RULES: Readonly<Record<'compare' | 'client-checks', Rule>> = {
  compare: {
    isWanted: () => true,
    follows: ['start', 'health-check'],
    isNext: (block) => block.at?.verb === 'hand-over' || block.restores_service === true,
    otherId: 'compare-with-baseline',
  },
  // The comparison explains a failure, and the hand-over lists what must change, so both come first.
  'client-checks': {
    isWanted: (system) => listClientChecks(system).length > 0,
    follows: ['compare', 'hand-over'],
    isNext: (block) => block.at?.verb === 'update-system-file' || block.restores_service === true,
    otherId: 'checks-from-a-client',
  },
};

function findScriptStep(
  verb: 'provision' | 'switch-dns',
  main: readonly Step[],
  { scripts }: SystemFile,
): ImpliedStep | null {
  const id = main.some((step) => step.id === verb) ? `${verb}-by-script` : verb;
  const [first] = main;
  if (verb === 'provision')
    return scripts?.provision && first ? { id, neighbour: first, isFirst: true, needs: [], next: first } : null;
  const cutover = main.find((step) => step.id === CUTOVER_STEP);
  if (scripts?.dns === undefined || cutover === undefined) return null;
  return { id, neighbour: cutover, needs: [cutover.id], next: main[main.indexOf(cutover) + 1] };
}

function findStandbyStep(main: readonly Step[], system: SystemFile): ImpliedStep | null {
  const last = main.at(-1);
  if (standbyOf(system) === null || last === undefined) return null;
  const needs = main.filter(({ id }) => !main.some((step) => step.needs.includes(id))).map(({ id }) => id);
  return { id: 'keep-standby', neighbour: last, needs, next: undefined };
}

/** Returns null if the runbook lists the step, does not need it, or does not start a system. */
export function findImpliedStep(
  verb: ImpliedVerb,
  steps: readonly Step[],
  system: SystemFile | undefined,
): ImpliedStep | null {
  if (system?.snapshot === undefined) return null;
  const main = steps.filter(({ block }) => block.teardown !== true);
  const verbs = main.map(({ block }) => block.at?.verb);
  if (verbs.includes(verb) || !verbs.includes('check-target')) return null;
  if (verb === 'provision' || verb === 'switch-dns') return findScriptStep(verb, main, system);
  if (verb === 'keep-standby') return findStandbyStep(main, system);
  const rule = RULES[verb];
  if (!rule.isWanted(system)) return null;
  const last = verbs.findLastIndex((one) => rule.follows.includes(one));
  if (last === -1) return null;
  const next = main.slice(last + 1).find(({ block }) => rule.isNext(block));
  const previous = next === undefined ? main.at(-1) : main[main.indexOf(next) - 1];
  if (previous === undefined) return null;
  const id = steps.some((step) => step.id === verb) ? rule.otherId : verb;
  return { id, neighbour: previous, needs: next?.needs ?? [previous.id], next };
}
