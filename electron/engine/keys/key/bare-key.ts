/** Handles unstructured keys (raw bytes or text), for which only the encoding can be validated. */
import type { KeyFormat } from '../../../contract/recovery-keys.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { passphraseVariants, toPlainUtf8 } from '../../base/files/typed-secret.ts';
import { fromBase64, fromHex } from '../share/share-text.ts';
import { correctHexDigits, readTypedText, removeGrouping, withoutLineMarks } from '../share/typed-text.ts';
import { BORG_ADVICE, isBorgPaperKey, openBorgKey } from './borg-key.ts';
import { MAX_KEY_BYTES, type OpenedKey } from './key.ts';
import { describeOtherKeyFormat } from './name-key-file.ts';

export function bareKey(material: Buffer, secret: Buffer = material): OpenedKey {
  return {
    material: Buffer.from(material),
    secret: Buffer.from(secret),
    facts: { bytes: material.length, algorithm: null, fingerprint: null },
    authentic: false,
  };
}

/** Strips the trailing newline that editors add. */
export function openPassphraseKey(bytes: Buffer): OpenedKey | string {
  const text = Buffer.from(removeFinalNewline(bytes));
  const groups = recoveryGroups(text);
  if (groups !== null) return openRecoveryDigits(groups, text);
  const end = text.indexOf('\n');
  const line = end < 0 ? text : Buffer.from(removeFinalNewline(text.subarray(0, end + 1)));
  if (line.length === 0)
    return end < 0 ? 'the passphrase is empty' : 'the passphrase is read from the first line, which is empty';
  if (text.some((byte) => byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d) || line.includes('\r'))
    return 'the passphrase contains control characters that cannot be typed: use the raw format for a binary key file';
  if (text.toString('latin1', line.length).trim() === '') return bareKey(line);
  const note =
    'The file has multiple lines. Only the first is used as the passphrase, as in gpg and openssl. If your backup tool reads the whole file, re-enroll it in raw format.';
  return describeOtherKeyFormat('passphrase', bytes) ?? { ...bareKey(line), note };
}

/** Matches the BitLocker recovery password format: 48 digits in eight groups. */
function recoveryGroups(bytes: Buffer): string[] | null {
  const groups = bytes
    .toString('utf8')
    .trim()
    .split(/[\s\u2010-\u2015-]+/u);
  return groups.length === 8 && groups.every((group) => /^\d{6}$/u.test(group)) ? groups : null;
}

/**
 * Every BitLocker group is a multiple of 11. The odds that six of eight random groups are multiples of 11 are 1 in
 * 75,000.
 */
function openRecoveryDigits(groups: readonly string[], typed: Buffer): OpenedKey | string {
  const wrong = groups.flatMap((group, at) => (Number(group) % 11 === 0 ? [] : [at + 1]));
  if (wrong.length === 1 || wrong.length === 2)
    return `the BitLocker recovery password has a typo in group ${wrong.join(' and group ')}: compare the six digits with the printout`;
  const key = bareKey(Buffer.from(groups.join('-')));
  return key.material.equals(typed)
    ? key
    : { ...key, note: 'The 48 digits were normalised to the BitLocker format, with hyphens between the groups.' };
}

/** The canary receives the encoded text, because it decodes the key according to its own `key.encoding`. */
export function openEncodedKey(bytes: Buffer, encoding: 'hex' | 'base64'): OpenedKey | string {
  const typed = readTypedText(bytes, MAX_KEY_BYTES);
  if (typeof typed !== 'string') return `the key is unreadable: ${typed.detail}`;
  const plain = withoutLineMarks(typed);
  const text = Buffer.from(encoding === 'hex' ? correctHexDigits(removeGrouping(plain)) : plain.replace(/\s/gu, ''));
  const material = encoding === 'hex' ? fromHex(text) : fromBase64(text);
  return material === null
    ? `the key is not valid ${encoding}: characters are missing or invalid`
    : bareKey(material, text);
}

/**
 * Returns other forms in which the same key may have been enrolled: typed on a different keyboard, grouped differently,
 * or read byte for byte.
 */
export function enrolledVariants(format: KeyFormat, bytes: Buffer): OpenedKey[] {
  if (format === 'raw') {
    const borg = isBorgPaperKey(bytes) ? openBorgKey(bytes) : null;
    if (borg === null || typeof borg === 'string') return [];
    return [Buffer.concat([Buffer.from(BORG_ADVICE), borg.secret]), borg.secret].map((one) =>
      bareKey(one, borg.secret),
    );
  }
  if (format !== 'passphrase') return [];
  const digits = toPlainUtf8(bytes)
    .toString('utf8')
    .replace(/[\s\u2010-\u2015-]/gu, '');
  const groups = /^\d{48}$/u.test(digits) ? (digits.match(/\d{6}/gu) ?? []) : [];
  const regrouped = groups.length === 0 ? [] : ['-', ' ', ''].map((between) => Buffer.from(groups.join(between)));
  const typed = passphraseVariants(bytes, null).flatMap((one) => {
    const opened = groups.length === 0 ? openPassphraseKey(toPlainUtf8(one)) : bareKey(one);
    return typeof opened === 'string' ? [] : [opened];
  });
  return [...regrouped.map((one) => bareKey(one)), ...typed];
}
