import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { SYSTEM_PATH } from './shell.ts';

export interface Holder {
  /** The first line that the program printed. */
  line: string;
  release(): Promise<void>;
}

/** Starts a program that holds a resource until its stdin closes, which also happens when this process is killed. */
export async function startHolder([program = '', ...args]: readonly string[]): Promise<Holder> {
  // In its own process group, Ctrl-C does not interrupt its cleanup.
  const child = spawn(program, args, { env: { PATH: SYSTEM_PATH }, detached: true });
  const stderr = text(child.stderr);
  const exited = once(child, 'exit');
  const printed = once(child.stdout, 'data').then(([chunk]) => String(chunk).trim());
  const line = await Promise.race([printed, exited.then(() => null)]);
  if (line === null) throw new Error(`${program} failed: ${await stderr}`);
  return {
    line,
    async release() {
      child.stdin.end();
      await exited;
    },
  };
}
