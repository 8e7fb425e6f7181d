/**
 * The format of user-facing errors across all process boundaries.
 *
 * "No match" is a return value, and a broken invariant is an ordinary exception. User errors and invalid input throw
 * `EngineError`. `electron/contract/exit-codes.ts` maps error codes to exit codes.
 */
import { z } from 'zod';
import { errorMessage } from './error-message.ts';
import { HostKey } from './host-key.ts';

export const ErrorCode = z.enum([
  'usage', // invalid command line or call, or a required parameter is missing
  'not-found', // a runbook, run, file or tool does not exist
  'refused', // invalid input, such as a runbook, share or bundle
  'bad', // negative result: lint errors, not ready, audit log altered, run failed
  'waiting', // user input is required, but the session is not interactive
  'locked', // another Blackstart process has locked the data folder
  'disk', // disk error or disk full
  'internal', // a bug in Blackstart
]);
export type ErrorCode = z.infer<typeof ErrorCode>;

/** Identifies errors that callers handle specially, or that the manual explains. Callers must never match on the message text. */
export const ErrorReason = z.enum([
  'not-signed', // the folder has no manifest
  'prompt-cancelled', // the user pressed Ctrl-C or Ctrl-D at a prompt
  'not-a-kit', // the manifest only covers runbooks
  'time-not-covered', // the backup cannot be recovered to the requested point in time
  'unknown-signer', // signed by a key that this laptop does not know
  'password-needed', // the target server requires a password or rejected the one given
  'host-key', // the host's SSH key is new or has changed
  'login-refused', // the host rejected the SSH login, or sudo asks for a password
  'unreachable', // the host did not answer, or the connection was lost
  'outdated-script', // the forced command on the host is too old, or for another system
  'no-engine', // the host has no container engine that this account may use
  'unverified-text', // production fails a health check, or its text is not known to come from the data
  'nothing-deployed', // the host does not run the project or service
  'credentials', // a backup store rejected the login
  'no-backup', // a location has no backup
  'tool-missing', // this laptop lacks a program
  'server-missing', // this laptop lacks the database server for a backup
  'no-sandbox', // the sandbox server cannot run a rehearsal
  'wrong-passphrase', // of a person, or of the credential file
  'wrong-shares', // the key shares do not open the kit
  'other-signer', // the kit's signer is not the one on the share sheets
  'other-files', // the folder for a kit has files that are not part of one
  'start-refused', // a live run lacks an operator, a signature or readiness
  'target-in-use', // a restore would overwrite data
  'attacked-target', // after an attack, no target was selected
  'unlogged-rows', // a failback would empty unlogged tables
]);
export type ErrorReason = z.infer<typeof ErrorReason>;

/** Location of an error in an input file. Line and column are 1-based. */
export const SourceLocation = z.object({
  file: z.string().optional(),
  line: z.int().optional(),
  column: z.int().optional(),
});
export type SourceLocation = z.infer<typeof SourceLocation>;

/** Serialised form of an error. Error objects lose their class when they are sent between processes. */
export const ErrorEnvelope = z.object({
  code: ErrorCode,
  reason: ErrorReason.optional(),
  message: z.string(),
  hint: z.string().optional(),
  at: SourceLocation.optional(),
  /** The key of a backup server that must be accepted first. */
  host_key: HostKey.optional(),
});
export type ErrorEnvelope = z.infer<typeof ErrorEnvelope>;

export class EngineError extends Error {
  override readonly name = 'EngineError';
  readonly code: ErrorCode;
  readonly reason: ErrorReason | undefined;
  readonly hint: string | undefined;
  readonly at: SourceLocation | undefined;
  readonly hostKey: HostKey | undefined;

  /** @param detail.hint one sentence that tells the user what to do */
  constructor(
    code: ErrorCode,
    message: string,
    detail: Pick<ErrorEnvelope, 'reason' | 'hint' | 'at' | 'host_key'> & { cause?: unknown } = {},
  ) {
    super(message, { cause: detail.cause });
    this.code = code;
    this.reason = detail.reason;
    this.hint = detail.hint;
    this.at = detail.at;
    this.hostKey = detail.host_key;
  }

  toEnvelope(): ErrorEnvelope {
    return {
      code: this.code,
      ...(this.reason === undefined ? {} : { reason: this.reason }),
      message: this.message,
      ...(this.hint === undefined ? {} : { hint: this.hint }),
      ...(this.at === undefined ? {} : { at: this.at }),
      ...(this.hostKey === undefined ? {} : { host_key: this.hostKey }),
    };
  }
}

/** Converts any thrown value to a user-facing error, without the stack trace. */
export function toEnvelope(thrown: unknown): ErrorEnvelope {
  if (thrown instanceof EngineError) return thrown.toEnvelope();
  const message = thrown instanceof z.ZodError ? describeInvalidValues(thrown) : errorMessage(thrown);
  return {
    code: 'internal',
    message,
    hint: 'This is a bug in Blackstart. Set BLACKSTART_DEBUG=1 to see the stack trace.',
  };
}

/** Builds a short message, because the message of a `ZodError` is a long JSON dump. */
function describeInvalidValues({ issues }: z.ZodError): string {
  return issues
    .map(
      ({ path, message }) =>
        `${path.length === 0 ? 'A value' : `The value of "${path.join('.')}"`} is invalid (${message}).`,
    )
    .join(' ');
}

/** Formats any thrown value as one line, including its hint if it has one. */
export function describeError(thrown: unknown): string {
  if (thrown instanceof EngineError && thrown.hint !== undefined) return `${thrown.message} ${thrown.hint}`;
  return errorMessage(thrown);
}

export function fromEnvelope(envelope: ErrorEnvelope): EngineError {
  return new EngineError(envelope.code, envelope.message, envelope);
}

/**
 * Returns null if `attempt` throws an `EngineError`, for input that may be invalid or missing. Other errors are
 * rethrown.
 */
export function nullIfRefused<T>(attempt: () => T): T | null {
  try {
    return attempt();
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}
