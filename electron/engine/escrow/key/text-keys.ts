/** Keys that are bytes or text without a form of their own: nothing about them can be checked but their spelling. */
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { fromBase64, fromHex } from '../share/share-text.ts';
import { correctHexDigits, readTypedText, removeGrouping, withoutLineMarks } from '../share/typed-text.ts';
import { type OpenedKey, MAX_KEY_BYTES } from './key.ts';

function bare(material: Buffer, secret: Buffer): OpenedKey {
  return { material, secret, facts: { bytes: material.length, algorithm: null, fingerprint: null }, authentic: false };
}

export function openRawKey(bytes: Buffer): OpenedKey | string {
  return bytes.length === 0 ? 'the key is empty' : bare(Buffer.from(bytes), Buffer.from(bytes));
}

/** The final newline that an editor leaves is not part of it. */
export function openPassphraseKey(bytes: Buffer): OpenedKey | string {
  const text = removeFinalNewline(bytes);
  if (text.length === 0) return 'the passphrase is empty';
  if (text.some((byte) => byte < 0x20 && byte !== 0x09))
    return 'the passphrase contains line ends or control characters';
  return bare(Buffer.from(text), Buffer.from(text));
}

/** The known answer gets the text, since its `key.encoding` decodes it. */
export function openEncodedKey(bytes: Buffer, encoding: 'hex' | 'base64'): OpenedKey | string {
  const typed = readTypedText(bytes, MAX_KEY_BYTES);
  if (typeof typed !== 'string') return `the key cannot be read: ${typed.detail}`;
  const plain = withoutLineMarks(typed);
  const text = Buffer.from(encoding === 'hex' ? correctHexDigits(removeGrouping(plain)) : plain.replace(/\s/gu, ''));
  const material = encoding === 'hex' ? fromHex(text) : fromBase64(text);
  return material === null
    ? `the key is not valid ${encoding}: characters are missing or wrong`
    : bare(material, Buffer.from(text));
}
