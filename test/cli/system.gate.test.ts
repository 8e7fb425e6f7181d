// @needs bubblewrap, postgres, sqlite3
/** Runs a system's runbooks with the real clients. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

const Answer = z.object({ run: z.object({ steps: z.array(z.unknown()) }) });

let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

async function rehearse(system: object, runbooks: Record<string, string>, ...more: string[]) {
  const folder = writeSystem(join(cli.folder, 'shop'), system, runbooks);
  const said = await cli.run('rehearse', 'whole', '--runbooks', folder, '--operator', 'Kim', '--json', ...more);
  return { ...said, steps: said.stdout === '' ? [] : Answer.parse(JSON.parse(said.stdout)).run.steps };
}

it('rehearses on a temporary database, and leaves out what has no sandbox', async () => {
  const live = join(cli.folder, 'live');
  const places = { server: { ssh: 'root@shop.invalid' }, db: { postgres: 'postgres', on: 'server' }, here: 'laptop' };
  const steps = [
    {
      id: 'fill',
      kind: 'sql',
      on: 'db',
      query: ['CREATE TABLE t (name text)', "INSERT INTO t VALUES ('{{name}}'), ('b')"],
    },
    {
      id: 'count',
      kind: 'sql',
      on: 'db',
      query: 'SELECT count(*) FROM t',
      expect: { min: '{{rows}}' },
      verify: [{ sql: 'SELECT name FROM t LIMIT 1', expect: { equals: '{{name}}' } }],
    },
    { id: 'touch', kind: 'run', on: 'here', run: ['touch', live] },
  ];
  const system = { values: { name: "o'brien'); DROP TABLE t; --", rows: 2 }, places };
  const whole = runbookText('whole', steps);
  const good = await rehearse(system, { whole });
  expect(good.json(), good.stderr).toMatchObject({ run: { state: 'succeeded' } });
  expect(existsSync(live)).toBe(false);
  const short = await rehearse(system, { whole }, '--param', 'rows=3');
  expect(short.steps[1]).toMatchObject({ state: 'failed', assertions: [{ ok: false, actual: '2' }, { ok: true }] });
});

it('passes a parameter to a called runbook, also by its former name; a rehearsal value wins', async () => {
  const file = join(cli.folder, 'said');
  const system = {
    values: { name: 'usual', domain: 'shop.example.com' },
    rehearsal: { values: { domain: 'shop.test' } },
  };
  const runbooks = {
    whole: runbookText('whole', [{ id: 'call', kind: 'call', runbook: 'inner' }]),
    inner: runbookText('inner', [
      { id: 'say', kind: 'run', run: ['tee', file], stdin: { text: '{{name}} {{domain}}' } },
    ]),
  };
  writeSystem(join(cli.folder, 'shop'), system, {});
  cli.write('shop/former.yaml', 'renamed_values: { label: name }\n');
  const said = await rehearse(system, runbooks, '--param', 'label=given', '--param', 'domain=live.example.com');
  expect(said.status, said.stderr).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe('given shop.test');
});

it('queries an SQLite file in a sandbox folder, and does not create a missing one', async () => {
  const places = { data: { folder: '/srv/shop' }, db: { sqlite: '{{file}}', on: 'data' } };
  const system = { values: { file: 'shop.db' }, places, rehearsal: { places: { data: { folder: cli.folder } } } };
  execFileSync('sqlite3', [join(cli.folder, 'shop.db'), 'CREATE TABLE t (a); INSERT INTO t VALUES (1)']);
  const whole = runbookText('whole', [
    { id: 'count', kind: 'sql', on: 'db', query: 'SELECT count(*) FROM t', expect: { equals: 1 } },
  ]);
  expect((await rehearse(system, { whole })).status).toBe(0);
  expect((await rehearse(system, { whole }, '--param', 'file=other.db')).steps[0]).toMatchObject({ state: 'failed' });
  expect(existsSync(join(cli.folder, 'other.db'))).toBe(false);
});

it('leaves out a step whose condition needs a value from a step without a sandbox', async () => {
  const capture = { is_down: { stdout: true, type: 'bool' } };
  const steps = [
    { id: 'look', kind: 'run', on: 'server', run: ['echo', 'true'], capture, budget: '1m' },
    { id: 'mend', kind: 'run', on: 'server', run: ['true'], when: 'is_down', budget: '1m' },
  ];
  const places = { server: { ssh: 'root@shop.invalid' } };
  const { status, stderr } = await rehearse({ places }, { whole: runbookText('whole', steps) });
  expect([status, stderr]).toEqual([1, expect.stringMatching(/~ mend +simulated/u)]);
});
