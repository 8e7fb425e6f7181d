import { expect, it } from 'vitest';
import { readRundeck } from '../../../../electron/engine/runbooks/authoring/import/formats/rundeck.ts';

const job = (command: string, more = ''): string =>
  `- name: Restore\n${more}  sequence:\n    commands:\n    - ${command}\n`;
const notesOf = (text: string): string =>
  readRundeck(text)
    .notes.map(({ message }) => message)
    .join('\n');

it('keeps the description of a secure option', () => {
  const { pieces } = readRundeck(
    job('exec: date', '  options: [{ name: pw, secure: true, description: Ask the desk }]\n'),
  );
  expect(JSON.stringify(pieces)).toContain('Ask the desk');
});

it('warns about dropped comments, but not about those kept in a script', () => {
  expect(notesOf(job('exec: date', '  # Stop the app first\n'))).toContain('Comments in the file were not imported');
  expect(notesOf(job('script: |\n        # Stop the app first\n        date'))).toBe('');
});

it('lists the attributes of an element with text', () => {
  const xml = `<joblist><job><name>a</name><retry delay="7m">2</retry><sequence><command><exec>date</exec></command></sequence></job></joblist>`;
  expect(notesOf(xml)).toContain('retry, retry.delay');
});

it('makes a command manual if a shell would consume the backslash before an option', () => {
  const command = String.raw`sqlcmd -S .\@option.instance@`;
  expect(readRundeck(job(`exec: ${command}`)).pieces).toContainEqual(
    expect.objectContaining({ text: command, byHand: expect.stringContaining('backslash') }),
  );
});
