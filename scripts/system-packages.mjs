// Installs the Debian packages that the tests need. `test-needs.mjs` lists them.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { say, stop } from './places.mjs';
import { packagesFor } from './test-needs.mjs';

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
export function ensureSystemPackages(names) {
  if (!isDebian()) return;
  const missing = missingPackages(names);
  if (missing.length === 0) return;
  const line = `apt-get install -y --no-install-recommends ${namesToInstall(missing).join(' ')}`;
  const before = missing.includes('openssh-server') ? `sudo install -D -m 644 /dev/null ${NO_SSHD} && ` : '';
  if (process.getuid?.() !== 0)
    stop(`the tests require Debian packages that are not installed. Run:\n  ${before}sudo ${line}`);
  if (!installPackages(missing)) stop(`failed to install the packages. Run this command manually:\n  ${line}`);
}

// `install` installs all packages. Otherwise the list is printed for another installer: `all`, or only for a `window`.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const names = process.argv[2] === 'window' ? packagesFor(['window']) : packagesFor();
  if (process.argv[2] === 'install') ensureSystemPackages(names);
  else process.stdout.write(`${namesToInstall(names).join(' ')}\n`);
}
