// @needs restic, root, sshd
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MethodParams } from '../../../electron/contract/methods.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../support/call-engine.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { SshLab } from '../../support/ssh-host.ts';

const PASSWORD = 'password-of-the-repository';
const NO_SOURCE = { from: '', name: '', select: [], into: '', via: '', identity: '', sudo: false, kubeconfig: '' };

it("keeps the passphrase of a lost server's backup only until its host key is accepted", async () => {
  const lab = new SshLab();
  onTestFinished(() => lab.close());
  const nas = await lab.onLoopback();
  const repository = join(nas.home, 'restic');
  const env = { HOME: lab.home, PATH: process.env['PATH'] };
  resticInitStandIn(repository, PASSWORD);
  execFileSync('restic', ['backup', '-q', '--no-cache', '-r', repository, `${lab.identity}.pub`], {
    env: { ...env, RESTIC_PASSWORD: PASSWORD },
  });
  const host = { clock: systemClock(), nodePath: process.execPath, launcher: 'blackstart', env };
  const engine = openConsoleEngine({ ...host, dataDir: join(lab.folder, 'data'), runbookDirs: [] });
  onTestFinished(() => engine.close());
  // This time ends the scan once the repository is open, before it needs a sandbox.
  const root = { source: { at: `sftp://root@127.0.0.1:${nas.port}/${repository}` }, time: '2020-01-01T00:00:00.000Z' };
  const request = { ...NO_SOURCE, all: true, root_backup: root };
  const view = () => callEngine(engine, 'add.view', {});
  const scan = async (more: Pick<MethodParams<'add.scan'>, 'passphrase' | 'trust'>) => {
    await callEngine(engine, 'add.scan', { request, by: 'Kim', ...more });
    await vi.waitUntil(async () => !(await view()).is_working, 60_000);
    return view();
  };

  const trust = nas.fingerprint();
  const passphrase = new TextEncoder().encode(PASSWORD);
  expect(await scan({ passphrase })).toMatchObject({ error: null, host_key: { fingerprint: trust } });
  expect((await scan({ trust })).error?.message).toContain('No restore point was created before');
  expect(passphrase.some(Boolean)).toBe(false);
  expect((await scan({ trust })).error?.hint).toContain('Provide the passphrase');
});
