/** Lists the action items that were overdue at the end of a reporting period. */
import { compareByDueDate } from '../../../contract/after-action.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import type { OverdueItem } from '../../../contract/year.ts';
import {
  ACTION_ITEM_EVENT_TYPES,
  listActionItems,
  reduceActionItems,
} from '../../record/action-items/reduce-action-items.ts';
import { readBlobText } from '../../record/journal/blob-text.ts';
import type { YearSources } from './year-sources.ts';

/** Later changes are ignored, so closing an item today does not improve last year's summary. */
export function listOverdueItems({ folder, own, exampleIds }: YearSources, lastDay: string): OverdueItem[] {
  const { journal } = folder;
  const end = Date.parse(lastDay) + DAY_MS - 1;
  const events = [...journal.events({ types: ACTION_ITEM_EVENT_TYPES })].filter(({ wall }) => Date.parse(wall) <= end);
  const history = reduceActionItems(events, (sha256) => readBlobText(journal.blobs, sha256));
  const views = new Map(folder.runs.views().map((view) => [view.id, view]));
  return listActionItems(history, own, end)
    .filter(({ overdue_days }) => overdue_days > 0)
    .sort(compareByDueDate)
    .flatMap(({ id, runbook, run, title, severity, owner, due }) => {
      const view = views.get(run ?? '');
      const covered = view?.tabletop?.systems;
      if (due === null || (covered === undefined && exampleIds.has(runbook))) return [];
      const system = own.find(({ front }) => front.id === runbook)?.front.system ?? view?.system ?? runbook;
      return [{ system: covered?.join(', ') ?? system, title, severity, owner, due, reference: `${runbook}/${id}` }];
    });
}
