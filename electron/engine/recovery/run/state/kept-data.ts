/** Lists the folders and databases that the restores of a live run have moved aside. */
import type { KeptItem } from '../../../../contract/rebuild.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import type { RunState } from './state.ts';

export function listKeptData({ mode, keptData, steps }: RunState): KeptItem[] {
  if (mode !== 'live') return [];
  return keptData.map(({ step, copy }) => {
    const block = steps.get(step)?.plan.block;
    if (block?.at === undefined) return { original: `data of step ${step}`, copy };
    const kind = stageRequestOf(block)?.into === 'folder' ? 'folder' : 'database';
    return { original: `${kind} of target ${block.at.name}`, copy };
  });
}
