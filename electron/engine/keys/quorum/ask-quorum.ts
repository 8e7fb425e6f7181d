/** The API of the escrow core. Each call spawns one child process, which exits after responding. */
import { createHash } from 'node:crypto';
import { fstatSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  type CommitmentMethod,
  type EnrolledKey,
  type EnrolledShares,
  type KeyTestVerdict,
  type ShareCommitment,
  type ShareScheme,
  type ShareVerdict,
  KmsKeyRecord,
} from '../../../contract/recovery-keys.ts';
import { EngineError } from '../../../contract/errors.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { type KeyChildOptions, callKeyChild } from '../child/call-key-child.ts';
import { readPicture } from '../sheet/read-picture.ts';
import { MAX_SHEET_BYTES } from '../sheet/read-sheet.ts';
import { type QuorumRequest, type KeyCheckMessage, type KeySource, QuorumReply } from './protocol.ts';
import type { KeyCheckRequest, KeyReleaseOptions, ShareSet, WholeKey } from './quorum.ts';
import { withHomebrew } from '../../base/tool/environment.ts';
import { withGfsplitNumber } from '../../../contract/gfsplit-name.ts';
import { capitalize } from '../../../contract/wording.ts';
import { describeLockedFile, LOCKED_FILE_HEAD } from '../key/locked-file.ts';
import { GFSPLIT_SHARE, isGfsplitShare } from '../share/binary-share.ts';

export { commitmentToWords } from './commitment-to-words.ts';
export { loadTrial } from './read-trial.ts';

/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./quorum-child.ts', import.meta.url));
/** Allows for scrypt over several quorums, gpg, or a high SLIP-39 iteration exponent. */
const TIMEOUT_MS = 10 * 60_000;

/**
 * Computes public commitments for every share and for the reconstructed key. All shares must be consistent.
 * @param set.method use `sha256` only for a generated key of at least 128 bits; null lets the child choose
 * conservatively
 * @throws EngineError `refused` if a share is invalid (the message names it) or the shares are inconsistent
 */
export async function enrollShares(
  set: ShareSet & { method: CommitmentMethod | null },
  options: KeyChildOptions = {},
): Promise<EnrolledShares> {
  if (set.scheme === 'vault' && set.threshold === 1 && set.shares.length > 1)
    throw new EngineError(
      'usage',
      `HashiCorp Vault does not allow a threshold of 1 with ${set.shares.length} shares.`,
      {
        hint: 'Use the threshold that was passed to "vault operator init" (-key-threshold).',
      },
    );
  const reply = await ask({ do: 'enroll', source: sourceOf(set), method: set.method }, payloadsOf(set), options);
  if (reply.header.do === 'refused') throw refusal(set, reply.header);
  if (reply.header.do !== 'enrolled-shares') throw unexpectedResponse();
  return reply.header.enrolled;
}

/** @throws EngineError `refused` if the bytes are not a key in that format, or the passphrase is wrong */
export async function enrollKey(key: WholeKey, options: KeyChildOptions = {}): Promise<EnrolledKey> {
  const reply = await ask({ do: 'enroll', source: sourceOf(key), method: null }, payloadsOf(key), options);
  if (reply.header.do === 'refused') throw refusal(key, reply.header);
  if (reply.header.do !== 'enrolled-key') throw unexpectedResponse();
  return reply.header.enrolled;
}

/** Verifies each share individually (L1) without reconstructing the key. Results are in the order of `set.shares`. */
export async function verifyShares(
  set: ShareSet,
  commitments: readonly ShareCommitment[],
  options: KeyChildOptions = {},
): Promise<ShareVerdict[]> {
  const reply = await ask(
    { do: 'verify-shares', source: sharesSource(set), commitments: [...commitments] },
    payloadsOf(set),
    options,
  );
  if (reply.header.do !== 'shares') throw unexpectedResponse();
  return reply.header.shares;
}

/**
 * Verifies shares (L1 to L4) or an unsplit key (L3 and L4), up to the highest level that the request has inputs for.
 */
export async function testKey(
  source: ShareSet | WholeKey,
  question: KeyCheckRequest,
  options: KeyChildOptions = {},
): Promise<KeyTestVerdict> {
  return (await examine(source, question, { to: 'nobody', path: '', acceptUnproven: false }, options)).verdict;
}

/**
 * Returns the key for use in a run. Pass the bytes to `SecretStore.put` or `storeSecret`, which zero them.
 * @returns `key` is null if it failed verification, could not be reconstructed, or is unverified and `acceptUnproven`
 * is not set
 */
export async function obtainKey(
  source: ShareSet | WholeKey,
  question: KeyCheckRequest,
  release: KeyReleaseOptions = {},
  options: KeyChildOptions = {},
): Promise<{ verdict: KeyTestVerdict; key: Uint8Array | null }> {
  const { verdict, released, payload } = await examine(
    source,
    question,
    { to: 'engine', path: '', acceptUnproven: release.acceptUnproven ?? false },
    options,
  );
  return { verdict, key: released ? payload : null };
}

/**
 * Emergency export. The child writes the key to a new file with mode 0600 and fsyncs the file and its directory.
 * @returns `written` is null if nothing was written, for the same reasons as in `obtainKey`
 * @throws EngineError `refused` if `path` exists or is not writable, or `disk` if the disk is full
 */
export async function combineToFile(
  source: ShareSet | WholeKey,
  question: KeyCheckRequest,
  target: KeyReleaseOptions & { path: string },
  options: KeyChildOptions = {},
): Promise<{ verdict: KeyTestVerdict; written: { path: string; bytes: number } | null }> {
  const { verdict, released, bytes, writeFault } = await examine(
    source,
    question,
    { to: 'file', path: target.path, acceptUnproven: target.acceptUnproven ?? false },
    options,
  );
  if (writeFault !== null) throw writeRefusal(target.path, writeFault);
  return { verdict, written: released ? { path: target.path, bytes } : null };
}

function writeRefusal(path: string, fault: string): EngineError {
  if (fault === 'EEXIST' || fault === 'ELOOP')
    return new EngineError('refused', `${path} already exists and will not be overwritten with the key.`, {
      hint: 'Choose a new file name.',
    });
  if (fault === 'ENOSPC' || fault === 'EDQUOT' || fault === 'EIO')
    return new EngineError('disk', `Failed to write the key to ${path}: the disk is full or failing (${fault}).`, {
      hint: 'Choose a file on another disk.',
    });
  return new EngineError('refused', `Failed to write the key to ${path} (${fault}).`, {
    hint: 'Choose an existing, writable folder.',
  });
}

/**
 * Returns the metadata of a KMS-wrapped key, which cannot be unwrapped offline.
 * @param blob the wrapped key as stored
 */
export function describeKmsKey(
  blob: Uint8Array,
  facts: { arn: string; keyVersion: string; lastUnwrappedAt: string | null },
): KmsKeyRecord {
  const record = KmsKeyRecord.safeParse({
    arn: facts.arn,
    key_version: facts.keyVersion,
    blob_sha256: `sha256:${createHash('sha256').update(blob).digest('hex')}`,
    blob_bytes: blob.length,
    last_unwrapped_at: facts.lastUnwrappedAt,
    offline: 'not-verifiable',
    detail: 'only the KMS can decrypt this key',
  });
  if (!record.success)
    throw new EngineError(
      'refused',
      `Cannot enroll the wrapped key: ${record.error.issues[0]?.message ?? 'invalid field'}.`,
      { hint: 'Specify the ARN and version of the wrapping key.' },
    );
  return record.data;
}

/** Maximum size in bytes of a share file. The child enforces the exact limit for each scheme. */
const LARGEST_SHARE: Readonly<Record<ShareScheme, number>> = {
  vault: 64 * 1024,
  ssss: MAX_SHEET_BYTES,
  slip39: 4096,
  horcrux: 1024 * 1024,
  gfsplit: 64 * 1024,
};

/**
 * Reads a share file. For an image of a share sheet, returns the text of its QR codes.
 * @throws EngineError `not-found`; or `refused`, before reading, if the path is not a file or is too large for the
 * scheme
 */
export function readShareFile(path: string, scheme: ShareScheme): Uint8Array {
  const codes = scheme === 'ssss' ? readPicture(path) : null;
  if (codes !== null) return codes;
  return withFile(openShare(path), (file) => {
    const state = fstatSync(file);
    const most = LARGEST_SHARE[scheme];
    if (!state.isFile())
      throw new EngineError('refused', `${path} is not a file.`, {
        hint: 'Specify a file that contains a single share.',
      });
    if (state.size > most)
      throw new EngineError(
        'refused',
        `${path} is too large for a share: ${state.size} bytes, but the ${scheme} limit is ${most}.`,
        { hint: hintForLargeShare(path, scheme, readAt(file, 0, LOCKED_FILE_HEAD)) },
      );
    const bytes = readAt(file, 0, state.size);
    return scheme === 'gfsplit' ? withGfsplitNumber(path, bytes) : bytes;
  });
}

function hintForLargeShare(path: string, scheme: ShareScheme, head: Buffer): string {
  const other = describeLockedFile(head) ?? (scheme !== 'gfsplit' && isGfsplitShare(path, head) ? GFSPLIT_SHARE : null);
  head.fill(0);
  return other === null ? 'Specify a file that contains a single share.' : `${capitalize(other)}.`;
}

function openShare(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (cause) {
    throw new EngineError('not-found', `Cannot read share ${path}.`, {
      cause,
      hint: 'Specify a file that contains a single share.',
    });
  }
}

async function examine(
  source: ShareSet | WholeKey,
  asked: KeyCheckRequest,
  release: Extract<QuorumRequest, { do: 'examine' }>['release'],
  options: KeyChildOptions,
): Promise<Extract<QuorumReply, { do: 'examined' }> & { payload: Buffer }> {
  const trials = asked.trials ?? [];
  const question: KeyCheckMessage = {
    shareCommitments: [...(asked.shareCommitments ?? [])],
    keyCommitment: asked.keyCommitment ?? null,
    now: asked.now ?? Date.now(),
    programs: searchPath(),
    trials: trials.map(({ id, answer, samples }) => ({
      id,
      answer,
      samples: samples.map(({ head, tail, size }) => ({ head: head.length, tail: tail.length, size })),
    })),
  };
  const payloads = [
    ...payloadsOf(source),
    ...trials.flatMap(({ samples }) => samples.flatMap(({ head, tail }) => [head, tail])),
  ];
  const { header, payload } = await ask(
    { do: 'examine', source: sourceOf(source), question, release },
    payloads,
    options,
  );
  if (header.do !== 'examined') throw unexpectedResponse();
  return { ...header, payload };
}

async function ask(
  request: QuorumRequest,
  payloads: readonly Uint8Array[],
  options: KeyChildOptions,
): Promise<{ header: QuorumReply; payload: Buffer }> {
  const { header, payload } = await callKeyChild(CHILD, request, payloads, { timeoutMs: TIMEOUT_MS, ...options });
  return { header: QuorumReply.parse(header), payload };
}

function sourceOf(source: ShareSet | WholeKey): KeySource {
  if ('shares' in source) return sharesSource(source);
  return {
    kind: 'key',
    format: source.format,
    bytes: source.bytes.length,
    passphrase: source.passphrase?.length ?? null,
    publicKey: source.publicKey === undefined ? undefined : Buffer.from(source.publicKey).toString('base64'),
    programs: searchPath(),
  };
}

/** @throws EngineError `usage` if the threshold is out of range */
function sharesSource(set: ShareSet): Extract<KeySource, { kind: 'shares' }> {
  const { threshold } = set;
  const fewest = set.scheme === 'slip39' || set.scheme === 'vault' ? 1 : 2; // SLIP-39 allows groups of one, and Vault allows an unsplit key.
  if (threshold !== null && (!Number.isInteger(threshold) || threshold < fewest || threshold > 255))
    throw new EngineError('usage', `${set.scheme} does not allow a threshold of ${threshold}.`, {
      hint: `Specify an integer from ${fewest} to 255.`,
    });
  return {
    kind: 'shares',
    scheme: set.scheme,
    threshold: set.threshold,
    isWrapped: set.isWrapped,
    diffusion: set.diffusion ?? true,
    shares: set.shares.map(({ bytes }) => bytes.length),
    passphrase: set.passphrase?.length ?? null,
    programs: searchPath(),
  };
}

function payloadsOf(source: ShareSet | WholeKey): Uint8Array[] {
  const secrets = 'shares' in source ? source.shares.map(({ bytes }) => bytes) : [source.bytes];
  return source.passphrase === undefined ? secrets : [...secrets, source.passphrase];
}

const searchPath = (): string => withHomebrew(process.env['PATH'] ?? '');

function refusal(
  source: ShareSet | WholeKey,
  { index, detail }: { index: number | null; detail: string },
): EngineError {
  const label = index !== null && 'shares' in source ? source.shares[index]?.label : undefined;
  if (!('shares' in source))
    return new EngineError('refused', `Cannot enroll the key: ${detail}.`, {
      hint: 'Nothing was enrolled. Do not modify the original.',
    });
  if (label !== undefined)
    return new EngineError('refused', `Cannot enroll share ${label}: ${detail}.`, {
      hint: 'Nothing was enrolled. Do not modify the original, and enroll all shares together.',
    });
  return new EngineError('refused', `Cannot enroll the shares: ${detail}.`, {
    hint: 'Provide each share separately, exactly as written. All shares must come from the same split.',
  });
}

const unexpectedResponse = (): EngineError =>
  new EngineError('internal', 'The key verification process returned an unexpected response.');
