/** Classifies the errors that only a repository behind `borg serve` has. */
import { shellWord } from '../../../../contract/quoting.ts';
import { FaultError } from '../../core/fault.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { SshCommand } from '../../sources/repository/ssh-command.ts';

/** The account cannot write to the repository, so Borg cannot change it without a lock either. */
export const CANNOT_LOCK = /Failed to create\/acquire the lock .*(?:Read-only file system|Permission denied)/u;

export function classifyRemoteError(text: string, at: string, ssh: SshCommand): Error | null {
  if (
    /Connection closed by remote host|Connection to remote host is broken|BrokenPipeError|unexpected RPC data/u.test(
      text,
    )
  )
    return ssh.explain(at);
  if (/Failed to create\/acquire the lock .*\(timeout\)/u.test(text))
    return new InconclusiveError(
      'locked',
      `The repository ${at} is locked by another Borg process. Try again when that job has finished. If no job is running, remove the lock with: borg break-lock ${shellWord(at)}`,
    );
  if (/Failed to create\/acquire the lock .*(?:No space|quota)/u.test(text))
    return new InconclusiveError('server-error', `Borg cannot lock ${at}, because the server's disk is full.`);
  if (/Repository path not allowed|PermissionError|Permission denied/u.test(text))
    return new InconclusiveError('denied', `The server denied access to ${at}. Check the path and the SSH account.`);
  return /^Repository .* does not exist|is not a valid repository/mu.test(text)
    ? new FaultError(`no Borg repository was found at ${at}`, 'missing')
    : null;
}
