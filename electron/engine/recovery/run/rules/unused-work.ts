/** Names the work folders in which a target may keep restored data, because a step never took its part. */
import { stageRequestOf } from '../../../../contract/step.ts';
import type { RunState, StepState } from '../state/state.ts';

/** A restore step captures the path of the work folder under this name, and so does the step that starts it early. */
export const WORK_FOLDER = 'work_folder';
/** The step that has removed a work folder after an abort captures its path under this name. */
export const DISCARDED_FOLDER = 'discarded_folder';

interface UnusedWork {
  folder: string;
  /** The restore step that leads to its host. */
  step: StepState;
}

export function listUnusedWork({ order }: RunState): UnusedWork[] {
  const abandoned = new Set(order.filter(hasLeftItsPart).map(kindOf));
  const discarded = new Set(order.flatMap(({ captures }) => listCaptures(captures, DISCARDED_FOLDER)));
  const restores = order.filter(({ plan }) => stageRequestOf(plan.block) !== undefined);
  const used = new Set(restores.flatMap(listOwnFolders));
  const unused = new Map<string, StepState>();
  for (const step of restores) {
    const own = abandoned.has(kindOf(step)) ? listOwnFolders(step) : [];
    const early = listEarlyFolders(order, step).filter((folder) => !used.has(folder));
    for (const folder of [...own, ...early]) if (!discarded.has(folder)) unused.getOrInsert(folder, step);
  }
  return [...unused].map(([folder, step]) => ({ folder, step }));
}

export function describeUnusedWork(runState: RunState): string[] {
  if (runState.finished === null) return [];
  return listUnusedWork(runState).map(
    ({ folder }) => `The target may still have restored data in ${folder}, which no step has used. Delete that folder.`,
  );
}

const listCaptures = (captures: StepState['captures'], word: string): string[] =>
  Object.entries(captures).flatMap(([name, value]) => (name.endsWith(`_${word}`) ? value : []));

const listOwnFolders = ({ captures }: StepState): string[] => listCaptures(captures, WORK_FOLDER);

/** The step that installs the software starts the restore. */
function listEarlyFolders(order: readonly StepState[], { plan }: StepState): string[] {
  const name = `${stageRequestOf(plan.block)?.prefix}_${WORK_FOLDER}`;
  const software = order.filter((one) => one.plan.scope === plan.scope && one.plan.block.at?.verb === 'load-images');
  return software.flatMap(({ captures }) => captures[name] ?? []);
}

/** The folders of a backup share a work folder, and its dumps share another. */
function kindOf({ plan }: StepState): string {
  const request = stageRequestOf(plan.block);
  return JSON.stringify([plan.scope, request?.name, request?.into === 'folder']);
}

/** Nothing is restored for a step that a rule skips. */
function hasLeftItsPart({ state, isSkippedByPerson, byHand }: StepState): boolean {
  return state === 'skipped' ? isSkippedByPerson : state !== 'succeeded' || byHand !== null;
}
