/** Canonical JSON (RFC 8785, JCS), which gives a value the same digest everywhere. */
import { EngineError } from '../../../contract/errors.ts';

const MAX_DEPTH = 64;

/**
 * Sorts members by UTF-16 code units and serialises numbers and strings as ECMAScript does (RFC 8785).
 * @throws EngineError `refused` if the value cannot be represented in JSON
 */
export function toCanonicalJson(value: unknown, depth = 0): string {
  if (depth > MAX_DEPTH)
    throw new EngineError('refused', `The report is nested more than ${MAX_DEPTH} levels deep.`, {
      hint: 'Check that the file is a Blackstart report.',
    });
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return JSON.stringify(value);
  if (typeof value === 'string' && !/\p{Cs}/u.test(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => toCanonicalJson(item, depth + 1)).join(',')}]`;
  if (typeof value !== 'object')
    throw new EngineError(
      'refused',
      `A report cannot contain ${typeof value === 'string' ? 'an unpaired surrogate' : `a value of type ${typeof value}, which JSON does not support`}.`,
      { hint: 'Check that the file is a Blackstart report.' },
    );
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${toCanonicalJson(member, depth + 1)}`).join(',')}}`;
}
