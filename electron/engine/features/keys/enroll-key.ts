/** Enrolls a key in escrow, either unsplit or as shares. */
import { isAbsolute } from 'node:path';
import type { VerificationRecord } from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import { isWholeKeyFormat, KeyFormat, ShareScheme, type ShareFormat } from '../../../contract/recovery-keys.ts';
import type { ShareInput } from '../../keys/quorum/quorum.ts';
import { setCustody } from '../../keys/register/custodians.ts';
import {
  enrollFromShares,
  enrollKmsKey,
  enrollWholeKey,
  type EnrolmentDetails,
  type EnrolmentResult,
} from '../../keys/register/enroll.ts';
import { capitalize, toSentence } from '../../../contract/wording.ts';
import { describeUnchecked } from '../../keys/register/quorum-view.ts';
import { isUnchecked } from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, requireKey, requireKeyVersion } from '../../keys/register/register.ts';
import { GFSPLIT_SHARE, isGfsplitShare } from '../../keys/share/binary-share.ts';
import { defineBackupSet } from '../../keys/register/backup-sets.ts';
import { verifyKey } from '../../keys/register/verify.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

export interface EnrolmentRequest extends EnrolmentDetails {
  scheme: ShareFormat;
  /** For an unsplit key, the single key file. */
  shares: readonly ShareInput[];
  passphrase?: Uint8Array | undefined;
  /** Required for a paperkey printout. */
  publicKey?: Uint8Array | undefined;
  /** Backups to test the key against immediately, while it is still in memory. */
  backups?: string | undefined;
  threshold?: number | undefined;
  /** Defaults to the number of shares provided. */
  total?: number | undefined;
  diffusion: boolean;
  /** True if the key has at least 128 bits of entropy, which makes a fast hash safe. */
  generated?: boolean | undefined;
  kms?: Parameters<typeof enrollKmsKey>[3];
  custodians?: readonly [label: string, custodian: string][] | undefined;
}

export interface FinishedEnrolment extends EnrolmentResult {
  /** False if the shares have not been verified. */
  verified: boolean;
  /** Null if no backups were specified. */
  opens_backups: boolean | null;
}

/** Always wipes the shares and the passphrase, even on failure. */
export async function enrollRecoveryKey(host: KeyRegisterHost, request: EnrolmentRequest): Promise<FinishedEnrolment> {
  try {
    if (request.backups !== undefined && request.scheme === 'kms-wrapped')
      throw new EngineError('usage', 'A KMS-wrapped key cannot be tested against a backup offline.', {
        hint: 'Omit --backups.',
      });
    if (request.backups !== undefined) await requireBackups(host, request.backups);
    const enrolled = await enrollByScheme(host, request).catch((thrown: unknown) => {
      throw namingGfsplit(request, thrown);
    });
    const { key, version, shares } = enrolled;
    for (const [label, custodian] of request.custodians ?? [])
      for (const { x } of shares.length === 0 ? [{ x: 1 }] : shares.filter(({ file }) => file === label))
        setCustody(host, { key, version, x }, { custodian }, request.by);
    if (request.backups !== undefined) defineBackupSet(host, key, { samples: request.backups }, request.by);
    const trial =
      request.backups !== undefined || unsealsSystem(host, key) ? await tryAtEnrolment(host, request) : null;
    const isVerified = !isUnchecked(requireKeyVersion(requireKey(host.registerState(), key), version));
    const notes = [
      ...enrolled.notes,
      ...(enrolled.scheme === 'raw' && areGfsplitShares(request) ? [`${capitalize(GFSPLIT_SHARE)}.`] : []),
      ...(trial === null ? [] : [trial.result]),
      ...(isVerified ? [] : [`${describeUnchecked(enrolled.threshold, enrolled.total)}.`]),
    ];
    return { ...enrolled, notes, verified: isVerified, opens_backups: trial?.ok ?? null };
  } finally {
    for (const { bytes } of request.shares) bytes.fill(0);
    request.passphrase?.fill(0);
  }
}

/**
 * Call this before enrolling, so a wrong location leaves the register unchanged.
 * @throws EngineError `not-found` or `usage` if the location has no backups.
 */
export async function requireBackups(host: KeyRegisterHost, at: string): Promise<void> {
  if (!isAbsolute(at) && !isRemoteLocation(at))
    throw new EngineError('usage', `"${at}" is not an absolute path.`, {
      hint: 'Specify the absolute path of the backup.',
    });
  const { backups, obstacles } = await host.backups.findBackups({ at });
  if (backups.length === 0)
    throw new EngineError('not-found', toSentence(obstacles[0] ?? `No backup was found in ${at}`), {
      hint: 'Nothing was enrolled. Specify a different backup, or omit it.',
    });
}

/** A rekey can only be noticed once the keys have opened a snapshot, and the custodians are here now. */
export const unsealsSystem = ({ backups }: KeyRegisterHost, key: string): boolean =>
  backups.listSystemBackups().some(({ routes }) => routes.get(key)?.by === 'unsealing');

/** Records the test as a regular verification. */
async function tryAtEnrolment(host: KeyRegisterHost, request: EnrolmentRequest): Promise<VerificationRecord> {
  const { key, scheme, shares, passphrase, by } = request;
  const [whole] = isWholeKeyFormat(scheme) ? shares : [];
  const { record } = await verifyKey(host, {
    key,
    brought: whole === undefined ? { shares } : { whole: whole.bytes },
    passphrase,
    trials: [],
    backups: true,
    purpose: 'routine',
    operator: by,
    network: null,
    deviations: [`The key was tested by ${by} during enrollment, without witnesses`],
  });
  return record;
}

function areGfsplitShares({ scheme, shares }: EnrolmentRequest): boolean {
  return scheme !== 'gfsplit' && shares.length > 0 && shares.every(({ label, bytes }) => isGfsplitShare(label, bytes));
}

/** gfsplit shares look like random bytes and can only be recognised by their file names. */
function namingGfsplit(request: EnrolmentRequest, thrown: unknown): unknown {
  if (!(thrown instanceof EngineError) || thrown.code !== 'refused' || !areGfsplitShares(request)) return thrown;
  return new EngineError(
    'refused',
    `${request.shares[0]?.label ?? ''} is not a valid share for scheme ${request.scheme}.`,
    {
      hint: `${capitalize(GFSPLIT_SHARE)}.`,
    },
  );
}

async function enrollByScheme(host: KeyRegisterHost, request: EnrolmentRequest): Promise<EnrolmentResult> {
  const { scheme, shares, passphrase, threshold = null, total = shares.length, diffusion, generated, kms } = request;
  const split = ShareScheme.safeParse(scheme).data;
  if (split !== undefined) {
    const set = { scheme: split, shares, threshold, diffusion, passphrase };
    return enrollFromShares(host, request, { set, total, method: generated === true ? 'sha256' : null });
  }
  const [file] = shares;
  if (file === undefined || shares.length > 1)
    throw new EngineError('usage', `Expected one file for a key of type ${scheme}, but found ${shares.length}.`, {
      hint: 'Select only the key file.',
    });
  if (scheme !== 'kms-wrapped')
    return enrollWholeKey(host, request, {
      format: KeyFormat.parse(scheme),
      bytes: file.bytes,
      passphrase,
      publicKey: request.publicKey,
    });
  if (kms !== undefined) return enrollKmsKey(host, request, file.bytes, kms);
  throw new EngineError('refused', `A key of type ${scheme} can only be enrolled from the command line.`, {
    hint: 'For help, run: blackstart keys enroll --help',
  });
}
