/** A Debian host with its own root, processes, cgroups, network, sshd and host key. Requires root. */
import { mkdtempSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { HOSTS_FOLDER, supportFile } from './cache.ts';
import { startHolder } from './holder.ts';
import { type Network, type Traffic, trafficOf } from './network.ts';
import { condaProgram, type DebianVersion, debianRoot } from './roots.ts';
import { quote, retried, runProgram, type Streams, SYSTEM_PATH } from './shell.ts';

export interface HostOptions {
  name?: string;
  engine?: 'docker' | 'podman';
  /** Boots systemd as PID 1. Unless it is `bare`, the host also has PostgreSQL, nginx and git. */
  systemd?: boolean | 'bare';
  /** The only account that can log in, as on a cloud image. It has sudo without a password. */
  sudoUser?: string;
  /** Debian 12, the default, has Docker 20.10 and Podman 4.3. Debian 13 has Docker 26 and Podman 5.4, and sid Docker 28. */
  debian?: DebianVersion;
  /** Extra settings for Docker's `daemon.json`. */
  daemon?: Readonly<Record<string, unknown>>;
  /** Extra Debian packages. Each new combination is installed once, which takes a while. */
  packages?: readonly string[];
  /** A folder whose files appear in the host's root. */
  overlay?: string;
  /** Limits the free disk space. */
  diskMb?: number;
}

export interface Host {
  address: string;
  /** `ssh://USER@ADDRESS` */
  url: string;
  engine: HostOptions['engine'];
  /** The host key as `TYPE KEY`. */
  publicKey: string;
  fingerprint: string;
  /** Argv prefix that runs a program as root at the host's console, which needs neither sshd nor the network. */
  console: readonly string[];
  /** Runs a bash script at the console and returns its stdout. Throws if any command in it fails. */
  run(script: string, streams?: Streams): Promise<string>;
  write(path: string, contents: string | Buffer, mode?: string): Promise<void>;
  /** Starts a process that runs until the host is destroyed. Its output goes to `/var/log/NAME.log`. */
  startDaemon(name: string, line: string): Promise<void>;
  /** Disconnects or reconnects the cable, without notifying either side. */
  setLink(state: 'up' | 'down'): Promise<void>;
  /** Limits the speed towards the host. Null removes the limit. */
  throttle(megabits: number | null): Promise<void>;
  traffic(): Traffic;
  /** Kills every process and deletes the disk. */
  destroy(): Promise<void>;
}

/** Makes a host with systemd start sshd at the first login, as many cloud images do. */
export const USE_SSH_SOCKET = 'systemctl disable --now ssh.service; systemctl enable --now ssh.socket';
export const SYSTEMD_PACKAGES = ['systemd', 'systemd-sysv', 'dbus'];
const SERVICE_PACKAGES = ['postgresql', 'nginx-light', 'git'];
const PODMAN_PACKAGES = ['podman', 'runc', 'netavark', 'aardvark-dns', 'iptables', 'podman-compose', 'uidmap'];
const DOCKER_PACKAGES = ['docker.io', 'docker-cli', 'iptables'];
const ENGINE_PACKAGES = {
  docker: {
    12: ['docker.io', 'iptables'],
    13: DOCKER_PACKAGES,
    sid: [...DOCKER_PACKAGES, 'uidmap', 'util-linux-extra'],
  },
  podman: { 12: PODMAN_PACKAGES, 13: PODMAN_PACKAGES, sid: PODMAN_PACKAGES },
};
const PODMAN_SETTINGS = `[containers]
default_ulimits = []
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
firewall_driver = "iptables"
`;
/** Podman leaves health checks to systemd's timers. Without these, a container never becomes healthy. */
const HEALTH_TIMER_STAND_IN = `while sleep 4; do
  podman ps --quiet --filter health=starting --filter health=unhealthy | xargs -rn1 podman healthcheck run; done`;
// While it boots, systemd removes empty control groups.
const ENTER = `for group in $(cat "$0/cgroups"); do for try in 1 2 3; do
  { [ -d "$group/console" ] || mkdir -p "$group/console"; } && echo $$ >"$group/console/cgroup.procs" && break
done; done; exec "$@"`;

export async function bootHost(network: Network, authorizedKey: string, options: HostOptions): Promise<Host> {
  const { name = 'host', engine, systemd = false, debian = 12, packages = [], overlay, diskMb, sudoUser } = options;
  const engines = engine === undefined ? [] : ENGINE_PACKAGES[engine][debian];
  const services = systemd === true ? SERVICE_PACKAGES : [];
  const root = await debianRoot(debian, [...engines, ...(systemd ? SYSTEMD_PACKAGES : []), ...services, ...packages]);
  const lower = overlay === undefined ? root : `${overlay}:${root}`;
  const folder = mkdtempSync(join(HOSTS_FOLDER, 'running-'));
  const settings = [folder, name, lower, systemd ? 'systemd' : 'tini', String(diskMb ?? '')];
  const holder = await startHolder(['bash', supportFile('host.sh'), ...settings]);
  const console = [
    'sh',
    '-ec',
    ENTER,
    folder,
    'nsenter',
    `--target=${holder.line}`,
    '--all',
    '--root',
    '--wd',
    'env',
    '-i',
    'HOME=/root',
    `PATH=${SYSTEM_PATH}`,
  ];
  const run: Host['run'] = (script, streams) =>
    runProgram([...console, 'bash', '-eo', 'pipefail', '-c', script], streams);
  const address = await network.connect(holder.line);
  const key = await run('cd /etc/ssh; cat ssh_host_ed25519_key.pub; ssh-keygen -lf ssh_host_ed25519_key.pub');
  const host: Host = {
    address,
    url: `ssh://${sudoUser ?? 'root'}@${address}`,
    engine,
    console,
    run,
    publicKey: key.split('\n')[0]?.trim() ?? '',
    fingerprint: /SHA256:\S+/u.exec(key)?.[0] ?? '',
    async write(path, input, mode = '644') {
      await run(`mkdir -p ${quote(dirname(path))}; cat >${quote(path)}; chmod ${mode} ${quote(path)}`, { input });
    },
    async startDaemon(log, line) {
      await run(`setsid -f ${line} </dev/null >/var/log/${log}.log 2>&1`);
    },
    setLink: (state) => network.setLink(holder.line, state),
    throttle: (megabits) => network.throttle(holder.line, megabits),
    traffic: () => trafficOf(holder.line, 'eth0'),
    async destroy() {
      await holder.release();
      await network.forget(address);
    },
  };
  try {
    await host.write('/root/.ssh/authorized_keys', authorizedKey, '600');
    // Nothing answers there, so lookups fail at once. Docker would replace a loopback address with a public resolver.
    await host.write('/etc/resolv.conf', `nameserver ${address}\n`);
    await startServices(host, options);
    if (sudoUser !== undefined) await admitOnly(host, sudoUser);
    return host;
  } catch (error) {
    await host.destroy();
    throw error;
  }
}

async function admitOnly(host: Host, user: string): Promise<void> {
  await host.run(`useradd --create-home --shell /bin/bash ${user}; mv /root/.ssh ~${user}; chown -R ${user}: ~${user}`);
  await host.write(`/etc/sudoers.d/${user}`, `${user} ALL=(ALL) NOPASSWD:ALL\n`, '440');
}

async function startServices(host: Host, { engine, systemd = false, daemon = {} }: HostOptions): Promise<void> {
  if (systemd) await host.run(retried('systemctl is-active multi-user.target'));
  else await host.run('/usr/sbin/sshd -E /var/log/sshd.log </dev/null >/dev/null 2>&1');
  if (systemd === true) await host.run(retried('pg_isready'));
  if (engine === 'podman') await host.write('/etc/containers/containers.conf', PODMAN_SETTINGS);
  if (engine === 'podman' && !systemd) await host.startDaemon('health', `sh -c ${quote(HEALTH_TIMER_STAND_IN)}`);
  if (engine !== 'docker') return;
  const compose = await readFile(await condaProgram('docker-compose'));
  await host.write('/usr/local/lib/docker/cli-plugins/docker-compose', compose, '755');
  await host.write('/etc/docker/daemon.json', JSON.stringify(daemon));
  if (!systemd) await host.startDaemon('dockerd', 'dockerd');
  else if (Object.keys(daemon).length > 0) await host.run('systemctl restart docker');
  await host.run(retried('docker version || { tail /var/log/dockerd.log; false; }'));
}
