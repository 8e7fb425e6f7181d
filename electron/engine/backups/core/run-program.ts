/** Runs a program for a probe. Output is never stored, and only what the verdict needs is kept in memory. */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { formatBytes } from '../../../contract/wording.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import type { OutputSink, RunTool, ToolInput, ToolOutcome } from '../../base/tool/tool.ts';
import { InconclusiveError } from './outcome.ts';

/** The subset of a probe's context that is needed to run a program. */
export interface ProgramHost {
  runTool: RunTool;
  env: Readonly<Record<string, string>>;
  redactor: Redactor;
  marker: string;
  signal?: AbortSignal;
}

export interface ProgramRequest {
  argv: readonly string[];
  /** Earlier stages of a pipeline that ends in `argv`. */
  before?: readonly (readonly string[])[];
  cwd: string;
  /** Merged over the host's environment. */
  env?: Readonly<Record<string, string>>;
  stdin?: ToolInput;
  timeoutMs?: number;
  okExitCodes?: readonly number[];
  keepBytes?: number;
  onStdout?: (bytes: Uint8Array) => void;
  takeStdout?: (bytes: Uint8Array) => void;
}

/** Returns the outcome even if the tool failed. Throws the abort reason if the host's signal is aborted. */
export async function runProgram(host: ProgramHost, run: ProgramRequest): Promise<ToolOutcome> {
  host.signal?.throwIfAborted();
  const outcome = await host.runTool({
    stages: [...(run.before ?? []), run.argv],
    cwd: run.cwd,
    env: { ...host.env, ...run.env },
    marker: host.marker,
    okExitCodes: run.okExitCodes ?? [0],
    redactor: host.redactor,
    output: countingSink(),
    takeStdout: run.takeStdout,
    ...(run.stdin === undefined ? {} : { stdin: run.stdin }),
    ...(run.timeoutMs === undefined ? {} : { timeoutMs: run.timeoutMs }),
    ...(run.keepBytes === undefined ? {} : { keepBytes: run.keepBytes }),
    ...(run.onStdout === undefined ? {} : { onStdout: run.onStdout }),
    ...(host.signal === undefined ? {} : { signal: host.signal }),
  });
  host.signal?.throwIfAborted();
  return outcome;
}

/**
 * Call this before an outcome is judged. A program that was stopped, or whose output was cut off, has not answered.
 * @throws InconclusiveError `timeout` or `too-large`
 */
export function requireAnswer(outcome: ToolOutcome): ToolOutcome {
  if (outcome.how === 'timed-out')
    throw new InconclusiveError('timeout', `${outcome.reason ?? ''} Try again when the laptop is less busy.`);
  if (!outcome.stdout.truncated) return outcome;
  const name = basename(outcome.stages.at(-1)?.program ?? 'a program');
  const limit = formatBytes(Buffer.byteLength(outcome.stdout.text));
  throw new InconclusiveError('too-large', `The output of ${name} exceeds ${limit}. Check this item manually.`);
}

/**
 * Returns the absolute path of the program.
 * @throws InconclusiveError `tool-missing`
 */
export function requireProgram(name: string, { env }: ProgramHost): string {
  const path = findProgramPath(name, env);
  if (path !== null) return path;
  throw new InconclusiveError('tool-missing', `${name} was not found in the kit's toolbox or on the PATH.`);
}

/** Returns a failed tool's error as a single line that is short enough for a summary. */
export function lastErrorLine(outcome: ToolOutcome): string {
  return (
    findErrorLine(`${outcome.stderr.text}\n${outcome.stdout.text}`) ??
    (outcome.reason ?? 'no error message').slice(0, 300)
  );
}

/**
 * Returns the first line that looks like an error, or else the last line, without a trailing full stop. Returns null
 * for empty output.
 */
export function findErrorLine(text: string): string | null {
  const lines = nonEmptyLines(text);
  const telling =
    lines.find((line) => /error|fatal|fail|cannot|could not|invalid|unsupported|corrupt/iu.test(line)) ?? lines.at(-1);
  return telling?.replace(/\.$/u, '').slice(0, 300) ?? null;
}

function countingSink(): OutputSink {
  const hash = createHash('sha256');
  let size = 0;
  return {
    write(bytes) {
      hash.update(bytes);
      size += bytes.length;
    },
    ready: async () => {},
    finish: async () => ({ sha256: hash.digest('hex'), size }),
  };
}
