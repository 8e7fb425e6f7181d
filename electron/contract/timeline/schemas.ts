/** The data of the restore point timeline, and of a selection from it. */
import { z } from 'zod';
import { OfferedRestorePoint, POINT_STATUS_LABELS, PointStatus } from '../restore-points.ts';
import { CoveredRange } from '../point-in-time.ts';
import { Timestamp } from '../scalars.ts';
import { DatedSnapshot } from '../snapshot-pairing.ts';
import { Suspicion } from '../suspicion.ts';
import { Mode } from '../vocabulary.ts';
import type { Finding } from '../findings.ts';

export { POINT_STATUS_LABELS, PointStatus };

/** One copy of a backup, with the runbook and the check that test it. */
export const RestorePointToTest = z.strictObject({
  id: z.string(),
  check: z.string().nullable(),
  /** The name of the restore point. */
  copy: z.string(),
  location: z.string().optional(),
});
export type RestorePointToTest = z.infer<typeof RestorePointToTest>;

/** One backup. If several locations have it, this is the best copy. */
export const TimelinePoint = OfferedRestorePoint.pick({
  name: true,
  value: true,
  location: true,
  size: true,
  made_at: true,
  newest_at: true,
  has_wal_archive: true,
  is_from_future: true,
  proven_at: true,
  note: true,
  findings: true,
}).extend({ status: PointStatus });
export type TimelinePoint = z.infer<typeof TimelinePoint>;

/** One series of backups that a system's runbook restores, such as its database. */
export const TimelineTrack = z.object({
  title: z.string(),
  /** The run parameter that selects its backup. Null if the runbook decides that itself. */
  param: z.string().nullable(),
  /** The runbook that restores it, which may be a called one, and its check there. */
  runbook: z.string(),
  check: z.string().nullable(),
  /** Oldest first. */
  points: z.array(TimelinePoint),
  /** The copies that failed their test, latest first. It includes those that another copy replaces in `points`. */
  failed: z.array(TimelinePoint).optional(),
  has_several_locations: z.boolean().optional(),
  /** A location gave no listing, so it may have further backups. */
  is_partial: z.boolean().optional(),
  /** The runbook restores it with commands of its own, which need the name of a backup. */
  has_own_commands: z.boolean().optional(),
  /** Set if the run can replay a WAL archive to a chosen time. `coverage` is null if it could not be read. */
  wal: z.object({ coverage: z.array(CoveredRange).nullable() }).nullable(),
  /** The time of this track's data selects the snapshot. */
  is_leading: z.boolean(),
  /** Why its backups cannot be listed. */
  problem: z.string().nullable(),
});
export type TimelineTrack = z.infer<typeof TimelineTrack>;

export const TimelineSystem = z.object({
  system: z.string(),
  title: z.string(),
  runbook: z.string(),
  rpo_s: z.number().nullable(),
  tracks: z.array(TimelineTrack),
  listed_at: Timestamp.optional(),
  /** It restores nothing, and its latest snapshot lists no data that is not excluded. */
  has_no_data: z.boolean().optional(),
  /** Oldest first. Empty unless the runbook rebuilds the system. */
  snapshots: z.array(DatedSnapshot.extend({ is_corrupt: z.boolean().optional() })),
  /** The periods in which its backups and snapshots are suspect, including those that have ended. */
  suspicions: z.array(Suspicion),
});
export type TimelineSystem = z.infer<typeof TimelineSystem>;

export const RestoreTimeline = z.object({
  /** In recovery order. */
  systems: z.array(TimelineSystem),
  /** The signs that make the latest restore point suspect, earliest first. Empty if there is no sign of an attack. */
  signs: z.array(Suspicion),
  /** The latest restore point at which nothing is suspect, or null if there is none. */
  last_clean: Timestamp.nullable(),
});
export type RestoreTimeline = z.infer<typeof RestoreTimeline>;

export const TimelineRequest = z.strictObject({
  /** In recovery order. */
  runbooks: z.array(z.string()),
  mode: Mode,
  /** The parameters of each runbook, for backup locations that depend on them. */
  params: z.record(z.string(), z.record(z.string(), z.string())),
  /** The new server of each runbook. If that is its standby, the data that it holds is a restore point too. */
  targets: z.record(z.string(), z.string()).optional(),
  /** The locations in the folder that the operator has selected, from `BackupSearch.found`. */
  locations: z.array(z.string()).optional(),
});
export type TimelineRequest = z.infer<typeof TimelineRequest>;

/** A selectable time. The backups that one job made minutes apart are one restore point. */
export interface RestorePoint {
  /** The time of its last backup. Show this time, and pass it to `selectRestorePoint`. */
  at: string;
  /** The time of its first backup. */
  from: string;
  /** The worst status of everything that would be restored. */
  status: PointStatus;
  /**
   * In the order of the timeline's systems. `status` is null if the system has no backups. If `is_own` is false, the
   * system made no backup at this restore point and would use one from another time.
   */
  systems: { system: string; status: PointStatus | null; is_own: boolean; findings?: Finding[] }[];
}

/** The codes are listed worst first. */
export const RestoreWarning = z.object({
  code: z.enum([
    'tampered',
    'suspect',
    'suspect-snapshot',
    'failed',
    'incomplete',
    'finding',
    'unlisted',
    'none-early',
    'late',
    'wal-gap',
    'later-wal',
    'later-snapshot',
    'far-apart',
    'standby-only',
    'untested',
  ]),
  system: z.string(),
  /** Full sentences that name the system. */
  text: z.string(),
});
export type RestoreWarning = z.infer<typeof RestoreWarning>;

const SelectedBackup = z.object({
  /** The title of its track. */
  title: z.string(),
  point: TimelinePoint,
  /** Differs from the point's own status if a WAL archive is replayed into a suspect period. */
  status: PointStatus,
});

export const SystemSelection = z.object({
  system: z.string(),
  runbook: z.string(),
  /** One for each track that has backups. */
  backups: z.array(SelectedBackup),
  /** Null if there is no WAL archive, or if it is replayed to its end. */
  wal_target: Timestamp.nullable(),
  snapshot: z.object({ id: z.string(), taken_at: Timestamp, is_suspect: z.boolean() }).nullable(),
  /** Data loss of the part that loses most. Null if unknown. */
  lost_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  meets_rpo: z.boolean().nullable(),
  /** The run parameters that make a run restore exactly this. */
  params: z.record(z.string(), z.string()),
  /** Worst first. */
  warnings: z.array(RestoreWarning),
});
export type SystemSelection = z.infer<typeof SystemSelection>;

export const RestoreSelection = z.object({
  at: Timestamp,
  systems: z.array(SystemSelection),
  /** No backup or snapshot is suspect. Otherwise each affected run needs a reason (`proceed_not_ready`) to start. */
  is_clean: z.boolean(),
  /** The greatest data loss, or null if that of any system is unknown. */
  lost_s: z.number().nullable(),
  /** False if any system misses its RPO. Null if that is unknown for one, or none has an RPO. */
  meets_rpo: z.boolean().nullable(),
  /** The warnings of all systems, worst first. */
  warnings: z.array(RestoreWarning),
});
export type RestoreSelection = z.infer<typeof RestoreSelection>;
