/** Checks whether a snapshot is still what production runs. No side effects. */
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { describeDrift } from '../../../contract/snapshot-changes.ts';
import { DAY_MS, formatAgo, iso, toSentence } from '../../../contract/wording.ts';
import type { SnapshotHistory } from '../snapshot/catalog.ts';
import { type Finding, passed, warned } from './finding.ts';

/** One or two failed nightly runs are normal for a laptop that travels. */
const WARN_AFTER_DAYS = { failed: 3, otherwise: 7 };
const SHOW_AGE_MS = 1.5 * DAY_MS;

export function judgeFreshness(
  snapshot: Snapshot,
  { last, confirmed }: SnapshotHistory,
  prerequisite: Prerequisite,
  now: number,
): Finding[] {
  const refresh = `Run: blackstart system refresh ${snapshot.system}`;
  const isDrifted = last?.outcome === 'drifted' && last.snapshot?.id === snapshot.id;
  const drift = isDrifted ? last.changes.filter((one) => one.prerequisite === prerequisite) : [];
  if (drift.length > 0) return [warned(`${describeDrift(drift)} ${refresh}`)];
  if (prerequisite !== 'images' && prerequisite !== 'config') return [];
  if (snapshot.host === null) return [passed('Read from a local file; drift not checked.')];
  const since = isDrifted ? last.at : (confirmed[snapshot.id] ?? snapshot.taken_at);
  const age = `The snapshot last matched production ${formatAgo(since, now)}.`;
  const hasFailed = last?.outcome === 'failed';
  const text = hasFailed ? `${age} The last refresh failed: ${toSentence(last.error ?? 'the cause is unknown')}` : age;
  const limit = Date.parse(since) + WARN_AFTER_DAYS[hasFailed ? 'failed' : 'otherwise'] * DAY_MS;
  if (now >= limit) return [warned(`${text} ${refresh}`, { is_fixed_by_refresh: true })];
  const isRecent = !hasFailed && now - Date.parse(since) < SHOW_AGE_MS;
  return [passed(isRecent ? 'No drift.' : text, { holds_until: iso(limit) })];
}
