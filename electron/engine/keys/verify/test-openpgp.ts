/**
 * Tests a key against OpenPGP messages by running gpg in a temporary home directory. A wrong passphrase can still yield
 * a session key, so the integrity check at the end of the message must pass. Runs only in the quorum child.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { looksLikeSecretKey, openGpgHome } from '../key/gpg-home.ts';
import { isSealedByRfc9580 } from '../key/openpgp-packets.ts';
import { type SampleVerdict, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { KeyTestContext, EncryptedSample } from './sample.ts';

/** @param secret a passphrase, or a secret key that `context.passphrase` unlocks */
export function testOpenpgp(secret: Buffer, sample: EncryptedSample, context: KeyTestContext): SampleVerdict {
  if (sample.tail.length > 0) return sampleUndecided('the message is too large to test');
  const gpg = openGpgHome(context.programs);
  if (gpg === null)
    return sampleUndecided('gpg is required to decrypt OpenPGP messages but is not installed on this laptop');
  try {
    const isKey = looksLikeSecretKey(secret);
    if (isKey && !gpg.call(['--import'], secret).ok)
      return sampleRefused('the secret is not an OpenPGP secret key that gpg can read');
    const message = join(gpg.folder, 'message');
    writeFileSync(message, sample.head, { mode: 0o600 });
    const unlock = Buffer.from(removeFinalNewline(isKey ? (context.passphrase ?? Buffer.alloc(0)) : secret));
    const { ok, lines } = gpg.call(['--passphrase-fd', '0', ...gpgDecryptArguments(message, gpg.folder)], unlock);
    const opening = judgeGpgStatus(ok, lines);
    return opening.opens !== true && isSealedByRfc9580(sample.head)
      ? sampleUndecided('the message uses RFC 9580 encryption, which gpg does not support: use another tool such as sq')
      : opening;
  } finally {
    gpg.end();
  }
}

/** The plaintext is discarded. On Windows that requires a temporary file in `folder`. */
export function gpgDecryptArguments(message: string, folder: string): string[] {
  const output = process.platform === 'win32' ? join(folder, 'plain') : '/dev/null';
  return ['--pinentry-mode', 'loopback', '--status-fd', '1', '--yes', '--output', output, '--decrypt', message];
}

/** Parses gpg's machine-readable status lines (see doc/DETAILS in the GnuPG source). */
export function judgeGpgStatus(ok: boolean, lines: string): SampleVerdict {
  const said = (word: string): boolean => new RegExp(`^\\[GNUPG:\\] ${word}\\b`, 'mu').test(lines);
  if (said('NODATA') || said('UNEXPECTED'))
    return sampleRefused('the sample is not an OpenPGP message, or it is truncated');
  if (!ok || !said('DECRYPTION_OKAY'))
    return sampleRefused(
      said('NO_SECKEY') && !said('BAD_PASSPHRASE')
        ? 'the message was encrypted for a different key, or the key is locked'
        : 'the key does not decrypt the message, or the message is corrupt',
    );
  const whole = said('GOODMDC') || /^\[GNUPG:\] DECRYPTION_INFO \d+ \d+ [1-9]/mu.test(lines);
  return whole
    ? sampleOpened('authenticated', 'gpg decrypts the entire message and the integrity check passes')
    : sampleUndecided('the message has no integrity protection, so the key cannot be verified');
}
