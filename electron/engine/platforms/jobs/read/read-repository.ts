/** Collects what a restic or Borg command needs to open its repository, apart from the password. */
import {
  isOverSsh,
  parseRepositoryAddress,
  type RepositoryAddress,
  toBackupLocation,
} from '../../../../contract/repository-address.ts';
import { parseIniSection } from '../../../backups/core/aws-profile.ts';
import { formatRemotes, readRemotes } from '../../../backups/sources/remote/rclone-config.ts';
import { GOOGLE_KEY_FILE, pickLogin, type RepositoryLogin } from '../../../backups/sources/repository/login-text.ts';
import type { JobRepository } from '../../../snapshots/store/source.ts';
import { sshAddressOf } from '../repositories.ts';
import { formatHostAddress, parseHostAddress } from '../../../../contract/host-address.ts';
import { readArguments } from '../../../snapshots/inventory/read-arguments.ts';
import type { RepositoryClient } from './backup-commands.ts';
import { CONTENT_OF, UNKNOWN } from './expand-word.ts';
import type { JobShell } from './job-shell.ts';

export type RepositoryAccess = Omit<JobRepository, 'job' | 'password'>;

/** The backup server runs this, possibly under the operator's own login. */
const REMOTE_BORG = /^(?:[\w./~-]{0,200}\/)?borg[\w.-]*$/u;
/** On this laptop, such a remote would be another place than on the server. */
const LOCAL_REMOTE = /^type = local$|^remote = [^:\n]*$|localhost|\b127\.0\./mu;
const MAX_KEYS = 8;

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
    const [, written = '', rest = ''] = SETTING.exec(line.trim()) ?? [];
    const value = rest.trim();
    const name = written.toLowerCase();
    if (name === 'host' || name === 'match') {
      const matching = value.split(/\s+/u).filter((pattern) => matchesHost(pattern.replace(/^!/u, ''), host));
      applies = name === 'host' && matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
    } else if (applies && value !== '' && !settings.has(name)) settings.set(name, value);
  }
  return settings;
}

/**
 * Works out where a job's `ssh` logs in, from its options and the account's configuration.
 * @param command The job's own SSH command, or empty.
 * @returns `login` is USER@HOST[:PORT] without an alias. Null if it is invalid.
 */
async function readSshLogin(shell: JobShell, address: RepositoryAddress, command: string) {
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

export async function readRepository(
  shell: JobShell,
  client: RepositoryClient,
  written: string,
): Promise<RepositoryAccess> {
  const { program, sshCommand = '', remotePath = '' } = client;
  const keys = program === 'borg' ? await readBorgKeys(shell) : [];
  const access = { program, address: written, keys, login: {} };
  // In restic's URL, the path is relative unless it starts with a second slash.
  const remote = parseRepositoryAddress(toBackupLocation(written.replace(/^sftp:\/\/[^/]+\/(?!\.?\/)/u, '$&./')));
  if (remote === null) return access;
  if (!isOverSsh(remote)) return { ...access, login: await readStoreLogin(shell, remote) };
  const ssh = await readSshLogin(shell, remote, sshCommand);
  if (ssh === null) return access;
  const path = written.startsWith('ssh://') ? remote.path.replace(/^\/(?=~|\.\/)/u, '') : remote.path;
  const variables = { SSH_PRIVATE_KEY: ssh.key, BORG_REMOTE_PATH: REMOTE_BORG.exec(remotePath)?.[0] };
  return {
    ...access,
    written: toBackupLocation(written),
    address: sshAddressOf(program, ssh.login, path),
    login: pickLogin(remote.backend, variables),
  };
}

/** Only the repository can tell which of them is its own. */
async function readBorgKeys(shell: JobShell): Promise<string[]> {
  const { variables } = shell;
  const base = variables.get('BORG_BASE_DIR');
  const home = base === undefined ? (variables.get('XDG_CONFIG_HOME') ?? '~/.config') : `${base}/.config`;
  const config = variables.get('BORG_CONFIG_DIR') ?? `${home}/borg`;
  const paths = await shell.list(variables.get('BORG_KEY_FILE') ?? variables.get('BORG_KEYS_DIR') ?? `${config}/keys`);
  const texts = await Promise.all(paths.map((path) => shell.read(path)));
  return texts.flatMap((text) => (text?.startsWith('BORG_KEY ') ? text : [])).slice(0, MAX_KEYS);
}

async function readStoreLogin(shell: JobShell, { backend, host }: RepositoryAddress): Promise<RepositoryLogin> {
  if (backend === 'rclone') return readRcloneRemote(shell, host);
  const login = backend === 's3' ? await readAwsProfile(shell) : {};
  if (backend === 'gs')
    login['GOOGLE_CREDENTIALS_JSON'] = (await shell.read(shell.variables.get(GOOGLE_KEY_FILE) ?? '')) ?? '';
  for (const [name, written] of Object.entries(pickLogin(backend, Object.fromEntries(shell.variables)))) {
    const value = written.startsWith(CONTENT_OF) ? await shell.read(written.slice(CONTENT_OF.length)) : written;
    if (value !== null && !value.includes(UNKNOWN)) login[name] = value.trim();
  }
  return pickLogin(backend, login);
}

async function readAwsProfile(shell: JobShell): Promise<Record<string, string>> {
  if (shell.variables.has('AWS_ACCESS_KEY_ID')) return {};
  const text = await shell.read(shell.variables.get('AWS_SHARED_CREDENTIALS_FILE') ?? '~/.aws/credentials');
  const profile = parseIniSection(text ?? '', shell.variables.get('AWS_PROFILE') ?? 'default') ?? [];
  return Object.fromEntries([...profile].map(([name, value]) => [name.toUpperCase(), value]));
}

async function readRcloneRemote(shell: JobShell, name: string): Promise<RepositoryLogin> {
  const path = shell.variables.get('RCLONE_CONFIG') ?? '~/.config/rclone/rclone.conf';
  const text = (await shell.read(path)) ?? (await shell.read('~/.rclone.conf')) ?? '';
  const config = formatRemotes(readRemotes(name, Object.fromEntries(shell.variables), text));
  return config === '' || LOCAL_REMOTE.test(config) ? {} : { RCLONE_CONFIG_TEXT: config };
}
