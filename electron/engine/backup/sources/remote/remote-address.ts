/**
 * Parses the addresses that are read through rclone: `sftp://USER@HOST:PORT/PATH`, and `rclone://NAME/PATH` for a
 * user-configured remote.
 */
import { join } from 'node:path';
import { isFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';

const SFTP = /^sftp:\/\/(?:(?<user>[^:/]+)@)?(?<host>\w[\w.-]*)(?::(?<port>\d{1,5}))?(?<path>\/.*)?$/su;
const NAMED = /^rclone:\/\/(?<name>\w[\w. -]*)(?:\/(?<path>.*))?$/su;
/** This remote is only defined in the environment of the rclone child process. */
const OWN_REMOTE = 'blackstartsftp';
const LIMITS = {
  RCLONE_CONTIMEOUT: '10s',
  RCLONE_TIMEOUT: '30s',
  RCLONE_RETRIES: '1',
  RCLONE_LOW_LEVEL_RETRIES: '3',
  RCLONE_ASK_PASSWORD: 'false',
};

export interface RemoteTarget {
  /** In rclone syntax: NAME:PATH. */
  target: string;
  env: Record<string, string>;
}

export const isRemoteVariable = (name: string): boolean =>
  /^(?:RCLONE_CONFIG(?:_.+)?|XDG_CONFIG_HOME|SSH_AUTH_SOCK)$/u.test(name);
export const isRemoteAddress = (at: string): boolean => /^(?:sftp|rclone):\/\//u.test(at);

/**
 * Throws InconclusiveError `refused` if the address is invalid.
 * @param credentials Path of a private SSH key.
 */
export function readRemoteAddress(at: string, credentials: string | undefined, context: BackupContext): RemoteTarget {
  const own = Object.entries(context.credentialsEnv ?? context.env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && isRemoteVariable(entry[0]),
  );
  const env: Record<string, string> = { ...Object.fromEntries(own), ...LIMITS };
  const named = NAMED.exec(at)?.groups;
  if (named !== undefined) return { target: `${named['name'] ?? ''}:${named['path'] ?? ''}`, env };
  const { user, host, port = '22', path = '/' } = SFTP.exec(at)?.groups ?? {};
  if (host === undefined)
    throw new InconclusiveError(
      'refused',
      'The address must have the form sftp://USER@HOST/PATH or rclone://REMOTE/PATH, without a password.',
    );
  const ssh = join(context.env['HOME'] ?? context.env['USERPROFILE'] ?? '/', '.ssh');
  const usualKeys = 'SSH_AUTH_SOCK' in env ? [] : ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(ssh, name));
  const options = {
    TYPE: 'sftp',
    HOST: host,
    PORT: port,
    USER: user,
    KEY_FILE: credentials === undefined ? usualKeys.find((file) => isFile(file)) : context.resolve(credentials),
    // Without this file, rclone does not verify host keys.
    KNOWN_HOSTS_FILE: join(ssh, 'known_hosts'),
    // These two options stop rclone from running commands on the server.
    SHELL_TYPE: 'none',
    DISABLE_HASHCHECK: 'true',
  };
  for (const [name, value] of Object.entries(options))
    if (value !== undefined) env[`RCLONE_CONFIG_${OWN_REMOTE.toUpperCase()}_${name}`] = value;
  return { target: `${OWN_REMOTE}:${path.replace(/^\/~(?:\/|$)/u, '')}`, env };
}
