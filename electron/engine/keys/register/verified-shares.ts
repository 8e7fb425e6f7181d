/** Builds the per-share results and the summary text of a verification. */
import { SHARE_SUPERSEDED } from '../../../contract/share-sheets.ts';
import { isStraySheet, sharesHold } from '../../../contract/judge-verification.ts';
import { listChainSteps } from '../../../contract/key-register.ts';
import type {
  NetworkStatus,
  QuorumResult,
  SampleTest,
  ShareResult,
  VerificationPurpose,
  VerifiedShare,
} from '../../../contract/key-register.ts';
import type {
  KeyTestLevel,
  KeyTestVerdict,
  ShareAgreement,
  ShareCommitment,
  ShareVerdict,
} from '../../../contract/recovery-keys.ts';
import { pluralize, capitalize, toSentence } from '../../../contract/wording.ts';
import type { ShareInput } from '../quorum/quorum.ts';
import {
  type RegisteredShare,
  type KeyVersion,
  findGeneration,
  currentGeneration,
  isUnchecked,
} from './register-state.ts';
import type { KeyRegisterHost } from './register.ts';
import type { SampleTrial } from './trials.ts';
import { describeCopy, withoutRepeats } from '../../../contract/tried-backups.ts';
import { IF_SHARE_IS_RIGHT } from './enrol-again.ts';

/** Bags are only inspected during a ceremony. */
const BAG_NOT_SEEN = {
  bag_found: null,
  seal: 'not-looked',
  photo: null,
  new_bag: null,
  new_seal: null,
  out_at: null,
  in_at: null,
} as const;

export interface VerificationRequest {
  key: string;
  version?: number | undefined;
  /** Limits the verification to L1. The key is never reconstructed, even if a quorum is provided. */
  sharesOnly?: boolean;
  brought: { shares: readonly ShareInput[] } | { whole: Uint8Array };
  passphrase?: Uint8Array | undefined;
  trials: readonly SampleTrial[];
  /**
   * Also tests the oldest and latest backups of each set. With `true`, the verification does not pass if the key has no
   * set. With `available`, it then only reaches L3.
   */
  backups?: boolean | 'available';
  purpose: VerificationPurpose;
  operator: string | null;
  witnesses?: readonly { id: string; name: string }[];
  network: NetworkStatus | null;
  deviations?: readonly string[];
  /** ID of a ceremony that is already in progress. Generated if omitted. */
  id?: string;
  beganAt?: string;
  run?: string | null;
}

/**
 * A commitment from any version or generation. Old ones are included so that a long-superseded share can still be
 * identified.
 */
export interface KnownCommitment {
  version: number;
  generation: number;
  share: RegisteredShare;
  commitment: ShareCommitment;
}

export interface ShareFindings {
  verdicts: readonly ShareVerdict[];
  known: readonly KnownCommitment[];
  inputs: readonly ShareInput[];
  verdict: KeyTestVerdict | null;
  proofs: SampleTest[];
  /** Warnings about the backup locations. */
  warnings?: readonly string[];
}

/** The same intact share was entered again. It counts once. */
export const isRepeated = ({ fault, commitment }: ShareVerdict): boolean =>
  commitment === 'match' && fault?.code === 'duplicate';

/**
 * A printed sheet that does not match says nothing about the custodian of that number. Its lines and QR code have
 * checksums, so it is probably the sheet of another key.
 */
function withoutFalseOwner(found: ShareVerdict, version: KeyVersion): ShareVerdict {
  const isUnknown = found.commitment === 'mismatch' || found.commitment === 'not-enrolled';
  if (!isUnknown || currentGeneration(version).enrolled.sheets === undefined) return found;
  return { ...found, x: null, slot: null, fault: null, commitment: 'mismatch', matched: null };
}

export function verifiedShare(
  { registerState }: KeyRegisterHost,
  { key }: VerificationRequest,
  version: KeyVersion,
  { known, inputs, verdict }: ShareFindings,
  found: ShareVerdict,
  position: number,
): VerifiedShare {
  const { x, slot, fault, commitment, matched } = withoutFalseOwner(found, version);
  const hit = matched === null ? undefined : known[matched];
  const inThisVersion = hit === undefined || hit.version === version.version;
  const current = currentGeneration(version);
  const owner =
    hit?.share ??
    (x === null ? undefined : findGeneration(registerState(), key, version.version, current.generation)?.shares.get(x));
  const isVouchedFor = commitment === 'not-enrolled' && fault === null && fitsEnrolledKey(verdict, position);
  const result = isVouchedFor ? 'match' : resultOf(fault, commitment, hit, current.generation, inThisVersion);
  const detail = isVouchedFor
    ? 'The share was not enrolled, but it is consistent with the enrolled key.'
    : result === 'no-match' && isUnchecked(version)
      ? `The share does not match, but the enrollment was never verified and may contain the typo. ${IF_SHARE_IS_RIGHT}.`
      : detailOf(result, { fault, x }, hit, version.version);
  return {
    x: inThisVersion ? x : null,
    slot,
    label: inputs[position]?.label ?? '',
    generation: hit === undefined ? (x === null ? null : current.generation) : inThisVersion ? hit.generation : null,
    commitment: owner?.commitment?.digest ?? null,
    result,
    level: result === 'match' ? 'L1' : null,
    detail,
    custody: owner?.custody ?? null,
    ...BAG_NOT_SEEN,
  };
}

/** Returns true if the share was used to reconstruct the committed key or is consistent with the shares that were. */
function fitsEnrolledKey(verdict: KeyTestVerdict | null, position: number): boolean {
  return verdict?.key.state === 'match' && (verdict.used.includes(position) || verdict.agreement?.state === 'agree');
}

function resultOf(
  fault: ShareVerdict['fault'],
  commitment: ShareVerdict['commitment'],
  hit: KnownCommitment | undefined,
  generation: number,
  inThisVersion: boolean,
): ShareResult {
  if (hit !== undefined && hit.share.destroyed !== null) return 'destroyed';
  if (hit !== undefined && !(inThisVersion && hit.generation === generation)) return 'superseded';
  if (fault !== null) return fault.code === 'mixed-set' ? 'no-match' : 'unreadable';
  if (hit !== undefined) return 'match';
  return commitment === 'not-enrolled' || commitment === 'unchecked' ? 'no-commitment' : 'no-match';
}

function detailOf(
  result: ShareResult,
  { fault, x }: Pick<ShareVerdict, 'fault' | 'x'>,
  hit: KnownCommitment | undefined,
  version: number,
): string {
  switch (result) {
    case 'match':
      return 'The share matches the enrolled share.';
    case 'no-match':
      return x === null
        ? 'The share does not match any sheet of this key. Check the key name on the sheet.'
        : 'The share does not match the enrolled share. It was mistyped, was altered, or belongs to another key.';
    case 'no-commitment':
      return `Share ${x ?? '?'} was not enrolled for version ${version}, so it cannot be verified.`;
    case 'unreadable':
      return fault?.detail ?? 'The share is unreadable.';
    case 'superseded':
      return hit?.version === version
        ? SHARE_SUPERSEDED
        : `The share belongs to key version ${hit?.version ?? '?'}, not version ${version}.`;
    case 'destroyed':
      return 'The share is recorded as destroyed but still exists. Investigate why.';
    case 'not-entered':
      return 'The share was not entered.';
  }
}

/** Returns a sentence for each share that did not match. */
export function describeBadShares(shares: readonly VerifiedShare[]): string[] {
  return shares
    .filter(({ result }) => result !== 'match')
    .map(({ label, slot, custody, detail }) => {
      const whose = [slot, custody?.custodian].filter((part) => part != null).join(', ');
      return `${label}${whose === '' ? '' : ` (${whose})`}: ${toSentence(detail)}`;
    });
}

export function describeUnusedShares(shares: readonly VerifiedShare[]): string[] {
  const list = (lead: string, unused: readonly VerifiedShare[]): string[] => {
    const names = unused.map(({ label, slot }) => (slot === null ? label : `${label} (${slot})`));
    return names.length === 0 ? [] : [`${lead}: ${names.join('; ')}`];
  };
  const earlier = shares.filter(({ result }) => result === 'superseded' || result === 'destroyed');
  return [
    ...list('Earlier shares were entered', earlier),
    ...list('Sheets that do not belong to this key were entered', shares.filter(isStraySheet)),
  ];
}

export function agreementOf({ verdict, verdicts }: ShareFindings): ShareAgreement | null {
  if (verdict?.agreement == null) return null;
  const { state, bad, certain, detail } = verdict.agreement;
  return { state, certain, detail, bad: bad.flatMap((index) => verdicts[index]?.x ?? []) };
}

export function quorumOf({ verdict, verdicts }: ShareFindings): QuorumResult | null {
  if (verdict === null) return null;
  return {
    state: verdict.key.state,
    detail: verdict.key.detail,
    used: verdict.used.flatMap((index) => verdicts[index]?.x ?? []),
  };
}

export function levelOf(
  shares: readonly VerifiedShare[],
  { verdict, proofs, verdicts }: ShareFindings,
): KeyTestLevel | null {
  const proven = verdict !== null && (verdict.key.state === 'match' || verdict.key.state === 'self-proven');
  if (proven) return proofs.length > 0 && proofs.every((proof) => proof.verdict === 'opens') ? 'L4' : 'L3';
  if (verdict?.agreement?.state === 'agree' && sharesHold(shares)) return 'L2';
  return verdicts.length > 0 && shares.some(({ result }) => result === 'match') ? 'L1' : null;
}

export function describeVerificationResult(
  {
    key,
    version,
    sharesOnly,
    backups,
  }: Pick<VerificationRequest, 'key' | 'sharesOnly' | 'backups'> & { version: number },
  {
    shares,
    found,
    level,
    holds,
    now,
  }: {
    shares: readonly VerifiedShare[];
    found: ShareFindings;
    level: KeyTestLevel | null;
    holds: boolean;
    now: number;
  },
): string {
  const name = `${key} version ${version}`;
  const bad = shares
    .filter((share) => share.result !== 'match' && !isStraySheet(share))
    .map(({ label, slot }) => `${label}${slot === null ? '' : ` (${slot})`}`);
  const named =
    bad.length === 0 ? '' : ` ${pluralize(bad.length, 'share', 'shares')} failed verification: ${bad.join(', ')}.`;
  if (sharesOnly === true)
    return holds
      ? `${shares.length === 1 ? `${capitalize(shares[0]?.slot ?? 'The share')} of ${name} is` : `All ${shares.length} shares of ${name} are`} unchanged.`
      : `${name}:${named || ' A sheet does not belong to this key.'}`;
  if (holds && level === 'L4') {
    const skipped = listChainSteps(found.proofs).filter(({ verdict }) => verdict === 'cannot-tell');
    const detours = [...new Set(skipped.map((step) => ` ${step.name} was not tested: ${step.detail}.`))].join('');
    return `Key ${name} decrypts ${describeOpened(found.proofs, now)}.${detours} Nothing was restored, so this verifies the key but not the data.`;
  }
  const whole = found.verdict?.threshold === null;
  if (holds) return whole ? `The key matches ${name} as enrolled.` : `The shares reconstruct key ${name}.`;
  const about =
    found.verdict?.key.state === 'match'
      ? whole
        ? `The key matches ${name}.`
        : `Key ${name} was reconstructed.`
      : `${found.verdict?.key.detail ?? 'No key was reconstructed'}${/[.!?]$/u.test(found.verdict?.key.detail ?? '') ? '' : '.'}`;
  const untried = backups === true && found.proofs.length === 0 ? ' No backup was decrypted.' : '';
  return `${about}${named}${untried}${describeUnopened(found.proofs, now)}`;
}

/** A command that is not tied to a backup does not report what it decrypted. */
function describeOpened(proofs: readonly SampleTest[], now: number): string {
  const names = proofs.map((proof) =>
    proof.kind === 'command' && proof.made_at === undefined
      ? `the data tested by command ${proof.name}`
      : describeCopy(proof, now),
  );
  return [...new Set(names)].join(', ');
}

function describeUnopened(proofs: readonly SampleTest[], now: number): string {
  const sentence = (begin: string, wanted: SampleTest['verdict']): string => {
    const parts = withoutRepeats(proofs)
      .filter(({ verdict }) => verdict === wanted)
      .map((proof) => `${describeCopy(proof, now)}: ${proof.detail}`);
    return parts.length === 0 ? '' : ` ${begin} ${parts.join('; ')}.`;
  };
  return `${sentence('The key does not decrypt', 'refused')}${sentence('The key could not be tested against', 'cannot-tell')}`;
}
