/** Whole keys by their format. Runs only in the escrow child. */
import type { KeyFormat } from '../../../contract/escrow.ts';
import { passphraseSpellings, toPlainUtf8 } from '../../base/files/typed-secret.ts';
import { type KeyInput, type OpenedKey, MAX_KEY_BYTES } from './key.ts';
import { describeOtherKeyFormat, describePublicFile } from './name-key-file.ts';
import { openOpenpgp } from './openpgp.ts';
import { openJwk, openPkcs8 } from './private-keys.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { fromBase64, fromHex } from '../share/share-text.ts';
import { correctHexDigits, readTypedText, removeGrouping, withoutLineMarks } from '../share/typed-text.ts';

/** @returns the key, or why there is none, in words that hold nothing of it */
export async function openKey(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  if (input.bytes.length > MAX_KEY_BYTES) return `it has ${input.bytes.length} bytes, too many for a key`;
  if (input.bytes.length === 0) return 'it is empty';
  const bytes = format === 'raw' ? input.bytes : toPlainUtf8(input.bytes); // of a bare key every byte counts
  const opened = describePublicFile(bytes) ?? (await openByAny(format, { ...input, bytes }));
  return typeof opened === 'string' ? (describeOtherKeyFormat(format, bytes) ?? opened) : opened;
}

async function openByAny(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  if (input.passphrase === null) return openFormat(format, input);
  let first: string | null = null;
  for (const passphrase of passphraseSpellings(input.passphrase, null)) {
    const opened = await openFormat(format, { ...input, passphrase });
    if (typeof opened !== 'string') return opened;
    first ??= opened;
  }
  return first ?? 'it cannot be opened';
}

async function openFormat(format: KeyFormat, input: KeyInput): Promise<OpenedKey | string> {
  switch (format) {
    case 'age':
      return (await import('./age-identities.ts')).openAgeIdentity(input); // large libraries, for one format each
    case 'openpgp':
      return openOpenpgp(input);
    case 'pkcs12':
      return (await import('./pkcs12.ts')).openPkcs12(input);
    case 'pkcs8':
      return openPkcs8(input);
    case 'jwk':
      return openJwk(input);
    case 'raw':
      return openRawKey(input.bytes);
    case 'hex':
    case 'base64':
      return openEncodedKey(input.bytes, format);
    case 'passphrase':
      return openPassphraseKey(input.bytes);
    case 'kms-wrapped':
      return 'a key that a key service wrapped cannot be opened offline';
  }
}

/** Keys that are bytes or text without a form of their own: nothing about them can be checked but their spelling. */
function bare(material: Buffer, secret: Buffer): OpenedKey {
  return { material, secret, facts: { bytes: material.length, algorithm: null, fingerprint: null }, authentic: false };
}

function openRawKey(bytes: Buffer): OpenedKey | string {
  return bytes.length === 0 ? 'the key is empty' : bare(Buffer.from(bytes), Buffer.from(bytes));
}

/** The final newline that an editor leaves is not part of it. */
function openPassphraseKey(bytes: Buffer): OpenedKey | string {
  const text = removeFinalNewline(bytes);
  if (text.length === 0) return 'the passphrase is empty';
  if (text.some((byte) => byte < 0x20 && byte !== 0x09))
    return 'the passphrase contains line ends or control characters';
  return bare(Buffer.from(text), Buffer.from(text));
}

/** The known answer gets the text, since its `key.encoding` decodes it. */
function openEncodedKey(bytes: Buffer, encoding: 'hex' | 'base64'): OpenedKey | string {
  const typed = readTypedText(bytes, MAX_KEY_BYTES);
  if (typeof typed !== 'string') return `the key cannot be read: ${typed.detail}`;
  const plain = withoutLineMarks(typed);
  const text = Buffer.from(encoding === 'hex' ? correctHexDigits(removeGrouping(plain)) : plain.replace(/\s/gu, ''));
  const material = encoding === 'hex' ? fromHex(text) : fromBase64(text);
  return material === null
    ? `the key is not valid ${encoding}: characters are missing or wrong`
    : bare(material, Buffer.from(text));
}
