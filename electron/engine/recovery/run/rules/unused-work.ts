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
  for (const step of restores.filter((one) => abandoned.has(kindOf(one))))
    for (const folder of listOwnFolders(step)) unused.getOrInsert(folder, step);
  // The step that installs the software starts the restore.
  for (const software of order.filter(({ plan }) => plan.block.at?.verb === 'load-images'))
    for (const folder of listOwnFolders(software).filter((one) => !used.has(one)))
      unused.set(folder, restores.find((step) => isStartedBy(software, step, folder)) ?? software);
  for (const folder of discarded) unused.delete(folder);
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

function isStartedBy(software: StepState, { plan }: StepState, folder: string): boolean {
  const name = `${stageRequestOf(plan.block)?.prefix}_${WORK_FOLDER}`;
  return plan.scope === software.plan.scope && software.captures[name] === folder;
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
