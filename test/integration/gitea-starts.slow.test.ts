// @needs conda, postgres
/** Tests that a rehearsal starts a real Gitea from conda-forge on its restored PostgreSQL database and files. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  folderOfTest,
  listenOnHost,
  processesNaming,
  rehearse,
  WORKS_STEP,
} from '../support/application/rehearse-application.ts';
import type { CommandFolder } from '../support/command-folder.ts';
import { installPrograms, programFolder } from '../support/conda-programs.ts';
import { startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';

const PREFIX = dirname(programFolder('gitea'));
const GITEA = join(PREFIX, 'bin', 'gitea');
const COMMON =
  '[security]\nINSTALL_LOCK = true\n[log]\nLEVEL = Warn\n[database]\nDB_TYPE = postgres\nNAME = gitea\nUSER = gitea\n';
/** Production settings, with an account, a database and a password that do not exist locally. */
const LIVE_SETTINGS = `RUN_USER = git\n${COMMON}HOST = localhost:5432\nPASSWD = the live password\n[server]\nHTTP_PORT = 3000\n`;

/** Backs up a user and a repository that were created by Gitea itself. */
async function backUpGitea(cli: CommandFolder): Promise<void> {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const { server, dump } = await startSource(bench, 'CREATE ROLE gitea LOGIN');
  onTestFinished(() => server.stop());
  await server.query('CREATE DATABASE gitea OWNER gitea');
  const live = join(cli.folder, 'live');
  const socket = join(cli.folder, 'web');
  mkdirSync(join(live, 'custom/conf'), { recursive: true });
  const served = `[server]\nPROTOCOL = http+unix\nHTTP_ADDR = ${socket}\n`;
  cli.write(
    'live/custom/conf/app.ini',
    `I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true\n${COMMON}HOST = ${server.host}\n${served}`,
  );
  const env = { PATH: `${PREFIX}/bin:/usr/bin:/bin`, HOME: cli.folder, GITEA_WORK_DIR: live };
  const login = ['--username', 'kim', '--password', 'a-long-password', '--must-change-password=false'];
  for (const words of [['migrate'], ['admin', 'user', 'create', '--email', 'kim@shop.example', ...login]])
    execFileSync(GITEA, words, { env });
  const web = spawn(GITEA, ['web'], { env, stdio: 'ignore' });
  onTestFinished(() => void web.kill('SIGKILL'));
  await expect.poll(() => existsSync(socket), { interval: 500, timeout: 120_000 }).toBe(true);
  const repository = JSON.stringify({ name: 'notes', description: 'Teapot', auto_init: true, readme: 'Default' });
  execFileSync('curl', [
    '-fsS',
    '--unix-socket',
    socket,
    '-u',
    'kim:a-long-password',
    '--json',
    repository,
    'http://localhost/api/v1/user/repos',
  ]);
  web.kill('SIGKILL');
  await once(web, 'exit');
  cli.write('live/custom/conf/app.ini', LIVE_SETTINGS);
  execFileSync('tar', ['-czf', 'files.tar.gz', '-C', live, '.'], { cwd: cli.folder });
  server.database = 'gitea';
  writeFileSync(join(cli.folder, 'gitea.dump'), dump(['--format=custom']));
}

it('serves a file of a restored repository, and fails with an emptied database', { timeout: 900_000 }, async () => {
  await installPrograms('gitea');
  const cli = folderOfTest({ PATH: `${process.env['PATH'] ?? ''}:${PREFIX}/bin` });
  await backUpGitea(cli);
  const live = await listenOnHost();
  const system = {
    values: { site: cli.folder },
    places: {
      server: { ssh: 'root@git.invalid' },
      db: { postgres: 'gitea', owner: 'gitea', on: 'server' },
      files: { folder: '/var/lib/gitea', owner: 'git', on: 'server' },
    },
    works: {
      http: `https://127.0.0.1:${live.port}/kim/notes/raw/branch/main/README.md`,
      contains: 'Teapot',
      within: '30s',
    },
    application: { run: ['gitea', 'web', '--work-path', '/var/lib/gitea'], port: 3000 },
  };
  const steps: object[] = [
    { id: 'stop', kind: 'stop', what: 'gitea', on: 'server' },
    { id: 'role', kind: 'run', on: 'db', run: ['psql', '--dbname=postgres', '--command=CREATE ROLE gitea'] },
    {
      id: 'database',
      kind: 'run',
      on: 'db',
      run: ['pg_restore', '--create', '--dbname=postgres', '{{site}}/gitea.dump'],
    },
    {
      id: 'files',
      kind: 'run',
      run: ['tar', '-xf', '{{site}}/files.tar.gz', '--one-top-level={{place.files.path}}'],
    },
    { id: 'start', kind: 'start', what: 'gitea', on: 'server' },
    WORKS_STEP,
  ];
  const good = await rehearse(cli, system, steps);
  expect(good.states, good.why).toMatchObject({ start: 'succeeded', works: 'succeeded' });
  const empty = { id: 'empty', kind: 'sql', on: 'db', query: 'TRUNCATE repository, "user"' };
  const emptied = await rehearse(cli, system, steps.toSpliced(4, 0, empty));
  expect(emptied.states, emptied.why).toMatchObject({ start: 'succeeded', works: 'failed' });
  expect(live.connections).toBe(0);
  expect(processesNaming('/var/lib/gitea')).toEqual([]);
});
