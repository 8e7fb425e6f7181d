/** After an attack, a recovery only returns to the old server if it is told to. No step logs in to a server. */
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

const START = ['--operator', 'Kim', '--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const cli = commandFolder(OPERATOR_ENV);

beforeAll(async () => {
  for (const system of ['till', 'rota']) {
    const fields = { system, values: { host: `${system}.invalid` }, places: { server: { ssh: 'root@{{host}}' } } };
    const text = runbookText(`${system}-restore`, [{ id: 'look', kind: 'manual', confirm: '{{host}} is up.' }], {
      system,
    });
    await cli.run('runbook', 'add', writeSystem(join(cli.folder, system), fields, { [system]: text }), '--link');
  }
  await cli.run(...ENROLL);
  return () => cli.remove();
});

function recover(...words: string[]) {
  const answers = cli.write('answers.yaml', 'confirmations: { look: {} }');
  return cli.run('recover', ...words, ...START, '--answers', answers, '--json');
}

it.each([[['till']], [['--all']], [['--all', '--to', 'till=in-place']]])('refuses to recover %j', async (words) => {
  const refused = await recover(...words, '--attack');
  expect(errorOf(refused).reason).toBe('attacked-target');
  expect(refused.status).toBe(5);
});

it.each([
  [['till']],
  [['till', '--attack', '--to', 'in-place']],
  [['till', '--attack', '--param', 'host=spare.invalid']],
  [['--all', '--attack', '--to', 'in-place']],
])('recovers %j', async (words) => {
  const { status, stderr } = await recover(...words);
  expect(status, stderr).toBe(0);
});

const inTerminal = (...words: string[]) =>
  spawnInTerminal(['recover', ...words, ...START, '--incident-start', 'now', '--data-dir', cli.data], {
    env: { ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 120_000,
  });

it('does not take Enter for the attacked server', { timeout: 300_000 }, async () => {
  const several = inTerminal('--all', '--attack');
  await several.at('Passphrase for Kim', PASSPHRASE);
  for (const answer of ['', 'in-place', 'in-place']) await several.at('in-place for the attacked one', answer);
  expect(await several.atAny(['anyway?', 'Start the recovery?'])).toBe('Start the recovery?');
  several.kill();
  await several.end();

  const single = inTerminal('till', '--attack');
  await single.at('Passphrase for Kim', PASSPHRASE);
  await single.at('Restore onto it anyway?', '');
  expect((await single.end()).status).toBe(5);
});
