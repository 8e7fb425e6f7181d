/** Checks that JSON is in the audit log's canonical form: RFC 8785 with only ASCII keys and integers. */
import { isAscii, isUtf8 } from 'node:buffer';

export type StrictJson = { value: unknown; text: string } | { fault: 'unreadable' | 'not-canonical' };

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Returns `value` only if serialising it again gives the same bytes.
 * @param entry the raw bytes, or the equivalent ASCII string
 */
export function readStrictJson(entry: string | Buffer): StrictJson {
  if (typeof entry === 'string') return readText(entry, true);
  if (isAscii(entry)) return readText(entry.toString('latin1'), true);
  return isUtf8(entry) ? readText(entry.toString('utf8'), false) : { fault: 'unreadable' };
}

function readText(text: string, isPlain: boolean): StrictJson {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return { fault: 'unreadable' };
  }
  // V8's serialisation follows RFC 8785 and preserves key order, so for plain ASCII only the key order needs a separate
  // check.
  if (isPlain && !text.includes('\\ud') && isOrdered(value, 0) && JSON.stringify(value) === text)
    return { value, text };
  return serialize(value, 0) === text ? { value, text } : { fault: 'not-canonical' };
}

function isOrdered(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isSafeInteger(value);
  if (typeof value !== 'object' || value === null) return true;
  if (depth > 64) return false;
  if (Array.isArray(value)) return value.every((item) => isOrdered(item, depth + 1));
  if (!isRecord(value)) return false;
  let before: string | null = null;
  for (const name of Object.keys(value)) {
    if (before !== null && name <= before) return false;
    const member = value[name];
    if (typeof member !== 'string' && !isOrdered(member, depth + 1)) return false;
    before = name;
  }
  return true;
}

/** Returns null if the value has no canonical form. */
function serialize(value: unknown, depth: number): string | null {
  if (depth > 64) return null;
  if (typeof value === 'number') return Number.isSafeInteger(value) && !Object.is(value, -0) ? String(value) : null;
  if (Array.isArray(value))
    return joinSerialized(
      value.map((item) => serialize(item, depth + 1)),
      '[',
      ']',
    );
  if (!isRecord(value)) return typeof value === 'string' && /\p{Cs}/u.test(value) ? null : JSON.stringify(value);
  const names = Object.keys(value).sort();
  if (!names.every((name) => isAscii(Buffer.from(name)))) return null;
  const members = names.map((name) => {
    const member = serialize(value[name], depth + 1);
    return member === null ? null : `${JSON.stringify(name)}:${member}`;
  });
  return joinSerialized(members, '{', '}');
}

function joinSerialized(parts: (string | null)[], open: string, close: string): string | null {
  return parts.includes(null) ? null : `${open}${parts.join(',')}${close}`;
}
