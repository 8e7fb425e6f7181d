// @needs hosts, postgres, docker
/** Adds a real Compose project in a terminal, and rehearses it after its host is gone. The tests run in order. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { namesInFolder } from '../../electron/engine/base/files/file-access.ts';
import { BLACKSTART } from '../integration/command-line.ts';
import { processesNaming } from '../support/application/rehearse-application.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { OPERATOR_ENV, PASSPHRASE, UNLOCK } from '../support/hosts/operator.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { filesWith } from '../support/secret-traces.ts';
import { expectMatch } from '../support/hosts/expect-match.ts';

const STATE = `docker ps -aq --no-trunc; docker images -q | sort; find ${SHOP.folder} /var/lib/docker/volumes/shop_uploads -printf '%p %T@\\n'`;
const REHEARSE = ['rehearse', 'shop', '--operator', 'Kim', '--json', ...UNLOCK];

describe('the rehearsal of a rebuild', { timeout: 600_000 }, () => {
  let lab: HostLab;
  let host: Host;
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
    env = { ...lab.env, ...OPERATOR_ENV, PATH };
    cli = commandFolder(env);
    host = await lab.startHost({ engine: 'docker', isKnown: false });
    await (await installShop(lab, host)).backUp(join(cli.folder, 'nas'));
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    cli.remove();
  });

  it('makes a new system Ready with six answers, and changes nothing in production', async () => {
    const state = await host.run(STATE);
    expect(errorOf(await cli.run('system', 'add', 'shop', '--from', host.url, '--yes', '--json')).reason).toBe(
      'host-key',
    );

    const argv = ['system', 'add', 'shop', '--from', host.url, '--no-nightly', '--data-dir', cli.data];
    const terminal = spawnInTerminal(argv, { env, cwd: cli.folder, patienceMs: 180_000 });
    // The command would wait forever at any further prompt.
    const answers = [
      ['Trust this host key?', 'y'],
      ['Where are the backups?', 'nas'],
      ['Press Enter to add Shop', ''],
      ['the new credential file', PASSPHRASE],
      ['Confirm new passphrase', PASSPHRASE],
      ['Sign these files', 'y'],
    ] as const;
    for (const [question, answer] of answers) await terminal.at(question, answer);
    const { shown, status } = await terminal.end();
    expect([status, /Shop: (?!Note\.)([\w ]+)\./u.exec(shown)?.[1]], shown).toEqual([0, 'Ready']);
    expect(shown.match(/Next: /gu)).toHaveLength(1);

    const files = readdirSync(cli.folder).filter((name) => name.startsWith('shop'));
    expect(files).toEqual(['shop-rebuild.runbook.md', 'shop.runbook.md', 'shop.system.yaml']);
    const written = files.map((name) => readFileSync(join(cli.folder, name), 'utf8')).join('');
    expect(written).not.toContain('Storm lantern');
    for (const secret of [SHOP.appKey, SHOP.databasePassword]) expect(`${shown}${written}`).not.toContain(secret);
    expect(await host.run(STATE)).toBe(state);

    const refused = await cli.run('system', 'add', 'blog', '--from', `ssh://nobody@${host.address}`, '--yes', '--json');
    expect(errorOf(refused).reason).toBe('login-refused');
    await host.destroy();
    before = outside();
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
