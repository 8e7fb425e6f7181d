/** Says how a target's own restic reaches a repository: directly, or through a server on this laptop. */
import { delimiter, isAbsolute } from 'node:path';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { RelayServer, RepositoryAccess, RepositorySource } from '../../core/repository-source.ts';
import { findCertificates } from '../../core/trusted-authorities.ts';
import { isRemoteAddress } from '../../sources/remote/remote-address.ts';
import { readPassword, type Repository } from './repository.ts';
import { GOOGLE_KEY_FILE } from '../../sources/repository/login-text.ts';
import type { ResticLocation } from './remote-location.ts';

const SFTP_COMMAND = 'sftp.command=';
const SFTP_SERVER_FOLDERS = ['/usr/lib/openssh', '/usr/libexec/openssh', '/usr/lib/ssh', '/usr/libexec'];
/** The others name files, proxies or agents of this laptop. */
const OF_STORE = /^(?:AWS|AZURE|B2|OS|ST|RESTIC)_/u;

export function sourceForTarget(
  repository: Repository,
  id: string,
  entries: RepositorySource['entries'],
): RepositorySource {
  const password = readPassword(repository.spec, repository.context);
  const direct = isRemoteAddress(repository.spec.at) ? null : directAccessOf(repository);
  return {
    program: 'restic',
    point: id,
    id,
    entries,
    password,
    key: null,
    direct,
    prepareRelay: async () => relayOf(repository),
  };
}

const caFileOf = ({ location: { options } }: Repository): string | undefined =>
  options.find((_, index) => options[index - 1] === '--cacert');

/** Over SSH and rclone, the target uses its own keys and configuration. */
function directAccessOf(repository: Repository): RepositoryAccess {
  const { location } = repository;
  const env = Object.entries(location.env).filter(([name]) => OF_STORE.test(name));
  const options = location.options.filter((option) => option.startsWith('s3.')).flatMap((option) => ['-o', option]);
  // A PEM file can also hold a private key.
  const certificates = findCertificates(tryReadText(caFileOf(repository) ?? '') ?? '').join('\n');
  return { repository: location.repository, options, env: Object.fromEntries(env), certificates };
}

function relayOf(repository: Repository): RelayServer | null {
  const { location, context } = repository;
  const { repository: at, env } = location;
  const ca = caFileOf(repository);
  if (at.startsWith('rest:')) return { url: (env['RESTIC_REPOSITORY'] ?? at).slice('rest:'.length), ca };
  const login = location.options.find((option) => option.startsWith(SFTP_COMMAND))?.slice(SFTP_COMMAND.length);
  if (login !== undefined) {
    const [program = '', ...args] = login.split(' ');
    return { argv: [program, ...args], env, path: parseRepositoryAddress(at)?.path ?? '' };
  }
  const server = findProgramPath('sftp-server', { PATH: SFTP_SERVER_FOLDERS.join(delimiter) });
  if (isAbsolute(at) && server !== null) return { argv: [server, '-R'], env: {}, path: at, isLocal: true };
  const rclone = findProgramPath('rclone', context.env);
  const remote = rcloneRemoteOf(location);
  if (rclone === null || remote === null) return null;
  const options = ['--stdio', '--read-only', '--no-modtime', ...(ca === undefined ? [] : [`--ca-cert=${ca}`])];
  return { argv: [rclone, 'serve', 'sftp', ...options, remote.path], env: { ...env, ...remote.env }, path: '/' };
}

const IN_S3 = /^s3:(?<scheme>https?:\/\/)?(?<server>[^/]+)\/(?<path>.*)$/su;

type Settings = Record<string, string | undefined>;

interface RcloneRemote {
  path: string;
  /** It has the secrets, which must not be in an argument. */
  env: Record<string, string>;
}

/** Translates the location and the login of a restic repository for rclone, which can serve it to a target. */
export function rcloneRemoteOf({ repository: at, env }: ResticLocation): RcloneRemote | null {
  if (isAbsolute(at)) return { path: at, env: {} };
  if (at.startsWith('rclone:')) return { path: at.slice('rclone:'.length), env: {} };
  const inS3 = IN_S3.exec(at)?.groups;
  if (inS3 !== undefined) return remoteOf('s3', inS3['path'] ?? '', settingsOfS3(inS3, env));
  const { backend, host: bucket = '', path = '' } = parseRepositoryAddress(at) ?? {};
  const inBucket = `${bucket}/${path.replace(/^\/+/u, '')}`;
  switch (backend) {
    case 'b2':
      return remoteOf('b2', inBucket, { ACCOUNT: env['B2_ACCOUNT_ID'], KEY: env['B2_ACCOUNT_KEY'] });
    case 'azure':
      return remoteOf('azureblob', inBucket, settingsOfAzure(bucket, env));
    case 'gs':
      return remoteOf('gcs', inBucket, {
        SERVICE_ACCOUNT_FILE: env[GOOGLE_KEY_FILE],
        ACCESS_TOKEN: env['GOOGLE_ACCESS_TOKEN'],
      });
    case 'swift':
      // Both programs read the same variables.
      return remoteOf('swift', inBucket, { ENV_AUTH: 'true' });
    default:
      return null;
  }
}

function remoteOf(backend: string, path: string, settings: Settings): RcloneRemote {
  const variables = Object.entries(settings).flatMap(([name, value]) =>
    value === undefined ? [] : [[`RCLONE_${backend.toUpperCase()}_${name}`, value] as const],
  );
  return { path: `:${backend}:${path}`, env: Object.fromEntries(variables) };
}

function settingsOfS3({ scheme = 'https://', server = '' }: Settings, env: Settings): Settings {
  return {
    PROVIDER: server.endsWith('.amazonaws.com') ? 'AWS' : 'Other',
    ENDPOINT: server === 's3.amazonaws.com' ? '' : `${scheme}${server}`,
    REGION: env['AWS_DEFAULT_REGION'] ?? '',
    ACCESS_KEY_ID: env['AWS_ACCESS_KEY_ID'] ?? '',
    SECRET_ACCESS_KEY: env['AWS_SECRET_ACCESS_KEY'] ?? '',
    SESSION_TOKEN: env['AWS_SESSION_TOKEN'] ?? '',
  };
}

function settingsOfAzure(container: string, env: Settings): Settings {
  const { AZURE_ACCOUNT_NAME: account = '', AZURE_ACCOUNT_KEY: key, AZURE_ACCOUNT_SAS: token } = env;
  const suffix = env['AZURE_ENDPOINT_SUFFIX'];
  const endpoint = `https://${account}.blob.${suffix ?? 'core.windows.net'}`;
  if (key === undefined && token !== undefined)
    return { SAS_URL: `${endpoint}/${container}?${token.replace(/^\?/u, '')}` };
  return {
    ACCOUNT: account,
    KEY: key,
    ENDPOINT: suffix && endpoint,
    TENANT: env['AZURE_TENANT_ID'],
    CLIENT_ID: env['AZURE_CLIENT_ID'],
    CLIENT_SECRET: env['AZURE_CLIENT_SECRET'],
  };
}
