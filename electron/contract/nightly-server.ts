/** The nightly server runs the tests while the laptop is off, and publishes the kit to a restic repository. */
import { z } from 'zod';
import { formatAgo, formatUtcDateTime, joinWithAnd, systemName } from './wording.ts';

export const NightlyServerStatus = z.object({
  repository: z.string(),
  /** The kit that this laptop has fetched last. `host` is null if the server has not published one yet. */
  kit: z.object({ number: z.int(), made_at: z.string(), host: z.string().nullable() }).nullable(),
  /** The systems whose files or secrets differ in that kit. Their results do not count on this laptop. */
  unreviewed: z.array(z.string()),
});
export type NightlyServerStatus = z.infer<typeof NightlyServerStatus>;

/** A file or secret of the fetched kit. Nothing uses it until a person has accepted it. */
export const KitDifference = z.object({
  name: z.string(),
  systems: z.array(z.string()),
  /** A unified diff, or a sentence. It never has a secret. */
  detail: z.string(),
  /** It cannot be accepted, and neither can the other changes while it is there. */
  is_refused: z.literal(true).optional(),
});
export type KitDifference = z.infer<typeof KitDifference>;

export const FetchedKit = NightlyServerStatus.extend({
  is_new: z.boolean(),
  /** Why other kits in the repository were not used, as sentences. */
  refused: z.array(z.string()),
});
export type FetchedKit = z.infer<typeof FetchedKit>;

/** `digest` identifies what was shown. */
export const KitReview = z.object({ differences: z.array(KitDifference), digest: z.string() });
export type KitReview = z.infer<typeof KitReview>;

export function describeFetchedKit({ kit }: NightlyServerStatus, now: number): string {
  if (kit === null) return 'No kit has been fetched from the nightly server.';
  if (kit.host === null) return 'The nightly server has not published a kit yet.';
  return `The nightly server ${kit.host} published kit ${kit.number} at ${formatUtcDateTime(kit.made_at)}, ${formatAgo(kit.made_at, now)}.`;
}

export const describeUnreviewed = ({ unreviewed }: NightlyServerStatus): string =>
  `Its changes to ${joinWithAnd(unreviewed.map(systemName))} are not reviewed, so neither they nor their results are used.`;

export const USES_OWN_COPY = 'This laptop’s own copy is used.';
