/**
 * Verifies shares (L1 to L4). Runs only in the quorum child. Apart from the key itself, the results contain no key
 * material.
 */
import type {
  ShareAgreement,
  KeyTestLevel,
  KeyTestVerdict,
  KeyVerdict,
  NamedRestoreTest,
  ShareCommitment,
  ShareScheme,
  ShareVerdict,
  KeyCommitment,
} from '../../../contract/recovery-keys.ts';
import { passphraseVariants } from '../../base/files/typed-secret.ts';
import { type KeyTestContext, sampleDigest } from '../verify/sample.ts';
import { testSamples } from '../verify/test-samples.ts';
import { combinations } from '../share/agreement.ts';
import type { ShareComparison, ShareSchemeReader, Share } from '../share/share.ts';
import { keyMatches } from './commitment.ts';
import type { LoadedKeyCheck } from './protocol.ts';
import { type ParsedShare, parseShares, withScheme } from './read-shares.ts';
import { hexOfBinaryKey } from '../verify/key-spellings.ts';

/**
 * Maximum number of quorums tested against the key's commitment when the shares are inconsistent. Each costs about 0.5
 * s of scrypt.
 */
const MAX_QUORUMS = 24;
/** Maximum number of share combinations to enumerate. With groups, most combinations are not a quorum. */
const MAX_COMBINATIONS = 5_000;

export interface ShareSource {
  scheme: ShareScheme;
  threshold: number | null;
  isWrapped?: boolean | undefined;
  diffusion: boolean;
  shares: readonly Buffer[];
  passphrase: Buffer | null;
  /** PATH used to find gfcombine. */
  programs?: string;
}

export interface ExaminedKey {
  verdict: KeyTestVerdict;
  /** The reconstructed secret, even if verification failed. The caller must zero it. */
  secret: Buffer | null;
}

/** Shares that can be combined, and the result of their consistency check. */
export interface UsableShares<S extends Share> {
  entries: ParsedShare<S>[];
  usable: { share: S; index: number }[];
  threshold: number;
  fit: ShareComparison;
}

export function examineShares(source: ShareSource, asked: LoadedKeyCheck): Promise<ExaminedKey> {
  return withScheme(source, async (scheme) => {
    const selected = selectUsableShares(scheme, source, asked.shareCommitments);
    const rebuilt = await rebuildByAny(scheme, selected, source.passphrase, asked.keyCommitment);
    const proofs =
      rebuilt.secret === null
        ? []
        : await tryKey(rebuilt.secret, asked, { passphrase: null, programs: asked.programs });
    const key = acceptSampleTest(rebuilt.key, proofs);
    const agreement = agreementOf(selected, rebuilt.bad);
    const shares = selected.entries.map((entry) => entry.verdict);
    const verdict = summariseVerdict(
      { shares, threshold: selected.threshold, agreement, used: rebuilt.used, key, proofs },
      asked.trials.length,
    );
    return { verdict, secret: rebuilt.secret };
  });
}

/** Parses the shares, checks them against the commitments, and drops those that cannot be combined with the rest. */
export function selectUsableShares<S extends Share>(
  scheme: ShareSchemeReader<S>,
  source: ShareSource,
  commitments: readonly ShareCommitment[],
): UsableShares<S> {
  const entries = parseShares(scheme, source.scheme, source.shares, commitments);
  const isCandidate = (entry: ParsedShare<S>): boolean =>
    entry.verdict.fault === null && entry.verdict.commitment !== 'mismatch';
  const faults = scheme.faultsOfSet(entries.map((entry) => (isCandidate(entry) ? entry.share : null)));
  const judged = entries.map((entry, at) =>
    faults[at] === null || faults[at] === undefined
      ? entry
      : { ...entry, verdict: { ...entry.verdict, fault: faults[at] } },
  );
  const candidates = judged.filter(isCandidate);
  // Put enrolled shares first, so a quorum uses the others only if necessary.
  const ordered = [
    ...candidates.filter((entry) => entry.verdict.commitment !== 'not-enrolled'),
    ...candidates.filter((entry) => entry.verdict.commitment === 'not-enrolled'),
  ];
  const usable = ordered.flatMap((entry) =>
    entry.share === null ? [] : [{ share: entry.share, index: entry.verdict.index }],
  );
  const shares = sharesOf(usable);
  const threshold = shares.length === 0 ? (source.threshold ?? 0) : scheme.threshold(shares, source.threshold);
  const fit: ShareComparison =
    shares.length === 0
      ? { state: 'cannot-tell', bad: [], certain: true, detail: 'there are no usable shares' }
      : scheme.fit(shares, threshold);
  return { entries: judged, usable, threshold, fit };
}

interface Rebuilt {
  secret: Buffer | null;
  key: KeyVerdict;
  /** Indexes into the input list. */
  used: number[];
  /** Bad shares that could only be identified with the key's commitment. */
  bad: number[];
}

const notReconstructed = (detail: string): Rebuilt => ({
  secret: null,
  key: { state: 'none', detail, facts: null },
  used: [],
  bad: [],
});

/** Tries the passphrase as typed, then exactly as stored in its file, until the key matches the commitment. */
async function rebuildByAny<S extends Share>(
  scheme: ShareSchemeReader<S>,
  selected: UsableShares<S>,
  given: Buffer | null,
  commitment: KeyCommitment | null,
): Promise<Rebuilt> {
  const [typed = null, ...others] = given === null ? [] : passphraseVariants(given, null);
  const first = await rebuild(scheme, selected, typed, commitment);
  if (first.key.state !== 'mismatch') return first;
  for (const passphrase of others) {
    const rebuilt = await rebuild(scheme, selected, passphrase, commitment);
    if (rebuilt.key.state === 'match') return rebuilt;
    rebuilt.secret?.fill(0);
  }
  return first;
}

/**
 * Reconstructs the key from the consistent shares. If they are inconsistent, searches for a quorum that matches the
 * commitment.
 */
async function rebuild<S extends Share>(
  scheme: ShareSchemeReader<S>,
  selected: UsableShares<S>,
  passphrase: Buffer | null,
  commitment: KeyCommitment | null,
): Promise<Rebuilt> {
  const { usable, threshold, fit } = selected;
  const good = usable.filter((_, at) => !fit.bad.includes(at));
  const quorum = scheme.quorum(sharesOf(good), threshold);
  if (quorum !== null && (fit.state !== 'disagree' || fit.bad.length > 0)) {
    const picked = quorum.flatMap((at) => good[at] ?? []);
    const first = await combined(scheme, picked, passphrase, commitment);
    if (first.key.state !== 'mismatch' || fit.state !== 'disagree') return first;
    first.secret?.fill(0);
  }
  if (fit.state !== 'disagree') return notReconstructed(tooFew(good.length, threshold));
  if (commitment === null)
    return notReconstructed(
      quorum === null
        ? tooFew(good.length, threshold)
        : 'the shares are inconsistent, so the key was not reconstructed',
    );
  return (
    (await findQuorum(scheme, selected, passphrase, commitment)) ?? {
      ...notReconstructed('no combination of these shares reconstructs the enrolled key'),
      key: {
        state: 'mismatch',
        detail: 'no combination of these shares reconstructs the enrolled key',
        facts: null,
      },
    }
  );
}

export const sharesOf = <S>(usable: readonly { share: S }[]): S[] => usable.map(({ share }) => share);

function tooFew(count: number, threshold: number): string {
  if (count < threshold)
    return `found ${count} usable ${count === 1 ? 'share' : 'shares'}, but ${threshold} are required`;
  return 'no share group is complete, so the key cannot be reconstructed';
}

async function combined<S extends Share>(
  scheme: ShareSchemeReader<S>,
  picked: readonly { share: S; index: number }[],
  passphrase: Buffer | null,
  commitment: KeyCommitment | null,
): Promise<Rebuilt> {
  const shares = sharesOf(picked);
  const secret = await scheme.combine(shares, { passphrase });
  if (typeof secret === 'string') return notReconstructed(secret);
  const facts = { bytes: secret.length, algorithm: null, fingerprint: null };
  const used = picked.map(({ index }) => index).sort((a, b) => a - b);
  const matches = commitment !== null && keyMatches(secret, commitment);
  const doubt = matches ? null : (scheme.doubt?.(shares) ?? null);
  const unproven = `a key was reconstructed, but there is no fingerprint to verify it against${doubt === null ? '' : `; ${doubt}`}`;
  if (commitment === null) return { secret, key: { state: 'unproven', detail: unproven, facts }, used, bad: [] };
  if (matches)
    return { secret, key: { state: 'match', detail: 'the shares reconstruct the enrolled key', facts }, used, bad: [] };
  const wrong = `the shares do not reconstruct the enrolled key${passphrase === null ? '' : ', or their passphrase is incorrect'}${doubt === null ? '' : `; ${doubt}`}`;
  return { secret, key: { state: 'mismatch', detail: wrong, facts: null }, used, bad: [] };
}

/** Finds the first quorum that matches the key's commitment, and the shares that are inconsistent with it. */
async function findQuorum<S extends Share>(
  scheme: ShareSchemeReader<S>,
  selected: UsableShares<S>,
  passphrase: Buffer | null,
  commitment: KeyCommitment | null,
): Promise<Rebuilt | null> {
  let choices = 0;
  let tries = 0;
  for (const places of combinations(selected.usable.length, selected.threshold)) {
    if (++choices > MAX_COMBINATIONS) return null;
    const picked = places.flatMap((at) => selected.usable[at] ?? []);
    if (scheme.quorum(sharesOf(picked), selected.threshold) === null) continue;
    if (++tries > MAX_QUORUMS) return null;
    const rebuilt = await combined(scheme, picked, passphrase, commitment);
    if (rebuilt.key.state === 'match') {
      const others = selected.usable.filter((one) => !picked.includes(one));
      const bad = others
        .filter((one) => scheme.fit(sharesOf([...picked, one]), selected.threshold).state === 'disagree')
        .map(({ index }) => index);
      return { ...rebuilt, bad };
    }
    rebuilt.secret?.fill(0);
  }
  return null;
}

/** Maps the L2 result to input indexes. Bad shares that were identified with the key's commitment are certain. */
function agreementOf<S extends Share>(selected: UsableShares<S>, named: readonly number[]): ShareAgreement {
  const { fit, usable } = selected;
  if (named.length > 0)
    return {
      state: 'disagree',
      bad: [...named],
      certain: true,
      detail: `comparison with the enrolled key shows that ${named.length === 1 ? '1 share is' : `${named.length} shares are`} invalid`,
    };
  return {
    state: fit.state,
    bad: fit.bad.flatMap((at) => usable[at]?.index ?? []).sort((a, b) => a - b),
    certain: fit.certain,
    detail: fit.detail,
  };
}

/** A key that decrypts an authenticated sample is the right key for that sample, even without a commitment. */
export function acceptSampleTest(key: KeyVerdict, proofs: readonly NamedRestoreTest[]): KeyVerdict {
  if (key.state !== 'unproven' || proofs.length === 0) return key;
  const proven =
    proofs.every(({ proof }) => proof.verdict === 'opens') &&
    proofs.some(({ proof }) => proof.strength === 'authenticated');
  return proven
    ? { ...key, state: 'self-proven', detail: 'there is no fingerprint, but the key decrypts an authenticated sample' }
    : key;
}

/** @param asked number of sample tests requested */
export function summariseVerdict(
  found: Omit<KeyTestVerdict, 'ok' | 'level' | 'detail'>,
  asked: number,
): KeyTestVerdict {
  const opens = found.proofs.length > 0 && found.proofs.every(({ proof }) => proof.verdict === 'opens');
  const sharesHold = found.shares.every((share) => holds(share, found.key));
  const keyHolds =
    found.key.state === 'match' || found.key.state === 'self-proven' || (found.key.state === 'unproven' && opens);
  const ok = sharesHold && found.agreement?.state !== 'disagree' && keyHolds && (asked === 0 || opens);
  return { ...found, ok, level: levelOf(found, opens), detail: sentence(found, opens, ok) };
}

/** A share that was never enrolled is accepted only if the reconstructed key matches its commitment. */
const holds = (share: ShareVerdict, key: KeyVerdict): boolean =>
  share.fault === null &&
  (share.commitment === 'match' ||
    share.commitment === 'unchecked' ||
    (share.commitment === 'not-enrolled' && key.state === 'match'));

function levelOf(found: Omit<KeyTestVerdict, 'ok' | 'level' | 'detail'>, opens: boolean): KeyTestLevel | null {
  if (opens && found.key.state !== 'mismatch') return 'L4';
  if (found.key.state === 'match') return 'L3';
  if (found.agreement?.state === 'agree') return 'L2';
  return found.shares.length > 0 && found.shares.every((share) => share.commitment === 'match') ? 'L1' : null;
}

function sentence(found: Omit<KeyTestVerdict, 'ok' | 'level' | 'detail'>, opens: boolean, ok: boolean): string {
  const altered = found.shares.filter((share) => share.fault !== null || share.commitment === 'mismatch').length;
  const bad = found.agreement?.bad.length ?? 0;
  const parts = [
    ...(altered > 0 ? [`${altered} of ${found.shares.length} shares are unusable`] : []),
    ...(found.agreement?.state === 'disagree' ? [found.agreement.detail] : []),
    ...(ok && bad === 0 ? [] : [found.key.detail]),
    ...(found.proofs.length > 0 && !opens
      ? [found.proofs.find(({ proof }) => proof.verdict !== 'opens')?.proof.detail ?? '']
      : []),
  ];
  if (ok)
    return opens
      ? `${found.key.state === 'match' ? 'the key matches the enrolled key and' : 'the key'} decrypts ${found.proofs.length === 1 ? 'the sample' : `all ${found.proofs.length} samples`}`
      : found.key.detail;
  return [...new Set(parts)].join('; ');
}

/** Tests the reconstructed or parsed key against backup samples (L4). */
export async function tryKey(
  secret: Buffer,
  asked: LoadedKeyCheck,
  context: KeyTestContext,
): Promise<NamedRestoreTest[]> {
  const proofs: NamedRestoreTest[] = [];
  const hex = hexOfBinaryKey(secret);
  for (const { id, answer, samples } of asked.trials) {
    const asBytes = await testSamples(answer, secret, samples, asked.now, context);
    const asHex =
      asBytes.verdict === 'opens' || hex === null ? null : await testSamples(answer, hex, samples, asked.now, context);
    const proof =
      asHex?.verdict === 'opens' ? { ...asHex, detail: `${asHex.detail} (using the hex-encoded key)` } : asBytes;
    proofs.push({ id, proof: { ...proof, sample_sha256: samples[0] === undefined ? null : sampleDigest(samples[0]) } });
  }
  hex?.fill(0);
  return proofs;
}
