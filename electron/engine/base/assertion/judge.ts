/** Evaluates a step's assertions. Exit code 0 alone does not show that a step worked. */
import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Assertion, AssertionResult, QueryAssertion } from '../../../contract/assertion.ts';
import { shellCommand } from '../../../contract/quoting.ts';
import type { Clock } from '../platform/clock.ts';
import type { Redactor } from '../secrets/redactor.ts';
import { plainText } from '../tool/terminal-text.ts';
import type { CapturedText, ToolOutcome } from '../tool/tool.ts';
import {
  describeExpectation,
  describeQuery,
  type RunAssertion,
  type FileAssertion,
} from '../../../contract/describe-assertion.ts';
import { durationSeconds, sizeBytes } from '../../../contract/scalars.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../platform/attempt.ts';
import { parseStoredTime } from './stored-time.ts';
import { judgeJsonAssertion, judgeNumberTest, judgeTextTest } from './judge-text.ts';
import { fails, holds, type TestVerdict } from './verdict.ts';

/** Inputs for evaluating assertions. Templates in the assertions have already been expanded. */
export interface AssertionContext {
  /** Output of the step's program, with secrets masked. */
  stdout: CapturedText;
  stderr: CapturedText;
  /** Base for relative paths in `file`. */
  folder: string;
  clock: Pick<Clock, 'now'>;
  redactor: Redactor;
  /** Runs the program of a `run` assertion. Only exit code 0 counts as success. */
  run: (argv: readonly string[]) => Promise<ToolOutcome>;
}

/** Longer text is truncated for display. The full output is stored separately. */
const SHOWN = 500;

/** Evaluates all assertions in order and does not stop at a failure, so the operator sees every failure at once. */
export async function judgeAssertions(
  assertions: readonly Assertion[],
  context: AssertionContext,
): Promise<AssertionResult[]> {
  const results: AssertionResult[] = [];
  for (const assertion of assertions) results.push(await judgeAssertion(assertion, context));
  return results;
}

export async function judgeAssertion(assertion: Assertion, context: AssertionContext): Promise<AssertionResult> {
  const verdict = await verdictOn(assertion, context);
  return resultOf(verdict, describeExpectation(assertion), assertion.title, context.redactor);
}

/** @param answer the query result, with LF between rows, TAB between columns and `\N` for NULL */
export async function judgeQueryAssertion(
  assertion: QueryAssertion,
  answer: string,
  redactor: Redactor,
  madeAtMs = NaN,
): Promise<AssertionResult> {
  const output = { text: answer, truncated: false };
  let verdict =
    assertion.stdout === undefined ? holds(JSON.stringify(answer)) : await judgeTextTest(assertion.stdout, output);
  if (verdict.ok && assertion.number !== undefined) verdict = judgeNumberTest(assertion.number, output);
  if (verdict.ok && assertion.max_age !== undefined) {
    const at = parseStoredTime(answer);
    const judged = at !== null && madeAtMs - at <= durationSeconds(assertion.max_age) * 1000 ? holds : fails;
    verdict = judged(at === null ? 'no timestamp' : formatUtcDateTime(new Date(at).toISOString()));
  }
  return resultOf(verdict, describeQuery(assertion), assertion.title, redactor);
}

async function verdictOn(assertion: Assertion, context: AssertionContext): Promise<TestVerdict> {
  if ('stdout' in assertion) return judgeTextTest(assertion.stdout, context.stdout);
  if ('stderr' in assertion) return judgeTextTest(assertion.stderr, context.stderr);
  if ('json' in assertion) return judgeJsonAssertion(assertion, context.stdout);
  if ('number' in assertion) return judgeNumberTest(assertion.number, context.stdout);
  if ('file' in assertion) return judgeFileAssertion(assertion, context.folder, context.clock.now());
  return judgeRun(assertion, context);
}

async function judgeRun(assertion: RunAssertion, context: AssertionContext): Promise<TestVerdict> {
  const outcome = await context.run(assertion.run);
  if (!outcome.ok) return fails(`${outcome.reason ?? 'command failed'}${outputTail(outcome)}`);
  const own = { ...context, stdout: outcome.stdout, stderr: outcome.stderr };
  let last = holds(`${shellCommand(assertion.run.slice(0, 1))} exited with code 0`);
  for (const item of assertion.expect === undefined ? [] : [assertion.expect].flat()) {
    last = await verdictOn(item, own);
    if (!last.ok) return last;
  }
  return last;
}

function outputTail(outcome: ToolOutcome): string {
  const line = outcome.stderr.text.trimEnd().split('\n').at(-1)?.trim() ?? '';
  return line === '' ? '' : `: ${line}`;
}

function resultOf(
  verdict: TestVerdict,
  expected: string,
  title: string | undefined,
  redactor: Redactor,
): AssertionResult {
  return {
    ok: verdict.ok,
    ...(title === undefined ? {} : { title }),
    expected: shown(expected, redactor),
    actual: shown(verdict.actual, redactor),
  };
}

function shown(text: string, redactor: Redactor): string {
  const plain = plainText(redactor.text(text));
  return plain.length > SHOWN ? `${plain.slice(0, SHOWN)}… (${plain.length} characters)` : plain;
}

/**
 * Evaluates file assertions.
 * @param folder base for relative paths
 * @param now Unix time in milliseconds
 */
async function judgeFileAssertion(assertion: FileAssertion, folder: string, now: number): Promise<TestVerdict> {
  const path = resolve(folder, assertion.file);
  const found = await tryStat(path);
  if (typeof found === 'string') return fails(found);
  if (found === null) return assertion.exists === false ? holds('no such file') : fails('no such file');
  if (assertion.exists === false) return fails(`an existing path, ${found.size} bytes`);
  const age = Math.round((now - found.mtimeMs) / 1000);
  if (assertion.min_size !== undefined && found.size < sizeBytes(assertion.min_size))
    return fails(`${found.size} bytes`);
  if (assertion.max_age !== undefined && age > durationSeconds(assertion.max_age))
    return fails(`an age of ${age} s (modified ${found.mtime.toISOString()})`);
  if (assertion.sha256 === undefined) return holds(`an existing path, ${found.size} bytes`);
  if (!found.isFile()) return fails('a path that is not a regular file (no SHA-256)');
  return judgeDigest(path, assertion.sha256);
}

async function judgeDigest(path: string, expected: string): Promise<TestVerdict> {
  try {
    const hash = createHash('sha256');
    await pipeline(createReadStream(path, { highWaterMark: 1024 * 1024 }), hash);
    const actual = hash.digest('hex');
    return { ok: actual === expected.replace(/^sha256:/u, '').toLowerCase(), actual: `SHA-256 ${actual}` };
  } catch (error) {
    return fails(`an unreadable file: ${errorMessage(error)}`);
  }
}

/** Returns null if the path does not exist, or an error message if that cannot be determined. */
async function tryStat(path: string): Promise<Stats | string | null> {
  try {
    return await stat(path);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    return `an inaccessible path: ${errorMessage(error)}`;
  }
}
