// @needs hosts
/** Starts the sandbox with the programs of Debian sid, which has Docker 28 or later. */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import type { SystemdServices } from '../../../electron/contract/snapshot.ts';
import { installStandIns } from '../../../electron/engine/sandbox/stand-ins.ts';
import { ALLOW_SANDBOX } from '../../support/hosts/allow-sandbox.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../support/hosts/host-lab.ts';
import type { Host } from '../../support/hosts/host.ts';
import { imageArchive } from '../../support/hosts/images.ts';
import { quote, retried } from '../../support/hosts/shell.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { ADD_USER, leftOn, sandboxOn } from './sandbox-on.ts';

const SLOW = { timeout: FIRST_START_MS };
const PROJECT = `services:
  web:
    image: busybox:1
    command: [httpd, -f, -p, '8080', -h, /etc]
    ports: ['80:8080']
    environment: [KEY=canary]
    mem_limit: 64m
    cpus: 0.5
    pids_limit: 50
    oom_score_adj: -500
    init: true`;

let lab: HostLab;
let server: Host;

beforeAll(async () => {
  lab = await startHostLab();
  server = await lab.startHost({ debian: 'sid', engine: 'docker' });
  await server.run(`${ADD_USER}; ${ALLOW_SANDBOX}`);
  return () => lab.close();
}, FIRST_START_MS);

const startAs = async (user: string) => (await sandboxOn(lab, server, user, 'containers')).start();

it.each(['kim', 'root'])('runs a container with limits and a published port for %s', SLOW, async (user) => {
  const sandbox = await startAs(user);
  const inside = (script: string, input: Buffer | string = ''): Promise<string> =>
    server.run(`cd /; runuser -u ${user} -- sh ${sandbox.path}/enter -- bash -ec ${quote(script)}`, { input });
  const version = await inside('docker version --format {{.Server.Version}}');
  expect(Number.parseInt(version, 10)).toBeGreaterThanOrEqual(28);
  await inside('docker load -q', readFileSync(await imageArchive('busybox')));
  await inside('cd /srv; cat >compose.yaml; docker compose up -d', PROJECT);
  await inside(retried('curl -fsS http://192.0.2.10/passwd'));
  expect(await inside('docker exec srv-web-1 wget -qO- http://web:8080/passwd')).toContain('root:');
  expect(await server.run(`grep -rlF KEY=canary ${sandbox.path} || true`)).toBe('');
  await sandbox.stop();
  expect(await leftOn(server)).toBe('');
});

it("gives the daemon's own reason for not starting", SLOW, async () => {
  await server.write('/usr/local/bin/dockerd', '#!/bin/sh\nexec /usr/sbin/dockerd --bridge absent0 "$@"', '755');
  onTestFinished(async () => void (await server.run('rm /usr/local/bin/dockerd')));
  await expect(startAs('kim')).rejects.toThrow(/Docker: failed to start daemon: .*absent0/u);
  expect(await leftOn(server)).toBe('');
});

it("advises a sandbox server with production's distribution for a package of another release", SLOW, async () => {
  const { machine, dataDir } = await sandboxOn(lab, server, 'root', 'plain');
  const runtime: SystemdServices = {
    kind: 'systemd',
    version: '252',
    units: [],
    accounts: [],
    groups: [],
    package_manager: 'dpkg',
    packages: [{ name: 'python3.11', version: '3.11.2-6' }],
    other_packages: [],
  };
  const snapshot = await storeSnapshot(dataDir, await sampleReading({ deployment: { runtime } }));
  const host = await machine.start({ kind: 'plain', mounts: [] });
  const need = await installStandIns(snapshot, (script) => machine.shell(host, script), { where: 'spare', env: {} });
  await host.stop();
  expect(need).toMatch(/^A sandbox server with Debian 12, .*sid\): python3\.11\./u);
});

it('keeps /usr/sbin if it is a link, and names the package of a missing pivot_root', SLOW, async () => {
  await server.run('mv /usr/sbin /usr/admin; ln -s admin /usr/sbin');
  const { machine } = await sandboxOn(lab, server, 'root', 'plain');
  const host = await machine.start({ kind: 'plain', mounts: [] });
  const found = await machine.shell(host, 'touch /usr/bin/new && ls /usr/sbin/useradd');
  await host.stop();
  expect(found.status, found.stderr).toBe(0);

  await server.run('rm "$(command -v pivot_root)"');
  await expect(startAs('kim')).rejects.toThrow('Install util-linux-extra');
});
