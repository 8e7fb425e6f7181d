/**
 * Spawns an quorum child process with an empty environment and core dumps disabled. Keys are passed on stdin, and the
 * child exits after one response.
 */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { EngineError } from '../../../contract/errors.ts';
import { encodeFrame, decodeFrame } from './frame.ts';

/** Large enough for the results of thousands of shares. Keys are much smaller. */
const REPLY_BYTES = 16 * 1024 * 1024;

export interface KeyChildOptions {
  /** Path to a Node binary, never Electron. Defaults to the current executable. */
  nodePath?: string;
  signal?: AbortSignal;
  timeoutMs?: number;
}

export interface ChildReply {
  header: unknown;
  /** The key, if it was requested. The caller must zero it. */
  payload: Buffer;
}

/**
 * @param program path to the child's source file or bundle
 * @param payloads secrets and samples; the caller must zero its own copies
 * @throws EngineError `internal` if the child does not respond, or `disk` if it runs out of space; the signal's reason
 * if aborted
 */
export async function callKeyChild(
  program: string,
  header: unknown,
  payloads: readonly Uint8Array[],
  options: KeyChildOptions = {},
): Promise<ChildReply> {
  options.signal?.throwIfAborted();
  const argv = keyChildCommand(program, options.nodePath);
  const child = spawn(argv[0] ?? '', argv.slice(1), {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: emptyEnvironment(),
    cwd: tmpdir(),
    windowsHide: true,
    timeout: options.timeoutMs ?? 120_000,
    ...(options.signal === undefined ? {} : { signal: options.signal }),
  });
  const output: Buffer[] = [];
  const stderrText: Buffer[] = [];
  child.stdout.on('data', (bytes: Buffer) => output.push(bytes));
  child.stderr.on('data', (bytes: Buffer) => stderrText.push(bytes));
  child.stdin.on('error', () => {}); // If the child dies early, its exit status reports the failure.
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  for (const bytes of encodeFrame(header, payloads)) child.stdin.write(bytes);
  child.stdin.end();
  const exitCode = await ended;
  options.signal?.throwIfAborted();
  return readReply(exitCode, output, Buffer.concat(stderrText).toString('utf8'));
}

function readReply(exitCode: number | null, output: readonly Buffer[], stderrText: string): ChildReply {
  const size = output.reduce((sum, bytes) => sum + bytes.length, 0);
  if (exitCode !== 0 || size < 4 || size > REPLY_BYTES) {
    for (const bytes of output) bytes.fill(0);
    throw noResultError(exitCode, stderrText);
  }
  const whole = Buffer.concat(output);
  for (const bytes of output) bytes.fill(0);
  const { header, take } = decodeFrame(whole);
  const payload = Buffer.from(take(whole.length - 4 - whole.readUInt32BE(0)));
  whole.fill(0);
  return { header, payload };
}

export function noResultError(exitCode: number | null, stderrText: string): EngineError {
  if (stderrText.startsWith('ENOSPC') || stderrText.startsWith('EDQUOT'))
    return new EngineError('disk', 'Not enough disk space on this laptop for the decrypted backup.', {
      hint: 'Free up space on the disk that contains the data folder.',
    });
  return new EngineError(
    'internal',
    `The key verification process exited without a result (${exitCode === null ? 'terminated' : `exit code ${exitCode}`}, ${/^[A-Z_]{2,40}/u.exec(stderrText)?.[0] ?? 'reason unknown'}).`,
  );
}

/**
 * The child inherits no variables, except that Windows needs SystemRoot to start a process. Huge pages halve the scrypt
 * time.
 */
export function emptyEnvironment(): Record<string, string> {
  const root = process.env['SystemRoot'];
  if (process.platform === 'win32') return root === undefined ? {} : { SystemRoot: root };
  return { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };
}

export function keyChildCommand(program: string, nodePath = process.execPath): string[] {
  const argv = [nodePath, '--disable-warning=ExperimentalWarning', program];
  return process.platform === 'win32' ? argv : ['/bin/sh', '-c', 'ulimit -c 0; exec "$0" "$@"', ...argv];
}
