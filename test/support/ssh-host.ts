/** Starts real OpenSSH servers for a test, each with its own configuration, keys and home folder. Requires root. */
import { type ChildProcess, execFileSync, spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { z } from 'zod';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';
import { pidsWithEnv } from './tool-request.ts';

const SSHD = '/usr/sbin/sshd';
export const CAN_RUN_SSHD = process.getuid?.() === 0 && existsSync(SSHD);

export interface SshHost {
  address: string;
  port: number;
  /** Host name as it appears in `known_hosts` and the answers file. */
  name: string;
  /** Home folder of the login user. */
  home: string;
  /** Argv prefix that runs a command in the host's network and mount namespaces. */
  inside: readonly string[];
  fingerprint(): string;
  /** Returns the host key as `TYPE KEY`. */
  publicKey(): string;
  logins(): number;
  /** Closes every connection on the server side, but leaves the programs running. */
  dropConnections(): void;
  /** Restarts the server with a new host key. */
  rebuild(): Promise<void>;
}

export interface JumpedHost {
  jump: SshHost;
  /** Only reachable through the jump host. */
  host: SshHost;
  /** Brings the link between the two hosts up or down without notifying either side. */
  setLink(state: 'up' | 'down'): void;
}

const run = (...[program = '', ...words]: readonly string[]): string =>
  execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' });

function makeKey(path: string): void {
  rmSync(path, { force: true });
  run('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', path);
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  await once(server.close(), 'close');
  return port;
}

/** A laptop's home folder with an SSH key, and the hosts that accept this key for root. */
export class SshLab {
  readonly folder = mkdtempSync(join(tmpdir(), 'ssh-lab-'));
  /** `HOME` for Blackstart. */
  readonly home = join(this.folder, 'laptop');
  readonly identity = join(this.home, '.ssh', 'key');
  readonly knownHosts = join(this.home, '.ssh', 'known_hosts');
  /** Set in the environment of every process that the lab starts, so that cleanup can find all of them. */
  readonly #mark = `SSH_LAB=${this.folder}`;
  readonly #servers: SshServer[] = [];

  constructor() {
    mkdirSync(join(this.home, '.ssh'), { recursive: true, mode: 0o700 });
    makeKey(this.identity);
    this.configure(`IdentityFile ${this.identity}`);
  }

  /**
   * Writes the laptop's `~/.ssh/config`. OpenSSH ignores `HOME`, so the real account's keys and known hosts are
   * excluded explicitly.
   */
  configure(...lines: string[]): void {
    const own = [`UserKnownHostsFile ${this.knownHosts}`, 'GlobalKnownHostsFile none', 'IdentityFile none'];
    writeFileSync(join(this.home, '.ssh', 'config'), [...own, ...lines, ''].join('\n'), { mode: 0o600 });
  }

  start(...[program = '', ...words]: readonly string[]): ChildProcess {
    return spawn(program, words, { env: { PATH: process.env['PATH'], SSH_LAB: this.folder }, stdio: 'ignore' });
  }

  /** @param inside The argv prefix of its sshd. */
  async onLoopback(settings: string[] = [], inside: readonly string[] = []): Promise<SshHost> {
    return this.#startHost('127.0.0.1', await freePort(), inside, settings);
  }

  /** Accepts no key yet. It has its own `/etc/shadow`, in which root has this password. */
  async withPassword(
    password: string,
    { settings = [], isExpired = false }: { settings?: string[]; isExpired?: boolean } = {},
  ): Promise<SshHost> {
    const shadow = join(this.folder, `shadow-${this.#servers.length}`);
    const hash = run('perl', '-e', 'print crypt($ARGV[0], q($6$salt))', password);
    writeFileSync(shadow, `root:${hash}:${isExpired ? 0 : 20_000}::::::\n`);
    const inside = ['unshare', '--mount', 'sh', '-ec', 'mount --bind "$0" /etc/shadow; exec "$@"', shadow];
    const keys = join(this.folder, `host-${this.#servers.length}`, 'home/.ssh/authorized_keys');
    return this.#startHost('127.0.0.1', await freePort(), inside, [
      ...settings,
      'PermitRootLogin yes',
      `AuthorizedKeysFile ${keys}`,
    ]);
  }

  /**
   * Creates two network namespaces with their own mounts, connected by a veth pair. The jump host's sessions run in the
   * first, and the target host runs in the second. The only change on this machine is the jump host's listening port on
   * loopback.
   */
  async behindJumpHost(): Promise<JumpedHost> {
    const near = await this.#startNetwork();
    const far = await this.#startNetwork();
    run(...near.inside, 'ip', 'link', 'add', 'cable', 'type', 'veth', 'peer', 'name', 'cable', 'netns', far.pid);
    for (const [index, { inside }] of [near, far].entries()) {
      run(...inside, 'ip', 'address', 'add', `192.0.2.${index + 1}/24`, 'dev', 'cable');
      for (const link of ['lo', 'cable']) run(...inside, 'ip', 'link', 'set', link, 'up');
    }
    return {
      jump: await this.#startHost('127.0.0.1', await freePort(), near.inside),
      host: await this.#startHost('192.0.2.2', 22, far.inside),
      setLink: (state) => void run(...far.inside, 'ip', 'link', 'set', 'cable', state),
    };
  }

  async #startNetwork(): Promise<{ pid: string; inside: string[] }> {
    const pid = String(this.start('unshare', '--net', '--mount', 'sleep', '3600').pid);
    await vi.waitUntil(() => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n', 20_000);
    return { pid, inside: ['nsenter', `--net=/proc/${pid}/ns/net`, `--mount=/proc/${pid}/ns/mnt`] };
  }

  async #startHost(
    address: string,
    port: number,
    inside: readonly string[],
    overrides: string[] = [],
  ): Promise<SshHost> {
    const folder = join(this.folder, `host-${this.#servers.length}`);
    const home = join(folder, 'home');
    const key = join(folder, 'key');
    const log = join(folder, 'log');
    const config = join(folder, 'config');
    mkdirSync(home, { recursive: true });
    mkdirSync('/run/sshd', { recursive: true, mode: 0o755 });
    const settings = [
      ...overrides,
      `ListenAddress ${address}:${port}`,
      `HostKey ${key}`,
      `AuthorizedKeysFile ${this.identity}.pub`,
      'KexAlgorithms curve25519-sha256', // OpenSSH 9.2's default is most of the cost of a login.
      'PidFile none',
      'StrictModes no',
      'UsePAM no',
      'PermitUserRC no',
      `SetEnv HOME=${home} ${this.#mark}`,
      'Subsystem sftp internal-sftp',
    ];
    writeFileSync(config, `${settings.join('\n')}\n`);
    makeKey(key);
    const server = new SshServer([...inside, SSHD, '-f', config, '-E', log], log);
    await (address === '127.0.0.1' ? server.serveOnLoopback(port) : server.listen());
    this.#servers.push(server);
    return {
      address,
      port,
      home,
      inside,
      name: port === 22 ? address : `[${address}]:${port}`,
      fingerprint: () => run('ssh-keygen', '-lf', `${key}.pub`).split(' ')[1] ?? '',
      publicKey: () => readFileSync(`${key}.pub`, 'utf8').split(' ').slice(0, 2).join(' '),
      logins: () => (attempt(() => readFileSync(log, 'utf8')) ?? '').split('Accepted publickey').length - 1,
      dropConnections: () => server.dropConnections(),
      rebuild: async () => {
        server.dropConnections();
        makeKey(key);
        await server.reload();
      },
    };
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const pid of pidsWithEnv(this.#mark)) attempt(() => process.kill(pid, 'SIGKILL'));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * On loopback, each connection is passed to an `sshd -i`, which may run in another network namespace. On other
 * addresses, `sshd` listens directly.
 */
class SshServer {
  readonly #argv: readonly string[];
  readonly #log: string;
  readonly #sessions: ChildProcess[] = [];
  readonly #door = createServer({ pauseOnConnect: true }, (socket) => {
    this.#sessions.push(this.#spawn('-i', [socket, socket, 'ignore']));
    socket.destroy();
  });
  #listener: ChildProcess | null = null;

  constructor(argv: readonly string[], log: string) {
    this.#argv = argv;
    this.#log = log;
  }

  #spawn(flag: string, stdio: StdioOptions): ChildProcess {
    const [program = '', ...words] = this.#argv;
    return spawn(program, [...words, flag], { env: { PATH: process.env['PATH'] }, stdio });
  }

  async serveOnLoopback(port: number): Promise<void> {
    await once(this.#door.listen(port, '127.0.0.1'), 'listening');
  }

  async listen(): Promise<void> {
    writeFileSync(this.#log, '');
    this.#listener = this.#spawn('-D', 'ignore');
    await vi.waitUntil(() => readFileSync(this.#log, 'utf8').includes('Server listening'), 20_000);
  }

  dropConnections(): void {
    for (const session of this.#sessions.splice(0)) session.kill();
    const pid = this.#listener?.pid;
    const children = pid === undefined ? '' : readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
    for (const child of children.match(/\d+/gu) ?? []) attempt(() => process.kill(Number(child)));
  }

  async reload(): Promise<void> {
    if (this.#listener === null) return;
    this.#listener.kill();
    await once(this.#listener, 'exit');
    await this.listen();
  }

  close(): void {
    this.dropConnections();
    this.#listener?.kill();
    this.#door.close();
  }
}
