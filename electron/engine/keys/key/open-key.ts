/** Parses an unsplit key according to its format. Runs only in the quorum child. */
import type { KeyFormat } from '../../../contract/recovery-keys.ts';
import { passphraseVariants, toPlainUtf8 } from '../../base/files/typed-secret.ts';
import { type KeyInput, type OpenedKey, MAX_KEY_BYTES } from './key.ts';
import { describeOtherKeyFormat, describePublicFile } from './name-key-file.ts';
import { openOpenpgp } from './openpgp.ts';
import { openJwk, openPkcs8 } from './private-keys.ts';
import { bareKey, openEncodedKey, openPassphraseKey } from './bare-key.ts';
import { openBorgKey } from './borg-key.ts';
import { describeLockedFile } from './locked-file.ts';

/** Returns the key, or an error message that contains no key material. */
export async function openKey(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  const locked = describeLockedFile(input.bytes);
  if (input.bytes.length > MAX_KEY_BYTES)
    return locked ?? `the input is too large for a key (${input.bytes.length} bytes)`;
  if (locked !== null && format !== 'raw') return locked;
  if (input.bytes.length === 0) return 'the input is empty';
  const bytes = format === 'raw' ? input.bytes : toPlainUtf8(input.bytes); // Every byte of a raw key is significant.
  const opened = describePublicFile(bytes) ?? (await openByAny(format, { ...input, bytes }));
  return typeof opened === 'string' ? (describeOtherKeyFormat(format, bytes) ?? opened) : opened;
}

async function openByAny(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  if (input.passphrase === null) return openFormat(format, input);
  let first: string | null = null;
  for (const passphrase of passphraseVariants(input.passphrase, null)) {
    const opened = await openFormat(format, { ...input, passphrase });
    if (typeof opened !== 'string') return opened;
    first ??= opened;
  }
  return first ?? 'the key is unreadable';
}

async function openFormat(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  switch (format) {
    case 'age':
      return (await import('./age-identities.ts')).openAgeIdentity(input); // Load lazily, because each of these large libraries serves only one format.
    case 'openpgp':
      return openOpenpgp(input);
    case 'borg':
      return openBorgKey(input.bytes);
    case 'pkcs12':
      return (await import('./pkcs12.ts')).openPkcs12(input);
    case 'pkcs8':
      return openPkcs8(input);
    case 'jwk':
      return openJwk(input);
    case 'raw':
      return bareKey(input.bytes);
    case 'hex':
    case 'base64':
      return openEncodedKey(input.bytes, format);
    case 'passphrase':
      return openPassphraseKey(input.bytes);
    case 'kms-wrapped':
      return 'a KMS-wrapped key cannot be decrypted offline';
  }
}
