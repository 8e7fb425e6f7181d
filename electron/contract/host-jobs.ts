/** A cron job or timer of a server. It is stored in clear, so it has neither the command nor any credentials. */
import { z } from 'zod';

const Text = z.string().max(4096);

export const NetworkMount = z.object({ path: Text, type: Text, source: Text });
export type NetworkMount = z.infer<typeof NetworkMount>;

export const describeMount = ({ source, type, path }: NetworkMount): string => `${source} (${type}) at ${path}`;

export const HostJob = z.object({
  /** It is unique on its server, and part of file names on a rebuilt one. */
  name: z.string().regex(/^\w[\w.@-]{0,119}$/u),
  /** A `periodic` job is a script in a folder such as /etc/cron.daily. */
  kind: z.enum(['crontab', 'periodic', 'timer']),
  /** The crontab, the script or the unit file. */
  file: Text,
  /** The index of its line in a crontab. */
  line: z.int().min(0).optional(),
  /** The unit of a timer. */
  unit: Text.optional(),
  user: Text,
  /** Completes "Runs", as in "daily at 06:00". */
  schedule: Text,
  /** The stored files and programs that it uses. */
  files: z.array(Text).max(10_000),
  /** What it runs that is not stored. `name` is a command or a path. */
  programs: z.array(z.object({ name: Text, package: Text.nullable() })).max(500),
  /** The network file systems that it uses. */
  mounts: z.array(NetworkMount).max(100),
  /** Null unless it writes or prunes backups. `destinations` is empty if they are not known. */
  backup: z.object({ destinations: z.array(Text).max(10), may_prune: z.boolean() }).nullable(),
});
export type HostJob = z.infer<typeof HostJob>;

/** Completes "Runs". */
export function describeJob({ schedule, user, backup }: HostJob): string {
  const destinations = backup?.destinations.join(', ') ?? '';
  return `${schedule} as ${user}${destinations === '' ? '' : `, writing to ${destinations}`}`;
}
