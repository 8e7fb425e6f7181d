/**
 * A debootstrap Debian root with one unprivileged account. Commands run without network access unless they request it.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isNetworkVariable } from '../../electron/engine/base/platform/network-environment.ts';
import { CACHE } from '../../scripts/places.mjs';

export const canMakeRoots = process.platform === 'linux' && process.getuid?.() === 0;
const PATH = '/home/kim/.local/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
const WITHOUT_NETWORK = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
/** Uses pivot_root, because a process in a chroot cannot create the user namespace that Chromium's sandbox needs. */
const ENTER = `cd "$0" && mount --bind . . && cd "$0" && mount -t proc proc proc && mount --rbind /dev dev &&
  mount --bind /tmp/.X11-unix tmp/.X11-unix && pivot_root . mnt && cd / && umount -l /mnt && exec "$@"`;

interface How {
  asRoot?: boolean;
  withNetwork?: boolean;
  env?: Readonly<Record<string, string>>;
}

export interface CleanRoot {
  /** Converts a path inside the root to a host path. */
  path(inside: string): string;
  /** Runs a shell command in the home folder. `said` is stdout and stderr combined. */
  run(line: string, how?: How): { status: number | null; stdout: string; said: string };
  /** Like `run`, but throws if the command fails. Returns stdout and stderr combined. */
  must(line: string, how?: How): string;
  /** Opens the window with `blackstart window`, starts the demo, and returns the page text. */
  driveWindow(env?: How['env']): string;
  remove(): void;
}

function bootstrap(suite: string): string {
  const folder = join(CACHE, 'roots', suite);
  if (existsSync(folder)) return folder;
  rmSync(`${folder}.new`, { recursive: true, force: true });
  mkdirSync(`${folder}.new`, { recursive: true });
  execFileSync('unshare', ['--mount', 'debootstrap', '--variant=minbase', suite, `${folder}.new`], {
    stdio: ['ignore', 'ignore', 2],
  });
  renameSync(`${folder}.new`, folder);
  return folder;
}

export function makeCleanRoot(suite: 'bookworm' | 'trixie'): CleanRoot {
  const root = mkdtempSync(join(tmpdir(), `bs-test-${suite}-`));
  execFileSync('cp', ['-a', `${bootstrap(suite)}/.`, root]);
  // The X11 socket folder does not exist on a machine that has never had a display.
  execFileSync('mkdir', ['-p', '-m', '1777', '/tmp/.X11-unix', join(root, 'tmp', '.X11-unix')]);
  // Copy the host's network configuration so that the package registries are reachable.
  for (const file of ['/etc/hosts', '/etc/resolv.conf', '/etc/ssl/certs/ca-certificates.crt'])
    cpSync(file, join(root, file), { dereference: true });
  const inside = ({ asRoot = false, withNetwork = false, env = {} }: How): string[] => {
    const network = Object.entries(process.env).filter(([name]) => withNetwork && isNetworkVariable(name));
    const all = { PATH, HOME: asRoot ? '/root' : '/home/kim', LANG: 'C.UTF-8', ...Object.fromEntries(network), ...env };
    return [
      'unshare',
      '--mount',
      'sh',
      '-c',
      ENTER,
      root,
      ...(asRoot ? [] : ['setpriv', '--reuid=kim', '--regid=kim', '--clear-groups']),
      'env',
      '-i',
      '-C',
      all.HOME,
      ...Object.entries(all).map(([name, value]) => `${name}=${value}`),
    ];
  };
  const start = ([program = '', ...words]: string[]) => {
    const { status, stdout, stderr } = spawnSync(program, words, {
      encoding: 'utf8',
      timeout: 840_000,
      maxBuffer: 2 ** 26,
    });
    return { status, stdout, said: `${stdout}${stderr}` };
  };
  const succeeded = (what: string, { status, said }: ReturnType<typeof start>): string => {
    if (status !== 0) throw new Error(`${what} ended with ${status}:\n${said.slice(-4000)}`);
    return said;
  };
  const run: CleanRoot['run'] = (line, how = {}) =>
    start([...(how.withNetwork === true ? [] : WITHOUT_NETWORK), ...inside(how), 'sh', '-ec', line]);
  const must: CleanRoot['must'] = (line, how) => succeeded(line, run(line, how));
  must('useradd kim && install -d -o kim -g kim /home/kim', { asRoot: true });
  return {
    path: (path) => join(root, path),
    run,
    must,
    driveWindow: (env = {}) => {
      const BLACKSTART_DATA = `/home/kim/window-${crypto.randomUUID()}`; // A fresh data folder still offers the demo.
      const command = [
        ...inside({ env: { DISPLAY: process.env['DISPLAY'] ?? '', BLACKSTART_DATA, ...env } }),
        'blackstart',
        'window',
        '--',
      ];
      const driver = [process.execPath, join(import.meta.dirname, 'drive-window.ts')];
      return succeeded('the window', start([...WITHOUT_NETWORK, ...driver, ...command]));
    },
    remove: () => rmSync(root, { recursive: true, force: true }),
  };
}

export function installWithApt(root: CleanRoot, packages: string): void {
  root.must(
    `apt-get update && apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${packages}`,
    {
      asRoot: true,
      withNetwork: true,
      env: { DEBIAN_FRONTEND: 'noninteractive' },
    },
  );
}

/** @returns the text of the demo's report */
export function runDemo(root: CleanRoot): string {
  const report = /\/home\/kim\/\S+\.html/u.exec(root.must('blackstart demo'))?.[0];
  return root.must(`cat ${report ?? 'no-report-was-named'}`);
}
