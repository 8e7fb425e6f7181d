/** Checks whether a snapshot is still what production runs. No side effects. */
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { RefreshResult, Snapshot, SnapshotChange } from '../../../contract/snapshot.ts';
import { describeDrift } from '../../../contract/snapshot-changes.ts';
import { DAY_MS, formatAgo, iso, toSentence } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { SnapshotHistory } from '../store/catalog.ts';
import { type Statement, needsRefresh, passed } from './statement.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';

/** One or two failed nightly runs are normal for a laptop that travels. */
export const WARN_AFTER_DAYS = { failed: 3, otherwise: 7 };
const SHOW_AGE_MS = 1.5 * DAY_MS;

/** Returns the changes that were found but not stored. A new service is one change, but its image is missing too. */
export function driftOf(last: RefreshResult | null, prerequisite: Prerequisite): SnapshotChange[] {
  return (last?.outcome === 'drifted' ? last.changes : []).filter(
    ({ prerequisite: own, what, before }) =>
      own === prerequisite || (prerequisite === 'images' && what === 'workload' && before === null),
  );
}

/** A snapshot lists its excluded data, but knows nothing of an excluded service or file. */
export function judgeWithdrawnExclusions(
  { data }: Snapshot,
  takenWith: readonly string[],
  current: readonly string[],
): Statement[] {
  const lacking = takenWith.filter((key) => !current.includes(key) && !data.some(({ id }) => id === key));
  if (lacking.length === 0) return [];
  return [needsRefresh('warn', `The snapshot was taken without ${listSome(lacking)}, which you no longer exclude.`)];
}

export function judgeFreshness(
  snapshot: Snapshot,
  { last, confirmed }: SnapshotHistory,
  prerequisite: Prerequisite,
  now: number,
): Statement[] {
  const isDrifted = last?.outcome === 'drifted' && last.snapshot?.id === snapshot.id;
  const drift = isDrifted ? driftOf(last, prerequisite) : [];
  if (drift.length > 0) return [needsRefresh('warn', describeDrift(drift))];
  if (prerequisite !== 'images' && prerequisite !== 'config') return [];
  if (snapshot.host === null) return [passed('Read from a local file; drift not checked.')];
  if (isLostAddress(snapshot.host.address)) return [passed('Read from a backup; drift not checked.')];
  // A refresh that fails repeats the drift that was known before, so its outcome does not show the failure.
  const error = last?.error ?? null;
  const hasFailed = error !== null;
  const since = isDrifted && !hasFailed ? last.at : (confirmed[snapshot.id] ?? snapshot.taken_at);
  const age = `The snapshot last matched production ${formatAgo(since, now)}.`;
  const text = hasFailed ? `${age} The last refresh failed: ${toSentence(error)}` : age;
  const limit = Date.parse(since) + WARN_AFTER_DAYS[hasFailed ? 'failed' : 'otherwise'] * DAY_MS;
  if (now >= limit && last?.outcome === 'stopped')
    return [needsRefresh('warn', `${text} Start the stopped services, or exclude those that you no longer use.`)];
  if (now >= limit) return [needsRefresh('warn', text)];
  const isRecent = !hasFailed && last?.stopped === undefined && now - Date.parse(since) < SHOW_AGE_MS;
  return [passed(isRecent ? 'No drift.' : text, { holds_until: iso(limit) })];
}
