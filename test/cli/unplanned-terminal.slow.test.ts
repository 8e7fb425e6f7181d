// @needs postgres, root, sqlite3, sshd
/** Tests opening a terminal on a live run's target from the CLI, with a real shell, psql, sqlite3 and OpenSSH. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal, type TerminalDriver } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { isLongRun } from '../support/property-seed.ts';
import { filesWith } from '../support/secret-traces.ts';
import { CAN_RUN_SSHD, SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { pidsWithEnv } from '../support/tool-request.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'kim opens a terminal';
const LIVE = ['--incident-start', '5 min ago'];
const ANYWAY = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const CLOSE_KEY = '\u001d';

/** Creates a live run whose first step has failed and that no process is attached to. */
async function prepare(places: (folder: string) => object, home?: string, laterSteps: object[] = []) {
  const cli = commandFolder({ PASSPHRASE, ...(home === undefined ? {} : { HOME: home }) });
  onTestFinished(() => cli.remove());
  const whole = runbookText('whole', [{ id: 'fail', kind: 'run', on: 'laptop', run: ['false'] }, ...laterSteps]);
  const books = ['--runbooks', writeSystem(join(cli.folder, 'shop'), { places: places(cli.folder) }, { whole })];
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  const { stderr } = await cli.run('recover', 'whole', '--operator', 'Kim', ...LIVE, ...ANYWAY, ...books);
  const id = /^Run (\S+)$/mu.exec(stderr)?.[1] ?? expect.fail(stderr);
  const resume = async (): Promise<TerminalDriver> => {
    const env = { PATH: process.env['PATH'] ?? '', HOME: home ?? cli.folder };
    const typist = spawnInTerminal(['resume', id, ...books, '--data-dir', cli.data], {
      env,
      cwd: cli.folder,
      patienceMs: 60_000,
    });
    await typist.at('Passphrase for', PASSPHRASE);
    return typist;
  };
  const report = async (): Promise<string> => {
    await cli.run('abort', id, '--reason', 'Enough', '--by', 'Kim');
    await cli.run('report', id, '--format', 'md', '-o', 'report.md');
    expect((await cli.run('audit-log', 'verify')).status).toBe(0);
    return readFileSync(join(cli.folder, 'report.md'), 'utf8');
  };
  return { cli, id, books, resume, report };
}

async function open(typist: TerminalDriver, place: string): Promise<void> {
  await typist.at('Select an action', 'x');
  await typist.at('Target (number', place);
  await typist.at('Ctrl-]');
}

it('opens psql, sqlite3 and a shell, and has an unknown outcome after a kill', { timeout: 240_000 }, async () => {
  const { server } = await startSource(makeBench(), 'SELECT 1');
  onTestFinished(() => server.stop());
  const { host, port, user } = server;
  const { cli, id, resume, report } = await prepare((folder) => {
    execFileSync('sqlite3', [join(folder, 'wiki.db'), 'CREATE TABLE pages(id)']);
    return { db: { postgres: 'postgres', host, port, user }, wiki: { sqlite: join(folder, 'wiki.db') } };
  });
  const first = await resume();
  await open(first, 'db');
  await first.at('postgres=', 'SELECT nothing;');
  await first.at('does not exist');
  await first.at('postgres=', 'CREATE TABLE orders AS SELECT 4711 AS id;');
  await first.at('SELECT 1', '\\q');
  await first.at('Terminal closed');
  await first.at('Save the session output', '');
  expect(await server.query('SELECT id FROM orders', 'postgres')).toBe('4711');
  expect(filesWith(cli.data, 'CREATE TABLE orders')).toEqual([]);

  await open(first, 'wiki');
  await first.at('sqlite>', 'SELECT nothing FROM nowhere;');
  await first.at('error');
  await first.at('sqlite>', "SELECT upper('größe');");
  await first.at('GRößE');
  first.press(CLOSE_KEY);
  await first.at('Terminal closed');
  await first.at('Save the session output', 'y');

  await open(first, 'laptop');
  await first.at('# ', "sh -c 'echo be$((1))gun; exec sleep 600'");
  await first.at('be1gun', '\u0003');
  await first.at('# ', 'echo status $?');
  await first.at('status 130');
  const left = (): number[] => pidsWithEnv(`BLACKSTART_STEP=${id}/_command/3`);
  expect(left()).toHaveLength(1);
  first.kill();
  await first.end();
  await expect.poll(left, { timeout: 20_000 }).toEqual([]);
  expect(await report()).toMatch(
    /Ad-hoc terminal 1\n[^]*not stored[^]*stored in the audit log[^]*Ad-hoc terminal 3\n[^]*unknown: Blackstart was stopped/u,
  );
});

it.runIf(isLongRun && CAN_RUN_SSHD)(
  'opens a shell behind a jump host once its key is known',
  { timeout: 240_000 },
  async () => {
    const lab = new SshLab();
    onTestFinished(() => lab.close());
    const { jump, host } = await lab.behindJumpHost();
    const server = { ssh: `root@${host.address}`, via: `root@${jump.address}:${jump.port}` };
    const { cli, books, resume, report } = await prepare(() => ({ server }), lab.home, [
      { id: 'there', kind: 'run', on: 'server', run: ['true'] },
    ]);
    writeFileSync(lab.knownHosts, `${jump.name} ${jump.publicKey()}\n`);
    const stranger = await resume();
    await open(stranger, 'server');
    await stranger.at(`is new: ${host.fingerprint()}`);
    await stranger.at('Select an action', 'q');
    await stranger.end();
    expect(host.logins()).toBe(0);
    const accept = ['--only', 'place-server', '--accept-host-key', host.fingerprint(), '--by', 'Kim'];
    await cli.run('ready', 'whole', ...books, ...accept);

    const typist = await resume();
    await open(typist, 'server');
    await typist.at(
      '# ',
      'stty size; echo "$SSH_CONNECTION"; OWN_MARK=$HOME sleep 600 & DAEMON_MARK=$HOME setsid sleep 600',
    );
    await typist.at('50 200');
    await typist.at(`${host.address} 22`);
    const left = (): number[] => pidsWithEnv(`OWN_MARK=${host.home}`);
    await expect.poll(left, { timeout: 20_000 }).toHaveLength(1);
    const daemons = (): number[] => pidsWithEnv(`DAEMON_MARK=${host.home}`);
    await expect.poll(daemons, { timeout: 20_000 }).toHaveLength(1);
    typist.press(CLOSE_KEY);
    await typist.at('Terminal closed');
    await typist.at('Save the session output', '');
    await expect.poll(left, { timeout: 20_000 }).toEqual([]);
    expect(daemons()).toHaveLength(1);

    await open(typist, 'server');
    await typist.at('# ', 'OWN_MARK=$HOME sleep 600');
    await expect.poll(left, { timeout: 20_000 }).toHaveLength(1);
    typist.press(CLOSE_KEY);
    await typist.at('Terminal closed');
    await typist.at('Save the session output', '');
    await expect.poll(left, { timeout: 20_000 }).toEqual([]);

    await open(typist, 'server');
    await typist.at('# ');
    host.dropConnections();
    await typist.at('was lost');
    await typist.at('Save the session output', '');
    await typist.at('Select an action', 'q');
    await typist.end();
    expect(await report()).toMatch(/Ad-hoc terminal 2\n[^]*closed; session activity[^]*The outcome is unknown/u);
  },
);
