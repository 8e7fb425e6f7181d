/** These tests also catch changes to the commander messages that our messages are derived from. */
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';

it.each([
  ['abort last', /--reason is required \(reason, recorded in the audit log\)\. Option --by is required/u],
  ['resume', '<run> is required (run ID'],
  ['people revoke Kim Lee', 'Too many arguments: Kim, Lee. This command accepts only 1 argument.'],
  ['report last -o', 'Option --output requires a value.'],
  ['report last --format doc', 'Invalid value "doc" for --format. Use one of: html'],
])('says what is wrong with "%s"', async (line, expected) => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const { status, stderr } = await here.run(...line.split(' '));
  expect(status).toBe(2);
  expect(stderr).toMatch(expected);
});
