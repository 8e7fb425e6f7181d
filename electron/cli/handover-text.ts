/** The end of a run's summary in the terminal. */
import type { RunView } from '../contract/run.ts';
import { listKeptData } from '../engine/recovery/run/state/kept-data.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { describeActionItems, describeKeptItems, describePutBackSteps } from '../engine/rebuild/describe-handover.ts';

/** A restore in place and a rebuild that stopped early have no hand-over, but may have moved data aside. */
export function formatHandover({ runs }: DataFolder, { id, rebuild, put_back = [] }: RunView): string[] {
  const { kept = listKeptData(runs.stateOf(id)), action_items = [] } = rebuild?.handover ?? {};
  return [...describeKeptItems(kept), ...describePutBackSteps(put_back), ...describeActionItems(action_items)];
}
