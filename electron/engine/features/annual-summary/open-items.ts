/** Lists the action items that were open at the end of a reporting period. */
import type { ActionItem } from '../../../contract/after-action.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import {
  ACTION_ITEM_EVENT_TYPES,
  listActionItems,
  reduceActionItems,
} from '../../audit-log/action-items/reduce-action-items.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { SummarySources } from './summary-sources.ts';
import { compareByDueDate } from '../../audit-log/action-items/compare-by-due-date.ts';

export type OpenItem = ActionItem & { system: string };

/** Later changes are ignored, so closing an item today does not improve last year's summary. */
export function listOpenItems({ folder, own, exampleIds }: SummarySources, lastDay: string): OpenItem[] {
  const { journal } = folder;
  const end = Date.parse(lastDay) + DAY_MS - 1;
  const events = [...journal.events({ types: ACTION_ITEM_EVENT_TYPES })].filter(({ wall }) => Date.parse(wall) <= end);
  const history = reduceActionItems(events, (sha256) => readBlobText(journal.blobs, sha256));
  const views = new Map(folder.runs.views().map((view) => [view.id, view]));
  return listActionItems(history, own, end)
    .filter(({ closed }) => !closed)
    .sort(compareByDueDate)
    .flatMap((item) => {
      const { runbook, run } = item;
      const view = views.get(run ?? '');
      const covered = view?.tabletop?.systems;
      if (covered === undefined && exampleIds.has(runbook)) return [];
      const system = own.find(({ front }) => front.id === runbook)?.front.system ?? view?.system ?? runbook;
      return [{ ...item, system: covered?.join(', ') ?? system }];
    });
}
