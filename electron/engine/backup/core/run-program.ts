/** Runs a program for a probe: nothing is stored, only what the judgement needs is kept in memory. */
import { createHash } from 'node:crypto';
import { nonEmptyLines } from '../../base/files/characters.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import type { OutputSink, RunTool, ToolInput, ToolOutcome } from '../../base/tool/tool.ts';
import { InconclusiveError } from './outcome.ts';

/** The part of a probe's context that running a program needs. */
export interface ProgramHost {
  runTool: RunTool;
  env: Readonly<Record<string, string>>;
  redactor: Redactor;
  marker: string;
  signal?: AbortSignal;
}

export interface ProgramRequest {
  argv: readonly string[];
  /** Programs of a pipe that ends in `argv`. */
  before?: readonly (readonly string[])[];
  cwd: string;
  /** On top of the host's environment. */
  env?: Readonly<Record<string, string>>;
  stdin?: ToolInput;
  timeoutMs?: number;
  okExitCodes?: readonly number[];
  keepBytes?: number;
}

/** A tool's outcome, whatever it was; an abort of the host's signal throws its reason. */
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
    ...(run.stdin === undefined ? {} : { stdin: run.stdin }),
    ...(run.timeoutMs === undefined ? {} : { timeoutMs: run.timeoutMs }),
    ...(run.keepBytes === undefined ? {} : { keepBytes: run.keepBytes }),
    ...(host.signal === undefined ? {} : { signal: host.signal }),
  });
  host.signal?.throwIfAborted();
  return outcome;
}

/** @returns its absolute path @throws InconclusiveError `tool-missing` */
export function requireProgram(name: string, { env }: ProgramHost): string {
  const path = findProgramPath(name, env);
  if (path !== null) return path;
  throw new InconclusiveError('tool-missing', `${name} was not found in the kit's toolbox or on the PATH.`);
}

/** The last words of a tool that failed, one line, short enough for a summary. */
export function lastErrorLine(outcome: ToolOutcome): string {
  return (
    mostTellingLine(`${outcome.stderr.text}\n${outcome.stdout.text}`) ?? (outcome.reason ?? 'no message').slice(0, 300)
  );
}

/** The line that says what went wrong, else the last one, without its full stop; null when there is none. */
export function mostTellingLine(text: string): string | null {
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
