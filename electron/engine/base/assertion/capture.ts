/** Extracts a value from a tool's output for use in conditions, templates and later steps. */
import type { Capture } from '../../../contract/step.ts';
import { parseTypedTime } from '../../../contract/typed-time.ts';
import { iso, truncate } from '../../../contract/wording.ts';
import type { CapturedText } from '../tool/tool.ts';
import { removeLastNewline } from './judge-text.ts';
import { resolveJsonPointer } from './json-pointer.ts';
import { matchPattern } from './match-pattern.ts';
import { parseStrictInteger, parseStrictNumber } from './strict-number.ts';
import { parseJson } from '../platform/attempt.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from '../files/nesting.ts';

/** `text` is the canonical form: decimal for numbers, and RFC 3339 in UTC with milliseconds for timestamps. */
export interface CapturedValue {
  value: string | number | boolean;
  text: string;
}

export type CaptureResult = CapturedValue | { problem: string };
export type CaptureType = Capture['type'];

/** Returns a problem instead of throwing. The step fails with that message. */
export async function captureValue(output: CapturedText, spec: Capture): Promise<CaptureResult> {
  if (output.truncated) return { problem: 'The output is too large to capture a value from.' };
  const source = await sourceOf(output.text, spec);
  return typeof source === 'string' ? parseCapturedValue(source, spec.type) : source;
}

/** Parses a string as the given capture type. Also used for query results. */
export function parseCapturedValue(text: string, type: CaptureType): CaptureResult {
  const value = valueOf(text, type);
  if (value === null) return { problem: `${JSON.stringify(truncate(text, 100))} is not ${NOUNS[type]}.` };
  return { value, text: String(value) };
}

const NOUNS: Readonly<Record<CaptureType, string>> = {
  string: 'a text',
  int: 'an integer',
  number: 'a number',
  bool: 'true or false',
  datetime: 'a timestamp with a time zone, such as 2026-04-25T14:30:00Z or 2026-04-25 14:30:00+00',
};

async function sourceOf(text: string, spec: Capture): Promise<string | { problem: string }> {
  if (spec.json !== undefined) return fromJson(text, spec.json);
  if (spec.regex !== undefined) return fromPattern(text, spec.regex);
  return removeLastNewline(text);
}

function fromJson(text: string, pointer: string): string | { problem: string } {
  const document = parseJson(text);
  if (document === undefined)
    return { problem: `The output is not valid JSON: ${JSON.stringify(truncate(text, 100))}.` };
  const pointed = resolveJsonPointer(document, pointer);
  if (!pointed.found) return { problem: `${pointer} was not found in the JSON output.` };
  if (isNestedTooDeeply(pointed.value)) return { problem: `The JSON output is ${NESTED_TOO_DEEPLY}.` };
  return typeof pointed.value === 'string' ? pointed.value : JSON.stringify(pointed.value);
}

/** Uses the first capture group, or the entire match if the pattern has no groups. */
async function fromPattern(text: string, pattern: string): Promise<string | { problem: string }> {
  const result = await matchPattern(pattern, text);
  switch (result.kind) {
    case 'match': {
      const found = result.groups.length > 1 ? result.groups[1] : result.groups[0];
      return found ?? { problem: `The pattern /${pattern}/ matched, but its capture group is empty.` };
    }
    case 'none':
      return { problem: `The output does not match /${pattern}/.` };
    case 'timeout':
      return { problem: `The pattern /${pattern}/ timed out after 1 second.` };
    case 'invalid':
      return { problem: `The pattern /${pattern}/ could not be evaluated: ${result.message}.` };
  }
}

function valueOf(text: string, type: CaptureType): string | number | boolean | null {
  switch (type) {
    case 'string':
      return text;
    case 'int':
      return parseStrictInteger(text);
    case 'number':
      return parseStrictNumber(text);
    case 'bool':
      return BOOLEANS.get(text.trim().toLowerCase()) ?? null;
    case 'datetime':
      return instantOf(text.trim());
  }
}

/** PostgreSQL prints booleans as `t` and `f`. */
const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['t', true],
  ['false', false],
  ['f', false],
]);
const INSTANT = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:[\d.]+ ?(?:Z|UTC|[+-][\d:]+)$/iu;

/**
 * Accepts RFC 3339 or PostgreSQL's output format. A time zone is required, because a wrong guess would distort the RPO.
 */
function instantOf(text: string): string | null {
  const read = INSTANT.test(text) ? parseTypedTime(text, null) : null;
  return read !== null && 'at' in read ? iso(read.at) : null;
}
