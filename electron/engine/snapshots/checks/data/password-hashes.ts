/** Compares a password with the hash that PostgreSQL, MariaDB or MySQL stores for an account. */
import { createHash, createHmac, hash, pbkdf2 } from 'node:crypto';
import { promisify } from 'node:util';

/** A hash comes from production, so its cost is limited. Servers use 4,096 and 5,000 by default. */
const MAX_ROUNDS = 200_000;
const MAX_PASSWORD_LENGTH = 1_024;

/** Returns null if the method is not supported. */
export async function passwordFits(stored: string, user: string, password: string): Promise<boolean | null> {
  if (password.length > MAX_PASSWORD_LENGTH) return null;
  // MySQL's hashes contain control characters, so they are often written in hex.
  const hex = /^(?:0x)?((?:24|2a)(?:[\da-f]{2}){40,})$/iu.exec(stored)?.[1];
  const text = hex === undefined ? stored : Buffer.from(hex, 'hex').toString('latin1');
  if (text.startsWith('SCRAM-SHA-256$')) return fitsScram(text, password);
  if (/^md5[\da-f]{32}$/u.test(text)) return text === `md5${hash('md5', password + user)}`;
  if (/^\*[\dA-F]{40}$/iu.test(text))
    return text.slice(1).toLowerCase() === hash('sha1', hash('sha1', password, 'buffer'));
  const [, thousands, salt = '', digest] = /^\$A\$([\dA-F]{3})\$(.{20})(.{43})$/su.exec(text) ?? [];
  const rounds = Number.parseInt(thousands ?? '', 16) * 1000;
  return rounds <= MAX_ROUNDS ? shaCrypt(Buffer.from(password), Buffer.from(salt, 'latin1'), rounds) === digest : null;
}

/** Implements RFC 5802. PostgreSQL normalises a password if SASLprep allows it, and uses its bytes otherwise. */
async function fitsScram(text: string, password: string): Promise<boolean | null> {
  const [, rounds, salt = '', storedKey] = /^SCRAM-SHA-256\$([1-9]\d*):([^$]+)\$([^:]+):/u.exec(text) ?? [];
  if (!(Number(rounds) <= MAX_ROUNDS)) return null;
  for (const form of new Set([password, password.normalize('NFKC')])) {
    const salted = await promisify(pbkdf2)(form, Buffer.from(salt, 'base64'), Number(rounds), 32, 'sha256');
    if (hash('sha256', createHmac('sha256', salted).update('Client Key').digest(), 'base64') === storedKey) return true;
  }
  return false;
}

const CRYPT_DIGITS = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

const sha256 = (...parts: Buffer[]): Buffer => createHash('sha256').update(Buffer.concat(parts)).digest();

/** Implements "Unix crypt using SHA-256", which caching_sha2_password uses with a 20-byte salt. */
function shaCrypt(password: Buffer, salt: Buffer, rounds: number): string {
  const alternate = sha256(password, salt, password);
  const byLength: Buffer[] = [];
  for (let bits = password.length; bits > 0; bits >>= 1) byLength.push(bits % 2 === 1 ? alternate : password);
  let digest = sha256(password, salt, Buffer.alloc(password.length, alternate), ...byLength);
  const stretch = (bytes: Buffer, times: number): Buffer =>
    Buffer.alloc(bytes.length, sha256(Buffer.alloc(bytes.length * times, bytes)));
  const key = stretch(password, password.length);
  const spice = stretch(salt, 16 + digest.readUInt8(0));
  for (let round = 0; round < rounds; round++) {
    const middle = [...(round % 3 === 0 ? [] : [spice]), ...(round % 7 === 0 ? [] : [key])];
    digest = round % 2 === 1 ? sha256(key, ...middle, digest) : sha256(digest, ...middle, key);
  }
  const digits = (value: number, count: number): string =>
    Array.from({ length: count }, (_, index) => CRYPT_DIGITS.charAt((value >> (6 * index)) % 64)).join('');
  const groups = Array.from({ length: 10 }, (_, group) =>
    digits(
      [0, 10, 20].reduce((value, offset) => value * 256 + digest.readUInt8((group * 21 + offset) % 30), 0),
      4,
    ),
  );
  return `${groups.join('')}${digits(digest.readUInt16LE(30), 3)}`;
}
