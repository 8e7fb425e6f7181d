/** Reads the results of a script: one for each `ok` and `not ok` line, as in TAP, or else its exit status. */
import { stripVTControlCharacters } from 'node:util';
import { failed, type Outcome, passed, skipped } from './checked-site.ts';

/** Many scripts write PASS and FAIL. Ignoring a FAIL beside `ok` lines would give a false pass. */
const RESULT =
  /^\s*\[? ?(?<word>ok|not ok|OK|PASS(?:ED)?|FAIL(?:ED)?) ?\]?(?:[\s:]+(?:\d+\b\s*)?(?:-\s+)?(?<rest>.*))?$/u;
/** Such as "FAILED: 0", at the end of a script. */
const TOTAL = /^\W*[A-Z]+\W+\d+\s*$/u;
const DIRECTIVE = /\s*#\s*(?<directive>skip|todo)\S*\s*(?<why>.*)$/iu;
const PLAN = /^1\.\.(\d+)/mu;
const BAIL_OUT = /^Bail out!.*/mu;
const MAX_NAME = 200;
const MAX_DETAIL = 400;
export const MAX_RESULTS = 1_000;

const shorten = (text: string, length: number): string => text.trim().slice(0, length).toWellFormed();
const joinLines = (lines: readonly string[]): string =>
  lines
    .map((line) => line.replace(/^\s*#/u, '').trim())
    .filter((line) => line !== '')
    .join(' ');

/** @param following The lines up to the next result, which explain a failure. */
function toOutcome(line: string, following: readonly string[], number: number): Outcome {
  const { word = '', rest = '' } = RESULT.exec(line)?.groups ?? {};
  const { directive = '', why = '' } = DIRECTIVE.exec(rest)?.groups ?? {};
  const text = rest.replace(DIRECTIVE, '');
  const isOk = /^(?:ok|pass)/iu.test(word);
  // Only a failure has a reason, and its name must stay the same.
  const [title = '', ...reason] = isOk ? [text] : text.split(': ');
  const name = shorten(title, MAX_NAME) || `Result ${number}`;
  if (directive.toLowerCase() === (isOk ? 'skip' : 'todo')) return { ...skipped(shorten(why, MAX_DETAIL)), name };
  return { ...(isOk ? passed() : failed(shorten(joinLines([reason.join(': '), ...following]), MAX_DETAIL))), name };
}

/** Returns why the script's own results are not the whole truth. */
function findFault(output: string, status: number | null, results: readonly Outcome[]): string | null {
  const planned = Number(PLAN.exec(output)?.[1] ?? results.length);
  if (status === null) return 'The script did not finish in time.';
  if (results.length > MAX_RESULTS) return `The script has more than ${MAX_RESULTS} results.`;
  if (planned !== results.length) return `The script announced ${planned} results, but gave ${results.length}.`;
  if (BAIL_OUT.test(output)) return 'The script gave up.';
  const isExplained = status === 0 || results.some(({ result }) => result === 'failed');
  return isExplained ? null : `The script exited with status ${status}.`;
}

/** @param status Null if the script was stopped. */
export function readScriptResults(printed: string, status: number | null): Outcome[] {
  const output = stripVTControlCharacters(printed);
  const lines = output.split(/\r?\n/u);
  const starts = lines.flatMap((line, index) => (RESULT.test(line) && !TOTAL.test(line) ? index : []));
  const results = starts.map((start, index) =>
    toOutcome(lines[start] ?? '', lines.slice(start + 1, starts[index + 1]), index + 1),
  );
  const fault = findFault(output, status, results);
  if (fault === null) return results.length === 0 ? [passed()] : results;
  const ending = joinLines(lines.slice((starts.at(-1) ?? -1) + 1)).slice(-MAX_DETAIL);
  return [...results.slice(0, MAX_RESULTS), failed(`${fault} ${ending.toWellFormed()}`.trim())];
}
