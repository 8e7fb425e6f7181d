/** The restore points available to a recovery, with their test status. */
import { z } from 'zod';
import { isRemoteLocation } from './repository-address.ts';
import { StepPath } from './run/step-path.ts';
import { Id } from './scalars.ts';
import { formatBytes, pluralize } from './wording.ts';
import { describeSuspicion, findSuspicion, Suspicion } from './suspicion.ts';
import { FetchAccess } from './target-fetch.ts';
import { RestoreSize } from './restore-size.ts';
import { Finding, findingsFor, describeFinding } from './findings.ts';
import { RESULT_WORDS } from './results.ts';

/** `outdated`: verified, but longer ago than its check allows. `none`: this restore point has never been tested. */
export const RestorePointTestStatus = z.enum(['proven', 'outdated', 'failed', 'none']);
export type RestorePointTestStatus = z.infer<typeof RestorePointTestStatus>;

export const OfferedRestorePoint = z.object({
  name: z.string(),
  /** The parameter value that selects this restore point. */
  value: z.string(),
  /** Path or URL of the backup. For a snapshot, this is the repository. */
  source: z.string(),
  /** The address of the location that has this copy, unless that is the usual one. */
  location: z.string().optional(),
  size: z.int(),
  made_at: z.string(),
  /** See `DatedRestorePoint`. */
  revision: z.string().exactOptional(),
  /** The checksum of the file that its test has read. */
  sha256: z.string().exactOptional(),
  standing: RestorePointTestStatus,
  /** Result of its restore test, or the reason why it may be unreliable. */
  note: z.string(),
  /** What its restore test and its comparison with production have found. */
  findings: z.array(Finding).exactOptional(),
  proven_at: z.string().nullable(),
  /** Time of the latest row or latest recoverable point, if a test has read it. */
  newest_at: z.string().nullable(),
  /** A WAL archive extends this backup, so data loss is never measured from `made_at`. */
  has_wal_archive: z.literal(true).exactOptional(),
  /** It matches the backup's pattern, but is named unlike the series. It may hold other data, so it is never a default. */
  is_other_series: z.literal(true).exactOptional(),
  /** The warning that it may hold an attacker's changes. `standing` remains the result of its own test. */
  suspect: z.string().exactOptional(),
  /** It is dated later than this laptop's clock. */
  is_from_future: z.literal(true).exactOptional(),
  /** Its own test found signs of ransomware. */
  is_tampered: z.literal(true).exactOptional(),
  /** Disk usage of the restored files or database, if the restore test measured it. */
  files_bytes: z.int().optional(),
  database_bytes: z.int().optional(),
  restore_sizes: z.array(RestoreSize).optional(),
});
export type OfferedRestorePoint = z.infer<typeof OfferedRestorePoint>;

/** A backup that a runbook restores, and the parameter that selects its restore point. */
export const RestorePointSlot = z.object({
  /** Parameter name, or `CALL/NAME` for a parameter of a called runbook. */
  name: z.string(),
  title: z.string(),
  /** The id of the called runbook that restores it. */
  called: z.string().optional(),
  /** The step only accepts restore points from before this time, so later ones are not listed. */
  before: z.string().optional(),
  /** Says which times its WAL archive covers. */
  covered: z.string().optional(),
  /** The periods in which the backups and snapshots of its system are suspect. */
  suspicions: z.array(Suspicion).optional(),
  /** Set if the target could fetch this backup itself. */
  fetch_access: FetchAccess.optional(),
  /** `unknown` means that a location could not be read. It is absent if the backup is only determined during the run. */
  found: z.enum(['usual', 'elsewhere', 'missing', 'unknown']).optional(),
  /** The address whose restore points are listed. */
  location: z.string().optional(),
  /** The id of the check for this backup. */
  check: z.string().nullable(),
  /** Latest first. */
  copies: z.array(OfferedRestorePoint),
  /** The restore point that the current parameters select, or null if unknown. */
  chosen: OfferedRestorePoint.nullable(),
  /** Why the restore points cannot be listed, or why the requested one is not used. */
  problem: z.string().nullable(),
});
export type RestorePointSlot = z.infer<typeof RestorePointSlot>;

/** The addresses that a search has found, and those that it could not choose between. */
export const BackupSearch = z.object({ found: z.array(z.string()), ambiguous: z.array(z.string()) });
export type BackupSearch = z.infer<typeof BackupSearch>;

export function describeSearch({ found, ambiguous }: BackupSearch, folder: string): string {
  const backups = pluralize(found.length, 'backup', 'backups');
  const count = isRemoteLocation(folder) ? `Looking for ${backups} at ${folder}.` : `Found ${backups} in ${folder}.`;
  if (ambiguous.length > 0)
    return `${count} Several folders match, so select one of them: ${ambiguous.slice(0, 6).join(', ')}.`;
  return found.length > 0
    ? `${count} This location takes precedence, unless a backup in it fails its test.`
    : `No backup in ${folder} could be assigned to a system. Keep the original file and folder names, or set the path as a parameter.`;
}

/** A selected restore point as stored in the audit log. `newer` is the number of newer restore points. */
export const ChosenRestorePoint = OfferedRestorePoint.omit({
  value: true,
  location: true,
  files_bytes: true,
  database_bytes: true,
  restore_sizes: true,
}).extend({
  slot: z.string(),
  title: z.string(),
  /** The run has read other content under this name, so no earlier test applies. */
  is_replaced: z.literal(true).exactOptional(),
  newer: z.int(),
  /** How many of the newer restore points had failed their test, and how many were verified. */
  newer_failed: z.int().default(0),
  newer_proven: z.int().default(0),
  /** How many of the newer restore points were suspect or tampered. */
  newer_suspect: z.int().exactOptional(),
  /** The warning about a newer backup that matches the pattern, but is not part of the series. */
  newer_match: z.string().exactOptional(),
});
export type ChosenRestorePoint = z.infer<typeof ChosenRestorePoint>;

/** The backup that a step restored. `kept` is the name under which the previous data was preserved. */
export const RestoredPoint = z.object({
  step: StepPath,
  backup: Id,
  copy: z.string(),
  source: z.string(),
  made_at: z.string(),
  /** The time of the nested dump or archive that the data loss is measured from, if that is older. */
  part_made_at: z.string().exactOptional(),
  size: z.int(),
  sha256: z.string().nullable(),
  amount: z.string(),
  kept: z.string().nullable(),
  /** Says which data the backup is known to lack. The run is then incomplete. */
  lacks: z.string().exactOptional(),
  /** What this laptop sent to the target, after compression, and how long that took. A resumed transfer counts the rest. */
  sent_bytes: z.int().exactOptional(),
  sent_ms: z.int().exactOptional(),
  sent_until: z.string().exactOptional(),
});

/** The files of two backups can have the same name. The title of a selection starts with the name of its backup. */
export const isRestoreOf = (
  { name, source, title }: ChosenRestorePoint,
  restored: z.infer<typeof RestoredPoint>,
): boolean => name === restored.copy && (source === restored.source || title.split(' ')[0] === restored.backup);

/**
 * Returns the latest restore point that has not failed. Those from after the incident start come next, and a suspect one
 * comes last.
 */
export function recommendRestorePoint(
  { copies }: Pick<RestorePointSlot, 'copies'>,
  outage = Infinity,
): OfferedRestorePoint | undefined {
  const own = copies.filter(({ is_other_series }) => is_other_series !== true);
  const bestOf = (some: readonly OfferedRestorePoint[]): OfferedRestorePoint | undefined =>
    some.find(({ standing }) => standing !== 'failed');
  const clean = own.filter(({ suspect }) => suspect === undefined);
  const early = clean.filter((copy) => copy.is_from_future === true || !isLateBackup(copy, outage));
  return bestOf(early) ?? bestOf(clean) ?? bestOf(own) ?? own[0];
}

/** A shortened list still shows these, so that it never hides the copy in a kit. */
export const isLatestOfLocation = (copy: OfferedRestorePoint, { copies }: Pick<RestorePointSlot, 'copies'>): boolean =>
  copies.find(({ location }) => location === copy.location) === copy;

/** Returns the warning that the run may restore an attacker's changes. An unlisted backup is restored at its latest. */
export function warnOfSuspectSlot({
  title,
  copies,
  chosen,
  before,
  suspicions = [],
}: RestorePointSlot): string | undefined {
  if (chosen !== null || copies.some(({ location }) => location === undefined)) return chosen?.suspect;
  const suspicion = findSuspicion(suspicions, before === undefined ? Infinity : Date.parse(before));
  return (
    suspicion &&
    `The restore points of backup “${title}” are not listed, and the latest is suspect. ${describeSuspicion(suspicion)}`
  );
}

/** Returns a warning if a newer backup matches the pattern, but is not part of the series. */
export function warnOfNewerMatch(
  { title, copies }: Pick<RestorePointSlot, 'title' | 'copies'>,
  selected: OfferedRestorePoint | null,
): string | null {
  if (selected === null) return null;
  const newer = copies.find(
    ({ is_other_series, made_at }) => is_other_series === true && Date.parse(made_at) > Date.parse(selected.made_at),
  );
  return newer === undefined
    ? null
    : `A newer backup matches the pattern for ${title}: ${newer.source}. It is not the default because its name differs from the series, so it may hold other data.`;
}

/** Returns the time that selects the snapshot. With a WAL archive, the data is newer than the base backup. */
export const timeOfData = ({ made_at, newest_at, has_wal_archive }: OfferedRestorePoint): number =>
  Date.parse(has_wal_archive === true ? (newest_at ?? made_at) : made_at);

/** A backup taken after the incident started may contain the damage, even if its rows are recent. */
export const isLateBackup = ({ made_at }: Pick<OfferedRestorePoint, 'made_at'>, outage: number): boolean =>
  Date.parse(made_at) > outage;

export const LATE_BACKUP = {
  short: 'may contain the damage',
  warning: 'This backup was taken after the incident started and may contain the damage.',
  advice: 'If data was deleted or changed, select an older backup.',
};

export const FUTURE_BACKUP = {
  short: 'dated in the future',
  warning: "This backup is dated in the future, so the data loss is unknown. This laptop's clock may be wrong.",
  advice: 'Check the date and time.',
};

/** A backup from the future is later than any incident, which says nothing about its data. */
export const describeLateBackup = (isFromFuture = false): typeof LATE_BACKUP =>
  isFromFuture ? FUTURE_BACKUP : LATE_BACKUP;

/**
 * Returns the data loss in seconds. It is null for a backup that lacks data or was taken after the incident started, and
 * for an untested WAL archive.
 */
export function secondsLostWith(
  copy: Pick<OfferedRestorePoint, 'made_at' | 'newest_at' | 'has_wal_archive' | 'findings'>,
  outage: number,
): number | null {
  if (isLateBackup(copy, outage) || (copy.has_wal_archive ? copy.newest_at === null : lacksData(copy))) return null;
  return Math.max(0, Math.round((outage - Date.parse(copy.newest_at ?? copy.made_at)) / 1000));
}

/** Explains why `secondsLostWith` returned null. */
export function whyLossUnknown(
  copy: Pick<OfferedRestorePoint, 'made_at' | 'is_from_future' | 'has_wal_archive'>,
  outage: number,
): { short: string; warning: string } {
  if (isLateBackup(copy, outage)) return describeLateBackup(copy.is_from_future);
  const cause = copy.has_wal_archive ? 'the WAL archive has not been tested' : 'the backup lacks data';
  return { short: 'data loss unknown', warning: `The data loss is unknown because ${cause}.` };
}

/** Older versions of restic record no size. */
export const describeBackupSize = ({ size }: OfferedRestorePoint): string =>
  size === 0 ? 'size unknown' : formatBytes(size);

type WithFindings = Pick<OfferedRestorePoint, 'findings'>;

export const findingsOfPoint = ({ findings = [] }: WithFindings): Finding[] => findingsFor('restore-points', findings);

export const listLosses = (point: WithFindings): Finding[] =>
  findingsOfPoint(point).filter(({ level }) => level === 'not-ready');

export const lacksData = (point: WithFindings): boolean => listLosses(point).length > 0;

/**
 * Worst first.
 * - `tampered`: its own test found signs of ransomware.
 * - `failed`: its test failed for another reason.
 * - `suspect`: it may have passed its test, but is later than the last clean backup of its host.
 * - `incomplete`: it can be restored, but lacks data that production had.
 */
export const PointStatus = z.enum(['tampered', 'failed', 'suspect', 'incomplete', 'untested', 'verified']);
export type PointStatus = z.infer<typeof PointStatus>;

export const POINT_STATUS_LABELS: Readonly<Record<PointStatus, string>> = {
  tampered: 'Signs of tampering',
  suspect: 'Suspect',
  failed: RESULT_WORDS.failed,
  incomplete: RESULT_WORDS.incomplete,
  untested: RESULT_WORDS.inconclusive,
  verified: RESULT_WORDS.verified,
};

/**
 * The one judgement of a restore point.
 * @param isBeforeSigns Its WAL archive is only replayed to a time before the attack.
 */
export function judgeRestorePoint(copy: OfferedRestorePoint, isBeforeSigns = false): PointStatus {
  const { standing, suspect, is_tampered } = copy;
  if (is_tampered === true) return isBeforeSigns ? 'untested' : 'tampered';
  if (standing === 'failed') return 'failed';
  if (suspect !== undefined && !isBeforeSigns) return 'suspect';
  if (lacksData(copy)) return 'incomplete';
  return standing === 'none' ? 'untested' : 'verified';
}

export function describeRestorePointStatus(copy: OfferedRestorePoint): string {
  const status = judgeRestorePoint(copy);
  return `${POINT_STATUS_LABELS[status]}${status === 'verified' && copy.standing === 'outdated' ? ' (outdated)' : ''}`;
}

/** Returns its findings, or else the result of its test. */
export const explainRestorePoint = (copy: OfferedRestorePoint): string =>
  (copy.is_tampered ? '' : findingsOfPoint(copy).map(describeFinding).join(' ')) || copy.note;
