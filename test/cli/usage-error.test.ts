/** These tests also catch changes to the commander messages that our messages are derived from. */
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';

it.each([
  ['abort last', /--reason is missing \(the reason, for the record\)\. The option --by is missing/u],
  ['resume', '<run> is missing (id of the run'],
  ['people revoke Kim Lee', 'takes only 1 argument, but you gave: Kim, Lee.'],
  ['report last -o', 'The option --output needs a value.'],
  ['report last --format doc', '--format cannot be "doc". Use one of: html'],
])('says what is wrong with "%s"', async (line, expected) => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const { status, stderr } = await here.run(...line.split(' '));
  expect(status).toBe(2);
  expect(stderr).toMatch(expected);
});
