/**
 * C2SP signed notes: the text, an empty line, then `— NAME BASE64(KEYID‖SIGNATURE)` lines.
 *
 * See https://c2sp.org/signed-note (Ed25519, key type 0x01) and https://c2sp.org/tlog-cosignature (key type 0x04, a
 * timestamped signature). The audit log uses this format for all signatures: checkpoints, manifests, approvals and
 * trust statements.
 */
import { EngineError } from '../../../contract/errors.ts';
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  randomBytes,
  sign as signBytes,
  verify as verifyBytes,
  type KeyObject,
} from 'node:crypto';

/** A key signs either the note alone, or the note and the time at which the signer saw it. */
type KeyType = 'ed25519' | 'cosignature/v1';

const TYPE_BYTE: Readonly<Record<KeyType, number>> = { ed25519: 0x01, 'cosignature/v1': 0x04 };
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');
const DASH = '\u2014 ';
/** Limits the work that a malicious note can cause. */
const MAX_SIGNATURES = 100;
const MAX_NOTE_BYTES = 16 * 1024 * 1024;

/** Holds a private key in memory. */
export interface Signer {
  readonly name: string;
  /** Key ID as eight hex digits. */
  readonly keyId: string;
  /** Verifier key in the form `name+keyid+base64`. */
  readonly vkey: string;
  /** Verifier key for timestamped cosignatures by the same key. */
  readonly cosignerVkey: string;
  /** Returns the 64-byte Ed25519 signature of `message`. */
  sign(message: Uint8Array): Uint8Array;
}

export interface Verifier {
  readonly name: string;
  readonly keyId: string;
  readonly type: KeyType;
  readonly vkey: string;
  /** The 32-byte public key, hex-encoded. */
  readonly publicKey: string;
  /** Returns null if `signature` (without the key ID) is not a valid signature of `text` by this key. */
  verify(text: string, signature: Uint8Array): { time: number | null } | null;
}

/** A valid signature by a known key. `time` is Unix time in seconds for a cosignature, and null otherwise. */
export interface NoteSignature {
  name: string;
  keyId: string;
  publicKey: string;
  time: number | null;
}

export interface OpenedNote {
  text: string;
  signedBy: NoteSignature[];
}

interface SignatureLine {
  name: string;
  keyId: string;
  signature: Uint8Array;
}

function refuse(message: string, hint = 'Get an unmodified copy of the file.'): never {
  throw new EngineError('refused', message, { hint });
}

/** Returns true if `name` is a valid key name: no whitespace, `+` or invisible characters. */
function isKeyName(name: string): boolean {
  return name.length > 0 && !/[\s+\p{Cc}\p{Cf}\p{Cs}]/u.test(name);
}

function requireKeyName(name: string): void {
  if (!isKeyName(name))
    refuse(
      `"${JSON.stringify(name).slice(1, -1)}" is not a valid key name.`,
      'Use a name without spaces, + or invisible characters, for example person/amara.',
    );
}

function keyIdOf(name: string, type: KeyType, publicKey: Uint8Array): string {
  const hash = createHash('sha256')
    .update(`${name}\n`)
    .update(Uint8Array.of(TYPE_BYTE[type]))
    .update(publicKey)
    .digest();
  return hash.toString('hex', 0, 4);
}

function vkeyOf(name: string, type: KeyType, publicKey: Uint8Array): string {
  return `${name}+${keyIdOf(name, type, publicKey)}+${Buffer.concat([Uint8Array.of(TYPE_BYTE[type]), publicKey]).toString('base64')}`;
}

/**
 * Returns the cosignature verifier key, which identifies a laptop or person as a witness.
 * @param publicKey the 32-byte public key
 */
export function cosignerVkey(name: string, publicKey: Uint8Array): string {
  return vkeyOf(name, 'cosignature/v1', publicKey);
}

/** Accepts only canonical base64, so a flipped padding bit is an error instead of decoding to the same bytes. */
function decodeBase64(text: string): Buffer | null {
  const bytes = Buffer.from(text, 'base64');
  return bytes.toString('base64') === text ? bytes : null;
}

/** Generates a random 32-byte private key seed. */
export function generateSeed(): Uint8Array {
  return randomBytes(32);
}

/** @param seed the 32-byte private key, as defined in RFC 8032 */
export function signerFromSeed(name: string, seed: Uint8Array): Signer {
  requireKeyName(name);
  if (seed.length !== 32) refuse('A signing key must be 32 bytes long.');
  const privateKey = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: 'der', type: 'pkcs8' });
  const publicKey = createPublicKey(privateKey).export({ format: 'der', type: 'spki' }).subarray(SPKI_PREFIX.length);
  return {
    name,
    keyId: keyIdOf(name, 'ed25519', publicKey),
    vkey: vkeyOf(name, 'ed25519', publicKey),
    cosignerVkey: vkeyOf(name, 'cosignature/v1', publicKey),
    sign: (message) => signBytes(null, message, privateKey),
  };
}

/** Uses the key file format of Go's `note` package: `PRIVATE+KEY+name+keyid+base64(0x01‖seed)`. */
export function formatSigningKey(name: string, seed: Uint8Array): string {
  const { keyId } = signerFromSeed(name, seed);
  return `PRIVATE+KEY+${name}+${keyId}+${Buffer.concat([Uint8Array.of(TYPE_BYTE.ed25519), seed]).toString('base64')}`;
}

/**
 * Parses the output of `formatSigningKey`.
 * @throws EngineError `refused` if the text is invalid. The message never contains the key.
 */
export function parseSigningKey(text: string): Signer {
  const match = /^PRIVATE\+KEY\+([^+]+)\+([0-9a-f]{8})\+(\S+)$/u.exec(text.trim());
  const [, name, keyId, encoded] = match ?? [];
  const bytes = encoded === undefined ? null : decodeBase64(encoded);
  if (name === undefined || bytes?.length !== 33 || bytes[0] !== TYPE_BYTE.ed25519) {
    refuse('The signing key is invalid.', 'Provide a single line in the form PRIVATE+KEY+name+keyid+base64.');
  }
  const signer = signerFromSeed(name, bytes.subarray(1));
  if (signer.keyId !== keyId) refuse('The signing key is corrupt: its key ID does not match the key data.');
  return signer;
}

/**
 * @param vkey `name+keyid+base64`, of type Ed25519 or cosignature/v1
 * @throws EngineError `refused` if the key is malformed or its ID does not match
 */
export function parseVerifier(vkey: string): Verifier {
  const match = /^([^+]+)\+([0-9a-f]{8})\+(\S+)$/u.exec(vkey.trim());
  const [, name, keyId, encoded] = match ?? [];
  const bytes = encoded === undefined ? null : decodeBase64(encoded);
  if (name === undefined || keyId === undefined || bytes?.length !== 33)
    refuse(
      'This is not a Blackstart public key or public key file.',
      'Provide a single line in the form name+keyid+base64. The device key of a laptop is in keys/device.vkey in its data folder.',
    );
  requireKeyName(name);
  const type =
    bytes[0] === TYPE_BYTE.ed25519
      ? 'ed25519'
      : bytes[0] === TYPE_BYTE['cosignature/v1']
        ? 'cosignature/v1'
        : refuse(`The key for ${name} has an unknown type.`);
  const publicKey = bytes.subarray(1);
  if (keyIdOf(name, type, publicKey) !== keyId)
    refuse(`The verifier key for ${name} is corrupt: its key ID does not match the key data.`);
  const key = createPublicKey({ key: Buffer.concat([SPKI_PREFIX, publicKey]), format: 'der', type: 'spki' });
  const verify = type === 'ed25519' ? verifyPlain : verifyTimed;
  return {
    name,
    keyId,
    type,
    vkey: vkey.trim(),
    publicKey: publicKey.toString('hex'),
    verify: (text, signature) => verify(key, text, signature),
  };
}

function verifyPlain(key: KeyObject, text: string, signature: Uint8Array): { time: null } | null {
  return signature.length === 64 && verifyBytes(null, Buffer.from(text), key, signature) ? { time: null } : null;
}

function verifyTimed(key: KeyObject, text: string, signature: Uint8Array): { time: number } | null {
  if (signature.length !== 72) return null;
  const seconds = Buffer.from(signature.subarray(0, 8)).readBigUInt64BE();
  if (seconds > BigInt(Number.MAX_SAFE_INTEGER)) return null;
  const holds = verifyBytes(null, cosignedMessage(text, seconds), key, signature.subarray(8));
  return holds ? { time: Number(seconds) } : null;
}

function cosignedMessage(text: string, seconds: bigint): Buffer {
  return Buffer.from(`cosignature/v1\ntime ${seconds}\n${text}`);
}

function requireText(text: string): void {
  if (!text.endsWith('\n')) refuse('The note text must end with a newline.');
  // Newline is the only control character that a note may contain.
  if (/[^\P{Cc}\n]|\p{Cs}/u.test(text)) refuse('The note text contains control characters.');
}

function signatureLine(name: string, keyId: string, signature: Uint8Array): string {
  return `${DASH}${name} ${Buffer.concat([Buffer.from(keyId, 'hex'), signature]).toString('base64')}\n`;
}

/**
 * @param text must end with a newline and contain no other control characters
 * @throws EngineError `refused` if the text is invalid
 */
export function signNote(text: string, signers: readonly Signer[]): string {
  requireText(text);
  if (signers.length === 0) refuse('A note requires at least one signature.');
  const message = Buffer.from(text);
  return `${text}\n${signers.map((signer) => signatureLine(signer.name, signer.keyId, signer.sign(message))).join('')}`;
}

/**
 * Adds a witness's timestamped signature to a note.
 * @param seconds Unix time
 */
export function cosignNote(note: string, signer: Signer, seconds: number): string {
  const { text } = splitNote(note);
  const time = Buffer.alloc(8);
  time.writeBigUInt64BE(BigInt(seconds));
  const { keyId } = parseVerifier(signer.cosignerVkey);
  return `${note}${signatureLine(signer.name, keyId, Buffer.concat([time, signer.sign(cosignedMessage(text, BigInt(seconds)))]))}`;
}

function parseLine(line: string): SignatureLine {
  const match = /^\u2014 (\S+) (\S+)$/u.exec(line);
  const [, name, encoded] = match ?? [];
  const bytes = encoded === undefined ? null : decodeBase64(encoded);
  if (name === undefined || !isKeyName(name) || bytes === null || bytes.length < 5) {
    refuse('The note is corrupt: it has an invalid signature line.');
  }
  return { name, keyId: bytes.toString('hex', 0, 4), signature: bytes.subarray(4) };
}

/**
 * Splits a note into its text and signature lines without verifying them.
 * @throws EngineError `refused` if the note is malformed
 */
export function splitNote(note: string): { text: string; lines: SignatureLine[] } {
  if (note.length > MAX_NOTE_BYTES) refuse('The note is too large.');
  const split = note.lastIndexOf('\n\n');
  if (split < 0) refuse('No signature was found: the empty line between the text and its signatures is missing.');
  const text = note.slice(0, split + 1);
  const block = note.slice(split + 2);
  requireText(text);
  if (block === '' || !block.endsWith('\n')) refuse('The note is corrupt: it does not end with a signature line.');
  const lines = block.slice(0, -1).split('\n');
  if (lines.length > MAX_SIGNATURES) refuse(`The note has more than ${MAX_SIGNATURES} signatures.`);
  return { text, lines: lines.map(parseLine) };
}

function indexVerifiers(verifiers: readonly Verifier[]): Map<string, Verifier> {
  const known = new Map<string, Verifier>();
  for (const verifier of verifiers) {
    const key = `${verifier.name}+${verifier.keyId}`;
    const other = known.get(key);
    if (other !== undefined && (other.publicKey !== verifier.publicKey || other.type !== verifier.type)) {
      refuse(
        `Two different keys have the name ${verifier.name} and the ID ${verifier.keyId}.`,
        'Remove the key that you do not recognise from the trusted keys.',
      );
    }
    known.set(key, verifier);
  }
  return known;
}

/**
 * Verifies a note against known keys. Signatures by unknown keys are ignored. A single invalid signature by a known key
 * rejects the note, even if the others are valid.
 *
 * @param options.require number of distinct keys (not names) that must have signed; defaults to 1
 * @throws EngineError `refused` if the note is malformed, has an invalid signature or has too few signatures
 */
export function openNote(
  note: string | Uint8Array,
  verifiers: readonly Verifier[],
  options: { require?: number } = {},
): OpenedNote {
  const { text, lines } = splitNote(typeof note === 'string' ? note : decodeText(note));
  const known = indexVerifiers(verifiers);
  const signedBy = new Map<string, NoteSignature>();
  for (const { name, keyId, signature } of lines) {
    const verifier = known.get(`${name}+${keyId}`);
    if (verifier === undefined) continue;
    const held = verifier.verify(text, signature);
    if (held === null)
      refuse(`The signature by ${name} is invalid: the text was modified or was signed with a different key.`);
    const { publicKey } = verifier;
    if (!signedBy.has(`${name}+${keyId}`))
      signedBy.set(`${name}+${keyId}`, { name, keyId, publicKey, time: held.time });
  }
  requireSigners([...signedBy.values()], options.require ?? 1, lines);
  return { text, signedBy: [...signedBy.values()] };
}

function requireSigners(signedBy: readonly NoteSignature[], needed: number, lines: readonly SignatureLine[]): void {
  const keys = new Set(signedBy.map((signature) => signature.publicKey)).size;
  if (keys >= needed) return;
  if (keys === 0)
    throw new EngineError(
      'refused',
      `No signature is from a known key. The signer is given as ${lines.map((line) => line.name).join(', ')}, but the key is unknown on this laptop.`,
      { reason: 'unknown-signer', hint: 'If you trust the signer, add their key to the trusted keys.' },
    );
  refuse(
    `Not enough trusted signatures: ${needed} required, ${keys} found.`,
    'Collect more signatures, or specify more trusted keys.',
  );
}

function decodeText(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (cause) {
    throw new EngineError('refused', 'The note is not valid UTF-8 text.', {
      hint: 'Copy the original file again.',
      cause,
    });
  }
}

/** Sanitises a name for use on a single line of a note. */
export function toNoteLine(name: string): string {
  return name.replace(/[\p{Cc}\p{Cs}\u2028\u2029]+/gu, ' ').trim();
}
