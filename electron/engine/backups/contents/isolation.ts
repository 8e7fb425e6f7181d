/** Isolates a temporary server with Linux namespaces. Each function returns a prefix for the server's command line. */
import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import type { TempServerFolder } from './temp-folder.ts';

/** Programs, libraries, locales and dictionaries. The rest of /etc stays hidden. */
const SYSTEM = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/nix/store'];
const SYSTEM_DATA = ['/etc/ld.so.cache', '/etc/alternatives', '/etc/localtime', '/var/cache/postgresql/dicts'];

/** A system that forbids namespaces refuses at once. A slow start must not cost a server its isolation. */
const PROBE_MS = 120_000;

const probed = new Map<string, boolean>();

function works(prefix: readonly string[]): boolean {
  const key = prefix.join('\0');
  const isWorking =
    probed.get(key) ?? runBlocking([...prefix, '/bin/sh', '-c', ':'], { env: {}, timeoutMs: PROBE_MS }).status === 0;
  probed.set(key, isWorking);
  return isWorking;
}

/** Returns the prefix for a network namespace without interfaces, or an empty list if the system does not allow one. */
export function withoutNetwork(): readonly string[] {
  const unshare =
    process.platform === 'linux' ? ['/usr/bin/unshare', '/bin/unshare'].find((path) => existsSync(path)) : undefined;
  if (unshare === undefined) return [];
  // The first form requires root. Other users need a user namespace.
  const forms = [
    [unshare, '--net', '--'],
    [unshare, '--user', '--map-current-user', '--net', '--'],
  ];
  return forms.find(works) ?? [];
}

/** A working bubblewrap installation on this laptop. */
export interface Sandbox {
  bwrap: string;
}

export function findSandbox(env: Readonly<Record<string, string>>): Sandbox | null {
  const bwrap = process.platform === 'linux' ? findProgramPath('bwrap', env) : null;
  return bwrap !== null && works([bwrap, ...commonOptions(), '--unshare-net', '--']) ? { bwrap } : null;
}

interface SandboxedServer {
  program: string;
  folder: TempServerFolder;
  hasNetwork: boolean;
}

/**
 * The server can read installed programs and write to its data and socket folders. It cannot see other files or
 * processes.
 */
export function inSandbox({ bwrap }: Sandbox, { program, folder, hasNetwork }: SandboxedServer): string[] {
  const readable = [...installationOf(program), ...(hasNetwork ? ['/etc/hosts', '/etc/resolv.conf'] : [])];
  return [
    bwrap,
    ...commonOptions(),
    ...(hasNetwork ? [] : ['--unshare-net']),
    ...readable.flatMap((path) => mount('--ro-bind', path)),
    ...[folder.socketDir, folder.dataDir].flatMap((path) => mount('--bind', path)),
    '--remount-ro',
    '/',
    '--chdir',
    folder.socketDir,
    '--',
  ];
}

function commonOptions(): string[] {
  const system = SYSTEM.filter((path) => existsSync(path)).flatMap((path) =>
    lstatSync(path).isSymbolicLink() ? ['--symlink', readlinkSync(path), path] : mount('--ro-bind', path),
  );
  return [
    '--unshare-pid',
    '--unshare-ipc',
    '--unshare-uts',
    '--die-with-parent',
    '--new-session',
    '--proc',
    '/proc',
    '--dev',
    '/dev',
    ...system,
    ...SYSTEM_DATA.flatMap((path) => mount('--ro-bind', path)),
  ];
}

/** bubblewrap creates missing parents with mode 0700, which would lock out a server that root starts under another account. */
function mount(option: '--bind' | '--ro-bind', path: string): string[] {
  return existsSync(path) ? ['--dir', dirname(path), option, path, path] : [];
}

/**
 * Returns the folders of a server installed outside /usr, for example by conda. `~/.local/share` is excluded because it
 * holds other programs' data.
 */
function installationOf(program: string): string[] {
  const prefixes = new Set([program, realpathSync(program)].map((path) => dirname(dirname(path))));
  return [...prefixes]
    .flatMap((prefix) => {
      const isPersonal = [homedir(), join(homedir(), '.local')].includes(prefix);
      const shared = isPersonal ? ['share/postgresql', 'share/mysql', 'share/mariadb'] : ['share'];
      return ['bin', 'sbin', 'lib', 'lib64', 'libexec', ...shared].map((name) => join(prefix, name));
    })
    .filter((path) => !SYSTEM.some((system) => `${path}/`.startsWith(`${system}/`)));
}
