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
import { isOpen } from '../../../contract/findings.ts';
import { findingsOfSite, isAboutItem, itemOfFinding } from '../../recovery/incident/carried-findings.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { readServers } from '../servers/server-status.ts';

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

/** A fresh server may run a namesake of a lost service, so that only counts once a system protects it. */
function recordRecoveredItems(folder: DataFolder, site: NewSite): void {
  const lost = findingsOfSite(folder.journal, site).filter((one) => one.code === 'not-protected' && isOpen(one));
  if (lost.length === 0 || site.moved === null) return;
  const runbooks = ownRunbooksIn(folder.library.list());
  const address = siteOfSystem(runbooks.filter(({ front }) => front.system === site.system));
  const items = readServers(folder, runbooks).find(({ server }) => server === address)?.items ?? [];
  for (const finding of lost)
    if (items.some(({ id, state }) => state === 'system' && isAboutItem(finding, id)))
      recordEvidence(folder, site, { item: itemOfFinding(finding), state: 'done', text: 'A system protects it.' });
}

export function recordProtection(folder: DataFolder): void {
  const all = readNewSites(folder.journal);
  for (const site of all) recordRecoveredItems(folder, site);
  const sites = all.filter((site) => lacksKey(site) || lacksBackup(site));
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
