/** The target of a point-in-time recovery, and what a recovery reports about it. */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { TIME_EXAMPLES, parseTypedTime, type TypedTime } from '../../../../contract/typed-time.ts';
import { formatUtcDateTime, HOUR_MS, iso } from '../../../../contract/wording.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { describeUncovered, rangesAt, type TimeLimit, timeWithin } from './covered-ranges.ts';

export interface RecoveryTarget {
  at: number;
  /** Null if the archive cannot be read without a server. Recovery then follows the latest timeline. */
  range: CoveredRange | null;
  /** The last record to replay, if recovery by time would fail or drop a database. */
  stop?: { lsn: number; isBeforeDrop: boolean };
}

export const notCovered = (message: string): InconclusiveError => new InconclusiveError('time-not-covered', message);

export const cannotReach = ({ at }: RecoveryTarget): string => `Cannot recover to ${formatUtcDateTime(iso(at))}`;

/** @throws InconclusiveError `refused` */
export function timeLimitOf({ restore, isCutoff = false }: BackupSpec): TimeLimit | undefined {
  if (restore?.target === undefined || restore.target === '') return undefined;
  const read = parsePostgresTime(restore.target);
  if ('at' in read) return { at: read.at, isCutoff };
  throw new InconclusiveError('refused', `The field restore.target is invalid: ${read.problem}. ${TIME_EXAMPLES}`);
}

/**
 * @param copy The base backup to use. Defaults to the best one for the time.
 * @throws InconclusiveError `time-not-covered`
 */
export function requireTarget(
  ranges: readonly CoveredRange[],
  limit: TimeLimit,
  copy: string | undefined,
): RecoveryTarget & { range: CoveredRange } {
  const at = timeWithin(ranges, limit);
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
  const point = `${formatUtcDateTime(reached)}${timeline === 1 ? '' : ` on timeline ${timeline}`}`;
  if (target === undefined) return [`The WAL was replayed up to ${point}.`];
  const why =
    facts.stopped_before_drop === true
      ? 'Recovery stopped before a later DROP DATABASE.'
      : 'The archive has no later commit.';
  return [
    `Recovered to ${point}.`,
    commit === undefined
      ? 'No transaction committed between the base backup and that time.'
      : `The last restored transaction is from ${formatUtcDateTime(commit)}.`,
    ...(lsn === undefined ? [] : [why]),
  ];
}

/** Hours east of UTC, as in PostgreSQL's default abbreviations. */
const ABBREVIATIONS = new Map(
  Object.entries({
    HST: -10,
    AKST: -9,
    AKDT: -8,
    PST: -8,
    PDT: -7,
    MST: -7,
    MDT: -6,
    CST: -6,
    CDT: -5,
    EST: -5,
    EDT: -4,
    AST: -4,
    ADT: -3,
    BRT: -3,
    WET: 0,
    BST: 1,
    CET: 1,
    MET: 1,
    WAT: 1,
    CEST: 2,
    MEST: 2,
    EET: 2,
    IST: 2,
    SAST: 2,
    EEST: 3,
    MSK: 3,
    EAT: 3,
    PKT: 5,
    ICT: 7,
    HKT: 8,
    SGT: 8,
    AWST: 8,
    JST: 9,
    KST: 9,
    ACST: 9.5,
    AEST: 10,
    ACDT: 10.5,
    AEDT: 11,
    NZST: 12,
    NZDT: 13,
  }),
);

/** Parses `restore.target`, which may abbreviate its time zone as PostgreSQL does. A temporary server runs on UTC. */
export function parsePostgresTime(text: string): TypedTime {
  const [, wallClock = '', zone = ''] = /^(.*:[\d.]+) (\w+)$/u.exec(text.trim()) ?? [];
  const hours = ABBREVIATIONS.get(zone.toUpperCase());
  const read = parseTypedTime(hours === undefined ? text : wallClock, null, 'UTC');
  return 'at' in read ? { at: read.at - (hours ?? 0) * HOUR_MS } : read;
}
