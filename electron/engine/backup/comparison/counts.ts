/** What is kept of a proven copy, so that the next one can be held against it. It is a tree, as the proof is. */
import { z } from 'zod';
import { Units } from '../../../contract/prove.ts';

/** With all that lies below it, except parts and what comes and goes. */
const FolderCount = z.object({ name: z.string(), files: z.number(), bytes: z.number(), empty: z.number() });
export type FolderCount = z.infer<typeof FolderCount>;

/** What the search for ransomware needs. Files that come and go are left out. */
const ContentCounts = z.object({
  /** For each type of file, the bounds of how many consist of random bytes. They are equal if every file was sampled. */
  groups: z.array(z.object({ name: z.string(), files: z.number(), leastNoise: z.number(), mostNoise: z.number() })),
  /** Files whose last suffix says that they are encrypted. */
  renamed: z.number(),
  /** The remaining fields count sampled files only. These are random bytes with a suffix that only ransomware uses. */
  locked: z.number(),
  notes: z.number(),
  /** Files that are named like a document or a picture, and those of them that are random bytes. */
  documents: z.number(),
  unreadable: z.number(),
});
export type ContentCounts = z.infer<typeof ContentCounts>;

const FileCounts = z.object({
  /** The folder that all files have in common. Like every folder here it ends in a slash, and the top one has no name. */
  common: z.string(),
  /** `folders` has every folder down to so many levels below `common`. */
  levels: z.number(),
  folders: z.array(FolderCount),
  settings: z.array(z.object({ name: z.string(), size: z.number(), fingerprint: z.string() })),
  sampled: z.number(),
  /** Of the sampled files, those that look like random bytes. */
  noise: z.number(),
  /** And those that begin with nothing but zeros. */
  blank: z.number(),
  /** Absent in counts that an earlier version stored. */
  content: ContentCounts.optional(),
});
export type FileCounts = z.infer<typeof FileCounts>;

const DatabaseCounts = z.object({
  units: Units,
  /** Its items come and go, so only a loss of nearly all counts. */
  isLoose: z.boolean(),
  tables: z.array(z.object({ database: z.string(), name: z.string(), rows: z.number() })),
});
export type DatabaseCounts = z.infer<typeof DatabaseCounts>;

/** A part that was not opened has neither `database` nor `files`. */
export interface Counts {
  name: string;
  database?: DatabaseCounts | undefined;
  files?: FileCounts | undefined;
  parts: Counts[];
}

export const Counts: z.ZodType<Counts, Counts> = z.object({
  name: z.string(),
  database: DatabaseCounts.optional(),
  files: FileCounts.optional(),
  get parts() {
    return z.array(Counts);
  },
});

export const CountedCopy = z.object({ name: z.string(), madeMs: z.number(), size: z.number(), counts: Counts });
export type CountedCopy = z.infer<typeof CountedCopy>;
