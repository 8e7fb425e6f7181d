/** Uses a virtual machine with cgroup v2 and Docker 28 or later as a sandbox server, and as the target of a rebuild. */
import { appendFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { sandboxOn } from '../engine/sandbox/sandbox-on.ts';
import { canMakeRoots } from '../install/clean-root.ts';
import { type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { quote } from '../support/hosts/shell.ts';
import { bootCurrentMachine, type CurrentMachine } from './current-machine.ts';
import { CONTAINERD_STORE, PAGE, startNotesServer } from './notes-server.ts';
import { COMMAND_MS } from './virtual-laptop.ts';

const SETUP = `mkdir -p /etc/docker; echo ${quote(JSON.stringify(CONTAINERD_STORE))} >/etc/docker/daemon.json`;

let lab: HostLab;
let server: CurrentMachine;

describe.runIf(canMakeRoots && process.arch === 'x64')('a current server', { timeout: COMMAND_MS }, () => {
  beforeAll(async () => {
    ensureSystemPackages(['debootstrap', 'iproute2', 'openssh-client']);
    lab = await startHostLab();
    const files = join(lab.folder, 'server');
    cpSync(join(lab.env.HOME, '.ssh/id_ed25519.pub'), join(files, 'root/.ssh/authorized_keys'));
    server = await bootCurrentMachine(lab, files, SETUP);
    const hostKey = server.must('cat /etc/ssh/ssh_host_ed25519_key.pub', 'root');
    appendFileSync(join(lab.env.HOME, '.ssh/known_hosts'), `${server.address} ${hostKey}`);
    return async () => {
      await server.remove();
      await lab.close();
    };
  });

  it('runs the trial container in a sandbox, as root', async () => {
    const { start } = await sandboxOn(lab, server, 'root', 'containers');
    const sandbox = await start();
    await sandbox.stop();
    expect(server.must('ls /var/tmp', 'root')).not.toContain('blackstart');
  });

  it('receives a rebuild, with its data and its memory limit', async () => {
    const laptop = laptopFor(lab, 'notes');
    onTestFinished(() => laptop.remove());
    const production = await startNotesServer(lab, laptop.nas);
    await laptop.add(production, '--no-rehearse');
    await production.destroy();
    const run = await laptop.rebuildOn({ url: `ssh://root@${server.address}` });
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(server.must(`curl -fsS http://${server.address}:8080/`, 'root')).toBe(PAGE);
    expect(server.must('docker exec notes-web-1 cat /sys/fs/cgroup/memory.max', 'root')).toBe(`${64 * 2 ** 20}\n`);
  });
});
