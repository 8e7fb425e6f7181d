/** Evaluates text, number and JSON assertions against a tool's output. */
import semver from 'semver';
import type { CapturedText } from '../tool/tool.ts';
import { type JsonAssertion, type NumberRule, type TextRule, quote } from '../../../contract/describe-assertion.ts';
import { resolveJsonPointer } from './json-pointer.ts';
import { matchPattern } from './match-pattern.ts';
import { parseStrictNumber } from './strict-number.ts';
import { fails, holds, type TestVerdict } from './verdict.ts';
import { parseJson } from '../platform/attempt.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from '../files/nesting.ts';

const MEBIBYTE = 1024 * 1024;

/** All conditions must pass. The first failure is reported. */
export async function judgeTextTest(test: TextRule, output: CapturedText): Promise<TestVerdict> {
  if (output.truncated) return outputTooLarge(output);
  const text = removeLastNewline(output.text);
  const shown = quote(text);
  if (test.equals !== undefined && text !== removeLastNewline(test.equals)) return fails(shown);
  if (test.contains !== undefined && !output.text.includes(test.contains)) return fails(shown);
  if (test.matches !== undefined) {
    const verdict = await judgePattern(test.matches, output.text, true);
    if (!verdict.ok) return verdict;
  }
  if (test.not_matches !== undefined) {
    const verdict = await judgePattern(test.not_matches, output.text, false);
    if (!verdict.ok) return verdict;
  }
  return test.version === undefined ? holds(shown) : judgeVersionRange(test.version, text);
}

export function judgeNumberTest(test: NumberRule, output: CapturedText): TestVerdict {
  if (output.truncated) return outputTooLarge(output);
  const value = parseStrictNumber(output.text);
  if (value === null) return fails(`${quote(removeLastNewline(output.text))} (not a single number)`);
  return { ok: inRange(boundsOf(test), value), actual: String(value) };
}

/** A non-numeric bound becomes NaN, which no value satisfies. */
function boundsOf(test: NumberRule): Record<string, number> {
  return Object.fromEntries(
    Object.entries(test).flatMap(([name, bound]) => (bound === undefined ? [] : [[name, Number(bound)]])),
  );
}

export async function judgeJsonAssertion(assertion: JsonAssertion, output: CapturedText): Promise<TestVerdict> {
  if (output.truncated) return outputTooLarge(output);
  const document = parseJson(output.text);
  if (document === undefined) return fails(`output that is not valid JSON: ${quote(removeLastNewline(output.text))}`);
  const pointed = resolveJsonPointer(document, assertion.json);
  if (pointed.found && isNestedTooDeeply(pointed.value)) return fails(`JSON ${NESTED_TOO_DEEPLY}`);
  if (assertion.exists === false) return pointed.found ? fails(JSON.stringify(pointed.value)) : holds('no such field');
  if (!pointed.found) return fails('no such field');
  return judgeValue(assertion, pointed.value);
}

async function judgeValue(assertion: JsonAssertion, value: unknown): Promise<TestVerdict> {
  const shown = JSON.stringify(value);
  if (assertion.equals !== undefined && value !== assertion.equals) {
    const sameText = (typeof value === 'string' ? value : shown) === String(assertion.equals);
    return fails(sameText ? `${shown} (a ${kindOf(value)}, not a ${kindOf(assertion.equals)})` : shown);
  }
  if (assertion.min !== undefined || assertion.max !== undefined) {
    if (typeof value !== 'number') return fails(`${shown} (a ${kindOf(value)}, not a number)`);
    const { min, max } = assertion;
    if (!inRange({ ...(min === undefined ? {} : { min }), ...(max === undefined ? {} : { max }) }, value))
      return fails(shown);
  }
  if (assertion.matches === undefined) return holds(shown);
  if (typeof value === 'object') return fails(`${shown} (not a string)`);
  return judgePattern(assertion.matches, typeof value === 'string' ? value : JSON.stringify(value), true);
}

async function judgePattern(pattern: string, text: string, wanted: boolean): Promise<TestVerdict> {
  const result = await matchPattern(pattern, text);
  switch (result.kind) {
    case 'match':
      return {
        ok: wanted,
        actual: wanted
          ? quote(result.groups[0] ?? '')
          : `the line ${quote(linesAt(text, result.index, result.groups[0] ?? ''))}`,
      };
    case 'none':
      return { ok: !wanted, actual: quote(removeLastNewline(text)) };
    case 'timeout':
      return fails(`no result (the pattern /${pattern}/ timed out after 1 second; simplify it)`);
    case 'invalid':
      return fails(`no result (the pattern /${pattern}/ could not be evaluated: ${result.message})`);
  }
}

/** The rest of the line usually explains the match. */
function linesAt(text: string, index: number, match: string): string {
  const start = index === 0 ? 0 : text.lastIndexOf('\n', index - 1) + 1;
  const end = text.indexOf('\n', index + Math.max(0, match.length - 1));
  return text.slice(Math.max(start, index - 60), end < 0 ? undefined : end);
}

/** Uses the first version in the text: `pg_restore (PostgreSQL) 15.8 (Debian …)` is 15.8.0. */
function judgeVersionRange(range: string, text: string): TestVerdict {
  if (semver.validRange(range) === null) return fails(`no result (invalid version range ${quote(range)})`);
  const dotted = /\d+\.\d+(?:\.\d+)?/u.exec(text)?.[0];
  const version = semver.coerce(dotted ?? text);
  if (version === null) return fails(`no version in ${quote(text)}`);
  return { ok: semver.satisfies(version, range), actual: version.version };
}

/** Strips only one newline, which most tools print at the end. Any others are part of the content. */
export function removeLastNewline(text: string): string {
  return text.replace(/\r?\n$/u, '');
}

function outputTooLarge(output: CapturedText): TestVerdict {
  return fails(`output that is too large (more than ${Math.floor(output.text.length / MEBIBYTE)} MiB)`);
}

function inRange(test: { [B in keyof NumberRule]?: number | undefined }, value: number): boolean {
  return (
    (test.equals === undefined || value === test.equals) &&
    (test.min === undefined || value >= test.min) &&
    (test.max === undefined || value <= test.max)
  );
}

function kindOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'list';
  switch (typeof value) {
    case 'string':
      return 'string';
    case 'object':
      return 'mapping';
    default:
      return typeof value;
  }
}
