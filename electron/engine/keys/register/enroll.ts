/** Enrolls a key in escrow. Only the public commitments of the key and its shares are written to the journal. */
import { randomUUID } from 'node:crypto';
import { basename } from 'node:path';
import type {
  ShareFormat,
  KeyCommitment,
  KmsKeyRecord,
  ShareCommitment,
  CommitmentMethod,
} from '../../../contract/recovery-keys.ts';
import { RecoveryKeyId, NOT_STATED } from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import { enrollKey, enrollShares, testKey, describeKmsKey } from '../quorum/ask-quorum.ts';
import type { ShareSet, WholeKey } from '../quorum/quorum.ts';
import { DEFAULT_VERIFICATION_PERIODS, type KeyEnrolledEvent, type VerificationPeriods } from './events.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';
import {
  type KeyVersion,
  type RegisteredKey,
  currentVersion,
  currentGeneration,
  hasOpenedBackup,
  isUnchecked,
} from './register-state.ts';
import { toKeyEvent, type KeyRegisterHost } from './register.ts';

/** Key metadata supplied at enrollment. Omitted fields are inherited from the previous version. */
export interface EnrolmentDetails {
  key: string;
  title?: string | undefined;
  purpose?: string | undefined;
  algorithm?: string | undefined;
  /** A public key fingerprint or a key manager's version ID. Not secret. */
  fingerprint?: string | undefined;
  witnesses?: number | undefined;
  /** Set for sheets created by Blackstart, whose key has already been checked against the register. */
  sheets?: KeyEnrolledEvent['sheets'];
  /** Extra events to commit in the same transaction, so the enrollment is atomic even after a power failure. */
  alongside?: (at: { key: string; version: number; generation: number }) => NewEvent[];
  periods?: Partial<VerificationPeriods> | undefined;
  by: string;
  /**
   * `new`: the key must not exist yet. `rotate`: a different key replaces it. `reshare`: new shares of the same key.
   * `correct`: the same shares, entered again.
   */
  as: 'new' | 'rotate' | 'reshare' | 'correct';
}

export interface EnrolmentResult {
  key: string;
  version: number;
  generation: number;
  scheme: ShareFormat;
  threshold: number;
  total: number;
  shares: { x: number; slot: string; file: string; commitment: ShareCommitment }[];
  commitment: KeyCommitment | null;
  superseded: { generation: number; shares: number[] } | null;
  /** Notes to show to the user, as full sentences. */
  notes: string[];
}

/** Shares per event, chosen to keep each event within 16 KiB. */
const SHARES_AN_EVENT = 15;
const FILE_NAME_LENGTH = 80;
const NOT_SPLIT = { threshold: 1, total: 1, diffusion: null, secret_bytes: null, kms: null, shares: [] };

/**
 * @param total total number of shares; any that are not provided get no commitment
 * @throws EngineError `refused` if the shares conflict with each other, the key or the existing enrollment, or `usage`
 * if a count is invalid
 */
export async function enrollFromShares(
  host: KeyRegisterHost,
  details: EnrolmentDetails,
  { set, total, method }: { set: ShareSet; total: number; method: CommitmentMethod | null },
): Promise<EnrolmentResult> {
  const place = resolveEnrollmentTarget(host, details);
  requireNumbers(set.threshold, total, set.shares.length);
  const enrolled = await enrollShares({ ...set, method }, { nodePath: host.nodePath });
  await requireRightKey(host, details, place.before, set);
  const shares = enrolled.shares.map(({ index, x, slot, commitment }) => ({
    x,
    slot,
    commitment,
    file: set.shares[index]?.label ?? '',
  }));
  if (
    set.threshold !== null &&
    set.scheme !== 'slip39' &&
    set.scheme !== 'horcrux' &&
    enrolled.threshold !== set.threshold
  )
    throw new EngineError(
      'refused',
      `Incorrect threshold: this key requires ${enrolled.threshold} shares, not ${set.threshold}.`,
      {
        hint: `Use --threshold ${enrolled.threshold}.`,
      },
    );
  return write(host, details, place, {
    scheme: set.scheme,
    threshold: enrolled.threshold,
    total: Math.max(total, shares.length),
    diffusion: set.scheme === 'ssss' ? (set.diffusion ?? true) : null,
    commitment: enrolled.key,
    kms: null,
    facts: enrolled.facts,
    ...(enrolled.shares.every(({ commitment }) => commitment.method === 'sha256')
      ? { secret_bytes: enrolled.facts.bytes, share_text: enrolled.share_text }
      : { secret_bytes: null }),
    shares,
    typed: set.shares.filter(({ typed }) => typed === true).map(({ label }) => label),
  });
}

/** @throws EngineError in the same cases as `enrollFromShares` */
export async function enrollWholeKey(
  host: KeyRegisterHost,
  details: EnrolmentDetails,
  key: WholeKey,
): Promise<EnrolmentResult> {
  const place = resolveEnrollmentTarget(host, details);
  const kept =
    place.before !== null && details.as !== 'rotate' ? keptPublicKey(host, currentVersion(place.before)) : undefined;
  const given = { ...key, publicKey: key.publicKey ?? kept };
  const enrolled = await enrollKey(given, { nodePath: host.nodePath });
  await requireRightKey(host, details, place.before, given);
  const stored =
    enrolled.public_key === undefined ? null : host.journal.blobs.put(Buffer.from(enrolled.public_key, 'base64'));
  const result = write(host, details, place, {
    ...NOT_SPLIT,
    scheme: enrolled.format,
    commitment: enrolled.key,
    facts: enrolled.facts,
    ...(stored === null ? {} : { public_key: { sha256: stored.sha256, size: stored.size } }),
  });
  return { ...result, notes: enrolled.note === undefined ? [] : [enrolled.note] };
}

/** Returns the stored OpenPGP public key, which is needed to restore a paperkey printout. */
export function keptPublicKey({ journal }: KeyRegisterHost, version: KeyVersion): Uint8Array | undefined {
  const { public_key: blob } = currentGeneration(version).enrolled;
  return blob === undefined ? undefined : journal.blobs.read(blob.sha256);
}

/** A KMS-wrapped key cannot be verified offline, so only its metadata is recorded. */
export function enrollKmsKey(
  host: KeyRegisterHost,
  details: EnrolmentDetails,
  blob: Uint8Array,
  facts: { arn: string; keyVersion: string; lastUnwrappedAt: string | null },
): EnrolmentResult {
  const place = resolveEnrollmentTarget(host, details);
  const kms = describeKmsKey(blob, facts);
  const named = { ...details, fingerprint: details.fingerprint ?? `${kms.arn} ${kms.key_version}` };
  return write(host, named, place, { ...NOT_SPLIT, scheme: 'kms-wrapped', commitment: null, kms, facts: null });
}

/** @param threshold null if the shares encode their own threshold */
function requireNumbers(threshold: number | null, total: number, given: number): void {
  if (given > total)
    throw new EngineError('refused', `Found ${given} share files, but the specified total is ${total}.`, {
      hint: 'Remove unrelated files from the folder, or correct --shares.',
    });
  if (threshold === null) return;
  if (threshold < 1 || threshold > total)
    throw new EngineError('usage', `A threshold of ${threshold} is invalid for ${total} shares.`, {
      hint: `Specify a number from 1 to ${total}.`,
    });
  if (given < threshold)
    throw new EngineError('refused', `Not enough shares to enroll the key: ${threshold} required, ${given} provided.`, {
      hint: 'Provide more shares, or enroll the full key.',
    });
}

interface EnrollmentTarget {
  version: number;
  generation: number;
  why: KeyEnrolledEvent['why'];
  before: RegisteredKey | null;
}

/** @throws EngineError if the ID is invalid, is already taken, or does not exist when updating a key */
export function requireEnrollable(host: KeyRegisterHost, details: EnrolmentDetails): void {
  resolveEnrollmentTarget(host, details);
}

function resolveEnrollmentTarget({ registerState }: KeyRegisterHost, { key, as }: EnrolmentDetails): EnrollmentTarget {
  const named = RecoveryKeyId.safeParse(key);
  if (!named.success)
    throw new EngineError('usage', `Invalid key ID "${key}": ${named.error.issues[0]?.message ?? ''}.`, {
      hint: 'Use only a-z, 0-9 and "-", for example ampora-master.',
    });
  const before = registerState().keys.get(key) ?? null;
  if (before === null) {
    if (as !== 'new')
      throw new EngineError(
        'not-found',
        `Recovery key "${key}" was not found on this laptop, so it cannot be ${{ rotate: 'rotated', reshare: 're-split', correct: 'corrected' }[as]}.`,
        { hint: 'To enroll a new key, omit --rotate, --reshare and --correct.' },
      );
    return { version: 1, generation: 1, why: 'first', before };
  }
  if (as === 'new')
    throw new EngineError('refused', `Key "${key}" is already enrolled (version ${currentVersion(before).version}).`, {
      hint: 'Add --reshare for new shares of the same key, --rotate for a new key, or --correct to fix a typo in the enrollment.',
    });
  const newest = before.versions.at(-1)?.version ?? 0;
  if (as === 'rotate') return { version: newest + 1, generation: 1, why: 'rotation', before };
  const current = currentVersion(before);
  if (as === 'correct')
    return { version: current.version, generation: currentGeneration(current).generation, why: 'correction', before };
  return { version: current.version, generation: currentGeneration(current).generation + 1, why: 'resharing', before };
}

/**
 * A re-split must yield the same key, and a rotation must yield a different one. A correction may change the key only
 * while the enrollment is unconfirmed.
 */
async function requireRightKey(
  { nodePath }: KeyRegisterHost,
  { key, as, sheets }: EnrolmentDetails,
  before: RegisteredKey | null,
  given: ShareSet | WholeKey,
): Promise<void> {
  if (before === null || sheets !== undefined) return;
  const current = currentVersion(before);
  const { commitment, total } = currentGeneration(current).enrolled;
  if (commitment === null) return;
  if (
    as === 'correct' &&
    (total === 1 ? !hasOpenedBackup(current) && current.generations.length === 1 : isUnchecked(current))
  )
    return;
  const same = (await testKey(given, { keyCommitment: commitment }, { nodePath })).key.state === 'match';
  if (as === 'correct' && (total > 1 || 'shares' in given || !same))
    throw new EngineError(
      'refused',
      `The enrollment of ${key} was already confirmed by its shares or a backup, so there is no typo to correct.`,
      {
        hint: 'Use --rotate for a new key, or --reshare for new shares of the same key.',
      },
    );
  if (as === 'reshare' && !same)
    throw new EngineError('refused', `These shares do not reconstruct ${key} version ${current.version}.`, {
      hint: 'If this is a new key, use --rotate.',
    });
  if (as === 'rotate' && same)
    throw new EngineError(
      'refused',
      `This key is identical to ${key} version ${current.version}, so it was not rotated.`,
      {
        hint: 'For new shares of the same key, use --reshare.',
      },
    );
}

interface Facts extends Pick<
  KeyEnrolledEvent,
  'scheme' | 'threshold' | 'total' | 'diffusion' | 'commitment' | 'secret_bytes' | 'share_text' | 'public_key'
> {
  kms: KmsKeyRecord | null;
  shares: EnrolmentResult['shares'];
  /** Labels of the shares that were typed rather than read from a file. */
  typed?: readonly string[];
  facts: { algorithm: string | null; fingerprint: string | null } | null;
}

function write(
  host: KeyRegisterHost,
  details: EnrolmentDetails,
  { version, generation, why, before }: EnrollmentTarget,
  { facts, shares, typed = [], ...what }: Facts,
): EnrolmentResult {
  const last = before === null ? null : currentGeneration(currentVersion(before));
  const earlier: Partial<KeyEnrolledEvent> = last?.enrolled ?? {};
  const at = { key: details.key, version, generation };
  const enrolled: KeyEnrolledEvent = {
    ...at,
    why,
    ...what,
    title: details.title ?? before?.title ?? details.key,
    purpose: details.purpose ?? earlier.purpose ?? NOT_STATED,
    algorithm: details.algorithm ?? facts?.algorithm ?? earlier.algorithm ?? NOT_STATED,
    fingerprint:
      details.fingerprint ?? facts?.fingerprint ?? (why === 'rotation' ? null : (earlier.fingerprint ?? null)),
    witnesses: details.witnesses ?? before?.witnesses ?? 0,
    periods: { ...DEFAULT_VERIFICATION_PERIODS, ...earlier.periods, ...details.periods },
    sheets: details.sheets,
    by: details.by,
  };
  const events: NewEvent[] = [
    toKeyEvent('escrow.enrolled', enrolled),
    ...inChunks(shares, SHARES_AN_EVENT).map((some) =>
      toKeyEvent('escrow.shares', {
        ...at,
        shares: some.map(({ slot, commitment, file }) => ({
          slot,
          commitment,
          file: typed.includes(file) ? undefined : Array.from(basename(file)).slice(-FILE_NAME_LENGTH).join(''),
        })),
      }),
    ),
    ...(details.alongside === undefined ? [] : details.alongside(at)),
  ];
  host.journal.appendAll(events);
  return {
    ...at,
    scheme: what.scheme,
    threshold: what.threshold,
    total: what.total,
    shares,
    commitment: what.commitment,
    superseded:
      why === 'resharing' && last !== null ? { generation: last.generation, shares: [...last.shares.keys()] } : null,
    notes: [],
  };
}

/** Returns a unique, time-sortable ID for a verification, ceremony or emergency reconstruction. */
export function newVerificationId(now: number): string {
  return `${new Date(now).toISOString().slice(0, 19).replace(/[-:]/gu, '').toLowerCase()}-${randomUUID().slice(0, 6)}`;
}
