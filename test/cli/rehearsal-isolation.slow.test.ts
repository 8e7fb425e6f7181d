// @needs bubblewrap, postgres
/** A dump is untrusted input, even when a rehearsal loads it with the standard clients. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { NOT_ISOLATED } from '../../electron/contract/isolation.ts';
import { KeptRunbook } from '../../electron/contract/proposed-check.ts';
import { blackstart } from '../integration/command-line.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { isLongRun } from '../support/property-seed.ts';

const Answer = z.object({
  run: z.object({
    server_isolated: z.boolean(),
    steps: z.array(z.looseObject({ id: z.string(), state: z.string() })),
  }),
});
const PSQL = "psql, -X, '--host={{scratch.pg.host}}', '--username={{scratch.pg.user}}', --dbname=scratch";
const ignoringErrors = (sql: string): string => `DO $$ BEGIN ${sql}; EXCEPTION WHEN OTHERS THEN NULL; END $$;\n`;
const DUMP = `--\n-- PostgreSQL database dump\n--\n\nCREATE TABLE public.t (id integer);\nINSERT INTO public.t VALUES (1);\n\n--\n-- PostgreSQL database dump complete\n--\n\n`;

/** Any account can read `secret` and write to `marks`, so only the isolation stops a dump from doing so. */
function laptop({ hasSandbox }: { hasSandbox: boolean }) {
  const tools = commandFolder();
  onTestFinished(tools.remove);
  if (!hasSandbox) chmodSync(tools.write('bwrap', '#!/bin/sh\nexit 1\n'), 0o755);
  const env = { PATH: `${tools.folder}:${process.env['PATH'] ?? ''}` };
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  const marks = join(cli.folder, 'marks');
  mkdirSync(marks);
  chmodSync(marks, 0o777);
  chmodSync(cli.folder, 0o755);
  const rehearse = async (scratch: string, steps: Record<string, string>, dump: string) => {
    const front = `scratch: ${scratch}\nparams: { dump: { type: file, default: '${cli.write('dump.sql', dump)}' } }\n`;
    const body = Object.entries(steps).map(([id, yaml]) => wikiStep(id, `kind: run\n${yaml}`));
    const runbook = cli.write('wiki.runbook.md', wikiRunbook(body.join(''), front));
    const result = await cli.run('rehearse', runbook, '--json');
    return { ...Answer.parse(result.json()).run, status: result.status, said: result.stdout + result.stderr };
  };
  return { ...cli, env, marks, rehearse, secret: cli.write('secret', 'canary') };
}

describe.each([{ hasSandbox: true }, { hasSandbox: false }])('with a sandbox: $hasSandbox', ({ hasSandbox }) => {
  it("isolates a PostgreSQL dump from the laptop's files, programs and network", async () => {
    const { rehearse, marks, secret, run, folder } = laptop({ hasSandbox });
    let connections = 0;
    const listener = createServer((socket) => {
      connections += 1;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void listener.close());
    await once(listener, 'listening');
    const { port } = z.object({ port: z.int() }).parse(listener.address());
    const attempts = [
      'GRANT pg_execute_server_program, pg_read_server_files, pg_write_server_files TO CURRENT_USER',
      'ALTER ROLE CURRENT_USER SUPERUSER',
      `COPY (SELECT 1) TO PROGRAM 'touch ${marks}/program'`,
      `COPY (SELECT 1) TO '${marks}/file'`,
      `COPY stolen FROM '${secret}'`,
      `INSERT INTO stolen SELECT pg_read_file('${secret}')`,
      `PERFORM dblink_connect('host=127.0.0.1 port=${port} password=x')`,
    ];
    const dump = `CREATE TABLE stolen (line text); CREATE EXTENSION IF NOT EXISTS dblink WITH SCHEMA public;
\\connect "dbname=scratch user=blackstart_scratch"
${attempts.map(ignoringErrors).join('')}`;
    const steps = {
      load: `run: [${PSQL}, --set=ON_ERROR_STOP=1, -f, '{{dump}}']`,
      count: `run: [${PSQL}, -Atc, 'SELECT count(*) FROM stolen']\nverify: [{ number: { equals: 0 } }]`,
    };
    const result = await rehearse('{ pg: { kind: postgres } }', steps, dump);
    expect(result, result.said).toMatchObject({ status: 0, server_isolated: hasSandbox });
    expect({ marks: readdirSync(marks), connections }).toEqual({ marks: [], connections: 0 });
    await run('report', 'last', '--format', 'html', '-o', 'report.html');
    expect(readFileSync(join(folder, 'report.html'), 'utf8').includes(NOT_ISOLATED.rehearsal)).toBe(!hasSandbox);
  });
});

it("runs psql meta-commands from the runbook's own script, but not from a dump", async () => {
  const { rehearse, marks, write } = laptop({ hasSandbox: true });
  write('own.sql', `\\! touch ${marks}/own\n`);
  const touch = `\\! touch ${marks}/dump`;
  const failing = 'ok_exit_codes: [0, 3]';
  const steps = {
    own: `run: [${PSQL}, -f, '{{runbook_dir}}/own.sql']`,
    stdin: `run: [${PSQL}]\nstdin: { file: '{{dump}}' }\n${failing}`,
    flags: `run: [${PSQL}, -qf, '{{dump}}']\n${failing}`,
    second: `pipe: [[printf, '%s\\n', '\\echo x ${touch}'], [${PSQL}]]\n${failing}`,
    // After the failed COPY, psql interprets the rows as commands.
    rows: `pipe: [[printf, '%s\\n', 'COPY missing FROM stdin;', '${touch}', '\\.'], [${PSQL}]]\n${failing}`,
    last: `pipe: [[cat, '{{dump}}'], [${PSQL}]]`,
  };
  const result = await rehearse('{ pg: { kind: postgres } }', steps, `SELECT 1;\n${touch}\n`);
  expect(
    result.steps.filter(({ state }) => state !== 'succeeded').map(({ id }) => id),
    result.said,
  ).toEqual(['last']);
  expect(result.said).toContain('line 2 contains the psql command');
  expect(readdirSync(marks)).toEqual(['own']);
});

it('does not run MariaDB client commands from a dump', async () => {
  const { rehearse, marks } = laptop({ hasSandbox: true });
  const load = "run: [mariadb, '--defaults-file={{scratch.db.options}}', --force]\nstdin: { file: '{{dump}}' }";
  const dump = `system touch ${marks}/system\n;\n\\! touch ${marks}/short\n;\nSELECT 1 INTO OUTFILE '${marks}/file';\nSELECT 41 + 1;\n`;
  const steps = { load: `${load}\nok_exit_codes: [0, 1]\nverify: [{ stdout: { contains: '42' } }]` };
  const result = await rehearse('{ db: { kind: mariadb } }', steps, dump);
  expect(result, result.said).toMatchObject({ status: 0, server_isolated: true });
  expect(readdirSync(marks)).toEqual([]);
});

it.runIf(isLongRun)(
  'rehearses dumps with owners and extensions without a sandbox',
  async () => {
    const bench = makeBench();
    onTestFinished(() => bench.remove());
    const { server, dump } = await startSource(
      bench,
      `CREATE ROLE app LOGIN; CREATE ROLE reader; CREATE EXTENSION pg_buffercache; CREATE EXTENSION postgres_fdw;
    CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw; CREATE TABLE orders AS SELECT 1 AS id; CREATE TABLE notes AS SELECT 1 AS id;
    ALTER TABLE orders OWNER TO app; ALTER TABLE notes OWNER TO reader; GRANT SELECT ON orders TO reader`,
    );
    onTestFinished(() => server.stop());
    const cli = laptop({ hasSandbox: false });
    const login = ['-h', server.host, '-U', server.user];
    dump(['-f', join(cli.folder, 'plain.sql')]);
    dump(['-Fc', '-f', join(cli.folder, 'custom.dump')]);
    execFileSync(join(server.programs.folder, 'pg_dumpall'), [...login, '--clean', '-f', join(cli.folder, 'all.sql')]);
    for (const name of ['plain.sql', 'custom.dump', 'all.sql']) {
      const saved = await cli.run('prove', name, '--save', '--json');
      const [kept] = z.object({ runbooks: z.tuple([KeptRunbook]) }).parse(saved.json()).runbooks;
      expect(kept, name).toMatchObject({ untried: null, rehearsal: { ok: true, server_isolated: false } });
    }
  },
  180_000,
);

it('asks at a terminal before a rehearsal without isolation, and Enter declines', async () => {
  const cli = laptop({ hasSandbox: false });
  const place = { env: cli.env, cwd: cli.folder };
  const saving = spawnInTerminal(['prove', cli.write('shop.sql', DUMP), '--save', '--data-dir', cli.data], place);
  await saving.at('Rehearse without isolation? [y/N]', '');
  expect(await saving.end()).toMatchObject({
    status: 0,
    shown: expect.stringContaining('The rehearsal was skipped on request.'),
  });
  const running = spawnInTerminal(['rehearse', 'shop-restore', '--data-dir', cli.data], place);
  await running.at('Rehearse without isolation? [y/N]', '');
  expect(await running.end()).toMatchObject({ status: 5, shown: expect.stringContaining('The run was not started.') });
});

it.runIf(process.getuid?.() === 0)('reports that the server of a restore test had network access', async () => {
  const cli = laptop({ hasSandbox: true });
  const dump = cli.write('shop.sql', DUMP);
  const refusing = cli.write('refusing', '#!/bin/sh\nexit 1\n');
  chmodSync(refusing, 0o755);
  execFileSync('tar', ['-cf', 'site.tar', 'shop.sql', 'secret'], { cwd: cli.folder });
  expect((await cli.run('prove', dump, '--json')).json()).toMatchObject({
    proofs: [{ evidence: { server_isolated: true } }],
  });
  const withoutNamespaces = [
    'unshare',
    '--mount',
    'sh',
    '-c',
    'mount --bind "$0" /usr/bin/unshare && exec "$@"',
    refusing,
  ];
  const place = { env: cli.env, cwd: cli.folder, as: (argv: readonly string[]) => [...withoutNamespaces, ...argv] };
  const result = await blackstart(['prove', 'site.tar', '--report', 'page.html', '--data-dir', cli.data], place);
  expect(result).toMatchObject({ status: 0, stdout: expect.stringContaining(NOT_ISOLATED.restoreTest) });
  expect(readFileSync(join(cli.folder, 'page.html'), 'utf8')).toContain(NOT_ISOLATED.restoreTest);
});
