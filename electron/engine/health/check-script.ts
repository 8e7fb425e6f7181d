/** Runs a user's script on the client. */
import { stripVTControlCharacters } from 'node:util';
import type { ScriptCheck } from '../../contract/health-checks.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { toSentence } from '../../contract/wording.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { type CheckedSite, missingProgram, type Outcome, unknown, failed, passed, skipped } from './checked-site.ts';
import { SHORTEST_SECRET, writeScriptInput } from './script-input.ts';
import { type StoredScript, unpackScript } from './stored-script.ts';

const DEFAULT_TIMEOUT = '10m';
const STARTED = /^started\n/mu;
const PREPARATION = [['enter_temporary_folder'], ['isolate']];

function mask(output: string, { variables }: StoredScript): string {
  const secrets = Object.values(variables).filter(({ length }) => length >= SHORTEST_SECRET);
  return secrets
    .toSorted((a, b) => b.length - a.length)
    .reduce((masked, secret) => masked.replaceAll(secret, '‹secret›'), output);
}

export async function checkScript(check: ScriptCheck, { client, readSecret }: CheckedSite): Promise<Outcome[]> {
  const stored = await readSecret(check.secret);
  if (stored === null)
    return [unknown('The script is in the credential store or the kit, which is locked or lacks it.')];
  const script = unpackScript(stored, check.sha256);
  if (script === null) return [unknown('The stored script is not the one that the system file names. Add it again.')];
  const { how, stages, stdout, stderr, reason } = await client.run({
    argv: ['sh', '-s'],
    stdin: writeScriptInput(check, script, PREPARATION),
    timeoutMs: durationSeconds(check.timeout ?? DEFAULT_TIMEOUT) * 1000,
    usesNames: true,
  });
  const start = STARTED.exec(stdout.text);
  if (start === null) {
    const lacking = /^needs (.+)$/mu.exec(stdout.text)?.[1];
    if (lacking !== undefined) return [missingProgram(lacking, client)];
    const cause = toSentence(lastWords(stderr.text) || (reason ?? ''));
    return [unknown(`The script did not start on ${client.machine}, which needs Linux with user namespaces. ${cause}`)];
  }
  if (stdout.truncated) return [unknown('The script printed too much to be read.')];
  const output = mask(stdout.text.slice(start.index + start[0].length), script);
  return readScriptResults(output, how === 'exited' ? (stages[0]?.exitCode ?? null) : null);
}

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

/**
 * Reads the results of a script: one for each `ok` and `not ok` line, as in TAP, or else its exit status.
 * @param status Null if the script was stopped.
 */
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
