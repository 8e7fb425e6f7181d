/** The settings of OpenSSH for one connection. They stand in a file, since that is all that a jump host's `ssh` inherits. */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostKey } from '../../../../contract/host-key.ts';
import { makeOwnedFolder } from '../owned-folder.ts';

/** The first value counts, so these win over a person's own settings. */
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
/** A person's own settings win over these. */
const LIMITS = ['ConnectTimeout 15', 'ServerAliveInterval 10', 'ServerAliveCountMax 3'];

/** @returns a private folder with the file `config`. Each key that a host shows is reported on stderr, behind `FOLDER HOSTNAME`. */
export function writeClientConfig(home: string, accepted: readonly HostKey[]): string {
  // The path of a socket is short, and OpenSSH does not quote that of its settings.
  const folder = makeOwnedFolder(/^[\w./-]{1,50}$/u.test(tmpdir()) ? tmpdir() : '/tmp', 'bs-ssh');
  const known = accepted.map(({ host, type, key }) => `echo '${host} ${type} ${key}'\n`);
  writeFileSync(join(folder, 'known'), `printf '%s\\n' "${folder} $*" >&2\n${known.join('')}`);
  const lines = [
    `KnownHostsCommand /bin/sh ${folder}/known %I %H %t %K`,
    ...FIXED,
    `Include ${JSON.stringify(join(home, '.ssh', 'config'))}`,
    'Include /etc/ssh/ssh_config',
    ...LIMITS,
  ];
  writeFileSync(join(folder, 'config'), `${lines.join('\n')}\n`, { mode: 0o600 });
  return folder;
}
