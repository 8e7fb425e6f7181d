/** Keeps a backup location that gave no listing from leading to a later backup than the operator has asked for. */
import { EngineError } from '../../../contract/errors.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import { formatRestoreLimit, type RestoreLimit } from '../../../contract/restore-limit.ts';
import {
  type KnownIncident,
  listRestorePoints,
  proposeRestorePoint,
  type RestoreTimeline,
  type TimelineSystem,
  type TimelineTrack,
} from '../../../contract/restore-timeline.ts';
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { namesEarlierBase } from './named-base-backups.ts';

type Values = Record<string, string>;

interface IncidentLimit extends RestoreLimit {
  /** It is the start of an outage, which a WAL archive usually does not reach. */
  isDeclaredIncident?: boolean;
}

/** A limit that is more recent stands for "now". */
const RECENT_MS = 60_000;

/** @param point The selected restore point, or null if nothing is listed. */
export function findRestoreLimit(
  timeline: RestoreTimeline,
  point: string | null,
  incident: KnownIncident,
): IncidentLimit {
  // The default only reflects the backups that are listed. Another one may have a later backup from before the incident.
  const isDefault = timeline.signs.length === 0 && point === proposeRestorePoint(timeline, incident);
  if (point === null || isDefault)
    return { kind: 'until', at: Date.parse(incident.outage_at), isDeclaredIncident: !incident.is_attack };
  const isLatest = point === listRestorePoints(timeline).at(-1)?.at;
  return { kind: isLatest && !incident.is_attack ? 'before' : 'until', at: Date.parse(point) };
}

/** Returns true if the listing cannot tell which backup is the latest one within the limit. */
function isOpen({ points: [oldest], is_partial, wal }: TimelineTrack, { at }: RestoreLimit): boolean {
  return oldest === undefined || (is_partial === true && wal === null && Date.parse(oldest.made_at) > at);
}

/**
 * Adds the limit to the parameters that the restore point has selected.
 * @param given The operator's parameters, which take precedence.
 * @returns An error if a runbook's own command would take the latest backup
 */
export function limitUnlisted(
  { tracks }: TimelineSystem,
  { selected, given }: { selected: Values; given: Values },
  limit: IncidentLimit,
  now: number,
): Values | EngineError {
  if (RECOVERY_TIME in given) return selected;
  const params = { ...selected };
  const isPast = now - limit.at > RECENT_MS;
  for (const track of tracks) {
    const { param } = track;
    if (param === null) continue;
    // Without its coverage, a WAL archive may reach beyond the limit.
    const mayOverrun = track.wal?.coverage === null && limit.kind === 'until' && isPast && !(RECOVERY_TIME in params);
    if (param in given) {
      if (mayOverrun && namesEarlierBase(track, given, limit.at)) params[RECOVERY_TIME] = iso(limit.at);
      continue;
    }
    // A point in time must be reached, whereas the limit in place of a backup's name lets the archive end earlier.
    const needsCutoff = mayOverrun && limit.isDeclaredIncident === true;
    if (mayOverrun && !needsCutoff) params[RECOVERY_TIME] = iso(limit.at);
    if (!needsCutoff && !isOpen(track, limit)) continue;
    if (track.has_own_commands === true) {
      if (track.is_partial === true && isPast) return cannotSelect(track, param, limit);
      continue;
    }
    params[param] = formatRestoreLimit(limit);
    // The run selects the snapshot when it knows the backup.
    if (track.is_leading) delete params['snapshot'];
  }
  return params;
}

function cannotSelect({ title, problem }: TimelineTrack, param: string, { at }: RestoreLimit): EngineError {
  const time = formatUtcDateTime(iso(at));
  return new EngineError(
    'waiting',
    `Backup “${title}” could not be listed, so its latest restore point may be later than ${time}. ${problem ?? ''}`.trim(),
    { hint: `Try again, or set the parameter ${param} to a restore point or to latest.` },
  );
}
