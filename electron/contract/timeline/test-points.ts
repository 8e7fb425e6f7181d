/** Selects the backups to test before a recovery, and describes the failures. */
import { SAME_JOB_MS } from '../suspicion.ts';
import { formatUtcDateTime, systemName, truncate } from '../wording.ts';
import { pickBackups } from './pick-backups.ts';
import type { RestorePointToTest, RestoreTimeline } from './schemas.ts';

const NOTE_CHARACTERS = 200;

/** Lists the backups of a restore point that have no result. Those of a series with failures come first. */
export function listUntested({ systems }: RestoreTimeline, at: string | null): RestorePointToTest[] {
  if (at === null) return [];
  return systems
    .flatMap((system) => pickBackups(system, Date.parse(at)).backups)
    .filter(
      ({ point: { status, proven_at } }) =>
        status === 'untested' || ((status === 'suspect' || status === 'incomplete') && proven_at === null),
    )
    .filter(({ track }) => track.check !== null)
    .sort((a, b) => (b.track.failed?.length ?? 0) - (a.track.failed?.length ?? 0))
    .map(({ track, point }) => ({ id: track.runbook, check: track.check, copy: point.name, location: point.location }));
}

export const keyOfRestorePoint = ({ id, check, copy, location }: RestorePointToTest): string =>
  JSON.stringify([id, check, copy, location]);

/** @param tried The keys of earlier tests. An inconclusive one leaves its backup untested, but is not repeated. */
export function findNextTest(
  timeline: RestoreTimeline,
  at: string | null,
  tried: readonly string[],
): RestorePointToTest | undefined {
  return listUntested(timeline, at).find((copy) => !tried.includes(keyOfRestorePoint(copy)));
}

/**
 * Describes the failed copies that a restore point skips, latest first.
 * @param at Null stands for the latest backups.
 * @param withSelected Also lists a failed copy that is restored anyway.
 */
export function describeFailedTests(
  { systems }: RestoreTimeline,
  at: string | null,
  { withSelected = false } = {},
): string[] {
  const failures = systems.flatMap((system) =>
    pickBackups(system, at === null ? Infinity : Date.parse(at)).backups.flatMap(({ track, point }) =>
      (track.failed ?? [])
        .filter(({ made_at }) => Date.parse(made_at) > Date.parse(point.made_at) - SAME_JOB_MS)
        .filter(({ value }) => withSelected || value !== point.value)
        .map((failed) => ({ ...failed, subject: `Backup “${track.title}” of ${systemName(system.system)}` })),
    ),
  );
  return failures
    .sort((a, b) => Date.parse(b.made_at) - Date.parse(a.made_at))
    .map(({ subject, made_at, location = 'its usual location', note }) => {
      const why = truncate(note, NOTE_CHARACTERS);
      return `${subject} from ${formatUtcDateTime(made_at)} failed its restore test at ${location}. ${why}`.trim();
    });
}
