/** The kit page. It describes what was packed, and not what this laptop has. */
import { z } from 'zod';
import { BackupSite, KitGap, KitStatus, PackedBackup } from './kit.ts';

export const KitSystem = z.object({
  system: z.string(),
  /** The state of its runbooks, images, config and secrets on the drive. */
  state: z.enum(['current', 'outdated', 'incomplete', 'absent']),
  /** Null if the system is absent, or an earlier release packed the kit. */
  backups: z.array(PackedBackup).nullable(),
  /** Why the drive and the key shares are not enough, or null if they are. */
  obstacle: z.enum(['absent', 'incomplete', 'unrecorded', 'backups', 'dependency']).nullable(),
  /** What the next pack can include. Null if there is nothing to copy. */
  offer: z
    .object({
      site: BackupSite,
      /** Null until the backups have been tested, and for a repository. */
      bytes: z.number().nullable(),
      is_selected: z.boolean(),
    })
    .nullable(),
});
export type KitSystem = z.infer<typeof KitSystem>;

export const KitView = z.object({
  at: z.string(),
  status: KitStatus,
  /** Why nothing can be recovered from the drive, or null. */
  obstacle: z.enum(['corrupt', 'key-shares', 'incomplete']).nullable(),
  /** The recovery key whose shares open the packed kit. */
  key: z.string().nullable(),
  systems: z.array(KitSystem),
  gaps: z.array(KitGap),
  verified: z.object({ at: z.string(), folder: z.string(), problem: z.string().nullable() }).nullable(),
  /** The answers of the last pack, even if it was interrupted. */
  defaults: z.object({ to: z.string(), kept_at: z.string() }),
});
export type KitView = z.infer<typeof KitView>;
