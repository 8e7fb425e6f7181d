/** For a program that outlives this process: without a reader, its next line would end it (SIGPIPE). */
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';

/** Hands the pipe to a `cat` that throws away what comes and ends with the program; this process reads it no more. */
export function drainInBackground(stream: Readable): void {
  if (!(stream instanceof Socket) || stream.destroyed || process.platform === 'win32') return;
  stream.pause();
  const reader = spawn('cat', [], {
    stdio: [stream, 'ignore', 'ignore'],
    detached: true,
    cwd: '/',
    env: { PATH: process.env['PATH'] },
  });
  reader.on('error', () => undefined); // without a `cat` the program goes on until it prints something
  reader.unref();
  stream.destroy();
}
