/**
 * An ordinary user protects and rebuilds a server, with Docker 28 or later on all three machines. The laptop is a
 * virtual machine with cgroup v2. The servers are lab hosts, because emulation is slow.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { canMakeRoots } from '../install/clean-root.ts';
import { type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { quote } from '../support/hosts/shell.ts';
import { npm, packTarball } from '../support/tarball.ts';
import { bootCurrentMachine, type CurrentMachine } from './current-machine.ts';
import { CURRENT_HOST, PAGE, startNotesServer } from './notes-server.ts';
import { COMMAND_MS } from './virtual-laptop.ts';

/** The user installs the package on the laptop's disk before it boots, which avoids the emulation. */
const LAPTOP_SETUP = `useradd --shell /bin/bash kim; chown -R kim: /home/kim
setpriv --reuid=kim --regid=kim --clear-groups --reset-env sh -c 'cd; npm install -g --prefix ~/.local ./blackstart-*.tgz'
systemctl disable docker.service docker.socket containerd.service ssh.service`;

let lab: HostLab;
let production: Host;
let laptop: CurrentMachine;

function folderIn(...names: string[]): string {
  const folder = join(lab.folder, ...names);
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Gives the laptop Node, npm and the package. It has no route to a registry, so the dependencies are in npm's cache. */
function addPackage(root: string, home: string): void {
  cpSync(process.execPath, join(root, 'usr/local/bin/node'));
  const npmFolder = dirname(dirname(process.env['npm_execpath'] ?? 'run this with npm'));
  cpSync(npmFolder, join(root, 'usr/local/lib/npm'), { recursive: true });
  symlinkSync('../lib/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'));
  npm('install', '--global', '--prefix', folderIn('unused'), '--cache', join(home, '.npm'), packTarball(home));
  writeFileSync(join(home, '.npmrc'), `offline=true\nregistry=${npm('config', 'get', 'registry')}`);
}

async function bootLaptop(): Promise<CurrentMachine> {
  const root = folderIn('kim');
  const home = folderIn('kim/home/kim');
  addPackage(root, home);
  for (const name of ['.ssh/id_ed25519', '.ssh/known_hosts']) cpSync(join(lab.env.HOME, name), join(home, name));
  writeFileSync(join(home, 'answers.yaml'), RECOVERY_ANSWERS);
  return bootCurrentMachine(lab, root, LAPTOP_SETUP);
}

function blackstart(args: string): string {
  const env = Object.entries(OPERATOR_ENV).map(([name, value]) => `${name}=${quote(value)}`);
  return laptop.mustLoggedIn([...env, '.local/bin/blackstart', args, ...UNLOCK].join(' '));
}

describe.runIf(canMakeRoots && process.arch === 'x64')('a current laptop', { timeout: COMMAND_MS }, () => {
  beforeAll(async () => {
    ensureSystemPackages(['debootstrap', 'iproute2', 'openssh-client']);
    lab = await startHostLab();
    production = await startNotesServer(lab, folderIn('kim/home/kim/nas'));
    laptop = await bootLaptop();
    return async () => {
      await laptop.remove();
      await lab.close();
    };
  });

  it('has cgroup v2, Docker 28 or later, and a user without privileges', () => {
    expect(laptop.mustLoggedIn('id -Gn; stat -f -c %T /sys/fs/cgroup')).toBe('kim\ncgroup2fs\n');
    const major = /\d+/u.exec(laptop.must('/usr/sbin/dockerd --version'))?.[0];
    expect(Number(major)).toBeGreaterThanOrEqual(28);
  });

  it('adds a server with the containerd image store, and rehearses it until it is Ready', async () => {
    expect(await production.run('docker info')).toContain('io.containerd.snapshotter');
    const added = blackstart(`system add notes --from ${production.url} --backups nas --yes --sign --by Kim`);
    const { system } = z.object({ system: SystemRow }).parse(JSON.parse(blackstart('status notes --json')));
    expect(system.verdict, added).toBe('ready');
  });

  it('rebuilds it on a new server, with its data', async () => {
    await production.destroy();
    const server = await lab.startHost(CURRENT_HOST);
    laptop.must(`echo ${server.address} ${server.publicKey} >>.ssh/known_hosts`);
    blackstart(ENROLL.join(' '));
    const options = '--incident-start now --operator Kim --answers answers.yaml --json';
    const output = blackstart(`recover notes --to ${server.url} ${options}`);
    const { run } = z.object({ run: RunDocument }).parse(JSON.parse(output));
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(laptop.must(`curl -fsS http://${server.address}:8080/`)).toBe(PAGE);
  });
});
