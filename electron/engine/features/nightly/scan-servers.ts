/** After the refresh, looks for what no system protects, and runs the health checks that are safe on production. */
import { describeError } from '../../../contract/errors.ts';
import type { RefreshResult } from '../../../contract/snapshot.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { tryOnProduction } from '../health-checks/try-on-production.ts';
import { refreshInventories } from '../servers/refresh-inventory.ts';

type Refreshed = ReadonlyMap<OwnSystemFile, RefreshResult>;

/** Returns why the work failed, or null. */
async function onReached(
  refreshed: Refreshed,
  failure: string,
  work: (reached: OwnSystemFile[]) => Promise<unknown>,
): Promise<string | null> {
  // A failed refresh is reported already, and more failed logins could get this laptop banned.
  const reached = [...refreshed].flatMap(([file, { error }]) => (error === null ? file : []));
  try {
    if (refreshed.size > 0) await work(reached);
    return null;
  } catch (thrown) {
    return `${failure} ${describeError(thrown)}`;
  }
}

export const scanServers = (folder: DataFolder, refreshed: Refreshed, signal: AbortSignal): Promise<string | null> =>
  onReached(refreshed, 'The servers were not scanned.', (reached) => refreshInventories(folder, reached, signal));

/** It comes before the rehearsal, which must not take the blame for a check that production fails too. */
export const checkProduction = (
  folder: DataFolder,
  refreshed: Refreshed,
  signal: AbortSignal,
): Promise<string | null> =>
  onReached(refreshed, 'The health checks did not run on production.', (reached) =>
    tryOnProduction(folder, reached, { signal }),
  );
