/** The free disk space that a system needs. */
import { z } from 'zod';
import { formatBytes } from './wording.ts';

/** Bytes reserved for the journal and its outputs. */
export const RESERVE = 256 * 1024 * 1024;

export const DiskSpace = z.object({
  /** Both are for this laptop, and include the reserve. */
  recovery_bytes: z.number(),
  rehearsal_bytes: z.number(),
  /** For a restore in place, this is in addition to the existing data, which is kept. */
  target_bytes: z.number(),
  /** The size of some data is unknown. */
  is_lower_bound: z.boolean(),
  fits_recovery: z.boolean(),
  fits_rehearsal: z.boolean(),
});
export type DiskSpace = z.infer<typeof DiskSpace>;

/** @param needed Includes the reserve. */
export function describeLaptopShortage(what: string, needed: number, free: number): string {
  return `Not enough disk space on this laptop: ${what} needs ${formatBytes(needed)}, including ${formatBytes(RESERVE)} reserved for the audit log, but only ${formatBytes(free)} is free.`;
}

/** Mentions the reserve only if it decides that the copy may not fit. */
export function describeFreeSpace(free: number, toCopy: number | null): string {
  const missing = (toCopy ?? 0) + RESERVE - free;
  if (missing <= 0) return `${formatBytes(free)} free`;
  return `${formatBytes(free)} free, but ${formatBytes(RESERVE)} is reserved for the audit log, so free up ${formatBytes(missing)} first`;
}

export function describeLaptopNeeds({ recovery_bytes, rehearsal_bytes, is_lower_bound }: DiskSpace): string {
  return `${formatBytes(recovery_bytes)} for a recovery, ${formatBytes(rehearsal_bytes)}${is_lower_bound ? ' or more' : ''} for a rehearsal`;
}

export function describeSnapshotCopy(bytes: number | null): string {
  const amount = bytes === null || bytes === 0 ? 'The' : `Up to ${formatBytes(bytes)} of`;
  return `${amount} software and config will be copied to this laptop`;
}
