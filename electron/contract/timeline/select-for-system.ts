/** Turns the picked backups of one system into its run parameters, data loss and warnings. */
import { isLateBackup, secondsLostWith, findingsOfPoint } from '../restore-points.ts';
import { RECOVERY_TIME } from '../point-in-time.ts';
import { pairSnapshots } from '../snapshot-pairing.ts';
import { describeSuspicion, findSuspicion } from '../suspicion.ts';
import { formatRoughDuration, formatUtcDateTime, HOUR_MS, iso, systemName, joinWithAnd } from '../wording.ts';
import { endOfArchive, pickBackups, type PickedBackup, type SystemPick } from './pick-backups.ts';
import { RestoreWarning, type SystemSelection, type TimelineSystem } from './schemas.ts';
import { describeFinding } from '../findings.ts';
import { STANDBY } from '../standby.ts';

const FAR_APART_MS = HOUR_MS;
/** A WAL target is rounded up, so that it is after the system's other backups. */
const ROUNDING_MS = 1000;

type Warning = [code: RestoreWarning['code'], text: string];

export const worstWarningsFirst = (warnings: readonly RestoreWarning[]): RestoreWarning[] =>
  warnings.toSorted(
    (a, b) => RestoreWarning.shape.code.options.indexOf(a.code) - RestoreWarning.shape.code.options.indexOf(b.code),
  );

export function selectForSystem(
  system: TimelineSystem,
  at: number,
  outage: number,
  isAttack: boolean,
): SystemSelection {
  const pick = pickBackups(system, at);
  const { backups, walTarget } = pick;
  const snapshot = pickSnapshot(system, backups, at, isAttack);
  const losses = backups.map((one) => secondsLost(one, walTarget, outage));
  const isKnown = backups.length > 0 && backups.length === system.tracks.length && !losses.includes(null);
  const lost = isKnown || system.has_no_data === true ? Math.max(0, ...losses.map((seconds) => seconds ?? 0)) : null;
  const warnings = [
    ...backups.flatMap((one) => warnOfBackup(system, one, outage)),
    ...warnOfSystem(system, pick, snapshot),
    ...(isAttack ? [] : warnOfLaterWal(system, pick, outage)),
    ...warnOfLaterSnapshot(system, snapshot?.id, pickSnapshot(system, backups, at, false)?.id),
  ];
  return {
    system: system.system,
    runbook: system.runbook,
    backups: backups.map(({ track, point, status }) => ({ title: track.title, point, status })),
    wal_target: iso(walTarget),
    snapshot,
    lost_s: lost,
    rpo_s: system.rpo_s,
    meets_rpo: lost === null || system.rpo_s === null ? null : lost <= system.rpo_s,
    params: {
      ...Object.fromEntries(
        backups.flatMap(({ track, point }) => (track.param === null ? [] : [[track.param, point.value] as const])),
      ),
      ...(walTarget === null ? {} : { [RECOVERY_TIME]: iso(walTarget) }),
      ...(snapshot === null ? {} : { snapshot: snapshot.id }),
    },
    warnings: worstWarningsFirst(warnings.map(([code, text]) => ({ code, system: system.system, text }))),
  };
}

function pickSnapshot(
  { snapshots, suspicions }: TimelineSystem,
  backups: readonly PickedBackup[],
  at: number,
  isAttack: boolean,
): SystemSelection['snapshot'] {
  const leading = backups.find(({ track }) => track.is_leading);
  const best = pairSnapshots(snapshots, leading?.dataAt ?? at, suspicions, isAttack).find(
    (one) => one.is_corrupt !== true,
  );
  if (best === undefined) return null;
  const { id, taken_at } = best;
  return { id, taken_at, is_suspect: findSuspicion(suspicions, Date.parse(taken_at)) !== undefined };
}

/** @param usual The snapshot that would be selected without an attack. */
function warnOfLaterSnapshot({ system, snapshots }: TimelineSystem, selected?: string, usual?: string): Warning[] {
  const later = snapshots.find(({ id }) => id === usual);
  if (later?.changed === undefined || usual === selected) return [];
  const text = `Snapshot ${later.id} of ${systemName(system)} has changes that are dated before the backup. It is not used, because an attacker can forge those dates. If the changes are yours, select that snapshot.`;
  return [['later-snapshot', text]];
}

/** The incident start is often an estimate. If it is too early, stopping there discards sound transactions. */
function warnOfLaterWal({ system }: TimelineSystem, { backups, walTarget }: SystemPick, outage: number): Warning[] {
  const end = Math.max(...backups.flatMap(({ track }) => (track.wal === null ? [] : endOfArchive(track))));
  if (walTarget === null || Math.abs(walTarget - outage) > ROUNDING_MS || end <= walTarget) return [];
  const text = `The WAL of ${systemName(system)} is replayed to the incident start, but its archive continues to ${formatUtcDateTime(iso(end))}. To keep those transactions, select a later restore point.`;
  return [['later-wal', text]];
}

function secondsLost({ track, point, dataAt }: PickedBackup, walTarget: number | null, outage: number): number | null {
  const isReplayKnown = track.wal !== null && (walTarget ?? track.wal.coverage) !== null;
  return secondsLostWith(isReplayKnown ? { ...point, newest_at: iso(dataAt) } : point, outage);
}

/** Returns the rest of a sentence about a backup whose data is from after the incident start, or else null. */
export function describeLateness({ track, point, dataAt }: PickedBackup, outage: number): string | null {
  if (isLateBackup(point, outage))
    return point.is_from_future === true
      ? "is dated in the future. This laptop's clock may be wrong."
      : 'was taken after the incident started and may contain the damage.';
  const isReplayedPast = track.wal !== null && dataAt > outage + ROUNDING_MS;
  return isReplayedPast ? 'is replayed past the incident start and may contain the damage.' : null;
}

function warnOfBackup({ system, suspicions }: TimelineSystem, picked: PickedBackup, outage: number): Warning[] {
  const { track, point, status, dataAt, isSuspect, isTooLate } = picked;
  const subject = `Backup “${track.title}” of ${systemName(system)} from ${formatUtcDateTime(iso(dataAt))}`;
  const suspicion = findSuspicion(suspicions, dataAt) ?? findSuspicion(suspicions, Infinity);
  const why = suspicion === undefined ? '' : describeSuspicion(suspicion);
  const late = describeLateness(picked, outage);
  const all: [applies: boolean, ...Warning][] = [
    [status === 'tampered', 'tampered', `${subject} shows signs of tampering. ${point.note}`],
    [isSuspect && status !== 'tampered', 'suspect', `${subject} is suspect. ${why}`],
    [status === 'failed', 'failed', `${subject} failed its restore test. ${point.note}`],
    [isTooLate, 'none-early', `${subject} is later than the restore point, but no earlier one exists.`],
    [late !== null, 'late', `${subject} ${late}`],
    [status === 'untested', 'untested', `${subject} is not verified.`],
  ];
  // The note of a failed test is its finding.
  const findings = findingsOfPoint(point).filter(({ code }) => status !== 'failed' || code !== 'backup-test');
  for (const finding of findings) {
    const text = describeFinding(finding);
    if (finding.level === 'not-ready') all.push([true, 'incomplete', `${subject} is incomplete. ${text}`]);
    else all.push([true, 'finding', `${systemName(system)}: ${text}`]);
  }
  return all.flatMap(([applies, code, text]): Warning[] => (applies ? [[code, text.trim()]] : []));
}

function warnOfSystem(
  { system, tracks, suspicions }: TimelineSystem,
  { backups, walTarget, hasWalGap }: SystemPick,
  snapshot: SystemSelection['snapshot'],
): Warning[] {
  const name = systemName(system);
  // Without a listing, the run takes the latest backup that the WAL target allows.
  const suspicion = findSuspicion(suspicions, walTarget ?? Infinity);
  const warnings = tracks
    .filter(({ points }) => points.length === 0)
    .flatMap(({ title, problem }): Warning[] => {
      const subject = `Backup “${title}” of ${name}`;
      const unlisted: Warning = ['unlisted', `${subject}: ${problem ?? 'No restore points found.'}`];
      if (suspicion === undefined) return [unlisted];
      return [
        unlisted,
        ['suspect', `${subject} is not listed, and its latest is suspect. ${describeSuspicion(suspicion)}`],
      ];
    });
  const held = tracks.filter(({ points }) => points.length === 1 && points[0]?.value === STANDBY);
  if (held.length > 0) {
    const titles = joinWithAnd(held.map(({ title }) => `“${title}”`));
    warnings.push([
      'standby-only',
      `For ${titles} of ${name}, only the standby's data is offered. The store may have newer backups.`,
    ]);
  }
  if (snapshot?.is_suspect === true)
    warnings.push([
      'suspect-snapshot',
      `Snapshot ${snapshot.id} of ${name} was taken after the last clean backup of its host, and no earlier one exists. Review its images and commands.`,
    ]);
  if (hasWalGap && walTarget !== null)
    warnings.push([
      'wal-gap',
      `The WAL archive of ${name} does not cover the restore point. It is replayed to ${formatUtcDateTime(iso(walTarget))}.`,
    ]);
  const byAge = backups.toSorted((a, b) => a.dataAt - b.dataAt);
  const oldest = byAge[0];
  const latest = byAge.at(-1);
  if (oldest !== undefined && latest !== undefined && latest.dataAt - oldest.dataAt > FAR_APART_MS) {
    const gap = formatRoughDuration((latest.dataAt - oldest.dataAt) / 1000);
    warnings.push(['far-apart', `In ${name}, “${oldest.track.title}” is ${gap} older than “${latest.track.title}”.`]);
  }
  return warnings;
}
