/** Queries and stops an application from another process, through the files in its working folder. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { tryReadText } from '../../base/files/file-access.ts';
import { askProgram, type ProgramAnswer } from '../../base/tool/start-attached.ts';
import { LAUNCHER } from './app-runtime.ts';
import type { IsolationSpec } from './isolation-spec.ts';
import { enterHost, enterNetwork } from '../throwaway-host.ts';

/** Exists once the application is up. It contains the port, then the folder of the host. */
export const UP_FILE = 'up';
export const STOP_FILE = 'stop';

export async function stopApplication(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  writeFileSync(join(folder, STOP_FILE), '');
  for (let tries = 0; tries < 300 && existsSync(folder); tries += 1) await sleep(100);
}

/**
 * Keeps the production host name in an HTTP request, so the application recognises it. Emulates the proxy if production
 * terminates TLS at one.
 * @returns Null if the application is not running.
 */
export async function askApplication({
  folder,
  argv,
  isHttp,
  service = '',
  tools,
}: IsolationSpec): Promise<ProgramAnswer | null> {
  const [, port, path] = /^(\d+) (.+)$/su.exec(tryReadText(join(folder, UP_FILE)) ?? '') ?? [];
  if (port === undefined || path === undefined) return null;
  if (!isHttp) return askProgram([...enterHost({ path }), 'sh', LAUNCHER, service, ...argv], tools);
  const curl = (words: readonly string[]): Promise<ProgramAnswer> =>
    askProgram([...enterNetwork({ path }), ...words, '--connect-to', `::localhost:${port}`, '--insecure'], {
      PATH: tools['PATH'],
    });
  const address = argv.at(-1) ?? '';
  if (!address.startsWith('https:')) return curl(argv);
  const probe = [
    'curl',
    '--disable',
    '--head',
    '--max-time',
    '5',
    '--output',
    '/dev/null',
    '--write-out',
    '%{time_appconnect}',
  ];
  const speaksTls = /[1-9]/u.test((await curl([...probe, '--globoff', '--url', address])).stdout);
  return curl([
    ...argv.with(-1, speaksTls ? address : address.replace(/^https:/u, 'http:')),
    '--header',
    'X-Forwarded-Proto: https',
  ]);
}
