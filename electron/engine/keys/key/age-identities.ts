/** Parses age identity files, including passphrase-protected ones (`age -p`). */
import { hash } from 'node:crypto';
import { armor, Decrypter, identityToRecipient } from 'age-encryption';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { readTypedText, removeNumbering } from '../share/typed-text.ts';
import { type KeyInput, type OpenedKey, MAX_KEY_BYTES } from './key.ts';

const PREFIX = 'AGE-SECRET-KEY-';
/** Number of characters after the last hyphen in an identity. */
const DATA_LENGTH = 59;
const SEALED = 'age-encryption.org/v1\n';
const ARMORED = '-----BEGIN AGE ENCRYPTED FILE-----';

export async function openAgeIdentity({ bytes, passphrase }: KeyInput): Promise<OpenedKey | string> {
  const start = bytes.toString('latin1', 0, 64).trimStart();
  if (!start.startsWith(SEALED) && !start.startsWith(ARMORED)) return fromFile(bytes);
  if (passphrase === null) return 'the identity file is encrypted and requires a passphrase';
  const plain = await unseal(bytes, start.startsWith(ARMORED), passphrase);
  if (plain === null) return 'the passphrase is incorrect, or the identity file is corrupt';
  const opened = await fromFile(plain);
  plain.fill(0);
  return opened;
}

async function unseal(bytes: Buffer, armored: boolean, passphrase: Buffer): Promise<Buffer | null> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(Buffer.from(removeFinalNewline(passphrase)).toString('utf8'));
  try {
    return Buffer.from(await decrypter.decrypt(armored ? armor.decode(bytes.toString('latin1').trim()) : bytes));
  } catch {
    return null; // The library does not distinguish a wrong passphrase from corruption.
  }
}

/** The key material is just the identities in order, so comments, grouping, line endings and case do not affect it. */
async function fromFile(bytes: Buffer): Promise<OpenedKey | string> {
  const withoutComments = bytes.toString('latin1').replace(/^[ \t]*#.*$/gmu, '');
  const text = readTypedText(Buffer.from(withoutComments, 'latin1'), MAX_KEY_BYTES);
  if (typeof text !== 'string' && text.code === 'empty') return 'the file contains no age identity';
  if (typeof text !== 'string') return `the identity file is unreadable: ${text.detail}`;
  const identities = joinIdentities(nonEmptyLines(removeNumbering(text)));
  const foreign = identities.findIndex((line) => !/^AGE-SECRET-KEY-(?:PQ-)?1/u.test(line));
  if (foreign >= 0) return `identity line ${foreign + 1} ${whatLineIs(identities[foreign] ?? '')}`;
  const recipients = await Promise.all(identities.map(recipientOf));
  if (recipients.length === 0) return 'the file contains no age identity';
  const damaged = recipients.indexOf(null);
  if (damaged >= 0) return describeTypo(identities[damaged] ?? '', damaged + 1);
  const [recipient] = recipients;
  const isPostQuantum = recipient?.startsWith('age1pq1') === true;
  const material = Buffer.from(identities.join('\n'));
  return {
    material,
    secret: Buffer.from(material),
    facts: {
      bytes: text.length,
      algorithm: isPostQuantum ? 'ML-KEM-768 + X25519' : 'X25519',
      // Post-quantum recipients are about 2,000 characters long, so use a hash instead.
      fingerprint: isPostQuantum ? `sha256:${hash('sha256', recipient)}` : (recipient ?? null),
    },
    authentic: true,
  };
}

/** Normalises each identity to one line, as age-keygen writes it. Other lines are unchanged. */
function joinIdentities(lines: readonly string[]): string[] {
  const joined: string[] = [];
  for (const line of lines) {
    const solid = line.replace(/[\s-]/gu, '').toUpperCase();
    const [, kind, data] = /^AGESECRETKEY(PQ)?(.*)$/u.exec(solid) ?? [];
    const last = joined.at(-1) ?? '';
    if (data !== undefined) joined.push(`${PREFIX}${kind === undefined ? '' : 'PQ-'}${data}`);
    else if (last.startsWith(PREFIX) && dataOf(last).length < DATA_LENGTH) joined[joined.length - 1] = last + solid;
    else joined.push(line);
  }
  return joined.map((one) => (one.startsWith(PREFIX) ? correctLookAlikes(one) : one));
}

const dataOf = (identity: string): string => identity.slice(identity.lastIndexOf('-') + 1);

/**
 * Bech32 data starts with the separator 1 and never contains 1, B, I or O after it. The checksum validates the
 * correction.
 */
function correctLookAlikes(identity: string): string {
  const data = dataOf(identity);
  const rest = data.slice(1).replaceAll('O', '0').replace(/[1I]/gu, 'L').replaceAll('B', '8');
  return `${identity.slice(0, identity.length - data.length)}${data.slice(0, 1).replace(/[IL]/u, '1')}${rest}`;
}

function describeTypo(identity: string, number: number): string {
  const { length } = dataOf(identity);
  return length === DATA_LENGTH
    ? `identity ${number} has an invalid checksum: compare it with the printout to find the typo`
    : `identity ${number} has ${length} characters after ${PREFIX}, expected ${DATA_LENGTH}: compare it with the printout`;
}

function whatLineIs(line: string): string {
  const plugin = /^AGE-PLUGIN-([A-Z0-9+._-]+?)-1/u.exec(line)?.[1]?.toLowerCase();
  if (plugin !== undefined) return `refers to a key held by the age plugin ${plugin}, so only age itself can use it`;
  if (/^age1/u.test(line)) return 'is a recipient (public key): identities start with AGE-SECRET-KEY-';
  return 'is not an age identity: identities start with AGE-SECRET-KEY-';
}

async function recipientOf(identity: string): Promise<string | null> {
  try {
    return await identityToRecipient(identity);
  } catch {
    return null; // The Bech32 checksum is invalid.
  }
}
