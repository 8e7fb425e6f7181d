/** A standby is a sandbox server that keeps what it has restored. A rehearsal refreshes it, and a rebuild fails over to it. */
import { z } from 'zod';
import { OfferedRestorePoint } from './restore-points.ts';
import { Id, Name } from './scalars.ts';
import { RecoveryTime } from './recovery-time.ts';
import { formatAgo } from './wording.ts';
import type { SystemFile, TargetOf } from './system.ts';

/** As a target, it names each server's standby. As a restore point, it selects what that has. */
export const STANDBY = 'standby';

export const STANDBY_FOLDER = '/var/lib/blackstart-standby';
/** It has a folder for each system. A sandbox sees it under the second path. */
export const STANDBY_DATA = `${STANDBY_FOLDER}/data`;
export const STANDBY_DATA_IN_SANDBOX = '/run/blackstart-standby';

export const STANDBY_EFFECTS =
  'The standby keeps all of production’s data unencrypted. During each refresh, it also has production’s secrets and the backups’ passwords. Production’s software only runs in a sandbox there, which reaches nothing but other sandboxes.';

const HeldStep = z.object({
  /** The parameter that selects its restore point. */
  slot: Name,
  /** Identifies what the step takes from the backup, and where it puts that. */
  request: z.string(),
  facts: z.record(Name, z.string()),
  /** The database server whose data directory has the data. */
  server: z.object({ id: z.string(), version: z.string().nullable() }).optional(),
});
export type HeldStep = z.infer<typeof HeldStep>;

/** The file `state.json` on the standby, which is switched together with the data. */
export const StandbyState = z.object({
  format: z.literal(1),
  system: Id,
  refreshed_at: z.iso.datetime(),
  snapshot: z.string(),
  /** How long the rehearsal took without its restores. */
  seconds: z.number(),
  /** By parameter. */
  points: z.record(Name, OfferedRestorePoint),
  /** By the prefix of their captures. */
  steps: z.record(Name, HeldStep),
  /** The backups that a failover must still read from their stores. */
  not_held: z.array(z.string()),
});
export type StandbyState = z.infer<typeof StandbyState>;

/** Returns the time of its oldest data, or null if it has none. */
export const timeOfHeldData = ({ points }: Pick<StandbyState, 'points'>): string | null =>
  Object.values(points)
    .map(({ made_at, newest_at }) => newest_at ?? made_at)
    .toSorted((a, b) => Date.parse(a) - Date.parse(b))[0] ?? null;

export const StandbyStatus = z.object({
  address: z.string(),
  /** `held` means that the last refresh has left the earlier data in place. */
  state: z.enum(['current', 'held', 'stale', 'empty']),
  refreshed_at: z.string().nullable(),
  /** The time of its oldest data. */
  data_at: z.string().nullable(),
  /** How long a failover takes. Null unless the system's recovery time rests on the standby. */
  seconds: z.number().nullable(),
  /** The recovery time without it. */
  of_empty_server: RecoveryTime.nullable(),
});
export type StandbyStatus = z.infer<typeof StandbyStatus>;

const REMARKS: Readonly<Record<StandbyStatus['state'], string>> = {
  current: '',
  held: ', not updated',
  stale: ', stale',
  empty: '',
};

/** Returns text such as `data from 5 h ago`. */
export function describeHeldData({ state, data_at, refreshed_at }: StandbyStatus, now: number): string {
  const at = data_at ?? refreshed_at;
  return at === null ? 'not refreshed yet' : `data from ${formatAgo(at, now)}${REMARKS[state]}`;
}

export function standbyOf({
  snapshot,
  rehearsal,
}: Pick<SystemFile, 'snapshot' | 'rehearsal'> = {}): TargetOf<'ssh'> | null {
  const place = rehearsal?.standby === true ? rehearsal.places?.[snapshot?.on ?? ''] : undefined;
  return typeof place === 'object' && 'ssh' in place ? place : null;
}
