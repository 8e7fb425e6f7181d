/** Compares the time zone of a target with production's. */
import { shellWord } from '../../contract/quoting.ts';
import type { RebuildFinding } from '../../contract/rebuild.ts';
import type { Deployment } from '../../contract/snapshot.ts';
import { warning } from './findings.ts';
import type { Inspected } from './platform.ts';

const plain = (zone: string): string => zone.replace(/^Etc\//u, '');

/** Returns an empty text if the system does not depend on its host's zone, or that is unknown. */
export const timeZoneOf = ({ runtime }: Deployment): string =>
  'time_zone' in runtime ? plain(runtime.time_zone ?? '') : '';

export function judgeTimeZone({ snapshot, facts }: Inspected, users: 'services' | 'jobs'): RebuildFinding[] {
  const wanted = timeZoneOf(snapshot);
  const found = facts.text('zone');
  if (wanted === '' || found === '' || plain(found) === wanted) return [];
  const text = `The ${users} use their host's time zone, which is ${found} on the target and was ${wanted} in production.`;
  return [warning('software', text, `On the target, run: timedatectl set-timezone ${shellWord(wanted)}`)];
}
