// @needs sqlite3
/**
 * Uses a temporary home folder, a launchctl stub and a failing crontab stub, so no real schedule is installed.
 * `test/platforms/schedulers.slow.test.ts` covers real cron and systemd.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { readTimer, valuesOfFlag } from '../../electron/engine/data-folder/open/read-timer.ts';
import { dryRunSchedule } from '../../electron/engine/features/nightly/try-schedule.ts';
import { callCommand } from '../support/call-command.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { nightlyRunbook } from '../support/nightly-runbook.ts';
import { filesWith } from '../support/secret-traces.ts';

const SHELL = { WIKI_KEY: 'four words of a kind', AWS_REGION: 'garage' };
let home: string;
let cli: CommandFolder;
const agents = (): string => join(home, 'Library', 'LaunchAgents');
const standIn = (name: string, script: string): void =>
  writeFileSync(join(home, 'bin', name), `#!/bin/sh\n# A stand-in for ${name}\n${script}\n`, { mode: 0o755 });
const setTimer = (...words: string[]) => cli.run('timer', 'set', '--system', 'launchd', '--runbooks', 'own', ...words);

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'timer-'));
  mkdirSync(join(home, 'bin'));
  standIn('launchctl', 'echo "$@" >>~/calls');
  cli = commandFolder({ ...SHELL, HOME: home, PATH: `${join(home, 'bin')}:${process.env['PATH'] ?? ''}` });
  mkdirSync(join(cli.folder, 'own'));
});
afterEach(() => {
  cli.remove();
  rmSync(home, { recursive: true });
});

describe('timer', () => {
  it('does not overwrite a crontab that it cannot read', async () => {
    standIn('crontab', 'if [ "$1" = -l ]; then echo "I/O error" >&2; exit 1; else cat >~/table; fi');
    expect((await cli.run('timer', 'set', '--system', 'cron')).stderr).toContain('I/O error');
    expect(existsSync(join(home, 'table'))).toBe(false);
  });

  it('prints, installs and removes the launchd job, without the webhook URL', async () => {
    expect((await setTimer('--print')).stdout).toContain('<string>--time-limit</string><string>79200s</string>');
    expect(existsSync(agents())).toBe(false);
    const check = crypto.randomUUID();
    cli.write('hook', `https://checks.invalid/ping/${check}\n`);
    const { stdout } = await setTimer('--webhook-file', 'hook');
    expect(stdout).toMatch(/None of your runbooks has a backup to test.*--webhook-service healthchecks/su);
    expect(stdout + readFileSync(join(agents(), ...readdirSync(agents())), 'utf8')).not.toContain(check);
    cli.write('data/timer.json', readFileSync(join(cli.data, 'timer.json'), 'utf8').replace('/cli/', '/moved/'));
    expect((await cli.run('timer', 'status')).stdout).toContain('which no longer exists');
    await cli.run('timer', 'remove');
    expect(readdirSync(agents())).toEqual([]);
    expect(readFileSync(join(home, 'calls'), 'utf8')).toMatch(/bootstrap.*bootout/su);
  });

  it('warns of a key that only the shell has', async () => {
    const encrypt = `sqlite3 plain 'CREATE TABLE pages (id)'; openssl enc -aes-256-cbc -pbkdf2 -pass stdin -in plain -out wiki.db`;
    execFileSync('sh', ['-ec', encrypt], { cwd: cli.folder, input: SHELL.WIKI_KEY });
    cli.write('own/wiki.runbook.md', nightlyRunbook({ key: 'env: WIKI_KEY' }));
    expect((await cli.run('prove', '--all', '--dry-run', '--runbooks', 'own')).stdout).toContain(
      'all keys are available',
    );
    const { status, stdout } = await setTimer();
    expect(stdout).toMatch(/restores: Secret key is not available.*No notifications are configured/su);
    expect(status).toBe(0);
    expect((await cli.run('timer', 'status')).stdout).toContain('No results yet');
  });

  it("queries a mock store without the shell's region, and says where to configure it", async () => {
    const regions = new Set<string | undefined>();
    const store = createServer(({ headers }, response) => {
      regions.add(headers.authorization?.split('/')[2]);
      response.writeHead(400).end('<Error><Code>AuthorizationHeaderMalformed</Code></Error>');
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void store.close());
    await once(store, 'listening');
    const { port } = z.object({ port: z.int() }).parse(store.address());
    const keys = cli.write('keys', 'aws_access_key_id = test-key\naws_secret_access_key = test-secret\n');
    const place = `at: s3://backups/wiki.db\nendpoint: http://127.0.0.1:${port}\ncredentials: ${keys}`;
    cli.write('own/wiki.runbook.md', nightlyRunbook({ place }));
    expect((await setTimer()).stdout).toContain('in the backup\'s "region" field');
    expect([...regions]).toEqual(['us-east-1']);
  });

  it("gives the job the shell's proxy, for the store and the webhook", async () => {
    const requests: string[] = [];
    const proxy = createServer(({ method, headers }, response) => {
      requests.push(`${method} ${headers['proxy-authorization']}`);
      response.writeHead(method === 'POST' ? 200 : 403).end();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void proxy.close());
    await once(proxy, 'listening');
    // The mock is also the store and the webhook. Only a request to a proxy has the login.
    const address = `127.0.0.1:${z.object({ port: z.int() }).parse(proxy.address()).port}`;
    const login = 'kim:brass-lantern';
    const keys = cli.write('keys', 'aws_access_key_id = test-key\naws_secret_access_key = test-secret\n');
    const place = `at: s3://backups/wiki.db\nendpoint: http://${address}\ncredentials: ${keys}`;
    cli.write('own/wiki.runbook.md', nightlyRunbook({ place }));
    const env = { HOME: home, PATH: `${join(home, 'bin')}:${process.env['PATH'] ?? ''}` };
    const shell = { cwd: cli.folder, env: { ...env, HTTP_PROXY: `http://${login}@${address}` } };
    const options = ['--runbooks', 'own', '--webhook-file', cli.write('hook', `http://${address}`)];
    await callCommand(shell, 'timer', 'set', '--system', 'launchd', '--data-dir', cli.data, ...options);
    const timer = readTimer({ dataDir: cli.data });
    await callCommand({ cwd: home, env }, ...(timer?.job.argv.slice(1) ?? []));
    expect(requests.length).toBeGreaterThan(2);
    expect(requests.at(-1)).toMatch(/^POST/u);
    expect(requests.filter((request) => !request.endsWith(btoa(login)))).toEqual([]);
    expect([home, cli.folder].flatMap((folder) => filesWith(folder, login))).toEqual(
      valuesOfFlag(timer, '--network-file'),
    );
    await cli.run('timer', 'remove');
    expect(filesWith(home, login)).toEqual([]);
  });

  it.each([
    ['.mount_BlacksA1b2C3/blackstart', 'temporary location'],
    ['.npm/_npx/0a1b/blackstart', 'temporary location'],
    ['gone/blackstart', 'failed to start'],
  ])('refuses the launcher %s', async (launcher, words) => {
    const host = { env: {}, nodePath: process.execPath, dataDir: cli.data };
    const job = { at: '03:30', argv: [join(home, launcher)], path: '' };
    await expect(dryRunSchedule(host, { system: 'cron', job }, { mail: [] })).rejects.toThrow(words);
  });

  it.each([
    ['--webhook-file', 'https://hooks.invalid/token-123'],
    ['--webhook-file', 'hooks.invalid/token-123'],
    ['--webhook-service', 'ntfy'],
    ['--mail', 'kim lee'],
    ['--prometheus', 'missing/backups.prom'],
    ['--time-limit', '0s'],
    ['--vault-passphrase-env', 'PHRASE'],
    ['--vault-passphrase-file', 'token-123'],
  ])('rejects %s %s, which would fail in the nightly run', async (...words) => {
    const { status, stderr } = await setTimer(...words);
    expect([2, 4]).toContain(status);
    expect(stderr).not.toContain('token-123');
    expect(existsSync(agents())).toBe(false);
  });
});
