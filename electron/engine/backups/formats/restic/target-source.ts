/** Says how a target's own restic reaches a repository: directly, or through a server on this laptop. */
import { delimiter, isAbsolute } from 'node:path';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { RelayServer, RepositoryAccess, RepositorySource } from '../../core/repository-source.ts';
import { findCertificates } from '../../core/trusted-authorities.ts';
import { isRemoteAddress } from '../../sources/remote/remote-address.ts';
import { rcloneRemoteOf } from './rclone-remote.ts';
import { readPassword, type Repository } from './repository.ts';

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
