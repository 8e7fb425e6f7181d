/** The target of a point-in-time recovery, and what a recovery reports about it. */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { TIME_EXAMPLES } from '../../../../contract/typed-time.ts';
import { formatUtcDateTime, iso } from '../../../../contract/wording.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { BackupSpec } from '../../core/spec.ts';
import { describeUncovered, rangesAt } from './covered-ranges.ts';
import { parsePostgresTime } from './postgres-time.ts';

export interface RecoveryTarget {
  at: number;
  /** Null if the archive cannot be read without a server. Recovery then follows the latest timeline. */
  range: CoveredRange | null;
  /** The last record to replay, if recovery by time would drop a database. */
  stopLsn?: number;
}

export const notCovered = (message: string): InconclusiveError => new InconclusiveError('time-not-covered', message);

export const cannotReach = ({ at }: RecoveryTarget): string => `Cannot recover to ${formatUtcDateTime(iso(at))}`;

/** @throws InconclusiveError `refused` */
export function targetTimeOf({ restore }: BackupSpec): number | undefined {
  if (restore?.target === undefined || restore.target === '') return undefined;
  const read = parsePostgresTime(restore.target);
  if ('at' in read) return read.at;
  throw new InconclusiveError('refused', `The field restore.target is invalid: ${read.problem}. ${TIME_EXAMPLES}`);
}

/**
 * @param copy The base backup to use. Defaults to the best one for the time.
 * @throws InconclusiveError `time-not-covered`
 */
export function requireTarget(
  ranges: readonly CoveredRange[],
  at: number,
  copy: string | undefined,
): RecoveryTarget & { range: CoveredRange } {
  const range = rangesAt(ranges, at).find((one) => copy === undefined || one.copy === copy);
  if (range === undefined) throw notCovered(describeUncovered(ranges, at, copy));
  return { at, range };
}

/** Formats an RFC 3339 time in UTC as PostgreSQL and pgBackRest expect it. A placeholder is left unchanged. */
export const asPostgresTime = (time: string): string => time.replace(/^([\d-]+)T(.+?)(?:\.000)?Z$/u, '$1 $2+00');

/** Returns nothing for a backup without a WAL archive. */
export function describeRecovery(facts: BackupFacts): string[] {
  const { recovered_to: reached, target_time: target, target_lsn: lsn, last_commit_at: commit, timeline = 1 } = facts;
  if (reached === undefined) return [];
  if (target === undefined) return [`The WAL was replayed up to ${formatUtcDateTime(reached)}.`];
  const why =
    facts.stopped_before_drop === true
      ? 'Recovery stopped before a later DROP DATABASE.'
      : 'The archive reaches past that time but has no later commit.';
  return [
    `Recovered to ${formatUtcDateTime(reached)}${timeline === 1 ? '' : ` on timeline ${timeline}`}.`,
    commit === undefined
      ? 'No transaction committed between the base backup and that time.'
      : `The last restored transaction is from ${formatUtcDateTime(commit)}.`,
    ...(lsn === undefined ? [] : [why]),
  ];
}
