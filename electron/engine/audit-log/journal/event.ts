/** Builds stored entries from new events, and parses them back. */
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Clock } from '../../base/platform/clock.ts';
import { CLOCK_TOLERANCE_MS } from '../../../contract/run/clock-reading.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { canonicalBytes } from './canonical.ts';
import type { EventData, EventValue, JournalEvent, NewEvent } from './journal.ts';
import { leafHash } from './merkle.ts';
import { maskTypedFields } from '../../base/secrets/typed-secrets.ts';

/** The `prev` value of the first entry. */
export const FIRST_ENTRY_PREV = '0'.repeat(64);

/** This runs for every entry, so it is hand-written. A recursive schema is ten times slower. */
function isEventValue(value: unknown): value is EventValue {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value === 'number') return Number.isSafeInteger(value);
  return Array.isArray(value) ? value.every(isEventValue) : isEventData(value);
}

function isEventData(value: unknown): value is EventData {
  return (
    typeof value === 'object' && value !== null && !Array.isArray(value) && Object.values(value).every(isEventValue)
  );
}

const JournalEventSchema = z.strictObject({
  v: z.literal(1),
  seq: z.int().positive(),
  prev: z.string().regex(/^[0-9a-f]{64}$/u),
  id: z.string().min(1),
  wall: z.string().regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/u),
  boot: z.string().min(1),
  up: z.int().nonnegative(),
  run: z.string().nullable(),
  type: z.string().min(1),
  actor: z.string().min(1),
  data: z.custom<EventData>(isEventData),
}) satisfies z.ZodType<JournalEvent>;

/** An event with its serialised bytes and their leaf hash. */
export interface JournalEntry {
  event: JournalEvent;
  bytes: Buffer;
  leaf: string;
}

/** Sequence number and leaf hash of the last entry in a chain. */
export interface ChainPosition {
  seq: number;
  leaf: string;
}

interface EntryTime {
  wall: number;
  boot: string;
  up: number;
}

export const readEntryTime = (clock: Clock): EntryTime => ({
  wall: clock.now(),
  boot: clock.bootId(),
  up: clock.uptime(),
});

export function buildEntry(said: NewEvent, after: ChainPosition, at: EntryTime): JournalEntry {
  const event: JournalEvent = {
    v: 1,
    seq: after.seq + 1,
    prev: after.leaf,
    id: randomUUID(),
    wall: new Date(at.wall).toISOString(),
    boot: at.boot,
    up: at.up,
    run: said.run,
    type: said.type,
    actor: said.actor,
    // A run masks what is typed for a step. The other events of a step only quote programs.
    data: said.type.startsWith('step.') ? said.data : maskTypedFields(said.data),
  };
  const bytes = canonicalBytes({ ...event });
  return { event, bytes, leaf: leafHash(bytes) };
}

/** Returns null instead of throwing if the bytes are not a valid event, so the reader can report it. */
export function parseEntry(bytes: Buffer): JournalEvent | null {
  return attempt(() => JournalEventSchema.parse(JSON.parse(bytes.toString('utf8'))));
}

/** A canonical entry always ends with these members in this order, regardless of `data`. */
const ENTRY_END =
  /^,"prev":"([0-9a-f]{64})","run":(?:null|"([^"\\]*)"),"seq":\d+,"type":"([^"\\]+)","up":\d+,"v":1,"wall":"[^"\\]+"\}$/u;
const PREV_MEMBER = Buffer.from(',"prev":"');

/**
 * Fast path for full scans, several times faster than `parseEntry`. Returns null if the bytes are not a valid event.
 */
export function readEntryLabel(bytes: Buffer): Pick<JournalEvent, 'prev' | 'run' | 'type'> | null {
  const end = bytes.toString('utf8', Math.max(0, bytes.lastIndexOf(PREV_MEMBER)));
  const [, prev, run = null, type] = ENTRY_END.exec(end) ?? [];
  return prev === undefined || type === undefined ? parseEntry(bytes) : { prev, run, type };
}

/**
 * Returns the clock event to journal before the next event, or null. Detects a jump within a boot, or a rollback across
 * boots.
 * @param at The time of that event. Another reading could be within the tolerance although the stored one is not.
 */
export function clockChangeEvent(last: JournalEvent | null, at: EntryTime): NewEvent | null {
  if (last === null) return null;
  const lastWall = Date.parse(last.wall);
  const wallDelta = at.wall - lastWall;
  const upDelta = at.up - last.up;
  if (last.boot !== at.boot) {
    if (wallDelta >= 0) return null;
    return deviceEvent('clock.rollback', { last_wall: last.wall, behind_ms: -wallDelta });
  }
  if (Math.abs(wallDelta - upDelta) <= CLOCK_TOLERANCE_MS) return null;
  return deviceEvent('clock.jump', { last_wall: last.wall, wall_ms: wallDelta, up_ms: upDelta });
}

/** Creates an event about this device that is not part of any run. */
export function deviceEvent(type: NewEvent['type'], data: EventData): NewEvent {
  return { type, run: null, actor: 'device', data };
}
