/**
 * The one shape of a user-facing error, on every boundary.
 *
 * "No match" is a value and a broken invariant is an exception; what the operator or the input got wrong is an
 * `EngineError`. Codes map to exit codes in one place: `electron/contract/exit-codes.ts`.
 */
import { z } from 'zod';

export const ErrorCode = z.enum([
  'usage', // the command line or a call was wrong, or a required parameter is missing
  'not-found', // a runbook, run, file or tool does not exist
  'refused', // input that is not a valid runbook, share, bundle, …
  'bad', // the answer is bad: lint errors, not ready, record altered, run failed
  'waiting', // a person is needed and nobody can be asked here
  'locked', // another Blackstart holds the data folder
  'disk', // the disk failed or is full under us
  'internal', // a fault of ours
]);
export type ErrorCode = z.infer<typeof ErrorCode>;

/** Which error it is, where a caller does something else than show it. Nobody decides by a message. */
export const ErrorReason = z.enum([
  'not-signed', // the folder has no manifest
  'not-a-kit', // its manifest signs runbooks only
  'unknown-signer', // no key that this laptop knows signed it
  'password-needed', // the server of a restore asks for a password, or refuses the one that was given
]);
export type ErrorReason = z.infer<typeof ErrorReason>;

/** Where in an input the fault lies; line and column count from 1. */
export const SourceLocation = z.object({
  file: z.string().optional(),
  line: z.int().optional(),
  column: z.int().optional(),
});
export type SourceLocation = z.infer<typeof SourceLocation>;

/** How an error crosses a boundary: error objects lose their class between processes. */
export const ErrorEnvelope = z.object({
  code: ErrorCode,
  reason: ErrorReason.optional(),
  message: z.string(),
  hint: z.string().optional(),
  at: SourceLocation.optional(),
});
export type ErrorEnvelope = z.infer<typeof ErrorEnvelope>;

export class EngineError extends Error {
  override readonly name = 'EngineError';
  readonly code: ErrorCode;
  readonly reason: ErrorReason | undefined;
  readonly hint: string | undefined;
  readonly at: SourceLocation | undefined;

  /** @param detail.hint what to do about it, one sentence */
  constructor(
    code: ErrorCode,
    message: string,
    detail: Pick<ErrorEnvelope, 'reason' | 'hint' | 'at'> & { cause?: unknown } = {},
  ) {
    super(message, { cause: detail.cause });
    this.code = code;
    this.reason = detail.reason;
    this.hint = detail.hint;
    this.at = detail.at;
  }

  toEnvelope(): ErrorEnvelope {
    return {
      code: this.code,
      ...(this.reason === undefined ? {} : { reason: this.reason }),
      message: this.message,
      ...(this.hint === undefined ? {} : { hint: this.hint }),
      ...(this.at === undefined ? {} : { at: this.at }),
    };
  }
}

/** What any thrown value looks like to a person; the stack stays behind. */
export function toEnvelope(thrown: unknown): ErrorEnvelope {
  if (thrown instanceof EngineError) return thrown.toEnvelope();
  const message = thrown instanceof z.ZodError ? describeInvalidValues(thrown) : messageOf(thrown);
  return { code: 'internal', message, hint: 'This is a fault in Blackstart; set BLACKSTART_DEBUG=1 to see where.' };
}

/** The error's own message is a page of JSON. */
function describeInvalidValues({ issues }: z.ZodError): string {
  return issues
    .map(
      ({ path, message }) =>
        `${path.length === 0 ? 'A value' : `The value of "${path.join('.')}"`} is invalid (${message}).`,
    )
    .join(' ');
}

/** What any thrown value says to a person, with what to do where it knows; one line, for a reason or a notice. */
export function describeError(thrown: unknown): string {
  if (thrown instanceof EngineError && thrown.hint !== undefined) return `${thrown.message} ${thrown.hint}`;
  return messageOf(thrown);
}

export function fromEnvelope(envelope: ErrorEnvelope): EngineError {
  return new EngineError(envelope.code, envelope.message, envelope);
}

/** For input that may be invalid or missing: null instead of an `EngineError`. Other faults are thrown. */
export function nullIfRefused<T>(attempt: () => T): T | null {
  try {
    return attempt();
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}

export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
