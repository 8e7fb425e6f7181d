// @needs hosts, postgres, docker
/** Rehearses the rebuild of a real Compose project on this machine, after its host is gone. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { namesInFolder } from '../../electron/engine/base/files/file-access.ts';
import { BLACKSTART } from '../integration/command-line.ts';
import { processesNaming } from '../support/application/rehearse-application.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { filesWith } from '../support/secret-traces.ts';
import { expectMatch } from '../support/hosts/expect-match.ts';

const VAULT = ['--vault-passphrase-env', 'VAULT'];
const REHEARSE = ['rehearse', 'shop', '--operator', 'Kim', '--json', ...VAULT];

describe('the rehearsal of a rebuild', { timeout: 300_000 }, () => {
  let lab: HostLab;
  let cli: CommandFolder;
  let env: Record<string, string>;
  let before: { backups: string; mails: number };
  const outside = () => ({
    backups: execFileSync('sh', ['-c', 'sha256sum nas/*'], { cwd: cli.folder, encoding: 'utf8' }),
    mails: lab.mail.messages.length,
  });
  const scratch = (): string[] => namesInFolder(join(cli.data, 'scratch'));
  const left = (): string[] => [...scratch(), ...processesNaming(join(cli.data, 'scratch'))];

  async function rehearse() {
    const said = await cli.run(...REHEARSE);
    expect(said.stdout, said.stderr).not.toBe('');
    const { run } = z.object({ run: RunDocument }).parse(said.json());
    const states = run.steps.map(
      ({ id, state, reason }) => [id, reason === 'Simulated' ? 'not verified' : state] as const,
    );
    return {
      id: run.id,
      run,
      states: Object.fromEntries(states),
      why: JSON.stringify(run.steps.map(({ id, reason }) => [id, reason])),
    };
  }

  beforeAll(async () => {
    lab = await startHostLab();
    const PATH = `${join(lab.folder, 'bin')}:${await pathWithCompose()}`;
    env = { ...lab.env, PATH, VAULT: 'under the harbour wall', DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nowhere' };
    cli = commandFolder(env);
    const old = await lab.startHost({ engine: 'docker' });
    await (await installShop(lab, old)).backUp(join(cli.folder, 'nas'));
    const from = ['--from', old.url, '--backups', 'nas'];
    const added = await cli.run('system', 'add', 'shop', ...from, '--yes', '--sign', '--no-rehearse', ...VAULT);
    if (added.status !== 0) throw new Error(added.stdout + added.stderr);
    await old.destroy();
    before = outside();
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    cli.remove();
  });

  it('still restores the data on a laptop that cannot create the host, and says what it needs', async () => {
    const tools = join(lab.folder, 'bin');
    execFileSync('mkdir', [tools]);
    onTestFinished(() => void execFileSync('rm', ['-r', tools]));
    execFileSync('cp', [cli.write('refusing', '#!/bin/sh\necho not permitted >&2; exit 1\n'), join(tools, 'unshare')]);
    chmodSync(join(tools, 'unshare'), 0o755);
    const { id, states, why } = await rehearse();
    expect(states, why).toMatchObject({
      'restore-db': 'succeeded',
      'restore-uploads': 'succeeded',
      compare: 'not verified',
    });
    expect(Object.values(states), why).not.toContain('failed');
    expect((await cli.run('report', id, '--format', 'json')).stdout).toContain('namespaces on this laptop');
  });

  it('runs unattended in the nightly run', async () => {
    const said = await cli.run('prove', '--all', '--json', ...VAULT);
    expect(said.stdout).toMatch(/The system was rebuilt from snapshot [^"]*, and matched production/u);
    expect(left()).toEqual([]);
  });

  it('serves the restored data, and leaves no trace', async () => {
    const { run, states, why } = await rehearse();
    expect(states, why).toMatchObject({ 'load-images': 'succeeded', start: 'succeeded', compare: 'succeeded' });
    expectMatch(run);
    expect(left()).toEqual([]);
    expect(filesWith(cli.data, SHOP.databasePassword)).toEqual([]);
    expect(outside()).toEqual(before);
  });

  it('removes the host when Blackstart is killed', async () => {
    const child = spawn(BLACKSTART, [...REHEARSE, '--data-dir', cli.data], { env, cwd: cli.folder, stdio: 'ignore' });
    onTestFinished(() => void child.kill('SIGKILL'));
    const hasDatabase = (): boolean =>
      scratch().some(
        (host) =>
          namesInFolder(join(cli.data, 'scratch', host, 'disk/var/lib/docker/volumes/shop_db-data/_data')).length > 0,
      );
    await expect.poll(hasDatabase, { timeout: 200_000, interval: 500 }).toBe(true);
    child.kill('SIGKILL');
    await expect.poll(left, { timeout: 60_000, interval: 500 }).toEqual([]);
    expect(outside()).toEqual(before);
  });
});
