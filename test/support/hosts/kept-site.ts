/** Keeps the rehearsed billing service from a terminal without a display, and logs in with the command that it prints. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { cliCommand } from '../../integration/command-line.ts';
import { FIRST_START_MS } from './host-lab.ts';
import { USER } from './projects/project.ts';
import { runProgram } from './shell.ts';

export const listLeftovers = (dataDir: string): string[] =>
  readdirSync(join(dataDir, 'scratch')).filter((name) => /^(?:host|bs)-/u.test(name));

export async function keepAndLogIn(
  dataDir: string,
  env: Readonly<Record<string, string>>,
  options: readonly string[],
): Promise<{ child: ChildProcess; stdout: string }> {
  const [program, ...args] = cliCommand(['rehearse', 'billing', '--keep', '--data-dir', dataDir, ...options]);
  const child = spawn(program, args, { env: { ...env, PATH: process.env['PATH'] } });
  onTestFinished(() => void child.kill());
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  await vi.waitUntil(() => stderr.includes('press Ctrl-C') || child.exitCode !== null, FIRST_START_MS);
  const curl = /^ {2}(curl --proxy .*)$/mu.exec(stderr)?.[1] ?? expect.fail(stdout + stderr);
  const account = await runProgram(['sh', '-c', `${curl}api/v1/user --user ${USER.name}:${USER.password}`]);
  expect(account).toContain(`"login":"${USER.name}"`);
  return { child, stdout };
}
