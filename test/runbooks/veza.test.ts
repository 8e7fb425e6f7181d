/** What the lab's one cluster and one password cannot show of Veza's runbooks. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { commandLinesOf } from '../../electron/engine/runbooks/format/commands.ts';
import { shippedRunbooks } from '../support/shipped-runbooks.ts';

const blocks = shippedRunbooks()
  .filter(({ front }) => front.system === 'veza')
  .flatMap(({ steps }) => steps.map(({ block }) => block));

it('names the context in every kubectl command, except in the steps that find it', () => {
  const unpinned = blocks.filter((block) =>
    commandLinesOf(block).some(
      ({ argv }) => argv[0] === 'kubectl' && !argv.some((word) => word.startsWith('--context={{')),
    ),
  );
  expect(new Set(unpinned.map(({ id }) => id))).toEqual(new Set(['right-cluster', 'not-primary']));
});

it.each([
  ['postgresql://veza_user:plain@db:5432/veza_db', 'plain'],
  ['postgres://veza_user:a%40b%3Ac%5cd%25%C3%A4@db/veza_db\n', 'a@b\\:c\\\\d%ä'],
  ['postgresql://db:5432/veza_db?password=a%26b&sslmode=require', 'a&b'],
  ['host=db password=a%40b dbname=veza_db', 'a%40b'],
  ["host=db password='two words' dbname=veza_db", 'two words'],
])('the helper pod makes a password file of %s', (input, password) => {
  const block = blocks.find(({ id }) => id === 'start-reader');
  const manifest = block?.kind === 'run' && block.stdin !== undefined && 'text' in block.stdin ? block.stdin.text : '';
  const program = /awk '([^']+)'/u.exec(manifest)?.[1] ?? expect.fail('the helper pod runs no awk');
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' };
  expect(execFileSync('awk', [program], { input, env, encoding: 'utf8' })).toBe(`*:*:*:*:${password}\n`);
});
