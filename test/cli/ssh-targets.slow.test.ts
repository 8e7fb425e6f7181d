// @needs mariadb, root, sshd
/** Tests live runs and checks on SSH targets, against real OpenSSH servers. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testTargets } from '../../electron/engine/features/test-targets/test-targets.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { startMariaDbSource } from '../support/mariadb.ts';
import { isLongRun } from '../support/property-seed.ts';
import { CAN_RUN_SSHD, freePort, type SshHost, SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { WAITING_FOR_HOST } from '../../electron/contract/transfer-progress.ts';

useCheapScryptStandIn();

let lab: SshLab;
let cli: CommandFolder;
const books = (): string[] => ['--runbooks', join(cli.folder, 'shop')];
const LIVE = ['--operator', 'Kim', '--incident-start', 'now'];
const ANYWAY = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];

function write(server: object, steps: object[], system: object = {}): void {
  const whole = runbookText(
    'whole',
    steps.map((step) => ({ kind: 'run', on: 'server', ...step })),
  );
  writeSystem(join(cli.folder, 'shop'), { places: { server }, ...system }, { whole });
}
const direct = ({ address, port }: SshHost) => ({ ssh: `root@${address}`, port });
const keysOf = (...hosts: SshHost[]) => ({
  host_keys: Object.fromEntries(hosts.map((host) => [host.name, { fingerprint: host.fingerprint(), by: 'Ada' }])),
});

async function carry(words: string[], answers: object = {}) {
  const said = await cli.run(
    ...words,
    ...books(),
    '--answers',
    cli.write('answers.yaml', stringify(answers)),
    '--json',
  );
  expect(said.stdout, said.stderr).not.toBe('');
  return { ...said, ...z.object({ run: RunDocument }).parse(said.json()) };
}
const enrolKim = () => cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
const start = (answers?: object) => carry(['recover', 'whole', ...LIVE, ...ANYWAY], answers);
const resume = (id: string, answers?: object) => carry(['resume', id, '--operator', 'Kim'], answers);

describe.runIf(CAN_RUN_SSHD)('an SSH target', { timeout: 180_000 }, () => {
  beforeEach(() => {
    lab = new SshLab();
    cli = commandFolder({ HOME: lab.home, PASSWORD: "it's a secret" });
  });
  afterEach(() => {
    lab.close();
    cli.remove();
  });

  it('waits on a new host key, accepts only the exact fingerprint, and logs it in a valid audit log', async () => {
    const host = await lab.onLoopback();
    const copy = join(host.home, 'copy');
    const secrets = { password: { sources: [{ env: 'PASSWORD' }] } };
    write(direct(host), [{ id: 'copy', run: ['cp', '{{secret_file:password}}', copy] }], { secrets });
    await enrolKim();
    const wrong = `SHA256:${'A'.repeat(43)}`;
    const first = await start({ host_keys: { [host.name]: { fingerprint: wrong, by: 'Ada' } } });
    expect([first.status, first.run.steps[0]?.state, host.logins()]).toEqual([5, 'waiting', 0]);
    expect(first.run.steps[0]?.reason).toContain(`${host.name} is new: ${host.fingerprint()}`);
    expect((await resume(first.run.id, keysOf(host))).run.state).toBe('succeeded');
    expect(readFileSync(copy, 'utf8')).toBe("it's a secret");
    expect((await start()).run.state).toBe('succeeded');
    expect(existsSync(lab.knownHosts)).toBe(false);
    const bundle = join(cli.folder, 'bundle.zip');
    for (const words of [['verify'], ['export', first.run.id, '--output', bundle], ['verify-bundle', bundle]]) {
      const { status, stderr } = await cli.run('audit-log', ...words);
      expect(status, stderr).toBe(0);
    }
  });

  it.runIf(isLongRun)('restores into a MariaDB where root uses socket authentication', async () => {
    const host = await lab.onLoopback();
    const source = await startMariaDbSource();
    onTestFinished(() => source.stop());
    source.sql('CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT seq FROM seq_1_to_30');
    writeFileSync(join(cli.folder, 'shop.sql'), source.dump(['shop']));
    source.sql(`DELETE FROM shop.orders;
      ALTER USER root@localhost IDENTIFIED VIA unix_socket OR mysql_native_password USING PASSWORD('of the test')`);
    const options = cli.write('my.cnf', `[client]\nsocket=${source.socket}\n`);
    const places = { server: direct(host), db: { mysql: 'shop', options, on: 'server' } };
    const step = { id: 'restore', kind: 'restore', backup: 'db', on: 'db' };
    write({}, [step], { places, backups: { db: { at: join(cli.folder, 'shop.sql') } } });
    await enrolKim();
    const { run, stdout, stderr } = await start({ ...keysOf(host), point_of_no_return: { restore: 'restore' } });
    expect(run.state, run.steps[0]?.reason ?? stderr).toBe('succeeded');
    expect(source.sql('SELECT count(*) FROM shop.orders', 'of the test')).toBe('30\n');
    expect(stdout + stderr).not.toMatch(/--port=|port ,/u);
  });

  it('has an unknown check result until its host key is accepted, and again after the key changes', async () => {
    const host = await lab.onLoopback();
    write(direct(host), [{ id: 'say', run: ['true'] }]);
    const check = async (...more: string[]) => {
      const said = await cli.run('ready', 'whole', ...books(), '--only', 'place-server', '--json', ...more);
      return ReadinessReport.parse(said.json()).checks.find(({ id }) => id === 'place-server');
    };
    const former = host.fingerprint();
    const accept = ['--accept-host-key', former, '--by', 'Ada'];
    expect(await check()).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining(`--accept-host-key ${former}`),
    });
    expect(await check(...accept)).toMatchObject({ outcome: 'pass' });
    await host.rebuild();
    const host_key = { fingerprint: host.fingerprint(), former };
    expect(await check(...accept)).toMatchObject({ outcome: 'unknown', evidence: { host_key } });
  });

  it('warns of missing owners on an empty server, and leaves its new host key to the run', async () => {
    const host = await lab.onLoopback();
    const places = {
      server: direct(host),
      login: { sqlite: join(host.home, 'login.sqlite'), on: 'server' },
      files: { folder: join(host.home, 'files'), owner: 'no-such-account', on: 'server' },
    };
    const steps = ['login', 'files'].map((on) => ({ id: on, kind: 'restore', backup: 'all', on }));
    write({}, steps, { places, backups: { all: { at: join(cli.folder, 'backups') } } });
    const found = async (): Promise<string[]> => {
      const folder = openDataFolder({
        dataDir: cli.data,
        runbookDirs: [join(cli.folder, 'shop')],
        clock: systemClock(),
        nodePath: process.execPath,
        launcher: 'blackstart',
        env: { ...process.env, HOME: lab.home },
      });
      const tests = await testTargets(folder, 'whole', {}).finally(() => folder.close());
      return tests.flatMap(({ findings }) => findings.map(({ words }) => words));
    };
    expect(await found()).toEqual([
      expect.stringMatching(/ is new: .* The run asks you to accept it before it connects\.$/u),
    ]);
    await cli.run(
      'ready',
      'whole',
      ...books(),
      '--only',
      'place-server',
      '--accept-host-key',
      host.fingerprint(),
      '--by',
      'Ada',
    );
    expect(await found()).toEqual(
      expect.arrayContaining([
        expect.stringContaining('Target login has no owner.'),
        'The owner of files has no account on this host. Create it first.',
      ]),
    );
  });

  it('shows the progress of a restore, and continues it when the host is back', async () => {
    const host = await lab.onLoopback();
    const at = (name: string): string => join(host.home, name);
    const sh = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: host.home, encoding: 'utf8' });
    sh(
      'mkdir bin old backups; for n in $(seq 24); do head -c 1M /dev/urandom >old/$n; done; tar -C old -cf backups/a.tar .',
    );
    // The first tar is slow, and never notices the cut. Then two connections fail.
    const slowly = '{ sleep 2.5; head -c 8M; } | /bin/tar "$@"; touch ~/away ~/down; sleep 600';
    writeFileSync(
      at('bin/tar'),
      `#!/bin/sh\nif echo "$*" | grep -q -- "-x -p" && mkdir ~/once 2>/dev/null; then ${slowly}; fi\nexec /bin/tar "$@"\n`,
      { mode: 0o755 },
    );
    writeFileSync(at('.bashrc'), 'PATH=~/bin:$PATH\n');
    lab.configure(
      `IdentityFile ${lab.identity}`,
      `Match exec "rm ${at('away')} || rm ${at('down')}"`,
      'ProxyCommand false',
    );
    const places = { server: direct(host), files: { folder: at('live'), on: 'server' } };
    const step = { id: 'restore', kind: 'restore', backup: 'files', on: 'files', replace: false };
    write({}, [step], { places, backups: { files: { at: at('backups') } } });
    await enrolKim();
    const running = start(keysOf(host));
    await vi.waitUntil(() => existsSync(at('down')), 60_000);
    host.dropConnections();
    const { run, stderr } = await running;
    expect(run.state, stderr).toBe('succeeded');
    expect(stderr).toMatch(/: \[\d+%\] .* of 25.2 MB.*\/s\).*live\s+data\s+is\s+unchanged.*does not answer/su);
    expect(sh('diff -r old live')).toBe('');
  });

  it('waits for a host that has answered before, whatever the kind of step, but not for any other', async () => {
    const host = await lab.onLoopback();
    const away = join(host.home, 'away');
    lab.configure(`IdentityFile ${lab.identity}`, `Match exec "rm ${away}"`, 'ProxyCommand false');
    // Each cut drops the connection, and makes the next login fail.
    const request = join(host.home, 'cut');
    const cutter = setInterval(() => {
      if (!existsSync(request)) return;
      host.dropConnections();
      renameSync(request, away);
    }, 20);
    onTestFinished(() => clearInterval(cutter));
    const cut = { on: 'laptop', run: ['sh', '-c', 'touch "$0"; while [ -e "$0" ]; do sleep 0.05; done', request] };
    const gone = { ssh: 'root@127.0.0.1', port: await freePort() };
    const steps = [
      { id: 'first', run: ['true'] },
      { id: 'assertion', ...cut, verify: [{ run: ['true'], on: 'server' }] },
      { id: 'cut-1', ...cut },
      { id: 'command', run: ['mkdir', join(host.home, 'once')] },
      { id: 'cut-2', ...cut },
      { id: 'check', kind: 'check', on: undefined, check: 'place-server' },
      { id: 'cut-3', ...cut },
      { id: 'service', run: ['sleep', '600'], background: { stop: ['true'], ends_with_run: true } },
      { id: 'stranger', on: 'gone', run: ['true'] },
    ];
    write({}, steps, { places: { server: direct(host), gone } });
    await enrolKim();
    const { run, stderr } = await start(keysOf(host));
    expect(
      run.steps.filter(({ state }) => state !== 'succeeded'),
      stderr,
    ).toMatchObject([{ id: 'stranger', state: 'failed' }]);
    expect(host.logins()).toBe(5);
    expect(stderr).toContain(WAITING_FOR_HOST);
  });

  it('asks the operator about a row whose connection was lost, and resumes at that row', async () => {
    const host = await lab.onLoopback();
    const script =
      'echo "$0" >>~/rows; [ "$0" = a ] || [ -e ~/go ] || { touch ~/waits; until [ -e ~/go ]; do sleep 0.1; done; }';
    const rows = { for_each: [{ name: 'a' }, { name: 'b' }], on_fail: { retry: 2 } };
    write(direct(host), [{ id: 'work', ...rows, run: ['sh', '-c', script, '{{row.name}}'] }]);
    await enrolKim();
    const running = start(keysOf(host));
    await Promise.race([running, vi.waitUntil(() => existsSync(join(host.home, 'waits')), 60_000)]);
    host.dropConnections();
    const { run } = await running;
    expect(run.steps[0]).toMatchObject({ state: 'unknown', reason: expect.stringContaining('was lost') });
    writeFileSync(join(host.home, 'go'), '');
    const again = { failures: { work: [{ do: 'retry', reason: 'It is back', by: 'Kim' }] } };
    expect((await resume(run.id, again)).run.state).toBe('succeeded');
    expect(readFileSync(join(host.home, 'rows'), 'utf8')).toBe('a\nb\nb\n');
  });

  it.runIf(isLongRun)('prompts at the terminal before running a step whose check connects to the host', async () => {
    const host = await lab.onLoopback();
    const done = join(cli.folder, 'done');
    write(
      { ssh: 'root@shop.invalid' },
      [{ id: 'work', on: 'laptop', run: ['mkdir', done], verify: [{ run: ['true'], on: 'server' }] }],
      { rehearsal: { places: { server: direct(host) } } },
    );
    const env = { PATH: process.env['PATH'] ?? '', HOME: lab.home };
    const kim = spawnInTerminal(['rehearse', 'whole', ...books(), '--data-dir', cli.data], {
      env,
      cwd: cli.folder,
    });
    await kim.at(host.fingerprint());
    expect(existsSync(done)).toBe(false);
    await kim.at('Type yes to accept this key', 'yes');
    expect((await kim.end()).status).toBe(0);
  });

  it('prompts for both keys behind a jump host, survives a link failure, and detects a rebuilt host', async () => {
    const { jump, host, setLink } = await lab.behindJumpHost();
    lab.configure(`IdentityFile ${lab.identity}`, 'ServerAliveInterval 2', 'StrictHostKeyChecking accept-new');
    const script = 'echo once >>~/copies; until [ -e ~/go ]; do sleep 0.1; done';
    const server = { ssh: `root@${host.address}`, via: `root@${jump.address}:${jump.port}` };
    write(server, [{ id: 'work', run: ['sh', '-c', script], on_fail: { retry: 1 } }]);
    const reasonOf = ({ run }: { run: RunDocument }) => `${run.steps[0]?.state}: ${run.steps[0]?.reason}`;
    await enrolKim();
    const first = await start();
    const { id } = first.run;
    expect(reasonOf(first)).toContain(`waiting: The host key for ${jump.name} is new: ${jump.fingerprint()}`);
    expect(reasonOf(await resume(id, keysOf(jump)))).toContain(`${host.name} is new: ${host.fingerprint()}`);

    const running = resume(id, keysOf(host));
    await vi.waitUntil(() => existsSync(join(host.home, 'copies')), 60_000);
    setLink('down');
    expect(reasonOf(await running)).toContain('unknown: The connection to root@192.0.2.2 was lost');
    setLink('up');
    const again = { failures: { work: [{ do: 'retry', reason: 'It is back', by: 'Kim' }] } };
    expect(reasonOf(await resume(id, again))).toContain('failed: An earlier attempt of this step is still running');
    expect(readFileSync(join(host.home, 'copies'), 'utf8')).toBe('once\n');
    writeFileSync(join(host.home, 'go'), '');

    const former = host.fingerprint();
    await host.rebuild();
    expect(reasonOf(await resume(id, again))).toMatch(
      `has changed from ${former} to ${host.fingerprint()} (ssh-ed25519)`,
    );
    expect((await resume(id, keysOf(host))).run.state).toBe('succeeded');
    await jump.rebuild();
    expect(reasonOf(await start())).toContain(`waiting: The host key for ${jump.name} has changed`);
  });
});
