/** With a home of its own, and a PATH that has only stand-ins for crontab, systemctl and launchctl: no timer is really set. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';

const OWN_JOB = '0 2 * * * pg_dump shop\n';
let home: string;
let cli: CommandFolder;
const read = (name: string): string => readFileSync(join(home, name), 'utf8');
const standIn = (name: string, script: string): void =>
  writeFileSync(join(home, 'bin', name), `#!/bin/sh\n# A stand-in for ${name}\n${script}\n`, { mode: 0o755 });

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'timer-'));
  mkdirSync(join(home, 'bin'));
  writeFileSync(join(home, 'table'), OWN_JOB);
  standIn('crontab', 'if [ "$1" = -l ]; then /bin/cat ~/table; else /bin/cat >~/table; fi');
  cli = commandFolder({ HOME: home, PATH: join(home, 'bin') });
});
afterEach(() => {
  cli.remove();
  rmSync(home, { recursive: true });
});

describe('timer', () => {
  it('keeps one line in the crontab, without the address of the webhook, and removes it', async () => {
    expect((await cli.run('timer', 'set')).stdout).toContain('Nobody is notified');
    const hook = cli.write('hook', 'https://hooks.invalid/token-123\n');
    const { stdout } = await cli.run('timer', 'set', '--at', '04:15', '--webhook-file', 'hook');
    expect(read('table')).toMatch(/^0 2 .*\n15 4 \* \* \* .*\n$/u);
    const script = readFileSync(join(cli.data, 'nightly.sh'), 'utf8');
    expect(script).toContain(`'prove' '--all' '--webhook-file' '${hook}' '--data-dir' '${cli.data}'`);
    expect(script + stdout).not.toContain('token-123');
    await cli.run('timer', 'remove');
    expect(read('table')).toBe(OWN_JOB);
    expect(readdirSync(cli.data)).toEqual([]);
  });

  it('does not write over a crontab that it cannot read', async () => {
    standIn('crontab', 'if [ "$1" = -l ]; then echo "I/O error" >&2; exit 1; else /bin/cat >~/table; fi');
    expect((await cli.run('timer', 'set')).status).toBe(4);
    expect(read('table')).toBe(OWN_JOB);
  });

  it('keeps the old timer when the new one is refused, and notices one that was deleted by hand', async () => {
    await cli.run('timer', 'set');
    expect((await cli.run('timer', 'set', '--system', 'systemd')).status).toBe(4);
    expect((await cli.run('timer', 'status')).stdout).toContain('Every day at 03:30, cron runs');
    writeFileSync(join(home, 'table'), OWN_JOB);
    expect((await cli.run('timer', 'status')).stdout).toContain('no longer active');
  });

  it.each([
    ['systemd', 'systemctl', '.config/systemd/user', /daemon-reload.* enable .* disable --now/su],
    ['launchd', 'launchctl', 'Library/LaunchAgents', /bootstrap.*bootout/su],
  ])('prints, sets and removes the timer of %s', async (system, program, folder, calls) => {
    standIn(program, 'echo "$@" >>~/calls');
    await cli.run('timer', 'set', '--system', system, '--print');
    expect(existsSync(join(home, folder))).toBe(false);
    await cli.run('timer', 'set', '--system', system);
    expect(readdirSync(join(home, folder))).not.toEqual([]);
    await cli.run('timer', 'remove');
    expect(readdirSync(join(home, folder))).toEqual([]);
    expect(read('calls')).toMatch(calls);
  });

  it.each([
    ['--webhook-file', 'https://hooks.invalid/token-123'],
    ['--webhook-file', 'hooks.invalid/token-123'],
    ['--mail', 'kim lee'],
    ['--prometheus', 'missing/backups.prom'],
    ['--vault-passphrase-env', 'PHRASE'],
  ])('refuses %s %s, which would fail at night', async (...words) => {
    const { status, stderr } = await cli.run('timer', 'set', ...words);
    expect([2, 4]).toContain(status);
    expect(stderr).not.toContain('token-123');
    expect(read('table')).toBe(OWN_JOB);
  });
});
