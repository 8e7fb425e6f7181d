/**
 * Judges this laptop's clock by the changes and host comparisons in the audit log. Time that passes while the laptop is
 * off or suspended is not a change.
 */
import { z } from 'zod';
import { DAY_MS, HOUR_MS, iso } from '../../../contract/wording.ts';
import { MAX_CLOCK_SKEW_MS, type WrongClock } from '../../../contract/wrong-clock.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { clockChangeEvent, deviceEvent, readEntryTime } from './event.ts';
import type { Journal, JournalEvent, JournalReader } from './journal.ts';

type Log = Pick<JournalReader, 'events'>;
type ClockEvent = Pick<JournalEvent, 'type' | 'data' | 'seq' | 'wall' | 'boot'>;

const COMPARED = 'clock.compared';
const Compared = z.object({ host: z.string(), offset_ms: z.int() });
const Changed = z.object({
  last_wall: z.string(),
  wall_ms: z.number().default(0),
  up_ms: z.number().default(0),
  behind_ms: z.number().default(0),
});
const DatedBackup = z.object({ evidence: z.object({ made_at: z.string() }) });

/** A smaller step forward is usually a time daemon's correction. */
const MIN_FORWARD_MS = HOUR_MS;
/** A step forward that nobody has undone by then was a correction, and a host's time is no longer evidence. */
const DOUBT_MS = 7 * DAY_MS;
/** The log has shorter gaps every night. */
const MIN_GAP_MS = 2 * DAY_MS;
/** The size of a change across a restart is only known roughly. */
const CORRECTION_TOLERANCE = 0.1;

interface Doubt extends WrongClock {
  /** The first entry with the doubtful time. */
  since: number;
  /** The wall time at which the doubt ends. */
  until: number;
  boot: string;
}

interface History {
  doubt: Doubt | null;
  corrected: ClockStatus['corrected'];
  /** The last host that had this laptop's time, unless the clock has changed since. */
  agreed: { host: string; at: number } | null;
}

export interface ClockStatus {
  wrong: WrongClock | null;
  /** The ranges of entries that were recorded before a wrong clock was corrected. */
  corrected: readonly { since: number; before: number }[];
}

export const RIGHT_CLOCK: ClockStatus = { wrong: null, corrected: [] };

export function recordClockComparison(journal: Journal, host: string, offsetMs: number): void {
  journal.append(deviceEvent(COMPARED, { host, offset_ms: Math.round(offsetMs) }));
}

function entryAt(log: Log, seq: number): JournalEvent | null {
  const [event = null] = log.events({ after: seq - 1, until: seq });
  return event;
}

/** Bisects for the last entry that passes `test`. `head` would hash the whole log on a read-only connection. */
function findLastEntry(
  log: Log,
  from: JournalEvent | null,
  test: (event: JournalEvent) => boolean,
): JournalEvent | null {
  let last = from;
  for (let step = 1; step >= 1;) {
    const next = entryAt(log, (last?.seq ?? 0) + step);
    const passes = next !== null && test(next);
    if (passes) last = next;
    step = passes ? step * 2 : step / 2;
  }
  return last;
}

function afterComparison(history: History, { data, seq, wall, boot }: ClockEvent): History {
  const { host, offset_ms: offsetMs } = Compared.parse(data);
  const { agreed, doubt } = history;
  const at = Date.parse(wall);
  if (Math.abs(offsetMs) <= MAX_CLOCK_SKEW_MS) return { ...history, doubt: null, agreed: { host, at } };
  const isOutvoted = agreed !== null && agreed.host !== host && at - agreed.at < MIN_GAP_MS;
  if (isOutvoted) return history;
  const since = doubt !== null && at < doubt.until ? doubt.since : seq;
  return { ...history, doubt: { offsetMs, host, since, until: at + DOUBT_MS, boot } };
}

/**
 * A restart with a clock that is ahead only leaves a gap in the log. Returns the entry after that gap if setting the
 * clock back closes it.
 */
function findFalseGap(log: Log, change: ClockEvent, setBackMs: number): number | null {
  if (setBackMs < MIN_GAP_MS) return null;
  const before = findLastEntry(log, null, ({ seq, wall }) => seq < change.seq && wall <= change.wall);
  const after = before && entryAt(log, before.seq + 1);
  if (before === null || after === null || after.seq >= change.seq) return null;
  const gap = Date.parse(after.wall) - Date.parse(before.wall);
  return gap >= setBackMs - MAX_CLOCK_SKEW_MS ? after.seq : null;
}

function afterChange(log: Log, history: History, change: ClockEvent): History {
  const { last_wall: lastWall, wall_ms: wallMs, up_ms: upMs, behind_ms: behindMs } = Changed.parse(change.data);
  const moved = wallMs - upMs - behindMs;
  if (Math.abs(moved) <= MAX_CLOCK_SKEW_MS) return history;
  const { seq, boot } = change;
  const at = Date.parse(change.wall);
  const { doubt, corrected } = history;
  const earlier = doubt !== null && Date.parse(lastWall) < doubt.until ? doubt : null;
  const offsetMs = (earlier?.offsetMs ?? 0) + moved;
  const tolerance = Math.max(MAX_CLOCK_SKEW_MS, Math.abs(moved) * CORRECTION_TOLERANCE);
  const undone = doubt !== null && Math.abs(doubt.offsetMs + moved) <= tolerance ? doubt.since : null;
  const wrongSince = undone ?? findFalseGap(log, change, -moved);
  if (wrongSince !== null)
    return { doubt: null, agreed: null, corrected: [...corrected, { since: wrongSince, before: seq }] };
  // A clock that was set back is in doubt until it has passed the entries that it contradicts.
  const caughtUp = earlier === null ? Date.parse(lastWall) : at - offsetMs;
  const forwardMs = offsetMs < MIN_FORWARD_MS ? 0 : Math.min(offsetMs, DOUBT_MS);
  const until = offsetMs < 0 ? caughtUp - MAX_CLOCK_SKEW_MS : at + forwardMs;
  return { corrected, agreed: null, doubt: { offsetMs, host: null, since: earlier?.since ?? seq, until, boot } };
}

/** A backup is dated by production's clock, so a new one that fits this laptop's time confirms the change. */
function isConfirmedByBackup(log: Log, { since, offsetMs }: Doubt): boolean {
  let newest = -Infinity;
  for (const { data, seq, wall } of log.events({ types: ['check.result'] })) {
    const madeAt = Date.parse(DatedBackup.safeParse(data).data?.evidence.made_at ?? '');
    if (Number.isNaN(madeAt) || madeAt <= newest) continue;
    newest = madeAt;
    const age = Date.parse(wall) - madeAt;
    if (seq >= since && age >= -MAX_CLOCK_SKEW_MS && age < Math.abs(offsetMs) / 2) return true;
  }
  return false;
}

interface Replay {
  last: JournalEvent | null;
  history: History;
  isConfirmed?: boolean;
}

/** Cached because every readiness report needs it. The log is append-only, so a replay can continue. */
const REPLAYS = new WeakMap<Log, Replay>();

function replay(log: Log): Replay {
  const known = REPLAYS.get(log) ?? { last: null, history: { doubt: null, agreed: null, corrected: [] } };
  const last = findLastEntry(log, known.last, () => true);
  if (last === null || last === known.last) return known;
  const types = ['clock.jump', 'clock.rollback', COMPARED];
  const events = [...log.events({ after: known.last?.seq ?? 0, until: last.seq, types })];
  let { history } = known;
  for (const event of events)
    history = event.type === COMPARED ? afterComparison(history, event) : afterChange(log, history, event);
  const current = { last, history };
  REPLAYS.set(log, current);
  return current;
}

/** No correct date is later than this. It allows for the evidence that this laptop's clock is behind. */
export function latestPossibleTime(log: Log, clock: Clock): number {
  const behindMs = Math.max(0, -(judgeClock(log, clock).wrong?.offsetMs ?? 0));
  return clock.now() + behindMs + MAX_CLOCK_SKEW_MS;
}

export function judgeClock(log: Log, clock: Clock): ClockStatus {
  const recorded = replay(log);
  const { last, history } = recorded;
  // A change is only recorded with the next entry.
  const pending = clockChangeEvent(last, readEntryTime(clock));
  const position = { seq: (last?.seq ?? 0) + 1, wall: iso(clock.now()), boot: clock.bootId() };
  const { doubt, corrected } = pending === null ? history : afterChange(log, history, { ...pending, ...position });
  if (doubt === null) return { wrong: null, corrected };
  const { offsetMs, host, until, boot } = doubt;
  // A clock that was behind a host may have been set forward during a restart, which leaves no trace.
  const mayBeCorrected = host !== null && offsetMs < 0 && boot !== position.boot;
  if (mayBeCorrected || clock.now() >= until) return { wrong: null, corrected };
  if (host === null && doubt === history.doubt) {
    recorded.isConfirmed ??= isConfirmedByBackup(log, doubt);
    if (recorded.isConfirmed) return { wrong: null, corrected };
  }
  return { wrong: { offsetMs, host }, corrected };
}
