/**
 * One restore point for all parts of all systems. The engine builds the timeline (`incident.timeline`), and the window
 * and the terminal select from it with these pure functions. Times are ISO 8601 strings.
 */
import { findSuspicion } from './suspicion.ts';
import { groupTimes, type TimeGroup } from './timeline/group-times.ts';
import { endOfArchive, pickBackups, type PickedBackup } from './timeline/pick-backups.ts';
import {
  PointStatus,
  type RestorePoint,
  type RestoreSelection,
  type RestoreTimeline,
  type RestoreWarning,
  type TimelineSystem,
} from './timeline/schemas.ts';
import { selectForSystem, worstWarningsFirst } from './timeline/select-for-system.ts';
import { DAY_MS, iso } from './wording.ts';
import { findingsOfPoint } from './restore-points.ts';
import { MAX_CLOCK_SKEW_MS } from './wrong-clock.ts';

export * from './timeline/schemas.ts';

const LOOK_BACK_MS = 7 * DAY_MS;
const MINUTE_MS = 60_000;

type Systems = Pick<RestoreTimeline, 'systems'>;
type Evidence = Pick<RestoreTimeline, 'systems' | 'signs'>;

/** Derives the signs and the last clean restore point. Use it again after leaving out some of the systems. */
export function createTimeline(systems: readonly TimelineSystem[]): RestoreTimeline {
  const candidates = listCandidates(systems);
  const clean = candidates.findLast(({ backups }) => !backups.some(({ isSuspect }) => isSuspect));
  const latest = candidates.at(-1)?.at ?? Infinity;
  const signs = systems.flatMap((system) => {
    const times = [Infinity, ...pickBackups(system, latest).backups.map(({ dataAt }) => dataAt)];
    return system.suspicions.filter((one) => times.some((at) => findSuspicion([one], at) !== undefined));
  });
  const distinct = new Map(signs.map((one) => [`${one.first_sign_at} ${one.system} ${one.backup}`, one]));
  return {
    systems: [...systems],
    signs: [...distinct.values()].sort((a, b) => Date.parse(a.first_sign_at) - Date.parse(b.first_sign_at)),
    last_clean: iso(clean?.at ?? null),
  };
}

/** Lists the selectable times, oldest first. With a WAL archive, any covered time can be selected as well. */
export function listRestorePoints({ systems }: Systems): RestorePoint[] {
  return groupTimes(systems).map(({ from, at }) => {
    const rows = systems.map((system) => {
      const { backups } = pickBackups(system, at);
      const findings = backups.flatMap(({ point }) => findingsOfPoint(point));
      return {
        ...(findings.length > 0 && { findings }),
        system: system.system,
        status: worstStatus(backups.map(({ status }) => status)),
        is_own: backups.some(({ dataAt, isTooLate }) => dataAt >= from && !isTooLate),
      };
    });
    const status = worstStatus(rows.map((row) => row.status)) ?? 'untested';
    return { at: iso(at), from: iso(from), status, systems: rows };
  });
}

/** What the operator has said about a live incident. */
export interface KnownIncident {
  outage_at: string;
  is_attack: boolean;
}

/**
 * Returns the default restore point, or null if no backup could be listed. It is the latest one from before the incident
 * that is not suspect and has not failed a test. If none qualifies, it is the least affected one, and its selection has
 * warnings.
 */
export function proposeRestorePoint(timeline: Evidence, incident?: KnownIncident): string | null {
  return iso(listSoundCandidates(timeline, incident).at(-1)?.at ?? null);
}

/** Returns the latest earlier restore point with a verified backup for each incomplete one, or null if none is needed or exists. */
export function findCompletePoint({ systems }: Systems, at: string): string | null {
  const time = Date.parse(at);
  const selected = systems.flatMap((system) => pickBackups(system, time).backups);
  const lacking = new Set(selected.filter(({ status }) => status === 'incomplete').map(({ track }) => track));
  if (lacking.size === 0) return null;
  const isComplete = ({ status, track }: PickedBackup): boolean =>
    status === 'verified' || (status === 'untested' && !lacking.has(track));
  return iso(listCandidates(systems).findLast((one) => one.at < time && one.backups.every(isComplete))?.at ?? null);
}

const isAttack = ({ signs }: Evidence, incident?: KnownIncident): boolean =>
  signs.length > 0 || incident?.is_attack === true;

const isUnusable = ({ status, isTooLate }: PickedBackup): boolean => status === 'failed' || isTooLate;

/** Oldest first. */
function listSoundCandidates(timeline: Evidence, incident?: KnownIncident): Candidate[] {
  const { systems } = timeline;
  const start = incident === undefined ? Infinity : Date.parse(incident.outage_at);
  const wasAttacked = isAttack(timeline, incident);
  const all = listCandidates(systems, start);
  const untampered = withFewest(all, ({ status }) => status === 'tampered');
  const cleanest = withFewest(untampered, ({ isSuspect }) => isSuspect);
  // A backup from after an attack can pass every test, and still hold the attacker's changes.
  if (wasAttacked) {
    const earlier = withFewest(cleanest, ({ dataAt }) => dataAt > start);
    return withFewest(earlier, isUnusable);
  }
  // A date in the future only shows a wrong clock. An archive may end seconds ago, so its server's clock gets some leeway.
  const now = Math.min(...systems.map(({ listed_at }) => (listed_at === undefined ? Infinity : Date.parse(listed_at))));
  const isLate = ({ track, dataAt }: PickedBackup, { at }: TimeGroup): boolean =>
    dataAt > start && (track.wal === null ? dataAt <= now : at > start && dataAt <= now + MAX_CLOCK_SKEW_MS);
  const early = withFewestUnusable(systems, withFewest(cleanest, isLate));
  const isUsable = early.some(({ backups }) => !backups.some(isUnusable));
  return isUsable ? early : withFewest(withFewestUnusable(systems, cleanest), isLate);
}

/** One system whose backups keep failing must not take the others back by more than the look-back. */
function withFewestUnusable(systems: readonly TimelineSystem[], candidates: readonly Candidate[]): Candidate[] {
  const recent = withFewest(withinLookBack(candidates), isUnusable);
  const backups = recent.at(-1)?.backups ?? [];
  const isRecoverable = ({ tracks }: TimelineSystem): boolean => {
    const own = backups.filter(({ track }) => tracks.includes(track));
    return own.length > 0 && own.every(isVerified);
  };
  return systems.some(isRecoverable) ? recent : withFewest(candidates, isUnusable);
}

function withinLookBack(candidates: readonly Candidate[]): Candidate[] {
  const since = (candidates.at(-1)?.at ?? 0) - LOOK_BACK_MS;
  return candidates.filter(({ at }) => at >= since);
}

/**
 * Selects, for each system, the latest backups up to `at`, the WAL target and the snapshot.
 * @param at The `at` of a restore point, or any other time.
 * @param outage The incident start, from which data loss is measured.
 */
export function selectRestorePoint(
  timeline: Systems,
  at: string,
  outage: string,
  wasAttacked = false,
): RestoreSelection {
  const systems = timeline.systems.map((system) =>
    selectForSystem(system, Date.parse(at), Date.parse(outage), wasAttacked),
  );
  const warnings = worstWarningsFirst(systems.flatMap((system) => system.warnings));
  const losses = systems.map(({ lost_s }) => lost_s);
  const verdicts = systems.filter(({ rpo_s }) => rpo_s !== null).map(({ meets_rpo }) => meets_rpo);
  const isRpoUnknown = verdicts.length === 0 || verdicts.includes(null);
  return {
    at: iso(Date.parse(at)),
    systems,
    is_clean: !warnings.some(isAboutTampering),
    lost_s: losses.length === 0 || losses.includes(null) ? null : Math.max(...losses.map((lost) => lost ?? 0)),
    meets_rpo: verdicts.includes(false) ? false : isRpoUnknown ? null : true,
    warnings,
  };
}

const isAboutTampering = ({ code }: Pick<RestoreWarning, 'code'>): boolean =>
  code === 'tampered' || code === 'suspect' || code === 'suspect-snapshot';

/**
 * Interprets a time that a person typed. "02:00" means the whole job that ran from 02:00:05 to 02:03, not the night
 * before. A time with seconds, or one outside any job, is returned unchanged.
 */
export function snapToRestorePoint({ systems }: Systems, typed: string): string {
  const time = Date.parse(typed);
  const during = groupTimes(systems).filter(({ from, at }) => from < time + MINUTE_MS && time <= at);
  return time % MINUTE_MS === 0 ? iso(during[0]?.at ?? time) : iso(time);
}

interface Candidate extends TimeGroup {
  backups: PickedBackup[];
}

/** @param stop A further candidate, if a WAL archive reaches beyond it. */
function listCandidates(systems: readonly TimelineSystem[], stop = Infinity): Candidate[] {
  const isReplayed = systems.some(({ tracks }) =>
    tracks.some((track) => track.wal !== null && endOfArchive(track) > stop),
  );
  const groups = [...groupTimes(systems), ...(isReplayed ? [{ from: stop, at: stop }] : [])].sort(
    (a, b) => a.at - b.at,
  );
  return groups.map((group) => ({
    ...group,
    backups: systems.flatMap((system) => pickBackups(system, group.at).backups),
  }));
}

function withFewest(
  candidates: readonly Candidate[],
  isBad: (backup: PickedBackup, group: TimeGroup) => boolean,
): Candidate[] {
  const counts = candidates.map((one) => one.backups.filter((backup) => isBad(backup, one)).length);
  const fewest = Math.min(...counts);
  return candidates.filter((_, index) => counts[index] === fewest);
}

/** An earlier backup loses other data than an incomplete one, so only the operator decides to go back. */
const isVerified = ({ status, point }: PickedBackup): boolean =>
  status === 'verified' || (status === 'incomplete' && point.proven_at !== null);

export const worstStatus = (statuses: readonly (PointStatus | null)[]): PointStatus | null =>
  PointStatus.options.find((status) => statuses.includes(status)) ?? null;
