// @needs jq
/** Tests aspects of Veza's runbooks that the lab cannot cover with its single cluster and password. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { commandLinesOf } from '../../electron/engine/runbooks/format/commands.ts';
import { SHIPPED, shippedRunbooks } from '../support/shipped-runbooks.ts';

const blocks = shippedRunbooks()
  .filter(({ front }) => front.system === 'veza')
  .flatMap(({ steps }) => steps.map(({ block }) => block));

it('names the context in every kubectl command', () => {
  const unpinned = blocks.filter((block) =>
    commandLinesOf(block).some(
      ({ argv }) => argv[0] === 'kubectl' && !argv.some((word) => word.startsWith('--context={{')),
    ),
  );
  expect(unpinned.map(({ id }) => id)).toEqual([]);
});

it.each([
  ['postgresql://veza_user:secret@db:5432/veza_db', true],
  ['host=db.veza.svc.cluster.local dbname=veza_db\n', true],
  ['postgresql://veza_user:secret@db.other:5432/veza_db', false],
  ['postgresql://veza_user:secret@db-old/veza_db', false],
  ['postgresql://veza_user:secret@db/veza_db_test', false],
])('knows whether %s leads to the database: %s', (input, leads) => {
  const names = Object.entries({ host: 'db', ns: 'veza', db: 'veza_db' }).flatMap((pair) => ['--arg', ...pair]);
  const words = ['-Rs', ...names, '-f', join(SHIPPED, 'veza/leads-to.jq')];
  expect(execFileSync('jq', words, { input, encoding: 'utf8' })).toBe(`${leads}\n`);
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
