/** Collects what this laptop has measured, so that another one can estimate a recovery without a rehearsal of its own. */
import { hasFailedComparison, hasProcedure, hasUnrestored, isComplete } from '../../../contract/recovery-time.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { isRebuild } from '../../../contract/step.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { SystemRow } from '../../../contract/home.ts';

export function collectTimings(folder: DataFolder, systems: readonly SystemRow[]): KitContents['timings'] {
  const rebuilds = ownRunbooksIn(folder.library.list()).filter(isRebuild);
  const recoveries = systems.flatMap(({ system, recovery_time, standby }) => {
    // The other laptop cannot know whether the standby is still current.
    const measured = standby?.of_empty_server ?? recovery_time;
    if (measured === null || !isComplete(measured) || hasUnrestored(measured) || hasFailedComparison(measured))
      return [];
    // The comparison names tables and files, and the index of a kit is not encrypted.
    const time = { ...measured };
    delete time.comparison;
    const rebuild = rebuilds.find((runbook) => runbook.front.system === system && hasProcedure(runbook, time));
    return { system, time, rebuild_ms: rebuild && folder.runs.estimates.rehearsedTimes(rebuild)?.step_ms };
  });
  return { recoveries, step_ms: folder.runs.estimates.measuredDurations() };
}
