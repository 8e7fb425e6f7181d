/** Canonical JSON (RFC 8785, JCS), which gives a value the same digest everywhere. */
import { EngineError } from '../../../contract/errors.ts';

const MAX_DEPTH = 64;

/**
 * Sorts members by UTF-16 code units and serialises numbers and strings as ECMAScript does (RFC 8785).
 * @throws EngineError `refused` if the value cannot be represented in JSON
 */
export function toCanonicalJson(value: unknown, depth = 0): string {
  if (depth > MAX_DEPTH)
    throw new EngineError('refused', `The report has more than ${MAX_DEPTH} levels.`, {
      hint: 'Check that the file is a report of Blackstart.',
    });
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return JSON.stringify(value);
  if (typeof value === 'string' && !/\p{Cs}/u.test(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => toCanonicalJson(item, depth + 1)).join(',')}]`;
  if (typeof value !== 'object')
    throw new EngineError(
      'refused',
      `A report cannot contain ${typeof value === 'string' ? 'half a surrogate pair' : `a value of the kind ${typeof value}, which JSON does not have`}.`,
      { hint: 'Check that the file is a report of Blackstart.' },
    );
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${toCanonicalJson(member, depth + 1)}`).join(',')}}`;
}
