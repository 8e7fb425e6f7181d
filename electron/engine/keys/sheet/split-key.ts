/**
 * Splits a key into shares with `ssss-split`. If `ssss-combine` would not reproduce the key exactly, the key is wrapped
 * with age first.
 */
import { randomBytes } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import type { NewKeyKind } from '../../../contract/share-sheets.ts';
import { SHARE_LINE_DIGITS } from '../../../contract/sheet-lines.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';

/** Fits an RSA 4096 OpenPGP key. Anything larger would be impractical to type back in. */
const MAX_KEY_BYTES = 8 * 1024;
const MAX_SSSS_BYTES = 128;
/** Shorter keys are padded to four lines so the sheet does not leak their length. */
const MIN_SSSS_BYTES = 40;
const LINE_BYTES = SHARE_LINE_DIGITS / 2;
const AGE_IDENTITY = /^AGE-SECRET-KEY-1[0-9A-Z]{58}$/u;

type Environment = Readonly<Record<string, string>>;

export interface SplitKey {
  /** The hex digits of each share, in share order. */
  shares: string[];
  wrapped: Buffer | null;
}

/**
 * `ssss-combine` prints non-printable bytes as dots, and leading, trailing or repeated spaces would be invisible on
 * paper.
 */
export function isPlainKey(key: Buffer): boolean {
  return key.length <= MAX_SSSS_BYTES && /^[!-~]+(?: [!-~]+)*$/u.test(key.toString('latin1'));
}

/** Returns null if the key can be split without wrapping. The text does not quote any part of the key. */
export function warnOfWrapping(key: Buffer): string | null {
  if (isPlainKey(key)) return null;
  const cause =
    key.length > MAX_SSSS_BYTES
      ? `is longer than ${MAX_SSSS_BYTES} bytes`
      : /^[ -~]*$/u.test(key.toString('latin1'))
        ? 'has a leading, trailing or repeated space'
        : 'contains a character that is not printable ASCII, such as an umlaut or a line break';
  return `This key ${cause}, so its share sheets need extra lines that start with W, and usually a second page. These lines hold the key, encrypted with age. A short ASCII passphrase avoids them.`;
}

export const isAgeIdentity = (key: Buffer): boolean => AGE_IDENTITY.test(key.toString('latin1'));

/**
 * Extracts the key from a file: a single line of text without its line ending, an age identity without comments, or
 * otherwise the raw bytes.
 */
export function keyOfFile(bytes: Uint8Array): Buffer {
  const text = attempt(() => new TextDecoder('utf-8', { fatal: true }).decode(normalizeSecret(bytes)));
  if (text === null) return Buffer.from(bytes);
  if (!/[^\P{Cc}\t]/u.test(text)) return Buffer.from(text);
  const [only = '', ...more] = text.split(/\r?\n/u).filter((line) => line !== '' && !line.startsWith('#'));
  return more.length === 0 && AGE_IDENTITY.test(only) ? Buffer.from(only) : Buffer.from(bytes);
}

/** A generated passphrase is 160 random bits in hex, which is safe with any keyboard layout or shell. */
export async function generateKey(kind: NewKeyKind): Promise<{ key: string; recipient: string | null }> {
  if (kind === 'passphrase') return { key: randomBytes(20).toString('hex'), recipient: null };
  const { generateX25519Identity, identityToRecipient } = await import('age-encryption');
  const key = await generateX25519Identity();
  return { key, recipient: await identityToRecipient(key) };
}

/** @throws EngineError `refused` */
export function requirePrintableSize(key: Buffer): void {
  if (key.length === 0)
    throw new EngineError('refused', 'The key is empty.', {
      hint: 'Provide the passphrase or the key file.',
    });
  if (key.length > MAX_KEY_BYTES)
    throw new EngineError(
      'refused',
      `The key is ${key.length} bytes long, but a sheet holds at most ${MAX_KEY_BYTES} bytes.`,
      {
        hint: 'Encrypt the key file with a passphrase, store it with the backups, and escrow that passphrase instead.',
      },
    );
}

/** @throws EngineError `not-found` */
export function requireSplitProgram(env: Environment): string {
  const program = findProgramPath('ssss-split', env);
  if (program !== null) return program;
  throw new EngineError('not-found', 'ssss-split is required to split the key but is not installed on this laptop.', {
    hint: 'Install it with "sudo apt install ssss" or "brew install ssss". A sealed copy does not require ssss.',
  });
}

export async function splitKey(key: Buffer, threshold: number, total: number, env: Environment): Promise<SplitKey> {
  if (isPlainKey(key)) return { shares: runSplit(key, threshold, total, env), wrapped: null };
  const { Encrypter } = await import('age-encryption');
  const { key: identity, recipient } = await generateKey('age');
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient ?? '');
  const wrapped = Buffer.from(await encrypter.encrypt(key));
  return { shares: runSplit(Buffer.from(identity), threshold, total, env), wrapped };
}

function runSplit(secret: Buffer, threshold: number, total: number, env: Environment): string[] {
  const bytes = Math.min(MAX_SSSS_BYTES, Math.max(MIN_SSSS_BYTES, Math.ceil(secret.length / LINE_BYTES) * LINE_BYTES));
  const input = Buffer.concat([secret, Buffer.from('\n')]);
  const { status, stdout } = runBlocking(
    [requireSplitProgram(env), '-t', String(threshold), '-n', String(total), '-s', String(8 * bytes), '-Q'],
    { env: {}, input, timeoutMs: 30_000, keepsOutput: true },
  );
  input.fill(0);
  const shares = stdout.split('\n').flatMap((line) => /^\d+-([0-9a-f]+)$/u.exec(line.trim())?.[1] ?? []);
  if (status === 0 && shares.length === total) return shares;
  throw new EngineError('refused', `ssss-split failed to split the key (exit code ${status ?? 'none'}).`, {
    hint: 'Nothing was printed. Check that "ssss-split -t 2 -n 3" works on this laptop.',
  });
}
