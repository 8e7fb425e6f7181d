/** A program that this process talks to through stdin and stdout. Its output is neither masked nor stored. */
import { spawn } from 'node:child_process';
import { attempt } from '../platform/attempt.ts';

export interface Session {
  write(text: string): void;
  /** The program blocks while this is not being read. */
  output: AsyncIterator<Uint8Array>;
  /** Resolves when the program has exited. `stderr` is the end of its error output. */
  ended: Promise<{ exitCode: number | null; stderr: string }>;
  /** Kills the program and its children. */
  stop(): void;
}

const KEPT_CHARACTERS = 64 * 1024;

/** @param program an absolute path */
export function startSession(program: string, args: readonly string[], env: Readonly<Record<string, string>>): Session {
  // In its own session, the program has no terminal to prompt on.
  const child = spawn(program, args, { cwd: '/', env, detached: true });
  let stderr = '';
  let hasEnded = false;
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-KEPT_CHARACTERS);
  });
  child.stdin.on('error', () => {}); // The failure is reported when the process exits.
  const ended: Session['ended'] = new Promise((resolve) => {
    const end = (exitCode: number | null): void => {
      hasEnded = true;
      resolve({ exitCode, stderr });
    };
    child.once('close', end).once('error', () => end(null));
  });
  return {
    write: (text) => void child.stdin.write(text),
    output: child.stdout[Symbol.asyncIterator](),
    ended,
    stop() {
      const { pid } = child;
      if (!hasEnded && pid !== undefined) attempt(() => process.kill(-pid, 'SIGKILL'));
      for (const stream of [child.stdin, child.stdout]) stream.destroy();
    },
  };
}
