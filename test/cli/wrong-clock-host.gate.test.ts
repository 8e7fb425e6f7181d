// @needs root, sshd
import { rmSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { prepareLedger } from '../support/ledger.ts';
import { SshLab } from '../support/ssh-host.ts';

it('asks the production host for the time before it calls a backup too old', async () => {
  const lab = new SshLab();
  onTestFinished(() => lab.close());
  const host = await lab.onLoopback();
  writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
  const ledger = prepareLedger({ HOME: lab.home });
  const server = { ssh: `root@${host.address}`, port: host.port };
  await ledger.add({ places: { server }, snapshot: { compose: 'ledger', on: 'server' } });
  const check = async () => (await ledger.run('ready', 'ledger', '--only', 'backup-books')).stdout;
  await check();
  expect(host.logins()).toBe(0);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 200 * DAY_MS, shouldAdvanceTime: true });
  expect(await check()).toContain(`200 d ahead of ${server.ssh}. The backup passed its test`);
  rmSync(lab.identity);
  expect(await check()).toContain('The backup passed its test');
});
