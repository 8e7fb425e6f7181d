/** Decrypts a backup with the key specified in its check. */
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import { decryptInChild } from '../../keys/verify/decrypt-in-child.ts';
import { type BackupContext, requireSecret, findMissingKeyPart } from '../core/context.ts';
import { levelFailed, levelVerified, type LevelResult } from '../core/levels.ts';
import { BACKUP_SECRET } from '../core/spec.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import type { SecretHandle } from '../../base/secrets/secret.ts';
import { pipeThroughProgram } from '../../base/tool/pipe-through.ts';
import type { SampleVerdict } from '../../keys/verify/judge-plain.ts';
import { type DecryptionFault, NOT_DECRYPTED } from '../../keys/verify/known-answer-protocol.ts';
import { findSystemError, GPG_HEAD_BYTES, GpgSession, judgeMessage } from '../core/test-key-by-gpg.ts';
import { requireProgram } from '../core/run-program.ts';
import { ByteSource } from './byte-source.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

export type Cipher = NonNullable<ProbeOf<'backup'>['cipher']>;

/** gpg reads the passphrase from the first line of stdin, and the message from the rest. */
const DECRYPT = ['--pinentry-mode', 'loopback', '--passphrase-fd', '0', '--output', '-', '--decrypt'];

/**
 * Streams an OpenPGP message through gpg.
 * Yields the plaintext, which is only valid if the result is null. The passphrase of a private key NAME is read from
 * the secret NAME_passphrase.
 */
async function* decryptByGpg(
  secret: SecretHandle,
  source: ByteSource,
  context: BackupContext,
): AsyncGenerator<Buffer, DecryptionFault | null> {
  const gpg = requireProgram('gpg', context);
  const session = new GpgSession(gpg, context);
  const { cwd, env } = session;
  try {
    const passphrase = await session.load(
      secret.bytes(),
      context.secrets.get(passphraseSecretOf(secret.name))?.bytes(),
    );
    if ('opens' in passphrase) return faultOf(passphrase);
    const head = await source.peek(GPG_HEAD_BYTES);
    source.giveBack(passphrase);
    // The log can quote the message, so the status lines need a file of their own.
    const status = join(cwd, 'status');
    const args = [...session.args, '--status-file', status, ...DECRYPT];
    const { exitCode, words } = yield* pipeThroughProgram(source, gpg, args, { cwd, env, host: context });
    if (exitCode === null) return { undecided: 'gpg did not finish' };
    const systemError = exitCode === 0 ? null : findSystemError(words);
    return faultOf(systemError ?? judgeMessage(exitCode === 0, tryReadText(status) ?? '', head));
  } finally {
    await session.close();
  }
}

function faultOf({ opens, detail }: SampleVerdict): DecryptionFault | null {
  if (opens === null) return { undecided: detail };
  return opens ? null : NOT_DECRYPTED;
}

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
      `Decryption could not be verified: ${fault.undecided}. The key and the backup may both be valid.`,
    );
  const missing = fault === null ? undefined : findMissingKeyPart(context, name);
  if (missing !== undefined) requireSecret(context, missing, 'the backup cannot be decrypted');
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
