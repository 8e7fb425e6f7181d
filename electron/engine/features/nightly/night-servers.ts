/** Scans the servers of the systems, and adds what no system protects to the nightly result. */
import { describeError } from '../../../contract/errors.ts';
import type { NightlyResult } from '../../../contract/nightly.ts';
import type { ServerStatus } from '../../../contract/not-protected.ts';
import type { RefreshResult } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { refreshInventories } from '../servers/refresh-inventory.ts';
import { readServerStatus } from '../servers/server-status.ts';

function withWarning(result: NightlyResult, warning: string): NightlyResult {
  const outcome = result.outcome === 'pass' ? 'warn' : result.outcome;
  return { ...result, outcome, summary: `${result.summary} ${warning}` };
}

/** Nothing is new in the first scan of a server. */
function countNew(before: readonly ServerStatus[], after: readonly ServerStatus[]): number {
  const scans = new Map(before.map(({ server, scanned_at: at }) => [server, at]));
  const items = after.flatMap((server) => server.not_protected);
  return items.filter(({ server, since }) => since > (scans.get(server) ?? since)).length;
}

/** Every result lists the items, but each causes a warning only once. */
export async function withServers(
  result: NightlyResult,
  folder: DataFolder,
  refreshed: ReadonlyMap<OwnSystemFile, RefreshResult>,
  signal: AbortSignal,
): Promise<NightlyResult> {
  if (refreshed.size === 0) return result;
  const runbooks = ownRunbooksIn(folder.library.list());
  const before = readServerStatus(folder, runbooks);
  // A failed refresh is reported already, and more failed logins could get this laptop banned.
  const reached = [...refreshed].flatMap(([file, { error }]) => (error === null ? file : []));
  try {
    await refreshInventories(folder, reached, signal);
  } catch (thrown) {
    return withWarning(result, `The servers were not scanned. ${describeError(thrown)}`);
  }
  const servers = readServerStatus(folder, runbooks);
  const listed = servers.length === 0 ? result : { ...result, servers };
  const count = countNew(before, servers);
  return count === 0
    ? listed
    : withWarning(listed, `${pluralize(count, 'new item is', 'new items are')} not protected.`);
}
