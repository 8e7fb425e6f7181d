/** Derives the hosts that a system has run on from the times at which it was seen on them. No side effects. */
import { z } from 'zod';
import type { HostStay } from '../../backups/names/host-stays.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';

/** The name comes from production, and becomes part of paths and patterns. */
export const HostSighting = z.object({
  name: z.string().regex(/^\w[\w.-]{0,252}$/u),
  at: z.number(),
  is_rebuild: z.boolean().optional(),
  /** The fixed host names of its scheduled backup jobs. */
  backup_names: z.array(z.string()).optional(),
});
export type HostSighting = z.infer<typeof HostSighting>;

/** A cluster and a local file have no host. */
export function sightingsOf(
  { host, runtime }: Pick<Deployment, 'host' | 'runtime'>,
  at: number,
  backupNames: readonly string[] = [],
): HostSighting[] {
  const names = [...new Set(backupNames)].filter((name) => HostSighting.shape.name.safeParse(name).success);
  const fixed = names.length === 0 ? {} : { backup_names: names };
  return host === null || modelOf({ runtime }).site !== 'server' ? [] : [{ name: host.name, at, ...fixed }];
}

const startsStay = (sighting: HostSighting | undefined, previous: HostSighting | undefined): boolean =>
  sighting?.is_rebuild === true || sighting?.name !== previous?.name;

/** Keeps the first and last sighting of each stay, oldest first. */
export function compactSightings(sightings: readonly HostSighting[]): HostSighting[] {
  const valid = sightings.filter((sighting) => HostSighting.safeParse(sighting).success);
  const distinct = new Map(
    valid.map((sighting) => [`${sighting.at} ${sighting.name} ${sighting.is_rebuild}`, sighting]),
  );
  const sorted = [...distinct.values()].sort((a, b) => a.at - b.at);
  return sorted.filter(
    (sighting, index) => startsStay(sighting, sorted[index - 1]) || startsStay(sorted[index + 1], sighting),
  );
}

/** Without a rebuild, the system has moved at some time between two sightings. */
export function listStays(sightings: readonly HostSighting[]): HostStay[] {
  const stays: HostStay[] = [];
  for (const [index, sighting] of sightings.entries()) {
    const previous = sightings[index - 1];
    if (!startsStay(sighting, previous)) continue;
    const { name, is_rebuild: isRebuilt = false } = sighting;
    // Many backups are dated to the second.
    const at = sighting.at - (sighting.at % 1000);
    const left = stays.at(-1);
    if (left !== undefined) left.until = at;
    stays.push({ name, isRebuilt, since: isRebuilt ? at : (previous?.at ?? -Infinity), until: Infinity });
  }
  return stays;
}

/** @param sightings Those of all systems, because the backup job belongs to another one. */
export function withBackupNames(stay: HostStay, sightings: readonly HostSighting[]): HostStay {
  const during = sightings.filter(({ name, at }) => name === stay.name && at >= stay.since && at < stay.until);
  const backupNames = during.flatMap(({ backup_names: names = [] }) => names);
  return backupNames.length === 0 ? stay : { ...stay, backupNames };
}
