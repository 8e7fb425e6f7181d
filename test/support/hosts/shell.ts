import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, createWriteStream } from 'node:fs';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

export const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export interface Streams {
  input?: string | Buffer;
  inputFile?: string;
  /** Receives stdout, which is then not returned. */
  outputFile?: string;
}

/** Runs a program on this machine and returns its stdout. Throws with its output if it fails. */
export async function runProgram([program = '', ...args]: readonly string[], streams: Streams = {}): Promise<string> {
  const child = spawn(program, args, { env: { ...process.env, PATH: `${process.env['PATH'] ?? ''}:${SYSTEM_PATH}` } });
  // A program may exit without reading its input. Its exit status decides.
  child.stdin.on('error', () => undefined);
  if (streams.inputFile === undefined) child.stdin.end(streams.input);
  else createReadStream(streams.inputFile).pipe(child.stdin);
  const [stdout, stderr] = await Promise.all([
    streams.outputFile === undefined
      ? text(child.stdout)
      : pipeline(child.stdout, createWriteStream(streams.outputFile)).then(() => ''),
    text(child.stderr),
    once(child, 'close'),
  ]);
  if (child.exitCode === 0) return stdout;
  const status = child.exitCode ?? child.signalCode;
  throw new Error(`${args.at(-1) ?? program} ended with ${status}:\n${`${stdout}${stderr}`.slice(-4000)}`);
}

export const quote = (value: string): string => `'${value.replaceAll("'", `'\\''`)}'`;

/** Returns a bash line that repeats `line` until it succeeds, for at least three minutes. It slows down, because a try is costly. */
export const retried = (line: string): string =>
  `for tries in {185..0}; do if output=$({ ${line}; } 2>&1); then break; fi; [ $tries != 0 ] || { echo "$output"; exit 1; }; if [ $tries -gt 180 ]; then sleep 0.2; else sleep 1; fi; done`;
