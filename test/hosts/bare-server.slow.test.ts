// @needs hosts
/** A Debian 13 server comes back with its container on a host that has no Docker, none of its packages and no internet. */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RefreshResult } from '../../electron/contract/snapshot.ts';
import { pathMatcher } from '../../electron/engine/platforms/server/name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../../electron/engine/platforms/server/not-restored.ts';
import { countCuts, cutConnectionOnce } from '../support/hosts/cut-connection.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Host, USE_SSH_SOCKET } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { MERGED_PACKAGES, SHOW_PACKAGES, TARGET_PACKAGES } from '../support/hosts/made-up-packages.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { BOARD, installBoard, SMALL_SERVER, startSmallServer } from '../support/hosts/projects/small-server.ts';
import { quote, runProgram } from '../support/hosts/shell.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { expectSameActions } from '../rules/same-actions.ts';

useCheapScryptStandIn();

/** Programs that read whole folders skip these names, so production keeps working. */
const STRAY_NAMES = [
  '.stray~',
  '.two words~',
  '.line\nbreak~',
  String.raw`.back\tslash*~`,
  `.größe${'n'.repeat(120)}~`,
  '.new~/.inner~',
];
/** The container engine's folders belong to the other systems. */
const LIST_FOLDERS = `find / -xdev -maxdepth 4 '(' -path /dev -o -path /proc -o -path /sys -o -path /run -o -path '/var/lib/docker' \\
  -o -path '/var/lib/container[ds]' -o -path '/var/lib/dpkg/*' -o -path '/usr/*/*/*' ')' -prune -o -type d -print | sort`;
const matchUnrestored = pathMatcher([...NOT_NEEDED, ...OWN_PATHS]);

/** Each file contains its own path. */
async function scatterFiles(host: Host): Promise<string[]> {
  const folders = (await host.run(LIST_FOLDERS)).trim().split('\n');
  const places = fc.tuple(fc.constantFrom(...folders), fc.constantFrom(...STRAY_NAMES));
  const samples = await fc.sample(fc.noBias(places), { numRuns: isLongRun ? 1_000 : 200 });
  const paths = samples.map((parts) => join(...parts));
  const input = paths.map((path) => `p=${quote(path)}; mkdir -p "\${p%/*}/"; printf %s "$p" >"$p"\n`).join('');
  await host.run('sh -e', { input });
  return paths;
}

describe('a whole server', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Host;
  let fresh: Host;
  let strays: string[];
  const backUp = (): Promise<string> =>
    old.run('tar -C / -cz home srv/share', { outputFile: join(laptop.nas, 'depot-files.tar.gz') });
  const request = (port: number): Promise<string> =>
    runProgram(['curl', '-fsS', '--noproxy', '*', '--connect-timeout', '3', `http://${fresh.address}:${port}/`]);
  const logIn = (account: string, command: string): Promise<string> =>
    runProgram(['ssh', '-F', lab.sshConfig, '-o', 'BatchMode=yes', `${account}@${fresh.address}`, command]);

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('becomes Ready with one command, and stores no secret in clear', async () => {
    old = await startSmallServer(lab, laptop.nas, { debian: 13, engine: 'docker' });
    await installBoard(old, laptop.nas);
    strays = await scatterFiles(old);
    await backUp();
    const added = await laptop.run(
      'system',
      'add',
      '--all',
      '--from',
      old.url,
      '--backups',
      laptop.nas,
      '--yes',
      '--sign',
      '--by',
      'Kim',
    );
    expect((await laptop.run('system', 'list', '--json')).json(), added.stdout + added.stderr).toMatchObject({
      systems: [{ verdict: 'ready' }, { verdict: 'ready' }],
    });
    expect(filesWith(laptop.data, SMALL_SERVER.secret)).toEqual([]);
  });

  it('copies only the small state that has changed, which is no drift', async () => {
    await old.write('/var/lib/counter/value', '42');
    // A rebuild takes the snapshot of its backup's time.
    await backUp();
    const before = old.traffic().sent;
    const refreshed = await laptop.run('system', 'refresh', 'depot', '--json');
    const [result] = z.object({ systems: z.tuple([RefreshResult]) }).parse(refreshed.json()).systems;
    expect(result).toMatchObject({ outcome: 'stored', changes: [] });
    expect(old.traffic().sent - before).toBeLessThan(5_000_000);
  });

  it('is rebuilt on a host with other packages, ids and interface names, despite a lost connection', async () => {
    await laptop.run('ready', 'depot-rebuild');
    await old.destroy();
    fresh = await lab.startHost({ debian: 13, systemd: 'bare', sudoUser: 'cloud' });
    await fresh.run(USE_SSH_SOCKET);
    await fresh.run(`${TARGET_PACKAGES}\nip link set eth0 down; ip link set eth0 name ens3 up`);
    await fresh.run('cat /etc/sudoers.d/cloud >>/etc/sudoers; rm /etc/sudoers.d/cloud');
    await cutConnectionOnce(fresh, 'tar', ['*/software.blackstart-stage*']);
    await laptop.run(...ENROLL);
    const terminal = spawnInTerminal(['recover', '--all', '--data-dir', laptop.data], {
      env: { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' },
      cwd: laptop.folder,
      patienceMs: 900_000,
    });
    // These are all the prompts, however many systems the server has.
    await terminal.at('Passphrase for Kim', PASSPHRASE);
    await terminal.at('New server (', fresh.url);
    await terminal.at('Incident start (UTC)', 'now');
    await terminal.at('Was this an attack', 'n');
    await terminal.at('Start the recovery?', 'yes');
    await terminal.at('Cutover of Depot and Board');
    await terminal.at('Type yes to confirm', 'k');
    await terminal.at("[x] Use production's SSH host keys");
    await terminal.at('Type yes to confirm', 'k');
    await terminal.at("[ ] Use production's SSH host keys");
    await terminal.at('Type yes to confirm', 'yes');
    const { status, shown } = await terminal.end();
    expect(status, shown).toBe(0);
    expect(shown).not.toMatch(/differs from production|with warnings/u);
    expect(await countCuts(fresh)).toBe(1);
    expect(await fresh.run(SHOW_PACKAGES)).toBe(MERGED_PACKAGES);
  });

  it('has done what its rehearsal did', () => expectSameActions(laptop.data));

  it('serves its users, and keeps closed what was closed', async () => {
    expect(await request(80)).toBe(SMALL_SERVER.page);
    expect(await request(8080)).toBe(BOARD.notice);
    await expect(request(8081)).rejects.toThrow(/Timeout|timed out/u);
    const shown = await logIn('mara', 'stat -c %U:%G /srv/share/offer.txt; cat /etc/firm.token /var/lib/counter/value');
    expect(shown).toBe(`mara:office\n${SMALL_SERVER.secret}\n42`);
    expect(await fresh.run('test ! -e /etc/issue.net; sshd -T -C user=mara')).toContain('passwordauthentication no');
  });

  it('has every stray file that is in no documented class', async () => {
    const wanted = strays.filter((path) => matchUnrestored(path) === '');
    const input = wanted.map((path) => `p=${quote(path)}; [ "$(cat "$p")" = "$p" ] || echo "$p"\n`).join('');
    expect(wanted.length).toBeGreaterThan(100);
    expect(await fresh.run('sh', { input })).toBe('');
  });

  it("releases its jobs, but keeps a login that production's policy would refuse", async () => {
    expect(await fresh.run('cat /var/spool/cron/crontabs/mara')).toMatch(/^#blackstart-paused:/mu);
    const { stdout, stderr } = await laptop.run('normal', 'release', '--all', '--yes');
    expect(stdout + stderr).toContain('does not admit cloud');
    expect(await fresh.run('crontab -lu mara')).toMatch(/^0 3.*\n#\n#\n0 4.*\n$/u);
    await logIn('cloud', 'sudo usermod --append --groups office cloud');
    const released = await laptop.run('normal', 'release', '--all', '--yes');
    expect(released.status, released.stdout + released.stderr).toBe(0);
    expect(await logIn('cloud', 'sudo ls /etc/ssh')).not.toContain('blackstart');
    expect(await fresh.run('systemctl is-active ssh.socket; journalctl --unit ssh.service')).not.toContain('fatal');
  });
});
