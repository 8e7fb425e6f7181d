/**
 * Parses the addresses that are read through rclone: `sftp://USER@HOST:PORT/PATH`, and `rclone://NAME/PATH` for a
 * user-configured remote.
 */
import { join } from 'node:path';
import { isFile, tryReadText } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { KIT_ENTRY, readFromKit } from '../../core/credential-lookup.ts';
import { findKnownHost, knownHostName } from './known-hosts.ts';
import { readRemotes, remotesAsVariables } from './rclone-config.ts';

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
  if (named !== undefined) {
    const { name = '', path = '' } = named;
    const carried = fromKit(context, () => readRemotes(name, { ...context.env, ...env }).size > 0);
    const remote = carried === null ? { name, env: {} } : remotesAsVariables(readRemotes(name, {}, carried));
    return { target: `${remote.name}:${path}`, env: { ...env, ...remote.env } };
  }
  const { user, host, port, path } = readSftpAddress(at);
  const keyFile = findSftpKey(credentials, { ...context.env, ...env }, (file) => context.resolve(file));
  const carried = fromKit(context, () => credentials !== undefined && isFile(context.resolve(credentials)));
  const hostFiles = [ownKnownHosts(context.env), context.knownHosts ?? context.keychain?.kit?.knownHosts ?? []].flat();
  const hasHost = (file: string): boolean =>
    findKnownHost(tryReadText(file) ?? '', knownHostName(host, port)).length > 0;
  const options = {
    TYPE: 'sftp',
    HOST: host,
    PORT: port,
    USER: user,
    ...(carried === null ? { KEY_FILE: keyFile } : { KEY_PEM: carried.replace(/\r?\n/gu, '\\n') }),
    // Without this file, rclone does not verify host keys.
    KNOWN_HOSTS_FILE: hostFiles.find(hasHost) ?? hostFiles[0],
    // These two options stop rclone from running commands on the server.
    SHELL_TYPE: 'none',
    DISABLE_HASHCHECK: 'true',
  };
  for (const [name, value] of Object.entries(options))
    if (value !== undefined) env[`RCLONE_CONFIG_${OWN_REMOTE.toUpperCase()}_${name}`] = value;
  return { target: `${OWN_REMOTE}:${path.replace(/^\/~(?:\/|$)/u, '')}`, env };
}

/** @throws InconclusiveError `refused` */
export function readSftpAddress(at: string): { user: string | undefined; host: string; port: string; path: string } {
  const { user, host, port = '22', path = '/' } = SFTP.exec(at)?.groups ?? {};
  if (host !== undefined) return { user, host, port, path };
  throw new InconclusiveError(
    'refused',
    'The address must have the form sftp://USER@HOST/PATH or rclone://REMOTE/PATH, without a password.',
  );
}

type Env = Readonly<Record<string, string | undefined>>;

const sshFolder = (env: Env): string => join(env['HOME'] ?? env['USERPROFILE'] ?? '/', '.ssh');
export const ownKnownHosts = (env: Env): string => join(sshFolder(env), 'known_hosts');

/** Returns undefined if the SSH agent is used, or there is no key. */
export function findSftpKey(
  credentials: string | undefined,
  env: Env,
  resolve: (path: string) => string,
): string | undefined {
  if (credentials !== undefined) return resolve(credentials);
  if (env['SSH_AUTH_SOCK'] !== undefined) return undefined;
  return ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(sshFolder(env), name)).find(isFile);
}

/** Returns what the imported kit carries for this address, unless this laptop has the key file or remote that is named. */
function fromKit(context: BackupContext, hasOwn: () => boolean): string | null {
  const answer = context.stored?.find(({ entry }) => entry === KIT_ENTRY);
  return answer === undefined || hasOwn() ? null : readFromKit(context);
}
