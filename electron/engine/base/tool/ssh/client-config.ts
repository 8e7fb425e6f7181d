/**
 * OpenSSH configuration for one connection. It is written to a file, because that is all that the `ssh` for a jump host
 * inherits.
 */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostKey } from '../../../../contract/host-key.ts';
import { makeOwnedFolder } from '../owned-folder.ts';

/** OpenSSH uses the first value of each option, so these override the user's configuration. */
const FIXED = [
  'BatchMode yes',
  'StrictHostKeyChecking yes',
  'UpdateHostKeys no',
  'CheckHostIP no',
  'VerifyHostKeyDNS no',
  'NoHostAuthenticationForLocalhost no',
  'ControlMaster no',
  'ControlPath none',
  'ControlPersist no',
  'ClearAllForwardings yes',
  'PermitLocalCommand no',
  'RemoteCommand none',
  'RequestTTY no',
  'LogLevel ERROR',
];
/** Defaults that the user's configuration can override. */
const DEFAULTS = [
  'ConnectTimeout 15',
  'ServerAliveInterval 10',
  'ServerAliveCountMax 3',
  // Processors have instructions for AES, so it costs a fraction of ChaCha20. The other ciphers remain available.
  'Ciphers ^aes256-gcm@openssh.com',
];

/** Has a `.conf` file for each login to a new server, which names its key file. */
export const savedLoginsFolder = (home: string): string => join(home, '.ssh', 'blackstart');

/**
 * Returns a private folder that contains `config`. Each key that a host presents is logged to stderr, prefixed with
 * `FOLDER HOSTNAME`.
 */
export function writeClientConfig(home: string, accepted: readonly HostKey[], { withSavedLogins = true } = {}): string {
  // Socket paths have a short length limit, and OpenSSH does not quote the config path.
  const folder = makeOwnedFolder(/^[\w./-]{1,50}$/u.test(tmpdir()) ? tmpdir() : '/tmp', 'bs-ssh');
  const known = accepted.map(({ host, type, key }) => `echo '${host} ${type} ${key}'\n`);
  writeFileSync(join(folder, 'known'), `printf '%s\\n' "${folder} $*" >&2\n${known.join('')}`);
  const lines = [
    `KnownHostsCommand /bin/sh ${folder}/known %I %H %t %K`,
    ...FIXED,
    ...(withSavedLogins ? [`Include ${JSON.stringify(join(savedLoginsFolder(home), '*.conf'))}`] : []),
    `Include ${JSON.stringify(join(home, '.ssh', 'config'))}`,
    'Include /etc/ssh/ssh_config',
    ...DEFAULTS,
  ];
  writeFileSync(join(folder, 'config'), `${lines.join('\n')}\n`, { mode: 0o600 });
  return folder;
}

/** Returns the variables for passwordless login. Only `ssh` receives them unless they are listed in `env_pass`. */
export function loginVariables(processEnv: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    ['SSH_AUTH_SOCK', 'KRB5CCNAME'].flatMap((name) => {
      const value = processEnv[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}
