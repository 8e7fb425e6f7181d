/** Records a person's statement that an item is done. The list shows it as a statement, never as evidence. */
import { EngineError } from '../../../contract/errors.ts';
import { toSentence } from '../../../contract/wording.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { recordFailbackResult } from '../../recovery/incident/failovers.ts';
import { recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { findItem } from './find-item.ts';

const MAX_REASON_LENGTH = 300;

/** @throws EngineError `not-found`, or `usage` if the reason is empty or too long */
export function confirmItem(
  { journal, dataDir, actionItems }: DataFolder,
  request: { incident: string; item: string; by: string; reason: string },
): void {
  const { by } = request;
  if (request.reason.trim() === '' || request.reason.length > MAX_REASON_LENGTH)
    throw new EngineError('usage', `The reason must have 1 to ${MAX_REASON_LENGTH} characters.`, {
      hint: 'Say what was done, or why it is not needed.',
    });
  const reason = toNoteLine(request.reason);
  const { item, sites } = findItem({ journal, dataDir }, request.incident, request.item);
  if (item.action_items !== undefined) {
    for (const id of item.action_items)
      actionItems.change({ id, by, reason, set: { status: 'done' }, without_retest: reason });
    return;
  }
  const text = `Marked as done by ${by}, not verified: ${toSentence(reason)}`;
  const result = { state: 'done', text, is_manual: true } as const;
  if (item.pair !== undefined) {
    if (item.state !== 'done') recordFailbackResult(journal, request, result);
    return;
  }
  for (const { rebuild } of sites)
    recordSiteEvent(journal, { type: 'normal.result', data: { rebuild, item: item.id, ...result } }, by);
}
