/** A Debian as debootstrap makes it, with one ordinary account. Commands run in it with the network cut, unless they ask for it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isNetworkVariable } from '../../electron/contract/network-environment.ts';
import { CACHE } from '../../scripts/places.mjs';

export const canMakeRoots = process.platform === 'linux' && process.getuid?.() === 0;
const PATH = '/home/kim/.local/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
const WITHOUT_NETWORK = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
/** Not chroot: a process in one may not make the user namespace that Chromium's sandbox wants. */
const ENTER = `cd "$0" && mount --bind . . && cd "$0" && mount -t proc proc proc && mount --rbind /dev dev &&
  mount --bind /tmp/.X11-unix tmp/.X11-unix && pivot_root . mnt && cd / && umount -l /mnt && exec "$@"`;

interface How {
  asRoot?: boolean;
  withNetwork?: boolean;
  env?: Readonly<Record<string, string>>;
}

export interface CleanRoot {
  /** A path in the root, as this machine reaches it. */
  path(inside: string): string;
  /** A line of the shell, in the home folder; `said` is both outputs. */
  run(line: string, how?: How): { status: number | null; stdout: string; said: string };
  /** The same, but it throws unless the line succeeds. @returns both outputs */
  must(line: string, how?: How): string;
  /** Opens the window with `blackstart window` and starts the First drill. @returns what the page says then */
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
  // A machine that has never had a display lacks the folder of its sockets.
  execFileSync('mkdir', ['-p', '-m', '1777', '/tmp/.X11-unix', join(root, 'tmp', '.X11-unix')]);
  // this machine's ways to the package registries
  for (const file of ['/etc/hosts', '/etc/resolv.conf', '/etc/ssl/certs/ca-certificates.crt'])
    cpSync(file, join(root, file), { dereference: true });
  const inside = ({ asRoot = false, withNetwork = false, env = {} }: How): string[] => {
    const network = Object.entries(process.env).filter(([name]) => withNetwork && isNetworkVariable(name));
    const all = { PATH, HOME: asRoot ? '/root' : '/home/kim', LANG: 'C.UTF-8', ...Object.fromEntries(network), ...env };
    return [
      ...['unshare', '--mount', 'sh', '-c', ENTER, root],
      ...(asRoot ? [] : ['setpriv', '--reuid=kim', '--regid=kim', '--clear-groups']),
      ...['env', '-i', '-C', all.HOME, ...Object.entries(all).map(([name, value]) => `${name}=${value}`)],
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
      const BLACKSTART_DATA = `/home/kim/window-${crypto.randomUUID()}`; // in which the First drill is still to do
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

/** @returns the text of its report */
export function runFirstDrill(root: CleanRoot): string {
  const report = /\/home\/kim\/\S+\.html/u.exec(root.must('blackstart drill first'))?.[0];
  return root.must(`cat ${report ?? 'no-report-was-named'}`);
}
