/** Says how a target's own restic reaches a repository: directly, or through a server on this laptop. */
import { delimiter, isAbsolute } from 'node:path';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { RelayServer, RepositoryAccess, RepositorySource } from '../../core/repository-source.ts';
import { findCertificates } from '../../core/trusted-authorities.ts';
import { isRemoteAddress } from '../../sources/remote/remote-address.ts';
import { readPassword, type Repository } from './repository.ts';

const SFTP_COMMAND = 'sftp.command=';
const SFTP_SERVER_FOLDERS = ['/usr/lib/openssh', '/usr/libexec/openssh', '/usr/lib/ssh', '/usr/libexec'];
/** The others name files, proxies or agents of this laptop. */
const OF_STORE = /^(?:AWS|AZURE|B2|OS|ST|RESTIC)_/u;
const IN_S3 = /^s3:(?<scheme>https?:\/\/)?(?<server>[^/]+)\/(?<path>.*)$/su;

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
  const login = location.options.find((option) => option.startsWith(SFTP_COMMAND))?.slice(SFTP_COMMAND.length);
  if (login !== undefined) {
    const [program = '', ...args] = login.split(' ');
    return { argv: [program, ...args], env, path: parseRepositoryAddress(at)?.path ?? '' };
  }
  const server = findProgramPath('sftp-server', { PATH: SFTP_SERVER_FOLDERS.join(delimiter) });
  if (isAbsolute(at) && server !== null) return { argv: [server, '-R'], env: {}, path: at, isLocal: true };
  const rclone = findProgramPath('rclone', context.env);
  const remote = rcloneRemoteOf(repository);
  if (rclone === null || remote === null) return null;
  const ca = caFileOf(repository);
  const options = ['--stdio', '--read-only', '--no-modtime', ...(ca === undefined ? [] : [`--ca-cert=${ca}`])];
  return { argv: [rclone, 'serve', 'sftp', ...options, remote.path], env: { ...env, ...remote.env }, path: '/' };
}

function rcloneRemoteOf({ location }: Repository): { path: string; env: Record<string, string> } | null {
  const { repository: at, env } = location;
  if (isAbsolute(at)) return { path: at, env: {} };
  if (at.startsWith('rclone:')) return { path: at.slice('rclone:'.length), env: {} };
  const { scheme = 'https://', server, path } = IN_S3.exec(at)?.groups ?? {};
  if (server === undefined) return null;
  const settings = {
    RCLONE_S3_PROVIDER: server.endsWith('.amazonaws.com') ? 'AWS' : 'Other',
    RCLONE_S3_ENDPOINT: server === 's3.amazonaws.com' ? '' : `${scheme}${server}`,
    RCLONE_S3_REGION: env['AWS_DEFAULT_REGION'] ?? '',
    RCLONE_S3_ACCESS_KEY_ID: env['AWS_ACCESS_KEY_ID'] ?? '',
    RCLONE_S3_SECRET_ACCESS_KEY: env['AWS_SECRET_ACCESS_KEY'] ?? '',
    RCLONE_S3_SESSION_TOKEN: env['AWS_SESSION_TOKEN'] ?? '',
  };
  return { path: `:s3:${path}`, env: settings };
}
