/** Names the work folders in which a target may keep restored data, because a step never took its part. */
import { stageRequestOf } from '../../../../contract/step.ts';
import type { RunState, StepState } from '../state/state.ts';

/** A restore step captures the path of the work folder under this name, and so does the step that starts it early. */
export const WORK_FOLDER = 'work_folder';

export function listUnusedWork({ finished, order }: RunState): string[] {
  if (finished === null) return [];
  const abandoned = new Set(order.filter(hasLeftItsPart).map(kindOf));
  const restores = order.filter(({ plan }) => stageRequestOf(plan.block) !== undefined);
  const found = new Set(restores.flatMap(listWorkFolders));
  const folders = [
    ...restores.filter((step) => abandoned.has(kindOf(step))).flatMap(listWorkFolders),
    ...order.flatMap(listWorkFolders).filter((folder) => !found.has(folder)),
  ];
  return [...new Set(folders)].map(
    (folder) => `The target may still have restored data in ${folder}, which no step has used. Delete that folder.`,
  );
}

function listWorkFolders({ plan: { block }, captures }: StepState): string[] {
  if (stageRequestOf(block) === undefined && block.at?.verb !== 'load-images') return [];
  return Object.entries(captures).flatMap(([name, value]) => (name.endsWith(`_${WORK_FOLDER}`) ? value : []));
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
