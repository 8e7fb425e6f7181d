/** The period in which a system's backups and snapshots are suspect, because a backup of its host shows tampering. */
import { z } from 'zod';
import { describeLastClean, RANSOMWARE } from './comparison.ts';
import { Timestamp } from './scalars.ts';
import { formatUtcDateTime, systemName } from './wording.ts';

/** Backups that are at most this far apart can belong to one run of a backup job. */
export const SAME_JOB_MS = 30 * 60_000;

export const Suspicion = z.object({
  /** The system and the backup in which the signs were found. It may be another system on the same host. */
  system: z.string(),
  backup: z.string(),
  /** The last clean restore point of that backup, or null if none is known. */
  last_clean_at: Timestamp.nullable(),
  /** The first restore point of that backup that shows tampering. */
  first_sign_at: Timestamp,
  /** Backups from this time on are trusted again, because the data was recovered. Null until then. */
  until: Timestamp.nullable(),
  /** What the comparison found, in full sentences. */
  text: z.string(),
  /** The id to pass to `prove --accept` to lift the suspicion. */
  accept_id: z.string().nullable(),
});
export type Suspicion = z.infer<typeof Suspicion>;

/**
 * Returns the time after which backups are suspect. The attack began at an unknown time after the last clean backup,
 * so only the rest of that backup's job is trusted. A backup that is nearer to the first sign never belongs to it.
 */
export function suspectAfter({ last_clean_at, first_sign_at }: Suspicion): number {
  if (last_clean_at === null) return -Infinity;
  const clean = Date.parse(last_clean_at);
  return clean + Math.min(SAME_JOB_MS, (Date.parse(first_sign_at) - clean) / 2 - 1);
}

/** Returns why data from this time is suspect. `Infinity` stands for whatever the host holds now. */
export function findSuspicion(suspicions: readonly Suspicion[], at: number): Suspicion | undefined {
  return suspicions.find((one) => at > suspectAfter(one) && (one.until === null || at < Date.parse(one.until)));
}

/** Returns a sentence that names the backup with the signs, and both times. */
export function describeSuspicion(suspicion: Suspicion): string {
  const { system, backup, first_sign_at: first } = suspicion;
  return `${RANSOMWARE} in backup “${backup}” of ${systemName(system)} since ${formatUtcDateTime(first)}; ${describeLastClean(suspicion)}.`;
}
