/** Notices that another database has taken the identifier, as when Terraform replaces it. The new one may be empty. */
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import { resourceIdOf } from './rds-api.ts';
import type { History } from './records.ts';
import type { RegionContent, RestorePoint } from './restore-points.ts';

const RECENT_MS = 7 * 86_400_000;

export interface Replacement {
  text: string;
  /** The latest restore point of an earlier database. */
  earlier: RestorePoint | undefined;
}

/** Returns null once a test restore has found data in the new database, or after a week. */
export function findReplacement(
  { api, cluster, instance, points }: RegionContent,
  source: string,
  { seen, tested }: History,
): Replacement | null {
  const latest = cluster ?? instance ?? points[0]?.content;
  const current = latest && resourceIdOf(latest);
  if (current === undefined || current === tested) return null;
  const isEarlier = (id: string | undefined): boolean => id !== undefined && id !== current;
  const earlier = points.find(({ content }) => isEarlier(resourceIdOf(content)));
  const sightings = seen.filter(({ resource_id }) => isEarlier(resource_id)).map(({ seen_at }) => Date.parse(seen_at));
  const lastSign = Math.max(earlier?.to ?? -Infinity, ...sightings);
  if (api.host.clock.now() - lastSign > RECENT_MS) return null;
  const left =
    earlier === undefined
      ? 'The earlier database has no restore point there.'
      : `The earlier database can be restored up to ${formatUtcDateTime(iso(earlier.to))}.`;
  return { text: `${source} in ${api.region} was replaced by a new database, which may be empty. ${left}`, earlier };
}
