/** Works out where a job's `ssh` logs in, from its options and the account's configuration. */
import { formatHostAddress, parseHostAddress } from '../../../../contract/host-address.ts';
import type { RepositoryAddress } from '../../../../contract/repository-address.ts';
import { readArguments } from '../../../snapshots/inventory/read-arguments.ts';
import type { JobShell } from './job-shell.ts';

const DEFAULT_KEYS = ['~/.ssh/id_ed25519', '~/.ssh/id_ecdsa', '~/.ssh/id_rsa'];
const SETTING = /^(\w+)[\s=]+"?([^"]*)/u;

function matchesHost(pattern: string, host: string): boolean {
  const [start = '', end] = pattern.split('*');
  return end === undefined ? pattern === host : host.startsWith(start) && host.endsWith(end);
}

/** As in OpenSSH, the first value counts. `Match` blocks are skipped. */
function readSettings(lines: readonly string[], host: string): Map<string, string> {
  const settings = new Map<string, string>();
  let applies = true;
  for (const line of lines) {
    const [, written = '', value = ''] = SETTING.exec(line.trim()) ?? [];
    const name = written.toLowerCase();
    if (name === 'host' || name === 'match') {
      const matching = value.split(/\s+/u).filter((pattern) => matchesHost(pattern.replace(/^!/u, ''), host));
      applies = name === 'host' && matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
    } else if (applies && value !== '' && !settings.has(name)) settings.set(name, value);
  }
  return settings;
}

/**
 * @param command The job's own SSH command, or empty.
 * @returns `login` is USER@HOST[:PORT] without an alias. Null if it is invalid.
 */
export async function readSshLogin(shell: JobShell, address: RepositoryAddress, command: string) {
  const words = command.replaceAll(/["']/gu, '').split(/\s+/u);
  const args = words.slice(words.findIndex((word) => /(?:^|\/)ssh$/u.test(word)) + 1);
  const { option, operands } = readArguments(args, '-b -c -F -i -J -l -m -o -p');
  const named = operands.includes('sftp') ? parseHostAddress(operands[0] ?? '') : address;
  if (named === null) return null;
  const given = { user: option('-l') ?? named.user, port: option('-p') ?? named.port, identityfile: option('-i') };
  const config = (await shell.read(option('-F') ?? '~/.ssh/config')) ?? '';
  const lines = [
    ...Object.entries(given).map(([name, value = '']) => `${name} ${value}`),
    ...args.filter((word) => word.includes('=')).map((word) => word.replace(/^-o/u, '')),
    ...config.split('\n'),
  ];
  const {
    user = shell.variables.get('USER'),
    hostname = named.host,
    port = '',
    identityfile: identity,
    userknownhostsfile: hostsFile = '~/.ssh/known_hosts',
  } = Object.fromEntries(readSettings(lines, named.host));
  const login = formatHostAddress(`${user}@${hostname.replace('%h', named.host)}`, port);
  const keys = await Promise.all((identity === undefined ? DEFAULT_KEYS : [identity]).map((path) => shell.read(path)));
  await shell.read(hostsFile);
  return parseHostAddress(login) && { login, key: keys.find((key) => key !== null) };
}
