/** Tests that a question with fixed answers is repeated after any other input. */
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { Questions } from '../../electron/cli/run-in-terminal/questions.ts';
import { askYesOrNo } from '../../electron/cli/run-in-terminal/terminal-prompt.ts';
import type { ProcessContext } from '../../electron/cli/terminal.ts';

function answering(lines: string[]): Questions {
  const stdin = new PassThrough();
  const stderr = new PassThrough();
  stderr.on('data', (text) => String(text).includes('Ready?') && setImmediate(() => stdin.write(`${lines.shift()}\n`)));
  return new Questions(z.custom<ProcessContext>().parse({ stdin, stderr, env: {}, cwd: '/' }));
}

it.each([
  [['yse', 'constructor', ' P '], 'partly'],
  [['', 'NO'], 'no'],
])('takes %j as %s', async (lines, answer) => {
  expect(await answering(lines).oneOf('Ready? ', ['yes', 'partly', 'no'])).toBe(answer);
});

it.each([
  [['yikes', ''], false],
  [['ues', 'y'], true],
])('takes the typo in %j as neither yes nor no', async (lines, answer) => {
  expect(await askYesOrNo({ questions: answering(lines) }, 'Ready?')).toBe(answer);
});
