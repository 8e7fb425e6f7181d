/** Tells the operator of an aborted recovery how to put back the data that its restores have replaced. */
import { stageRequestOf } from '../../../../contract/step.ts';
import { describeFolderPutBack } from '../../../databases/folder/load.ts';
import { engineOf } from '../../../databases/registry.ts';
import type { RunState } from '../state/state.ts';
import { isVeleroPath } from '../../../../contract/velero.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

/** Latest first, because a restore may have replaced what an earlier one had restored. */
export function listPutBackSteps({ mode, aborted, keptData, steps }: RunState): string[] {
  if (mode !== 'live' || aborted === null) return [];
  return keptData.toReversed().flatMap(({ step, copy, values }) => {
    const block = steps.get(step)?.plan.block;
    const request = block && stageRequestOf(block);
    if (request === undefined) return [];
    const fill = (text: string): string => fillForDisplay(text, { values });
    const place = `For ${fill(block?.at?.title ?? 'the target')}`;
    if (isVeleroPath(request.backup.only)) return `${place}, bind the claim to the retained volume again: ${copy}`;
    const replaced = { name: fill(request.target), kept: copy };
    const how =
      request.into === 'folder'
        ? describeFolderPutBack(replaced, values[`${request.prefix}_form`] === 'folder')
        : engineOf(request.into).describePutBack(replaced);
    return `${place}, ${how}`;
  });
}
