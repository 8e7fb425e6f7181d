/** Collects what this laptop has measured, so that another one can estimate a recovery without a rehearsal of its own. */
import { hasFailedComparison, hasProcedure, isComplete, hasUnrestored } from '../../../contract/recovery-time.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../../data-folder/open/read-data-folder.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { loadHome } from '../status/collect-home.ts';
import { isRebuild } from '../../../contract/step.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';

export async function collectTimings(folder: DataFolder): Promise<KitContents['timings']> {
  const reader = readDataFolder(folder.options);
  const { systems } = await loadHome(reader, folder.options.clock.now()).finally(() => reader.close());
  const rebuilds = ownRunbooksIn(folder.library.list()).filter(isRebuild);
  const recoveries = systems.flatMap(({ system, recovery_time: measured }) => {
    if (measured === null || !isComplete(measured) || hasFailedComparison(measured) || hasUnrestored(measured))
      return [];
    // The comparison names tables and files, and the index of a kit is not encrypted.
    const time = { ...measured };
    delete time.comparison;
    const rebuild = rebuilds.find((runbook) => runbook.front.system === system && hasProcedure(runbook, time));
    return { system, time, rebuild_ms: rebuild && folder.runs.estimates.rehearsedTimes(rebuild)?.step_ms };
  });
  return { recoveries, step_ms: folder.runs.estimates.measuredDurations() };
}
