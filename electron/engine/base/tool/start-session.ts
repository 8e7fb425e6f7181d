/** A program that this process talks to through stdin and stdout. Its output is neither masked nor stored. */
import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { withFile } from '../files/file-access.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { attempt } from '../platform/attempt.ts';
import { PipeReader } from './pipe-reader.ts';
import { openPipes } from './pipes.ts';

export interface Session {
  write(text: string | Uint8Array): void;
  /** The program blocks while this is not being read. Each chunk overwrites the previous one. */
  output: AsyncIterator<Uint8Array>;
  /** Resolves when the program has exited. `stderr` is the end of its error output. */
  ended: Promise<{ exitCode: number | null; stderr: string }>;
  /** Kills the program and its children. */
  stop(): void;
}

const KEPT_CHARACTERS = 64 * 1024;
const STDERR_GRACE_MS = 100;

/** @param program an absolute path */
export function startSession(program: string, args: readonly string[], env: Readonly<Record<string, string>>): Session {
  return deferSession(start(program, args, env));
}

/** Returns a session that can be used at once. If it fails to start, it ends with that error. */
export function deferSession(started: Promise<Session>): Session {
  const whenStarted = (act: (session: Session) => void): void => void started.then(act, () => {});
  return {
    write: (text) => whenStarted((session) => session.write(text)),
    output: { next: async () => (await started).output.next() },
    ended: started.then(
      ({ ended }) => ended,
      (thrown: unknown) => ({ exitCode: null, stderr: errorMessage(thrown) }),
    ),
    stop: () => whenStarted((session) => session.stop()),
  };
}

async function start(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<Session> {
  const pipes = await openPipes(1);
  pipes?.remove();
  const pipe = pipes?.pipes[0];
  // In its own session, the program has no terminal to prompt on.
  const detached = process.platform !== 'win32';
  const spawnWith = (output: number | 'pipe') =>
    spawn(program, args, { cwd: '/', env, detached, stdio: ['pipe', output, 'pipe'] });
  const reader = pipe === undefined ? null : new PipeReader(pipe.readEnd);
  const child = pipe === undefined ? spawnWith('pipe') : withFile(pipe.writeEnd, spawnWith);
  // Without a listener, Node discards unread output when the program exits.
  child.stdout?.on('readable', () => {}).on('error', () => {});
  const stdout = reader ?? child.stdout;
  let stderr = '';
  let hasEnded = false;
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-KEPT_CHARACTERS);
  });
  child.stdin?.on('error', () => {}); // The failure is reported when the process exits.
  const ended: Session['ended'] = new Promise((resolve) => {
    const end = (exitCode: number | null): void => {
      hasEnded = true;
      resolve({ exitCode, stderr });
    };
    // The child's `close` event would also wait until the caller has read the output.
    const stderrClosed = new Promise((closed) => child.stderr?.once('close', closed));
    child.once('exit', (exitCode) => void stderrClosed.then(() => end(exitCode)));
    child.once('error', () => end(null));
  });
  return {
    write: (text) => void child.stdin?.write(text),
    output: readChunks(stdout),
    ended,
    stop() {
      const { pid } = child;
      if (!hasEnded && pid !== undefined) attempt(() => process.kill(detached ? -pid : pid, 'SIGKILL'));
      for (const stream of [child.stdin, stdout]) stream?.destroy();
      // A shared SSH connection holds this pipe open for as long as the host does not answer.
      if (!hasEnded) setTimeout(() => child.stderr?.destroy(), STDERR_GRACE_MS).unref();
    },
  };
}

async function* readChunks(stream: Readable | null): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of stream ?? []) if (chunk instanceof Uint8Array) yield chunk;
  } catch {
    // Stopping the session destroys the stream, which ends the output.
  }
}
