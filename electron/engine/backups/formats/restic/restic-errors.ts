/** Tells a fault of a restic repository from a problem of this laptop or the network. */
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import { findErrorLine } from '../../core/run-program.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { levelFailed, type FailedLevel } from '../../core/levels.ts';
import { FaultError, faultCorrupt } from '../../core/fault.ts';
import { InconclusiveError, repositoryUnavailable } from '../../core/outcome.ts';
import type { BackupSpec } from '../../core/spec.ts';
import { NotStreamable } from '../../streamed/entry-tree.ts';
import { isRemoteLocation } from '../../../../contract/repository-address.ts';
import { NO_PASSWORD } from './restic-commands.ts';

const NETWORK_ERROR =
  /connection refused|no such host|no route to host|broken pipe|timed out|deadline exceeded|Bad Gateway|Service Unavailable|i\/o timeout|network is unreachable|TLS handshake|connection (?:lost|reset)|couldn't connect|500 Internal Server Error|error talking HTTP to rclone|dial tcp|network is down|connection abort|Gateway Time-?out|reduce your request rate|EOF$/imu;
const PROXY_OR_CA_ERROR = /x509: |proxyconnect |Proxy Authentication Required|": Forbidden/u;
const SERVER_ERROR = /(?:response \(|: |Error |RESPONSE )(?:429|50[0-4])[):]/u;
export const SSH_ENDED = /unable to start the sftp session|ssh command exited/u;
const REMOTE_ERRORS = [NETWORK_ERROR, PROXY_OR_CA_ERROR, SERVER_ERROR, SSH_ENDED];
export const ACCESS_DENIED =
  /access ?denied|permission denied|SignatureDoesNotMatch|signature we calculated|InvalidAccessKeyId|Access Key Id you provided|token has expired|(?:response \(|: |Error |RESPONSE )40[13][):]|Auth(?:entication|orization) ?Fail/iu;
const DAMAGE =
  /contains errors|does not match|mismatch|ciphertext|invalid|not found|not exist|no such file|unexpected|wrong|damaged|corrupt|too s(?:hort|mall)|zero size|decod|decrypt|decompress|\bEOF\b|missing/iu;
const NO_CONFIG = /unable to open config file/u;
const LOST_MOUNT = /stale (?:NFS )?file handle|host is down|transport endpoint is not connected/iu;

export const outputOf = ({ stderr, stdout, reason }: ToolOutcome): string =>
  `${stderr.text}\n${stdout.text}`.trim() || (reason ?? '');

const errorLine = (text: string): string => findErrorLine(text) ?? 'no error message';

/** Whether restic could not even open the repository. */
export const isStoreAway = (text: string): boolean => [NO_CONFIG, ...REMOTE_ERRORS].some((error) => error.test(text));

/** @throws InconclusiveError unless restic's output shows a fault of the repository or its password */
export function classifyResticError(
  { at, cipher }: Pick<BackupSpec, 'at' | 'cipher'>,
  text: string,
  by = 'restic',
): FailedLevel {
  if (/wrong password|no key found|an empty password/iu.test(text) || text.includes(`unknown flag: ${NO_PASSWORD}`)) {
    if (cipher === undefined)
      throw new InconclusiveError(
        'refused',
        'The restic repository does not open without a password. Set `cipher: {secret: NAME}` in the check. If it has no password, install restic 0.17 or later.',
      );
    return levelFailed(by, { fault: 'wrong-key', detail: `the password in secret ${cipher.secret} is incorrect` });
  }
  if (saysDiskFull(text)) throw diskFull();
  if (/runtime: (?:out of|cannot allocate) memory/u.test(text))
    throw new InconclusiveError('no-memory', 'This laptop has too little memory for restic. Close other programs.');
  // A truncated pack also produces an EOF error.
  const mayBeNetwork = isRemoteLocation(at) && !/unexpected file size/iu.test(text);
  if (LOST_MOUNT.test(text) || (mayBeNetwork && REMOTE_ERRORS.some((error) => error.test(text))))
    throw new InconclusiveError('unreachable', `The repository is unreachable: ${errorLine(text)}.`);
  if (/unsupported repository version/iu.test(text))
    throw new InconclusiveError(
      'unsupported',
      "The installed restic version is too old for this repository. Add the version that writes the repository to the kit's toolbox.",
    );
  if (/\bopen \S+: permission denied/iu.test(text))
    throw new InconclusiveError(
      'no-permission',
      'Permission denied: some files in the repository belong to another account. Grant read access (chmod -R a+rX), or run as root.',
    );
  if (ACCESS_DENIED.test(text))
    throw new InconclusiveError('denied', `Access to the repository was denied: ${errorLine(text)}.`);
  if (NO_CONFIG.test(text)) throw repositoryUnavailable(at);
  if (!DAMAGE.test(text))
    throw new InconclusiveError('not-understood', `restic could not read the repository: ${errorLine(text)}.`);
  return levelFailed(by, faultCorrupt(`the repository is corrupt: ${faultLine(text)}`));
}

export function faultLine(text: string): string {
  const telling = text
    .split('\n')
    .find((line) => /does not match|ciphertext|invalid|not found|does not exist|unexpected|wrong/iu.test(line));
  return (telling ?? errorLine(text)).trim().slice(0, 200);
}

export function errorOfOutput(spec: BackupSpec, text: string): Error {
  // A tar header cannot hold every attribute name.
  if (/archive\/tar: (?:cannot encode|invalid PAX|header field)/u.test(text))
    return new NotStreamable('restic cannot write these files as a tar archive.');
  const { detail, fault } = classifyResticError(spec, text);
  return new FaultError(detail, fault);
}
