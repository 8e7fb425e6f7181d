/** Runs a user's script on the client. */
import { stripVTControlCharacters } from 'node:util';
import type { ScriptCheck } from '../../contract/health-checks.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { toSentence } from '../../contract/wording.ts';
import { createRedactor } from '../base/secrets/create-redactor.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { type CheckedSite, missingProgram, type Outcome, unknown, failed, passed } from './checked-site.ts';
import { secretsOfScript, writeScriptInput } from './script-input.ts';
import { readOutput } from './script-output.ts';
import { type StoredScript, unpackScript } from './stored-script.ts';

export const MAX_RESULTS = 1_000;
const DEFAULT_TIMEOUT = '10m';
const STARTED = /^started\n/mu;
const PREPARATION = [['enter_temporary_folder'], ['isolate']];

/** A colour code inside a secret would hide it from the redactor. */
function mask(output: string, script: StoredScript): string {
  const redactor = createRedactor(secretsOfScript(script));
  const masked = redactor.text(stripVTControlCharacters(output));
  redactor.forget();
  return masked;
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
    stopsWhenFull: true,
    endsLeftovers: true,
  });
  const start = STARTED.exec(stdout.text);
  if (start === null) {
    const lacking = /^needs (.+)$/mu.exec(stdout.text)?.[1];
    if (lacking !== undefined) return [missingProgram(lacking, client)];
    const cause = toSentence(lastWords(mask(stderr.text, script)) || (reason ?? ''));
    return [unknown(`The script did not start on ${client.machine}, which needs Linux with user namespaces. ${cause}`)];
  }
  if (stdout.truncated) return [unknown('The script printed too much to be read.')];
  const output = mask(stdout.text.slice(start.index + start[0].length), script);
  return readScriptResults(output, how === 'exited' ? (stages[0]?.exitCode ?? null) : null);
}

/**
 * Returns the script's own results, or else one for its exit status. A last result says why they are not the whole truth.
 * @param status Null if the script was stopped.
 */
export function readScriptResults(printed: string, status: number | null): Outcome[] {
  const { results, fault, untested, ending } = readOutput(stripVTControlCharacters(printed));
  const isExplained = status === 0 || results.some(({ result }) => result === 'failed');
  const [problem] = [
    status === null && 'The script did not finish in time.',
    results.length > MAX_RESULTS && `The script has more than ${MAX_RESULTS} results.`,
    fault ?? false,
    !isExplained && `The script exited with status ${status}.`,
  ].filter((text) => text !== false);
  if (problem !== undefined) return [...results.slice(0, MAX_RESULTS), failed(`${problem} ${ending}`.trim())];
  if (untested === undefined) return results.length === 0 ? [passed()] : results;
  return [...results, unknown(`The script tested nothing. ${untested}`.trim())];
}
