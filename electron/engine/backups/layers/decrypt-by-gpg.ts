/** Streams an OpenPGP message through gpg. */
import { join } from 'node:path';
import { tryReadText } from '../../base/files/file-access.ts';
import type { SecretHandle } from '../../base/secrets/secret.ts';
import { pipeThroughProgram } from '../../base/tool/pipe-through.ts';
import type { SampleVerdict } from '../../keys/verify/judge-plain.ts';
import { type DecryptionFault, NOT_DECRYPTED } from '../../keys/verify/known-answer-protocol.ts';
import type { BackupContext } from '../core/context.ts';
import { findSystemError, GPG_HEAD_BYTES, GpgSession, judgeMessage } from '../core/prove-by-gpg.ts';
import { requireProgram } from '../core/run-program.ts';
import type { ByteSource } from './byte-source.ts';

/** gpg reads the passphrase from the first line of stdin, and the message from the rest. */
const DECRYPT = ['--pinentry-mode', 'loopback', '--passphrase-fd', '0', '--output', '-', '--decrypt'];

/**
 * Yields the plaintext, which is only valid if the result is null. The passphrase of a private key NAME is read from
 * the secret NAME_passphrase.
 */
export async function* decryptByGpg(
  secret: SecretHandle,
  source: ByteSource,
  context: BackupContext,
): AsyncGenerator<Buffer, DecryptionFault | null> {
  const gpg = requireProgram('gpg', context);
  const session = new GpgSession(gpg, context);
  const { cwd, env } = session;
  try {
    const passphrase = await session.load(secret.bytes(), context.secrets.get(`${secret.name}_passphrase`)?.bytes());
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
