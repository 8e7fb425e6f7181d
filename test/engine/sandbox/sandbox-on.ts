/** Uses a lab host as a sandbox server. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { TARGET_OPTION } from '../../../electron/contract/ssh-target.ts';
import { runTool } from '../../../electron/engine/base/tool/run-tool.ts';
import { SshTransport } from '../../../electron/engine/base/tool/ssh/ssh-transport.ts';
import { Machine } from '../../../electron/engine/sandbox/machine.ts';
import { startHostFor } from '../../../electron/engine/sandbox/rebuild-host.ts';
import type { HostSpec } from '../../../electron/engine/sandbox/throwaway-host.ts';
import type { HostLab } from '../../support/hosts/host-lab.ts';
import type { Host } from '../../support/hosts/host.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';

export const ADD_USER = `useradd -m kim; cp -r /root/.ssh /home/kim/; chown -R kim /home/kim/.ssh; usermod -p '*' kim`;
/** The test hosts have no PAM module for systemd. */
export const START_SESSION = `mkdir -p /run/systemd/system/user@.service.d; cd /run/systemd/system/user@.service.d
printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >runtime.conf; systemctl daemon-reload; systemctl start user@$(id -u kim)`;

export async function sandboxOn(
  lab: HostLab,
  server: Pick<Host, 'address'>,
  user: string,
  runs: HostSpec['runs'],
  host_keys = ['SHA256:production'],
  platform = 'linux/amd64',
) {
  const dataDir = mkdtempSync(join(tmpdir(), 'sandbox-'));
  const ssh = new SshTransport({ runTool, processEnv: lab.env, acceptedKeys: () => [] });
  onTestFinished(() => {
    ssh.close();
    rmSync(dataDir, { recursive: true });
  });
  const host = { address: '', name: '', os: '', platform, host_keys, ip_addresses: [] };
  await storeSnapshot(dataDir, await sampleReading({ deployment: { host } }));
  const on = ['ssh', `${TARGET_OPTION}server`, '--', `${user}@${server.address}`, 'sh'];
  const env = { ...lab.env, PATH: process.env['PATH'] ?? '' };
  const start = () =>
    startHostFor({ kind: 'host', system: 'shop', runs, on }, { dataDir, runTool: ssh.runTool, env }, true);
  return { start, dataDir, machine: new Machine(on, { dataDir, runTool: ssh.runTool, env }) };
}

export const leftOn = (server: Host): Promise<string> => server.run('ls /var/tmp | grep blackstart-host || true');
