import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook } from '../support/command-folder.ts';
import { LEDGER_FRONT, LEDGER_STEPS } from '../support/ledger-plan.ts';

it('walks through a manual plan in a terminal, and reports what people have stated', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const text = wikiRunbook(`## Recover\n\n${LEDGER_STEPS}`).replace('targets: { rto: 1h }', LEDGER_FRONT);
  const argv = ['rehearse', cli.write('plan.runbook.md', text), '--data-dir', cli.data];
  const kim = spawnInTerminal(argv, { cwd: cli.folder, env: { PATH: process.env['PATH'] ?? '' } });
  const answer = async (letter: string, note = ''): Promise<void> => {
    await kim.at('[c]ould not do it', letter);
    await kim.at('What did you notice?', note);
  };
  await kim.at('Who leads this rehearsal?', 'Kim');
  await kim.at('Owner: On-call engineer');
  await answer('d');
  await answer('d');
  await kim.at('Select an option', '2');
  await answer('d');
  await kim.at('false restore ledger-db');
  await answer('t');
  await kim.at('To: Regulator');
  await kim.at('do not send it');
  await answer('d', 'Print the phone number');
  await kim.at('Make this an action item?', 'y');
  await answer('d');
  await kim.at('Data restored as of', '2 h ago');
  const { shown, status } = await kim.end();
  expect(shown).toContain('Rehearsal complete, confirmed by people');
  expect(status).toBe(0);
  const { stdout } = await cli.run('report', 'last', '--format', 'md');
  expect(stdout).toContain('stated by Kim, not measured');
  expect(stdout).toMatch(/Print the phone number \| Compliance officer/u);
});
