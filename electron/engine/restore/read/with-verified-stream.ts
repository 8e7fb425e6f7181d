/** Gives a reader a stored file, and makes sure that its checksums and its key decide the result before the format. */
import { EngineError } from '../../../contract/errors.ts';
import { ReceiverFailed } from '../../backups/core/data-receiver.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { type Cipher, decryptStream } from '../../backups/layers/open-seal.ts';
import type { StoredFile } from '../../backups/sources/stored-file.ts';
import { prepareFileSums } from './file-sums.ts';
import { type Decrypt, RejectedFile, VerifiedStream } from './verified-stream.ts';
import { FaultError } from '../../backups/core/fault.ts';

/** After any other error, a checksum may still show that the backup is corrupt. */
function endsAtOnce(thrown: unknown): boolean {
  if (thrown instanceof InconclusiveError)
    return ['unreachable', 'server-error', 'no-space', 'mismatch'].includes(thrown.reason);
  return thrown instanceof ReceiverFailed || thrown instanceof EngineError;
}

export async function withVerifiedStream(
  { spec, context, reading }: ReadTask,
  file: StoredFile,
  cipher: Cipher | undefined,
  work: (stream: VerifiedStream) => Promise<void>,
): Promise<void> {
  const decrypt: Decrypt | null = cipher === undefined ? null : (source, own) => decryptStream(cipher, source, own);
  const stream = new VerifiedStream(file, { sums: prepareFileSums(spec, file, context), decrypt }, context);
  try {
    const [attempt] = await Promise.allSettled([work(stream)]);
    if (attempt.status === 'fulfilled' || !endsAtOnce(attempt.reason)) await stream.verify();
    if (attempt.status === 'rejected') throw attempt.reason;
  } catch (thrown) {
    // A level that a preview has set is not valid until the file has been verified.
    if (stream.failure !== null || stream.facts.sha256 === undefined) reading.withdraw('listed');
    const cause = stream.failure?.thrown ?? thrown;
    // The enclosing backup could not provide the file.
    if (stream.failure !== null && cause instanceof FaultError)
      return reading.fail('listed', 'full read', { fault: cause.fault, detail: cause.detail });
    if (!(cause instanceof RejectedFile)) throw cause;
    reading.fail(cause.level, cause.result.by, cause.result);
  } finally {
    reading.note(stream.facts);
    await stream.close();
  }
}
