/** Decrypts a backup with the key specified in its check. */
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { ProbeOf } from '../../../contract/check.ts';
import { decryptInChild } from '../../keys/verify/decrypt-in-child.ts';
import { type BackupContext, requireSecret } from '../core/context.ts';
import { ByteSource } from './byte-source.ts';
import { decryptByGpg } from './decrypt-by-gpg.ts';
import { levelFailed, levelVerified, type LevelResult } from '../core/ladder.ts';
import { BACKUP_SECRET } from '../core/spec.ts';
import { InconclusiveError } from '../core/outcome.ts';

export type Cipher = NonNullable<ProbeOf<'backup'>['cipher']>;

/** Yields the plaintext. Returns a failure, or what the encryption proves about the file's integrity. */
export async function* decryptStream(
  cipher: Cipher,
  source: ByteSource,
  context: BackupContext,
): AsyncGenerator<Buffer, LevelResult | null> {
  const { secret: name, answer } = cipher;
  if (answer === undefined)
    throw new InconclusiveError(
      'refused',
      `The check specifies the secret ${name} for the encrypted backup, but not the encryption method. Set \`cipher.answer\`.`,
    );
  const secret = requireSecret(context, name, 'the backup cannot be decrypted');
  const fault =
    answer.kind === 'openpgp'
      ? yield* decryptByGpg(secret, source, context)
      : yield* decryptInChild(answer, secret.bytes(), source, context);
  if (fault !== null && typeof fault !== 'string')
    throw new InconclusiveError(
      'not-decrypted',
      `Decryption was inconclusive: ${fault.undecided}. The key and the backup may both be valid.`,
    );
  // A user who passed the key to a command does not know its internal secret name.
  const tried = name === BACKUP_SECRET ? '' : ` (using secret ${name})`;
  return fault === null
    ? intactByEncryption(cipher)
    : levelFailed(answer.kind, { fault: 'wrong-key', detail: `${fault}${tried}` });
}

/**
 * After a failure, `to` has what was decrypted until then, so `from` can be the start of a backup.
 * @param to A path in a private directory, which the caller must remove.
 */
export async function decryptSealedBackup(
  cipher: Cipher,
  from: string,
  to: string,
  context: BackupContext,
): Promise<LevelResult> {
  let result = levelVerified('decryption', 'opened');
  async function* decrypt(): AsyncGenerator<Buffer> {
    // The source throws the error when it is read.
    const file = createReadStream(from).on('error', () => {});
    try {
      result = (yield* decryptStream(cipher, new ByteSource(file), context)) ?? result;
    } finally {
      file.destroy();
    }
  }
  context.progress('decrypting the backup');
  await writeFile(to, decrypt(), { mode: 0o600 });
  return result;
}

/** age, OpenPGP and AEAD authenticate every byte. `openssl enc` provides no integrity protection. */
function intactByEncryption({ answer }: Cipher): LevelResult | null {
  return answer?.kind === 'age' || answer?.kind === 'openpgp' || answer?.kind === 'aead'
    ? levelVerified(answer.kind, 'authenticated encryption covers all data')
    : null;
}
