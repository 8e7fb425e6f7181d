/** Canonical serialisation of events: the subset of RFC 8785 (JCS) with only ASCII keys and integers. */
import { EngineError } from '../../../contract/errors.ts';
import type { EventValue } from './journal.ts';

const MAX_ENTRY_BYTES = 16 * 1024;
const MAX_DEPTH = 32;

/** Throws a plain Error for unsupported values, because they indicate a bug in the caller, not a user error. */
export function canonicalJson(value: EventValue, depth = 0): string {
  if (depth > MAX_DEPTH) throw new Error(`An event is nested more than ${MAX_DEPTH} levels deep.`);
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number') return canonicalInteger(value);
  if (typeof value === 'string') return canonicalString(value);
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item, depth + 1)).join(',')}]`;
  return canonicalObject(value, depth);
}

function canonicalInteger(value: number): string {
  if (!Number.isSafeInteger(value))
    throw new Error(`An event contains the number ${value}, but only integers up to 2^53 have a canonical form.`);
  return String(value === 0 ? 0 : value);
}

function canonicalString(value: string): string {
  if (/\p{Cs}/u.test(value))
    throw new Error('An event contains an unpaired surrogate, which cannot be encoded as UTF-8.');
  return JSON.stringify(value);
}

function canonicalObject(value: { [key: string]: EventValue }, depth: number): string {
  const members = Object.keys(value)
    .sort()
    .map((key) => {
      const member = value[key];
      if (member === undefined) throw new Error(`The event field ${key} is undefined.`);
      if (!/^[\x20-\x7e]+$/u.test(key)) throw new Error(`The event field name ${JSON.stringify(key)} is not ASCII.`);
      return `${JSON.stringify(key)}:${canonicalJson(member, depth + 1)}`;
    });
  return `{${members.join(',')}}`;
}

/** @throws EngineError `refused` if the entry exceeds 16 KiB. Store long values as blobs. */
export function canonicalBytes(value: EventValue): Buffer {
  const bytes = Buffer.from(canonicalJson(value));
  if (bytes.length <= MAX_ENTRY_BYTES) return bytes;
  throw new EngineError(
    'refused',
    `The text is too long for an audit log entry: ${bytes.length} bytes (limit ${MAX_ENTRY_BYTES}).`,
    { hint: 'Attach the text as a file instead.' },
  );
}
