/** Decrypts a backup with the key specified in its check. */
import type { ProbeOf } from '../../../contract/check.ts';
import { decryptBackupFile } from '../../keys/verify/known-answer.ts';
import type { DecryptionFault } from '../../keys/verify/known-answer-protocol.ts';
import { type BackupContext, requireSecret } from '../core/context.ts';
import type { SecretHandle } from '../../base/secrets/secret.ts';
import { tryGpg } from '../core/prove-by-gpg.ts';
import { requireProgram } from '../core/run-program.ts';
import { levelFailed, levelVerified, type LevelResult } from '../core/ladder.ts';
import { BACKUP_SECRET } from '../core/spec.ts';
import { InconclusiveError } from '../core/outcome.ts';

type Cipher = NonNullable<ProbeOf<'backup'>['cipher']>;

/**
 * @param to A path in a private directory, which the caller must remove.
 * @param isBeginning True if `from` is intentionally only the start of the backup.
 */
export async function decryptSealedBackup(
  cipher: Cipher,
  from: string,
  to: string,
  context: BackupContext,
  isBeginning = false,
): Promise<LevelResult> {
  const { secret: name, answer } = cipher;
  if (answer === undefined)
    throw new InconclusiveError(
      'refused',
      `The check specifies the secret ${name} for the encrypted backup, but not the encryption method. Set \`cipher.answer\`.`,
    );
  const secret = requireSecret(context, name, 'the backup cannot be decrypted');
  context.progress('decrypting the backup');
  const fault =
    answer.kind === 'openpgp'
      ? await decryptByGpg(secret, from, to, context)
      : await decryptBackupFile(
          { answer, secret: secret.bytes(), from, to, isBeginning },
          { nodePath: context.nodePath, signal: context.signal },
        );
  if (fault !== null && typeof fault !== 'string')
    throw new InconclusiveError(
      'not-decrypted',
      `Decryption was inconclusive: ${fault.undecided}. The key and the backup may both be valid.`,
    );
  // A user who passed the key to a command does not know its internal secret name.
  const tried = name === BACKUP_SECRET ? '' : ` (using secret ${name})`;
  return fault === null
    ? levelVerified(answer.kind, 'opened')
    : levelFailed(answer.kind, { fault: 'wrong-key', detail: `${fault}${tried}` });
}

/**
 * The passphrase of a private key NAME is read from the secret NAME_passphrase. Returns the reason for a failure, or
 * null on success.
 */
async function decryptByGpg(
  secret: SecretHandle,
  from: string,
  to: string,
  context: BackupContext,
): Promise<DecryptionFault | null> {
  requireProgram('gpg', context);
  const passphrase = context.secrets.get(`${secret.name}_passphrase`)?.bytes();
  const { opens, detail } = await tryGpg(secret.bytes(), from, context, { to, passphrase });
  if (opens === null) return { undecided: detail };
  return opens ? null : 'the key does not decrypt the backup, or the backup is corrupt or truncated';
}

/** age, OpenPGP and AEAD authenticate every byte. `openssl enc` provides no integrity protection. */
export function intactByEncryption({ answer }: Cipher): LevelResult | null {
  return answer?.kind === 'age' || answer?.kind === 'openpgp' || answer?.kind === 'aead'
    ? levelVerified(answer.kind, 'authenticated encryption covers all data')
    : null;
}
