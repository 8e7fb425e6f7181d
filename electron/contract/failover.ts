/** A PostgreSQL standby that has survived its primary can be promoted, in place of a restore. */
import { z } from 'zod';
import type { FrontMatter } from './front-matter.ts';
import { formatUtcDateTime, systemName } from './wording.ts';

export const SurvivingStandby = z.object({
  /** The system of its primary. */
  system: z.string(),
  /** The system that it runs in. */
  standby: z.string(),
  /** `streaming`: its primary still runs. `promoted`: it accepts writes. */
  state: z.enum(['waiting', 'streaming', 'promoted']),
  /** The last transaction that it has replayed. Null if there was none since its start. */
  last_change: z.string().nullable(),
  /** The path of the runbook that promotes it, unless there is an `obstacle`. */
  runbook: z.string().nullable(),
  obstacle: z.string().nullable(),
  /** Null if no backup could be listed. */
  is_newer_than_backup: z.boolean().nullable(),
});
export type SurvivingStandby = z.infer<typeof SurvivingStandby>;

export const failoverIdOf = (system: string): string => `${system}-promote-standby`;

export const isFailover = ({ id, system }: Pick<FrontMatter, 'id' | 'system'>): boolean => id === failoverIdOf(system);

export const PROMOTE_STEP = 'promote';

/** The systems of the old primary and of the standby that was promoted. */
export const FailoverPair = z.object({ primary: z.string(), standby: z.string() });
export type FailoverPair = z.infer<typeof FailoverPair>;

export const describeSeeding = ({ primary, standby }: FailoverPair): string =>
  `This stops PostgreSQL on ${systemName(primary)}, moves its data aside, and copies that of ${systemName(standby)}. Keep clients away from ${systemName(primary)} until then.`;

export const describeFailback = ({ primary, standby }: FailoverPair): string =>
  `This stops ${systemName(standby)}, and promotes ${systemName(primary)} once it has caught up. Writes fail until you have switched the clients back. To stay on ${systemName(standby)}, mark this item as done.`;

export const NOT_AFTER_DAMAGE = 'Never promote it after an attack or data damage, which it has received too.';

export function describeStandby({
  system,
  standby,
  state,
  last_change: at,
  obstacle,
  is_newer_than_backup: isNewer,
}: SurvivingStandby): string {
  const subject = `The standby of ${systemName(system)} on ${systemName(standby)}`;
  if (state === 'promoted')
    return `${subject} has been promoted, so a recovery of ${systemName(system)} would start a second primary.`;
  if (state === 'streaming')
    return `${subject} still streams from its primary, which has answered within the last 40 seconds.`;
  const order = isNewer === null ? '' : `, ${isNewer ? 'after' : 'before'} the latest backup`;
  const age =
    at === null
      ? 'The time of its last change is unknown.'
      : `Its last change is from ${formatUtcDateTime(at)}${order}.`;
  return [
    `${subject} still runs.`,
    age,
    ...(obstacle === null ? [] : [obstacle]),
    'If you restore a backup instead, seed it again.',
  ].join(' ');
}
