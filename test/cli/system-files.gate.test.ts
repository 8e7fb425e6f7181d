/** Tests a system's files: former check IDs, adding and signing, and what a kit must contain. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { AddPlan } from '../../electron/contract/added-runbooks.ts';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { SignatureState } from '../../electron/contract/runbook.ts';
import { shownParams } from '../../electron/contract/shown-params.ts';
import { findMissingItems } from '../../electron/engine/runbooks/kit/missing-items.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { checkText, runbookText, writeSystem } from '../support/system-folder.ts';
import { findRunbook } from '../../electron/engine/runbooks/format/library.ts';

let cli: CommandFolder;
let shop: string;
beforeEach(() => {
  cli = commandFolder();
  shop = join(cli.folder, 'shop');
});
afterEach(() => cli.remove());

const WORD = { by: 'Kim', reason: 'It is on the other disk' };

function writeRenamedChecks(): void {
  const checks = [
    checkText({ id: 'settings', kind: 'file', path: 'absent.env' }),
    checkText({ id: 'safe', kind: 'attest', statement: 'The safe opens' }),
    checkText({ id: 'dump', kind: 'backup', engine: 'tar', at: 'absent.tar', level: 'restored', severity: 'warning' }),
  ];
  const steps = [{ id: 'look', kind: 'check', check: 'settings' }];
  writeSystem(shop, {}, { whole: runbookText('whole', steps, {}, checks.join('')) });
  const own = { 'safe-opens': 'safe', 'env-seen': 'settings', 'dump-whole': 'dump', lost: 'nothing' };
  cli.write(
    'shop/former.yaml',
    stringify({ checks: { 'env-here': 'settings' }, runbooks: { whole: { checks: own } } }),
  );
}

it('accepts a check\'s former ID in the options and answers of "ready", and in the nightly run', async () => {
  writeRenamedChecks();
  const ready = (...argv: string[]) => cli.run('ready', 'whole', '--runbooks', shop, '--json', ...argv);
  const outcomes = async (...argv: string[]) =>
    ReadinessReport.parse((await ready(...argv)).json()).checks.map(({ outcome }) => outcome);
  expect(await outcomes('--only', 'env-here')).toEqual(['fail', 'unknown', 'unknown']);
  expect(await outcomes('--prove', 'dump-whole')).toEqual(['fail', 'unknown', 'fail']);
  const seen = { by: 'Kim', note: 'Seen' };
  const answers = { overrides: { 'env-here': WORD }, attestations: { 'safe-opens': seen, 'env-seen': seen } };
  expect(await outcomes('--answers', cli.write('a.yaml', JSON.stringify(answers)))).toEqual([
    'overridden',
    'pass',
    'fail',
  ]);
  expect((await ready('--only', 'lost')).stderr).toContain('has no check \\"lost\\"');
  const night = await cli.run('prove', '--all', '--skip', 'whole/dump-whole', '--runbooks', shop, '--json');
  expect(night.stdout).toContain('whole/dump (skipped with --skip)');
  expect(night.stdout).not.toContain('timer set');
});

it('tells how to replace a schedule that skips a check or runbook that no longer exists', async () => {
  writeRenamedChecks();
  const skips = ['whole', 'whole/dump', 'whole/old-dump', 'gone'].flatMap((name) => ['--skip', name]);
  await cli.run('prove', '--all', ...skips, '--runbooks', shop);
  expect((await cli.run('timer', 'status')).stdout).toMatch(
    /no runbook or check: whole\/old-dump, gone\. .* timer set/u,
  );
});

it('overrides a step of a run by the former id of its check', async () => {
  writeRenamedChecks();
  const answers = cli.write('a.yaml', stringify({ overrides: { 'env-here': WORD } }));
  const said = await cli.run('rehearse', 'whole', '--runbooks', shop, '--answers', answers, '--json');
  expect(said.json()).toMatchObject({ run: { steps: [{ id: 'look', state: 'overridden' }] } });
});

it('shows only the parameters that a runbook or its callees use, and keeps all in JSON', async () => {
  const inner = runbookText('inner', [{ id: 'say', kind: 'run', run: ['echo', '{{below}}'] }]);
  const whole = runbookText('whole', [
    { id: 'say', kind: 'run', run: ['echo', '{{own}}'] },
    { id: 'inner', kind: 'call', runbook: 'inner' },
  ]);
  writeSystem(shop, { values: { own: 'a', below: 'b', spare: 'c' } }, { whole, inner });
  cli.write('shop/former.yaml', 'unused_values: { retired: string }');
  const read = (id: string) => findRunbook(id, [shop]).runbook;
  expect(shownParams(read('whole'), [read('inner')]).map(([name]) => name)).toEqual(['own', 'below']);
  const show = async (...argv: string[]) =>
    (await cli.run('runbook', 'show', 'whole', '--runbooks', shop, ...argv)).stdout;
  expect(await show()).not.toMatch(/spare|retired/u);
  expect(await show('--json')).toMatch(/"spare".*"retired"/su);
});

async function add(...argv: string[]): Promise<string[]> {
  const said = await cli.run('runbook', 'add', ...argv, '--sign', '--json');
  expect(said.status, said.stderr).toBe(0);
  return z
    .object({ files: AddPlan.shape.files })
    .parse(said.json())
    .files.map(({ path }) => path);
}

const signature = async (): Promise<SignatureState> =>
  z.object({ signature: SignatureState }).parse((await cli.run('runbook', 'show', 'whole', '--json')).json()).signature;

it('adds one runbook with its system file and scripts, but no file merely named like a target', async () => {
  const places = { db: { postgres: 'shop', host: 'db.invalid' } };
  const steps = [{ id: 'mend', kind: 'run', on: 'db', run: ['psql', '--file={{script}}'] }];
  writeSystem(
    shop,
    { places, values: { script: 'mend.sql', spare: 'other.sql' } },
    { whole: runbookText('whole', steps) },
  );
  for (const name of ['mend.sql', 'other.sql', 'db']) cli.write(`shop/${name}`, 'SELECT 1');
  cli.write('shop/former.yaml', 'checks: {}');
  expect(await add('shop/whole.runbook.md')).toEqual(['former.yaml', 'mend.sql', 'system.yaml', 'whole.runbook.md']);
  expect((await signature()).state).toBe('signed');
});

it.each([
  ['shop', 'system.yaml'],
  ['shop/whole.runbook.md', 'system.yaml'],
  ['shop/whole.runbook.md', 'former.yaml'],
  ['shop/whole.runbook.md', 'app/compose.yaml'],
])('signs %s without keys and live data, and notices an edit of %s', async (added, edited) => {
  const places = {
    server: { ssh: 'root@shop.invalid', identity: 'keys/deploy' },
    db: { sqlite: 'data/shop.db' },
    app: { compose: 'app' },
  };
  const steps = [
    { id: 'look', kind: 'run', on: 'server', run: ['uptime'] },
    { id: 'count', kind: 'sql', on: 'db', query: 'SELECT 1' },
    { id: 'start', kind: 'start', on: 'app', what: 'web' },
  ];
  writeSystem(shop, { places }, { whole: runbookText('whole', steps) });
  for (const name of ['keys', 'data', 'app']) mkdirSync(join(shop, name));
  for (const name of ['keys/deploy', 'data/shop.db', 'app/upload.png', 'app/compose.yaml'])
    cli.write(`shop/${name}`, 'x');
  expect(await add(added, '--link')).toEqual(['app/compose.yaml', 'system.yaml', 'whole.runbook.md']);
  for (const name of ['data/shop.db', 'app/upload.png']) appendFileSync(join(shop, name), 'more');
  expect((await signature()).state).toBe('signed');
  appendFileSync(join(shop, edited), '\n# edited\n');
  expect(await signature()).toMatchObject({ state: 'altered', reason: expect.stringContaining(edited) });
});

it('lists the programs and key files that targets need and the kit lacks', () => {
  const places = { cloud: { aws: 'eu-west-1', credentials: '/media/kit/aws.ini' }, spare: { ssh: 'a', identity: 'k' } };
  const steps = [{ id: 'list', kind: 'run', on: 'cloud', run: ['aws', 's3', 'ls'] }];
  writeSystem(shop, { places }, { whole: runbookText('whole', steps) });
  const runbooks = [findRunbook('whole', [shop]).runbook];
  const root = join(cli.folder, 'kit');
  const items = findMissingItems({ runbooks, dataDir: cli.data, root, files: [], env: { PATH: root }, launcher: 'b' });
  expect(items.map(({ kind, what, needed_by }) => [kind, what, needed_by.map(({ check }) => check)])).toEqual(
    expect.arrayContaining([
      ['tool', 'aws', ['place-cloud', 'tool-aws']],
      ['credential', '/media/kit/aws.ini', ['place-cloud']],
    ]),
  );
  expect(items.map(({ what }) => what)).not.toContain('k');
});
