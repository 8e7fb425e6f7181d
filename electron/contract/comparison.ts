/** A copy held against an earlier one. Names of tables, folders and settings files, and counts; never their content. */
import { z } from 'zod';
import { Timestamp } from './scalars.ts';
import { formatBytes } from './wording.ts';

const Count = z.int().nonnegative();

/** "Rows of orders", in the earlier copy and in this one. */
export const ComparedCount = z.object({
  title: z.string(),
  before: Count,
  now: Count,
  is_bytes: z.boolean(),
  is_warning: z.boolean(),
});
export type ComparedCount = z.infer<typeof ComparedCount>;

export const CopyChange = z.object({
  kind: z.enum(['gone', 'fewer', 'smaller', 'emptied', 'changed', 'noise']),
  /** The names in the proof's tree that lead to the part; none for the copy itself. */
  path: z.array(z.string()),
  text: z.string(),
});
export type CopyChange = z.infer<typeof CopyChange>;

export const Comparison = z.object({
  /** What `prove --accept` takes. Null where two copies were compared on request. */
  id: z.string().nullable(),
  before: z.object({ name: z.string(), made_at: Timestamp }),
  /** Each is a warning, unless `is_accepted`. */
  changes: z.array(CopyChange),
  is_accepted: z.boolean(),
  /** The counts that changed, then the totals. */
  counts: z.array(ComparedCount),
});
export type Comparison = z.infer<typeof Comparison>;

/** In the summary of a proof. */
export const CHANGES_SHOWN = 3;

export function describeChange({ path, text }: CopyChange): string {
  const part = path.at(-1);
  return part === undefined ? text : `In ${part}: ${text}`;
}

export const needsAccepting = ({ id, changes, is_accepted }: Comparison): boolean =>
  id !== null && changes.length > 0 && !is_accepted;

export const howToAccept = ({ id }: Comparison): string =>
  `If that is intended, run: blackstart prove --accept ${id ?? ''}`;

/** @returns the count before, the count now, and "−92 %" or "same" */
export function formatCompared({ before, now, is_bytes }: ComparedCount): [string, string, string] {
  const format = (count: number): string => (is_bytes ? formatBytes(count) : count.toLocaleString('en-US'));
  const percent = (100 * Math.abs(now - before)) / before;
  const rounded = percent < 0.1 ? '0.1' : percent < 1 ? percent.toFixed(1) : String(Math.floor(percent));
  const change = before === 0 ? 'new' : `${now < before ? '−' : '+'}${rounded} %`;
  return [format(before), format(now), before === now ? 'same' : change];
}
