/** Counts stored for a tested backup as the reference backup for the next one. They form the same tree as the test result. */
import { z } from 'zod';
import { Units } from '../../../contract/restore-test.ts';
import { TableDigests } from './rows/digests.ts';

/** Counts are recursive and exclude parts and transient files. */
const FolderCount = z.object({ name: z.string(), files: z.number(), bytes: z.number(), empty: z.number() });
export type FolderCount = z.infer<typeof FolderCount>;

/** Input for ransomware detection. Transient files are excluded. */
const ContentCounts = z.object({
  /**
   * Lower and upper bounds on the number of high-entropy files per file type. They are equal if every file was sampled.
   */
  groups: z.array(z.object({ name: z.string(), files: z.number(), leastNoise: z.number(), mostNoise: z.number() })),
  /** Number of files whose last extension indicates encryption. */
  renamed: z.number(),
  /**
   * Number of high-entropy files with a ransomware-specific extension. This and the following fields cover sampled
   * files only.
   */
  locked: z.number(),
  notes: z.number(),
  /** Number of files named like a document or image. `unreadable` counts those that contain random data. */
  documents: z.number(),
  unreadable: z.number(),
});
export type ContentCounts = z.infer<typeof ContentCounts>;

const FileCounts = z.object({
  /** Common prefix of all files. Folder names here end in a slash, and the top-level folder is the empty string. */
  common: z.string(),
  /** Number of levels below `common` that `folders` covers. */
  levels: z.number(),
  folders: z.array(FolderCount),
  settings: z.array(z.object({ name: z.string(), size: z.number(), fingerprint: z.string() })),
  sampled: z.number(),
  /** Number of sampled files that look like random data. */
  noise: z.number(),
  /** Number of sampled files that start with all zeros. */
  blank: z.number(),
  /** Absent in counts stored by earlier versions. */
  content: ContentCounts.optional(),
});
export type FileCounts = z.infer<typeof FileCounts>;

const DatabaseCounts = z.object({
  units: Units,
  /** True if items are volatile, so that only a near-total loss is reported. */
  isLoose: z.boolean(),
  tables: z.array(z.object({ database: z.string(), name: z.string(), rows: z.number() })),
  /** Only for SQL databases. Absent in counts stored by earlier versions. */
  digests: z.array(TableDigests).optional(),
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

export const hasDigests = ({ database, parts }: Counts): boolean =>
  database?.digests !== undefined || parts.some(hasDigests);

export function withoutDigests(counts: Counts): Counts {
  const parts = counts.parts.map(withoutDigests);
  if (counts.database === undefined) return { ...counts, parts };
  const { digests: _digests, ...database } = counts.database;
  return { ...counts, parts, database };
}

export const CountedBackup = z.object({ name: z.string(), madeMs: z.number(), size: z.number(), counts: Counts });
export type CountedBackup = z.infer<typeof CountedBackup>;
