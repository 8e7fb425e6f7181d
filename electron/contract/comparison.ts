/**
 * Comparison of a backup with an earlier one. It contains counts and the names of tables, columns, folders and configuration
 * files, but never their content.
 */
import { z } from 'zod';
import { Timestamp } from './scalars.ts';
import { formatBytes, formatUtcDateTime } from './wording.ts';

const Count = z.int().nonnegative();

/** A count such as "Rows in orders", for both the earlier and the current backup. */
export const ComparedCount = z.object({
  title: z.string(),
  before: Count,
  now: Count,
  is_bytes: z.boolean(),
  is_warning: z.boolean(),
});
export type ComparedCount = z.infer<typeof ComparedCount>;

export const BackupChange = z.object({
  kind: z.enum(['gone', 'fewer', 'smaller', 'emptied', 'changed', 'noise', 'ransomware']),
  /** Path to the nested part in the restore test's tree. Empty for the backup itself. */
  path: z.array(z.string()),
  text: z.string(),
});
export type BackupChange = z.infer<typeof BackupChange>;

/** A session, cache, queue or log table, with its row count in both backups. */
export const LeftOutTable = z.object({ name: z.string(), before: Count, now: Count });
export type LeftOutTable = z.infer<typeof LeftOutTable>;

export const Comparison = z.object({
  /** The id to pass to `prove --accept`. Null for an on-demand comparison of two backups. */
  id: z.string().nullable(),
  /** Null if a first backup looks suspicious and there is nothing to compare it with. */
  before: z.object({ name: z.string(), made_at: Timestamp }).nullable(),
  /** Unless `is_accepted` is set, `ransomware` fails the test and all other kinds are warnings. */
  changes: z.array(BackupChange),
  is_accepted: z.boolean(),
  /** The counts that changed, followed by the totals. */
  counts: z.array(ComparedCount),
  /** Tables that count toward the total but are not compared individually. */
  left_out: z.array(LeftOutTable).optional(),
  /** Tables whose rows could not be compared, because one of the backups has no usable digests for them. */
  rows_not_compared: z.array(z.string()).optional(),
});
export type Comparison = z.infer<typeof Comparison>;

/** Number of changes listed in the summary of a restore test. */
export const CHANGES_SHOWN = 3;

export function describeChange({ path, text }: BackupChange): string {
  const part = path.at(-1);
  return part === undefined ? text : `In ${part}: ${text}`;
}

export const needsAccepting = ({ id, changes, is_accepted }: Comparison): boolean =>
  id !== null && changes.length > 0 && !is_accepted;

export const hasRansomware = ({ changes }: Pick<Comparison, 'changes'>): boolean =>
  changes.some(({ kind }) => kind === 'ransomware');

/** Shared by the terminal, the window and the alerts so that they all use the same name. */
export const RANSOMWARE = 'Signs of ransomware';

/** `accept_id` is the id to pass to `prove --accept`. */
export const RansomwareAlarm = z.object({ last_clean_at: Timestamp.nullable(), accept_id: z.string().nullable() });
export type RansomwareAlarm = z.infer<typeof RansomwareAlarm>;

/** @param evidence the evidence of a restore test or check */
export function findAlarm(evidence: Readonly<Record<string, unknown>>): RansomwareAlarm | undefined {
  if (evidence['fault'] !== 'ransomware') return undefined;
  const { last_clean_at = null, comparison: accept_id = null } = evidence;
  return RansomwareAlarm.safeParse({ last_clean_at, accept_id }).data ?? { last_clean_at: null, accept_id: null };
}

/** Returns a clause without a full stop. */
export const describeLastClean = ({ last_clean_at: at }: Pick<RansomwareAlarm, 'last_clean_at'>): string =>
  at === null ? 'no known clean backup exists' : `the last clean backup is from ${formatUtcDateTime(at)}`;

export const describeAlarm = (where: string, alarm: Pick<RansomwareAlarm, 'last_clean_at'>): string =>
  `${RANSOMWARE} in ${where}; ${describeLastClean(alarm)}.`;

const MAX_LEFT_OUT = 10;

/** Returns a sentence, or null if the list is empty. */
export function describeLeftOut(tables: readonly LeftOutTable[] = []): string | null {
  if (tables.length === 0) return null;
  const named = tables
    .toSorted((a, b) => b.before - b.now - (a.before - a.now))
    .slice(0, MAX_LEFT_OUT)
    .map(({ name, before, now }) => `${name} (${before.toLocaleString('en-US')} → ${now.toLocaleString('en-US')})`);
  const more = tables.length > named.length ? ` and ${tables.length - named.length} more` : '';
  return `These tables look like sessions, caches, queues or logs and only count toward the total: ${named.join(', ')}${more}.`;
}

/** Returns a sentence, or null if the list is empty. */
export function describeNotCompared(tables: readonly string[] = []): string | null {
  if (tables.length === 0) return null;
  const more = tables.length > CHANGES_SHOWN ? ` and ${tables.length - CHANGES_SHOWN} more` : '';
  return `Changes to old rows were not checked in ${tables.slice(0, CHANGES_SHOWN).join(', ')}${more}: the two backups have no comparable samples.`;
}

export const howToAccept = ({ id }: Pick<Comparison, 'id'>): string =>
  `If this is expected, run: blackstart prove --accept ${id ?? ''}`;

/** Returns the previous count, the current count and the change, such as "−92 %" or "same". */
export function formatCompared({ before, now, is_bytes }: ComparedCount): [string, string, string] {
  const format = (count: number): string => (is_bytes ? formatBytes(count) : count.toLocaleString('en-US'));
  const percent = (100 * Math.abs(now - before)) / before;
  const rounded = percent < 0.1 ? '0.1' : percent < 1 ? percent.toFixed(1) : String(Math.floor(percent));
  const change = before === 0 ? 'new' : `${now < before ? '−' : '+'}${rounded} %`;
  return [format(before), format(now), before === now ? 'same' : change];
}
