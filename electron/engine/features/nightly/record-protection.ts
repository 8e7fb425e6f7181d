/** Records the evidence that a new site is protected again. Once recorded, a later fault does not reopen the item. */
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import {
  type ItemResult,
  KEY_ITEM,
  type NewSite,
  readNewSites,
  recordSiteEvent,
} from '../../recovery/incident/new-sites.ts';
import { lacksKey } from '../../recovery/incident/normal-list.ts';
import { findFirstNewBackup } from '../status/first-new-backup.ts';

const STATES = { verified: 'done', 'not-needed': 'done', failed: 'failed', waiting: 'open' } as const;
const MAX_TEXT_LENGTH = 1_000;

const lacksBackup = ({ has_backups, results }: NewSite): boolean =>
  has_backups && results.get('backup')?.state !== 'done';

export function recordEvidence(
  { journal }: DataFolder,
  { rebuild, results }: NewSite,
  { item, state, text: full }: { item: string } & Omit<ItemResult, 'is_manual'>,
): void {
  const text = full.slice(0, MAX_TEXT_LENGTH).toWellFormed();
  const earlier = results.get(item);
  if (earlier?.state === state && earlier.text === text) return;
  recordSiteEvent(journal, { type: 'normal.result', data: { rebuild, item, state, text, is_manual: false } });
}

export function recordProtection(folder: DataFolder): void {
  const sites = readNewSites(folder.journal).filter((site) => lacksKey(site) || lacksBackup(site));
  if (sites.length === 0) return;
  const files = listOwnSystemFiles(folder.library);
  for (const site of sites) {
    const file = files.find(({ definition }) => definition.system === site.system);
    if (file === undefined) continue;
    if (lacksKey(site) && file.definition.snapshot?.identity !== undefined)
      recordEvidence(folder, site, { item: KEY_ITEM, state: 'done', text: 'The system file has a read-only key.' });
    if (!lacksBackup(site)) continue;
    const { state, text } = findFirstNewBackup(folder, file.runbooks, Date.parse(site.opened_at));
    recordEvidence(folder, site, { item: 'backup', state: STATES[state], text });
  }
}
