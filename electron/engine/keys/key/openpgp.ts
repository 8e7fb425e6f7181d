/**
 * Reads and tests OpenPGP secret keys with gpg. The key material is the fingerprints of the primary key and subkeys
 * whose secret parts are present.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { type TemporaryGpgHome, openGpgHome } from './gpg-home.ts';
import type { KeyInput, OpenedKey } from './key.ts';
import { PACKET_TAG, readPacketHeader, removeArmor } from './openpgp-packets.ts';
import { hasNumberedHexLines, isPaperkey, restorePaperkey } from './paperkey.ts';

/** Algorithm IDs from RFC 9580, section 9.1. */
const ALGORITHMS: Readonly<Record<string, string>> = {
  1: 'RSA',
  16: 'Elgamal',
  17: 'DSA',
  18: 'ECDH',
  19: 'ECDSA',
  22: 'EdDSA',
};

/** Omits photo IDs from the export. */
const EXPORT_PUBLIC_KEY = ['--armor', '--export-options', 'no-export-attributes', '--export'];

export async function openOpenpgp(input: KeyInput): Promise<OpenedKey | string> {
  const { passphrase, programs } = input;
  const gpg = openGpgHome(programs);
  if (gpg === null) return 'gpg is required to read OpenPGP keys but is not installed on this laptop';
  try {
    const isPrintout = isPaperkey(input.bytes) || hasNumberedHexLines(input.bytes);
    const bytes = isPrintout ? restorePaperkey(input, gpg.folder) : input.bytes;
    if (typeof bytes === 'string') return bytes;
    gpg.call(['--import'], bytes);
    const parts = secretParts(gpg.call(['--with-colons', '--list-secret-keys']).lines);
    const [primary] = parts;
    if (primary === undefined) return diagnoseImportFailure(bytes);
    if (parts.filter((part) => part.primary).length > 1)
      return 'the file contains multiple OpenPGP keys: save each in a separate file';
    const there = parts.filter((part) => part.there);
    if (!there.some((part) => canBeUsed(gpg, part.fingerprint, passphrase)))
      return passphrase === null
        ? 'the key is passphrase-protected or corrupt'
        : 'the passphrase is incorrect, or the key is unusable';
    const material = Buffer.from(there.map((part) => part.fingerprint).join('\n'));
    return {
      material,
      secret: Buffer.from(bytes),
      facts: { bytes: bytes.length, algorithm: `OpenPGP ${primary.algorithm}`, fingerprint: primary.fingerprint },
      authentic: true,
      publicKey: removeArmor(Buffer.from(gpg.call(EXPORT_PUBLIC_KEY).lines)),
    };
  } finally {
    gpg.end();
  }
}

/** Diagnoses a failed import, because gpg gives no reason. */
function diagnoseImportFailure(bytes: Buffer): string {
  const file = removeArmor(bytes);
  const first = readPacketHeader(file, 0);
  const version = first === null ? 0 : (file[first.start] ?? 0);
  if (first?.tag === PACKET_TAG.publicKey)
    return 'expected an OpenPGP secret key but found a public key: use the secret key file';
  if (first?.tag === PACKET_TAG.secretKey && version > 4)
    return `the installed gpg does not support version ${version} OpenPGP keys: use a newer tool such as sq`;
  return 'the file is not an OpenPGP secret key that gpg can read';
}

interface SecretPart {
  primary: boolean;
  fingerprint: string;
  algorithm: string;
  /** False for a stub whose secret key is stored elsewhere. */
  there: boolean;
}

function secretParts(listing: string): SecretPart[] {
  const parts: SecretPart[] = [];
  let open: Omit<SecretPart, 'fingerprint'> | null = null;
  for (const fields of listing.split('\n').map((line) => line.split(':'))) {
    if (fields[0] === 'sec' || fields[0] === 'ssb')
      open = {
        primary: fields[0] === 'sec',
        algorithm:
          `${ALGORITHMS[fields[3] ?? ''] ?? 'key'} ${fields[16] === undefined || fields[16] === '' ? (fields[2] ?? '') : fields[16]}`.trim(),
        there: fields[14] === '+',
      };
    else if (fields[0] === 'fpr' && open !== null) {
      parts.push({ ...open, fingerprint: fields[9] ?? '' });
      open = null;
    }
  }
  return parts;
}

/** Tests the key by signing a message, or by decrypting one that was encrypted to it. */
function canBeUsed(gpg: TemporaryGpgHome, fingerprint: string, passphrase: Buffer | null): boolean {
  const secret = Buffer.from(removeFinalNewline(passphrase ?? Buffer.alloc(0)));
  const unlock = ['--pinentry-mode', 'loopback', '--passphrase-fd', '0', '--yes'];
  const plain = join(gpg.folder, 'plain');
  const sealed = join(gpg.folder, 'sealed');
  writeFileSync(plain, 'proof of use', { mode: 0o600 });
  if (
    gpg.call(
      [...unlock, '--local-user', `${fingerprint}!`, '--output', join(gpg.folder, 'signature'), '--detach-sign', plain],
      secret,
    ).ok
  )
    return true;
  const made = gpg.call([
    '--yes',
    '--trust-model',
    'always',
    '--recipient',
    `${fingerprint}!`,
    '--output',
    sealed,
    '--encrypt',
    plain,
  ]);
  return made.ok && gpg.call([...unlock, '--output', join(gpg.folder, 'opened'), '--decrypt', sealed], secret).ok;
}
