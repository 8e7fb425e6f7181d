/** Refreshes the systems of an incident from their new site, and tests its backups. The list shows the results. */
import type { CheckResult } from '../../../contract/readiness.ts';
import { withSharedReads } from '../../backups/core/shared-reads.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import { KEY_ITEM, type NewSite, readNewSites } from '../../recovery/incident/new-sites.ts';
import { lacksKey } from '../../recovery/incident/normal-list.ts';
import { recordEvidence, recordProtection } from '../nightly/record-protection.ts';
import { refreshSystem } from '../refresh/refresh-system.ts';
import { installReadOnlyAccess } from '../servers/install-access.ts';
import { refreshInventories } from '../servers/refresh-inventory.ts';
import { isContentCheck } from '../status/first-new-backup.ts';
import { recheckSnapshot } from '../status/recheck-snapshot.ts';
import { listChecksToRun } from '../status/prerequisite-checks.ts';
import { findItem } from './find-item.ts';

interface SiteRequest {
  incident: string;
  signal: AbortSignal;
  onSystem?: (system: string) => void;
}

function listFiles({ library }: DataFolder, sites: readonly NewSite[]): OwnSystemFile[] {
  return listOwnSystemFiles(library).filter(({ definition }) =>
    sites.some(({ system }) => system === definition.system),
  );
}

/** It first installs a read-only key for each system that had one on the old site. The caller has asked for consent. */
export async function refreshNewSite(
  folder: DataFolder,
  { incident, by, signal, onSystem, onCheck }: SiteRequest & { by: string; onCheck?: (system: string) => void },
): Promise<void> {
  // A key may have been installed manually.
  recordProtection(folder);
  // A system file that the run has not updated still names the old site, which may be compromised.
  const sites = findItem(folder, incident, 'refresh').sites.filter(({ moved }) => moved !== null);
  const systems = sites.filter(lacksKey).map(({ system }) => system);
  const installed =
    systems.length === 0 ? [] : await installReadOnlyAccess(folder, { systems, allowsServerKeys: true, by, signal });
  for (const site of sites) {
    const text = installed.find(({ system }) => system === site.system)?.problem;
    if (text != null) recordEvidence(folder, site, { item: KEY_ITEM, state: 'failed', text });
  }
  for (const file of listFiles(folder, sites)) {
    onSystem?.(file.definition.system);
    await refreshSystem(folder, file, { by, signal });
    signal.throwIfAborted();
  }
  await refreshInventories(folder, listFiles(folder, sites), signal);
  // A system's checks may need the new snapshots of its dependencies.
  await withSharedReads(folder.dataDir, async (reads) => {
    for (const { definition, runbooks } of listFiles(folder, sites))
      await recheckSnapshot(folder, runbooks, { signal, reads, onStart: () => onCheck?.(definition.system) });
  });
  recordProtection(folder);
}

/** If the item is already done, the backups are tested again. It stays done, so the tests that did not pass are returned. */
export async function verifyNewBackups(
  folder: DataFolder,
  { incident, signal, onSystem }: SiteRequest,
): Promise<CheckResult[]> {
  const { item, sites: open } = findItem(folder, incident, 'backup');
  const isRepeated = item.state === 'done';
  const ofIncident = readNewSites(folder.journal).filter((site) => site.incident === incident && site.has_backups);
  const files = listFiles(folder, isRepeated ? ofIncident : open);
  await withSharedReads(folder.dataDir, async (reads) => {
    for (const { definition, runbooks } of files) {
      onSystem?.(definition.system);
      const all = listChecksToRun(runbooks, (runbook) => folder.readiness.view(runbook));
      // The snapshot checks compare the backup with production.
      const due = all.filter(({ kind }) => kind === 'backup' || kind === 'snapshot');
      for (const [runbook, checks] of Map.groupBy(due, (check) => check.runbook))
        await runReadinessChecks(folder, runbook, { signal, reads, prove: true, only: checks.map(({ id }) => id) });
      signal.throwIfAborted();
    }
  });
  recordProtection(folder);
  if (!isRepeated) return [];
  const reports = files.flatMap(({ runbooks }) => runbooks.map((runbook) => folder.readiness.view(runbook)));
  return reports
    .flatMap(({ checks }) => checks)
    .filter((check) => check.kind === 'backup' || isContentCheck(check))
    .filter(({ kind, outcome }) => outcome === 'fail' || (kind === 'backup' && outcome === 'unknown'));
}
