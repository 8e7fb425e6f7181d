import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { PASSPHRASE } from '../support/hosts/operator.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

it('enrolls the first operator at the start of a recovery, and nobody after that', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const step = wikiStep('told', 'kind: manual\nconfirm: The team knows.');
  const book = cli.write('wiki.runbook.md', wikiRunbook(`## Work\n${step}`));
  const place = { env: { PATH: process.env['PATH'] ?? '' }, cwd: cli.folder };
  const start = (...args: string[]) => spawnInTerminal([...args, '--data-dir', cli.data], place);

  const first = start('recover', book, '--incident-start', 'now');
  const enroll = async (passphrase: string, repeated = passphrase): Promise<void> => {
    await first.at('Your name:', 'Kim');
    await first.at('New personal passphrase:', passphrase);
    await first.at('Confirm new passphrase:', repeated);
  };
  await enroll(PASSPHRASE, 'a mistyped passphrase');
  await first.at('do not match');
  await enroll('short');
  await enroll(PASSPHRASE);
  while ((await first.atAny(['Reason for starting anyway', 'The team knows.'])).startsWith('Reason'))
    first.press('a test\r');
  first.kill();
  expect((await first.end()).shown).not.toContain(PASSPHRASE);
  expect(filesWith(cli.data, PASSPHRASE)).toEqual([]);

  const second = await start('resume', 'last', '--operator', 'Ruth').end();
  expect(second.shown).toContain('Ruth is not registered');
  const listed = await cli.run('people', 'list', '--json');
  expect(listed.json()).toMatchObject({ people: [{ name: 'Kim', roles: ['operator'] }] });
});
