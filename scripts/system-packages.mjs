// Debian packages required by the tests: a virtual display for Electron, and the real tools that runbooks call.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { say, stop } from './places.mjs';

export const FOR_WINDOWS = [
  'xvfb',
  'libgtk-3-0',
  'libnss3',
  'libasound2',
  'libgbm1',
  'libxss1',
  'libatk-bridge2.0-0',
  'libdrm2',
  'libx11-xcb1',
];
const PACKAGES = [
  ...FOR_WINDOWS,
  ...[
    'postgresql',
    'pgbackrest',
    'barman',
    'mariadb-backup',
    'age',
    'openssl',
    'sqlite3',
    'strace',
    'gnupg',
    'zstd',
    'python3',
    'ssss',
    'paperkey',
    'libgfshare-bin',
    'cryptsetup-bin',
    'zbar-tools',
    'poppler-utils',
    'imagemagick',
    'xxd',
    'skopeo',
    'git',
    'jq',
    'dbus',
    'gnome-keyring',
    'libsecret-tools',
    'iproute2',
  ],
  ...['7zip', 'zip', 'borgbackup', 'duplicity'],
  'mydumper',
  ...['git-lfs', 'qemu-utils'],
  ...['bubblewrap', 'curl'],
  // keytar has no prebuilt binary, so its tests build it.
  ...['libsecret-1-dev', 'pkg-config', 'make', 'g++'],
  ...['mariadb-server-core', 'mariadb-client', 'restic', 'xz-utils', 'bzip2', 'lz4', 'radosgw', 'ceph-mon', 'ceph-osd'],
  ...['redis-server', 'etcd-server', 'etcd-client', 'rclone', 'openssh-client', 'openssh-server', 'busybox'],
];

/** kubectl is often installed from another source, at the same path as the Debian package. */
const KUBECTL = ['/usr/bin/kubectl', '/usr/local/bin/kubectl'].some((path) => existsSync(path))
  ? []
  : ['kubernetes-client'];

export function isDebian() {
  return process.platform === 'linux' && existsSync('/usr/bin/dpkg-query');
}

/**
 * Debian 13 and Ubuntu 24.04 add a `t64` suffix to some library names.
 * @param {string} name
 * @param {ReadonlySet<string>} known The names to match against, such as the installed packages.
 */
export function nameHere(name, known) {
  return [`${name}t64`, name].find((one) => known.has(one)) ?? null;
}

const wordsOf = (program, words) => spawnSync(program, words, { encoding: 'utf8', maxBuffer: 2 ** 26 }).stdout ?? '';

/** Maps package names to those used by this system's apt. */
function namesToInstall(names) {
  const offered = new Set(wordsOf('apt-cache', ['pkgnames', 'lib']).split('\n'));
  return names.map((name) => nameHere(name, offered) ?? name);
}

/**
 * Returns the packages that are not installed.
 * @param {readonly string[]} names
 */
export function missingPackages(names) {
  const lines = wordsOf('dpkg-query', ['-W', '-f', '${db:Status-Status} ${Package}\n']).split('\n');
  const present = new Set(lines.filter((line) => line.startsWith('installed ')).map((line) => line.split(' ')[1]));
  return names.filter((name) => nameHere(name, present) === null);
}

function apt(words) {
  return (
    spawnSync('apt-get', words, { stdio: ['ignore', 2, 2], env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } })
      .status === 0
  );
}

/** The tests start their own sshd. This file prevents the package from starting the system service. */
const NO_SSHD = '/etc/ssh/sshd_not_to_be_run';

/**
 * Requires root. Returns true if the packages were installed.
 * @param {readonly string[]} names
 */
export function installPackages(names) {
  say(`installing Debian packages: ${names.join(' ')}`);
  if (missingPackages(names).includes('openssh-server')) {
    mkdirSync('/etc/ssh', { recursive: true });
    writeFileSync(NO_SSHD, 'The Blackstart tests installed openssh-server. Remove this file to run it as a service.\n');
  }
  const install = () =>
    apt(['install', '-y', '-o', 'DPkg::Lock::Timeout=300', '--no-install-recommends', ...namesToInstall(names)]);
  return install() || (apt(['update']) && install());
}

/**
 * Installs missing packages when running as root. Otherwise, prints the install command and exits with an error.
 * @param {readonly string[]} names
 */
export function ensureSystemPackages(names = [...PACKAGES, ...KUBECTL]) {
  if (!isDebian()) return;
  const missing = missingPackages(names);
  if (missing.length === 0) return;
  const line = `apt-get install -y --no-install-recommends ${namesToInstall(missing).join(' ')}`;
  const before = missing.includes('openssh-server') ? `sudo install -D -m 644 /dev/null ${NO_SSHD} && ` : '';
  if (process.getuid?.() !== 0)
    stop(`the tests require Debian packages that are not installed. Run:\n  ${before}sudo ${line}`);
  if (!installPackages(missing)) stop(`failed to install the packages. Run this command manually:\n  ${line}`);
}

// When run directly, prints the package list for another installer. The `window` argument limits it to those that
// Electron needs.
if (process.argv[1] === fileURLToPath(import.meta.url))
  process.stdout.write(
    `${namesToInstall(process.argv[2] === 'window' ? FOR_WINDOWS : [...PACKAGES, ...KUBECTL]).join(' ')}\n`,
  );
