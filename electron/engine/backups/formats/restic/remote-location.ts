/** Turns a value of RESTIC_REPOSITORY into restic's options and environment, and tests that it is reachable. */
import { InconclusiveError } from '../../core/outcome.ts';
import type { BackupContext } from '../../core/context.ts';
import { findErrorLine, requireProgram, runProgram } from '../../core/run-program.ts';
import type { BackupSpec } from '../../core/spec.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { storeSettingsOf } from '../../../../contract/restore-test.ts';
import { readRemoteAddress } from '../../sources/remote/remote-address.ts';
import { fileLocationOf } from '../../sources/repository/file-location.ts';
import { hasSecret, userInfoOf, withUserInfo } from '../../sources/repository/login-text.ts';
import { entryOfRepository } from '../../sources/repository/repository-login.ts';
import { destinationArgs } from '../../sources/repository/ssh-command.ts';
import type { Backend } from '../../sources/repository/with-backend.ts';
import { readS3Address } from '../../sources/s3/s3-address.ts';
import { openS3, type S3Store } from '../../sources/s3/s3-store.ts';
import { withStoredCredentials } from '../../sources/s3/stored-credentials.ts';
import { ACCESS_DENIED, SSH_ENDED } from './restic-errors.ts';

export interface ResticLocation {
  /** It has no password. */
  repository: string;
  env: Readonly<Record<string, string>>;
  options: readonly string[];
  facts?: BackupFacts;
}

/** Newer versions retry for a quarter of an hour, and older ones wait forever. */
const ANSWER_MS = 45_000;
const MISSING = /does not exist|no such file|\b404\b|(?:Blob|Container|Object) ?Not ?Found|doesn't exist/iu;

export const resticOptions = ({ repository, env, options }: ResticLocation, cache: string | null = null): string[] => [
  ...('RESTIC_REPOSITORY' in env ? [] : ['--repo', repository]),
  '--no-lock',
  cache === null ? '--no-cache' : `--cache-dir=${cache}`,
  ...options,
];

export function keyVariablesOf({ access: { credentials: keys } }: S3Store): Record<string, string> {
  if (keys === null) return {};
  return {
    AWS_ACCESS_KEY_ID: keys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
    ...(keys.sessionToken === undefined ? {} : { AWS_SESSION_TOKEN: keys.sessionToken }),
  };
}

/** Returns the command that connects to the store's SFTP server, or null for another kind of store. */
export function sftpCommandOf({ address, ssh }: Backend): string[] | null {
  return ssh && [...ssh.line.split(' '), ...destinationArgs(address), '-s', 'sftp'];
}

export async function locateRemote(spec: BackupSpec, backend: Backend): Promise<ResticLocation> {
  const options = spec.ca ? ['--cacert', backend.context.resolve(spec.ca)] : [];
  const command = sftpCommandOf(backend);
  if (command !== null) options.push('-o', `sftp.command=${command.join(' ')}`);
  return { repository: spec.at, options, env: { ...(await environmentOf(spec, backend)), ...backend.route } };
}

async function environmentOf(spec: BackupSpec, backend: Backend): Promise<Record<string, string>> {
  const { address, login, env, context } = backend;
  switch (address.backend) {
    case 'ssh':
    case 'sftp':
      return env;
    case 'rest':
      return { RESTIC_REPOSITORY: withUserInfo(spec.at, userInfoOf(address, login)) };
    case 'rclone':
      requireProgram('rclone', context);
      return { ...readRemoteAddress(`rclone://${address.host}`, undefined, context).env, ...env };
    case 's3': {
      const region = spec.region ?? env['AWS_DEFAULT_REGION'] ?? env['AWS_REGION'];
      const keys = hasSecret(login)
        ? env
        : await findBucketKeys({ ...spec, ...fileLocationOf(spec.at, address) }, context);
      return { ...keys, ...(region === undefined ? {} : { AWS_DEFAULT_REGION: region }) };
    }
    case 'b2':
    case 'azure':
    case 'gs':
    case 'swift':
      if (hasSecret(login)) return env;
      throw noCredentials(spec.at);
  }
}

/** Falls back to the keys that an s3:// URL would use, such as those of a profile. */
function findBucketKeys(spec: BackupSpec, context: BackupContext): Promise<Record<string, string>> {
  return withStoredCredentials(spec, context, async (withKeys) => {
    const store = await openS3({ bucket: readS3Address(spec.at).bucket, ...storeSettingsOf(spec) }, withKeys);
    store.close();
    return keyVariablesOf(store);
  });
}

const noCredentials = (at: string): InconclusiveError =>
  new InconclusiveError(
    'credentials-missing',
    `No credentials were found for ${at}. Set restic's variables for this backend, or store them with: blackstart credentials set ${entryOfRepository(at)} --value-file FILE`,
  );

/**
 * restic looks for the repository before it reads the password, so this needs none.
 * @throws InconclusiveError if the store cannot be asked
 */
export async function hasRepository(
  location: ResticLocation,
  { context, ssh, login, address }: Backend,
): Promise<boolean> {
  const { repository: at } = location;
  const { stderr } = await runProgram(context, {
    argv: [requireProgram('restic', context), ...resticOptions(location), 'cat', 'config'],
    cwd: context.dataDir,
    env: { ...location.env, LC_ALL: 'C' },
    timeoutMs: ANSWER_MS,
  });
  const text = stderr.text.replace(/Is there a repository[^]*/u, '').replace(/(?<=:\/\/)[^\s/]*@/gu, '');
  if (/empty password|config file has zero size/u.test(text)) return true;
  if (ssh !== null && SSH_ENDED.test(text)) throw ssh.explain(at);
  const line = findErrorLine(text) ?? `no answer within ${ANSWER_MS / 1000} seconds`;
  if (ACCESS_DENIED.test(text)) {
    if (address.backend === 'rest' && !hasSecret(login)) throw noCredentials(at);
    throw new InconclusiveError('denied', `The store of ${at} denied access. Check its credentials. ${line}.`);
  }
  if (text.includes('x509: '))
    throw new InconclusiveError('tls', `The certificate of ${at} is not trusted. Specify its CA with --ca. ${line}.`);
  // rclone answers every error of its remote with "not found".
  const isRelayed = /^rclone: .*ERROR(?!.*not found)/mu.test(text);
  if (!isRelayed && MISSING.test(/unable to open config file.*/u.exec(text)?.[0] ?? '')) return false;
  throw new InconclusiveError('unreachable', `The repository ${at} is unreachable: ${line}.`);
}
