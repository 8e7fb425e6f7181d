/** The copies from which a recovery can restore, and what is known of each. */
import { z } from 'zod';
import { StepPath } from './run/step-path.ts';
import { Id } from './scalars.ts';

/** `outdated`: it was proven, but longer ago than its check allows. `none`: nobody has restored this very copy. */
export const CopyStanding = z.enum(['proven', 'outdated', 'failed', 'none']);
export type CopyStanding = z.infer<typeof CopyStanding>;

export const OfferedCopy = z.object({
  name: z.string(),
  /** What the value of the run must be to take it. */
  value: z.string(),
  /** Its path or address; of a snapshot, that of its repository. */
  source: z.string(),
  size: z.int(),
  made_at: z.string(),
  standing: CopyStanding,
  /** What its proof found, or why it is doubtful. */
  note: z.string(),
  proven_at: z.string().nullable(),
  /** Of its latest row or its latest recoverable moment, where a test has read that. */
  newest_at: z.string().nullable(),
  /** A WAL archive continues it, so the data loss never counts from `made_at`. */
  has_wal_archive: z.literal(true).exactOptional(),
  /** The room that its files, or its database, took when it was proven, where the proof has measured that. */
  files_bytes: z.int().optional(),
  database_bytes: z.int().optional(),
});
export type OfferedCopy = z.infer<typeof OfferedCopy>;

/** One backup that a runbook restores, with the value that chooses its copy. */
export const CopySlot = z.object({
  /** Of a value of a called runbook: `CALL/NAME`. */
  name: z.string(),
  title: z.string(),
  /** The id of the called runbook that restores it. */
  called: z.string().optional(),
  /** Its step takes only a copy from before this time, so no later one is listed. */
  before: z.string().optional(),
  /** The id of the check that speaks of this backup. */
  check: z.string().nullable(),
  /** Newest first. */
  copies: z.array(OfferedCopy),
  /** The one that the run takes with its present values. Null where that is not known. */
  chosen: OfferedCopy.nullable(),
  /** Why no copies can be listed, or why the one that the value names is not taken. */
  problem: z.string().nullable(),
});
export type CopySlot = z.infer<typeof CopySlot>;

/** As the record has it. `newer`: how many copies are newer than this one. */
export const ChosenCopy = OfferedCopy.omit({ value: true, files_bytes: true, database_bytes: true }).extend({
  slot: z.string(),
  title: z.string(),
  newer: z.int(),
  /** How many of those had failed their proof, and how many were proven. */
  newer_failed: z.int().default(0),
  newer_proven: z.int().default(0),
});
export type ChosenCopy = z.infer<typeof ChosenCopy>;

/** The copy that a step has put in place. `kept`: the name of what was there before. */
export const RestoredCopy = z.object({
  step: StepPath,
  backup: Id,
  copy: z.string(),
  source: z.string(),
  made_at: z.string(),
  size: z.int(),
  sha256: z.string().nullable(),
  amount: z.string(),
  kept: z.string().nullable(),
});

/** The newest proven copy. Without any, the newest that has not failed. */
export function recommendCopy({ copies }: Pick<CopySlot, 'copies'>): OfferedCopy | undefined {
  const first = (...standings: CopyStanding[]) => copies.find(({ standing }) => standings.includes(standing));
  return first('proven') ?? first('outdated', 'none') ?? copies[0];
}

/** Copies that were chosen, each with the `before` of the list that it was chosen from. */
export type HeldCopies = Readonly<Record<string, { value: string; before: string | undefined }>>;

/** A choice holds until the time changes that the copy must be older than. Then the recommended one is taken again. */
export function holdCopies(held: HeldCopies, slots: readonly CopySlot[]): HeldCopies {
  return Object.fromEntries(
    slots.flatMap(({ name, before, copies }) => {
      const former = held[name];
      const value = former !== undefined && former.before === before ? former.value : recommendCopy({ copies })?.value;
      return value === undefined ? [] : [[name, { value, before }]];
    }),
  );
}

/** A copy from after the outage began may hold the damage, however new its rows are. */
export const isLateCopy = ({ made_at }: Pick<OfferedCopy, 'made_at'>, outage: number): boolean =>
  Date.parse(made_at) > outage;

export const LATE_COPY = {
  short: 'may hold the damage',
  warning: 'The copy was made after the outage began, so it may hold the damage.',
  advice: 'If data was deleted or changed, take an older copy.',
};

/** Null for a late backup, and for a WAL archive that has not been tested. */
export function secondsLostWith(
  copy: Pick<OfferedCopy, 'made_at' | 'newest_at' | 'has_wal_archive'>,
  outage: number,
): number | null {
  if (isLateCopy(copy, outage) || (copy.has_wal_archive && copy.newest_at === null)) return null;
  return Math.max(0, Math.round((outage - Date.parse(copy.newest_at ?? copy.made_at)) / 1000));
}

/** Why `secondsLostWith` has no figure. */
export const whyLossUnknown = (
  copy: Pick<OfferedCopy, 'made_at'>,
  outage: number,
): { short: string; warning: string } =>
  isLateCopy(copy, outage)
    ? LATE_COPY
    : { short: 'data loss unknown', warning: 'The data loss is unknown, because its WAL archive has not been tested.' };

export const STANDING_WORDS: Readonly<Record<CopyStanding, string>> = {
  proven: 'Proven',
  outdated: 'Proven long ago',
  failed: 'Failed its proof',
  none: 'Not proven',
};
