/** Drains the output of a program that outlives this process. Without a reader, its next write would raise SIGPIPE. */
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';

/** Passes the pipe to a `cat` that discards the output and exits with the program. This process stops reading it. */
export function drainInBackground(stream: Readable): void {
  if (!(stream instanceof Socket) || stream.destroyed || process.platform === 'win32') return;
  stream.pause();
  const reader = spawn('cat', [], {
    stdio: [stream, 'ignore', 'ignore'],
    detached: true,
    cwd: '/',
    env: { PATH: process.env['PATH'] },
  });
  reader.on('error', () => undefined); // Without `cat`, the program runs until its next write.
  reader.unref();
  stream.destroy();
}
