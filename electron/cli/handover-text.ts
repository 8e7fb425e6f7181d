/** What a run hands over in the terminal, before its cutover and at the end of its summary. */
import type { RunView } from '../contract/run.ts';
import { listKeptData } from '../engine/recovery/run/state/kept-data.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import {
  describeActionItems,
  describeKeptItems,
  describeLists,
  describePutBackSteps,
} from '../engine/rebuild/describe-handover.ts';
import { describeFinding, findingsFor, labelOf } from '../contract/findings.ts';
import { systemName } from '../contract/wording.ts';
import { toOneLine } from './printable.ts';
import { listOldAddressLists } from '../contract/handover-lists.ts';

/** A restore in place and a rebuild that stopped early have no hand-over, but may have moved data aside. */
export function formatHandover({ runs }: DataFolder, { id, rebuild, put_back = [] }: RunView): string[] {
  const { kept = listKeptData(runs.stateOf(id)), action_items = [] } = rebuild?.handover ?? {};
  return [
    ...describeKeptItems(kept),
    ...describePutBackSteps(put_back),
    ...describeLists(listOldAddressLists({ ...rebuild?.handover, served_dns: [] })),
    ...describeActionItems(action_items),
  ];
}

export function formatCutoverFindings({ system, findings = [] }: RunView): string[] {
  const lines = findingsFor('cutover', findings).map((one) => toOneLine(`  ${labelOf(one)}. ${describeFinding(one)}`));
  return lines.length === 0 ? [] : [`Findings of ${systemName(system)}:`, ...lines];
}
