import { PassThrough } from 'node:stream';
import { afterAll, expect, it } from 'vitest';
import { z } from 'zod';
import type { ProcessContext } from '../../electron/cli/terminal.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { askHidden } from '../../electron/cli/run-in-terminal/questions.ts';

const here = commandFolder();
afterAll(() => here.remove());

it('turns off terminal echo before it prints the prompt', async () => {
  const happened: string[] = [];
  const stdin = Object.assign(new PassThrough(), {
    setRawMode: (isRaw: boolean) => happened.push(isRaw ? 'keys hidden' : 'keys shown'),
  });
  const stderr = { columns: 40, write: (text: string) => happened.push(text) };
  const question = 'The secret backup_key, for this check only (Enter to skip): ';
  const answer = askHidden(z.custom<ProcessContext>().parse({ stdin, stderr }), question);
  stdin.write('four words\r');
  expect(await answer).toBe('four words');
  expect(happened[0]).toBe('keys hidden');
  expect(happened.join('')).not.toContain('four words');
});

it('treats Ctrl-C at a passphrase prompt as a cancellation, not an error', async () => {
  const person = spawnInTerminal(['people', 'enroll', 'operator-1', '--role', 'operator', '--data-dir', here.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: here.folder,
  });
  await person.at('New personal passphrase: ', '\u0003');
  expect(await person.end()).toEqual({ status: 5, shown: expect.stringContaining('Run the command again') });
});
