/**
 * Verifies shares or an unsplit key against the register, up to the highest level (L1 to L4) that the inputs allow, and
 * records the result.
 */
import { isStraySheet, sharesHold } from '../../../contract/judge-verification.ts';
import { withoutOlderSeals } from './chain-steps.ts';
import { capitalize, iso } from '../../../contract/wording.ts';
import type { QuorumResult, ShareResult, VerificationRecord } from '../../../contract/key-register.ts';
import {
  type KeyTestVerdict,
  type KeyCommitment,
  type KeyFormat,
  type ShareCommitment,
  type ShareScheme,
  type ShareVerdict,
  KeyFormat as KeyFormats,
  ShareScheme as ShareSchemes,
} from '../../../contract/recovery-keys.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import { obtainKey, testKey, verifyShares } from '../quorum/ask-quorum.ts';
import type { KeyCheckRequest, ShareInput, ShareSet, WholeKey } from '../quorum/quorum.ts';
import { keptPublicKey, newVerificationId } from './enroll.ts';
import {
  type RegisteredKey,
  type KeyVersion,
  currentGeneration,
  currentVersion,
  isUnchecked,
} from './register-state.ts';
import { recordVerification, type VerificationFindings } from './record-verification.ts';
import { toKeyEvent, requireKey, requireKeyVersion, type KeyRegisterHost } from './register.ts';
import { loadSampleTrial, restoreTestsOf, type SampleTrial } from './trials.ts';
import {
  type VerificationRequest,
  type KnownCommitment,
  isRepeated,
  verifiedShare,
  describeUnusedShares,
  agreementOf,
  quorumOf,
  levelOf,
  describeVerificationResult,
  type ShareFindings,
} from './verified-shares.ts';
import { NO_SET_TRIALS, planSetTrials, type SetTrials, tryByContent } from './try-on-sets.ts';
import { warnOfOldCopies } from '../../../contract/tried-backups.ts';
import { describeUnchecked } from './quorum-view.ts';
import { blameEnrolment, mayShowWrongEnrolment } from './wrong-enrolment.ts';
import { readSheet } from '../sheet/read-sheet.ts';

export interface VerificationOutcome {
  record: VerificationRecord;
  sha256: string; // Digest of the verification record.
  verdict: KeyTestVerdict | null; // Null for an L1-only verification.
}

/**
 * @param more additional events for the same transaction as the verification record
 * @throws EngineError `not-found` if the key is unknown or a sample is unreadable, or `refused` if the key cannot be
 * verified offline
 */
export async function verifyKey(
  host: KeyRegisterHost,
  request: VerificationRequest,
  more: readonly NewEvent[] = [],
): Promise<VerificationOutcome> {
  const { findings, verdict } = await examineEnrolledKey(host, request);
  return { ...recordVerification(host, findings, more), verdict };
}

/**
 * Reconstructs the key for a run or check and returns it if it matches the commitment. This is recorded as a
 * verification.
 * @param says the secret's name and purpose, for the `escrow.obtained` event
 * @param strict withholds the key if any share is bad, even if the rest form a quorum
 * @returns `key` is null if it could not be reconstructed or does not match; the caller must zero it
 */
export async function obtainVerifiedKey(
  host: KeyRegisterHost,
  request: VerificationRequest & { brought: { shares: readonly ShareInput[] } },
  says: { secret: string; for: string },
  strict: boolean,
): Promise<VerificationOutcome & { key: Uint8Array | null }> {
  const enrolledKey = requireKey(host.registerState(), request.key);
  const version = requireKeyVersion(enrolledKey, request.version);
  const set = toShareSet(version, request.brought.shares, request.passphrase);
  const known = knownCommitments(enrolledKey, set.scheme);
  const { verdict, key } = await obtainKey(
    set,
    questionFor(version, toShareCommitments(known, version), request.trials),
    {},
    { nodePath: host.nodePath },
  );
  try {
    const findings = findingsOf(host, request, version, {
      verdicts: verdict.shares,
      known,
      inputs: request.brought.shares,
      verdict,
      proofs: restoreTestsOf(request.trials, verdict),
    });
    const used = findings.quorum?.used ?? [];
    const given = key !== null && !(strict && !sharesHold(findings.shares));
    const { id, generation, run } = findings;
    const obtained = { id, key: request.key, version: findings.version, generation, used, ...says };
    const events = given ? [toKeyEvent('escrow.obtained', obtained, 'engine', run)] : [];
    const recorded = recordVerification(host, findings, events);
    if (!given) key?.fill(0);
    return { ...recorded, verdict, key: given ? key : null };
  } catch (thrown) {
    key?.fill(0);
    throw thrown;
  }
}

type Examination = { findings: VerificationFindings; verdict: KeyTestVerdict | null };

/** Runs the verification without writing to the journal. */
export async function examineEnrolledKey(host: KeyRegisterHost, asked: VerificationRequest): Promise<Examination> {
  const request = { ...asked, beganAt: asked.beganAt ?? iso(host.clock.now()) };
  const key = requireKey(host.registerState(), request.key);
  const version = requireKeyVersion(key, request.version);
  requireVerifiableOffline(request.key, version);
  const testsBackups = request.backups === true || request.backups === 'available';
  const { byAnswer, byContent } = testsBackups ? await planSetTrials(host, key.key) : NO_SET_TRIALS;
  const planned = { ...request, trials: [...request.trials, ...byAnswer], byContent };
  return 'whole' in request.brought
    ? examineWholeKey(host, planned, version, request.brought.whole)
    : examineGivenShares(host, planned, { key, version }, request.brought.shares);
}

type PlannedRequest = VerificationRequest & Pick<SetTrials, 'byContent'>;

/**
 * The key leaves the child process only if it has not failed verification and a backup has to be decrypted without a
 * canary.
 */
async function testOnBackups(
  host: KeyRegisterHost,
  source: ShareSet | WholeKey,
  question: KeyCheckRequest,
  { trials, byContent }: PlannedRequest,
): Promise<Pick<ShareFindings, 'proofs' | 'warnings'> & { verdict: KeyTestVerdict }> {
  const options = { nodePath: host.nodePath };
  const { verdict, key } =
    byContent.length === 0
      ? { verdict: await testKey(source, question, options), key: null }
      : await obtainKey(source, question, { acceptUnproven: question.keyCommitment === null }, options);
  if (key === null) return { verdict, proofs: restoreTestsOf(trials, verdict) };
  try {
    const passphrase = 'shares' in source ? undefined : source.passphrase;
    const { proofs, warnings } = await tryByContent(host, byContent, { secret: key, passphrase });
    return { verdict, proofs: [...restoreTestsOf(trials, verdict), ...proofs], warnings };
  } finally {
    key.fill(0);
  }
}

/** @throws EngineError `refused` if the key cannot be verified offline */
export function requireVerifiableOffline(key: string, version: KeyVersion): void {
  const { enrolled } = currentGeneration(version);
  if (enrolled.scheme === 'kms-wrapped')
    throw new EngineError('refused', `${key} cannot be verified offline because it is held by a KMS.`, {
      hint: 'Test it online with the KMS and record the date.',
    });
}

/** Converts the result for an unsplit key to a share result. */
export function wholeKeyResult(quorum: QuorumResult | null): { result: ShareResult; detail: string } {
  switch (quorum?.state) {
    case 'match':
    case 'self-proven':
      return { result: 'match', detail: 'The key matches the enrolled key.' };
    case 'mismatch':
      return {
        result: 'no-match',
        detail: 'The key does not match the enrolled key, or it was mistyped.',
      };
    case 'unproven':
      return { result: 'no-commitment', detail: `${capitalize(quorum.detail)}.` };
    case 'none':
      return { result: 'unreadable', detail: `${capitalize(quorum.detail)}.` };
    case undefined:
      return { result: 'not-entered', detail: '' };
  }
}

export function knownCommitments(key: RegisteredKey, scheme: ShareScheme): KnownCommitment[] {
  return key.versions
    .toReversed()
    .flatMap((version) =>
      version.generations
        .toReversed()
        .flatMap(({ generation, shares }) =>
          [...shares.values()].flatMap((share) =>
            share.commitment === null || share.commitment.scheme !== scheme
              ? []
              : [{ version: version.version, generation, share, commitment: share.commitment }],
          ),
        ),
    );
}

/**
 * The core only combines shares of the latest generation, so mark this version's current shares as latest and all
 * others as older.
 */
export function toShareCommitments(known: readonly KnownCommitment[], version: KeyVersion): ShareCommitment[] {
  const { generation } = currentGeneration(version);
  return known.map((one) => ({
    ...one.commitment,
    generation: one.version === version.version && one.generation === generation ? 2 : 1,
  }));
}

/** @throws EngineError `refused` if the key was enrolled unsplit */
export function toShareSet(
  version: KeyVersion,
  shares: readonly ShareInput[],
  passphrase: Uint8Array | undefined,
): ShareSet {
  const { enrolled } = currentGeneration(version);
  const scheme = ShareSchemes.safeParse(enrolled.scheme);
  if (!scheme.success)
    throw new EngineError('refused', `This key was not split into shares (${enrolled.scheme}).`, {
      hint: 'To verify the key itself, run: blackstart keys verify --key KEY --secret-file FILE',
    });
  const { threshold, diffusion, sheets } = enrolled;
  const isWrapped = (sheets?.wrapped_sha256 ?? null) !== null;
  return { scheme: scheme.data, shares, threshold, diffusion: diffusion ?? undefined, passphrase, isWrapped };
}

async function examineGivenShares(
  host: KeyRegisterHost,
  request: PlannedRequest,
  { key, version }: { key: RegisteredKey; version: KeyVersion },
  inputs: readonly ShareInput[],
): Promise<Examination> {
  const set = toShareSet(version, inputs, request.passphrase);
  const known = knownCommitments(key, set.scheme);
  const commitments = toShareCommitments(known, version);
  const options = { nodePath: host.nodePath };
  const { verdict, ...tried } =
    request.sharesOnly === true
      ? { verdict: null, proofs: [] }
      : await testOnBackups(host, set, questionFor(version, commitments, request.trials), request);
  const verdicts = verdict?.shares ?? (await verifyShares(set, commitments, options));
  const meant = request.version === undefined ? inferVersion(verdicts, known, version.version) : version.version;
  if (meant !== version.version)
    return examineGivenShares(
      host,
      { ...request, version: meant },
      { key, version: requireKeyVersion(key, meant) },
      inputs,
    );
  const findings = findingsOf(host, request, version, { verdicts, known, inputs, verdict, ...tried });
  if (!isUnchecked(version)) return { findings, verdict };
  if (!mayShowWrongEnrolment(findings)) return { findings: flagUnverifiedEnrollment(findings, version), verdict };
  const alone = { ...questionFor(version, [], request.trials), keyCommitment: null };
  const blamed = blameEnrolment(findings, await testOnBackups(host, set, alone, request));
  return { findings: blamed ?? flagUnverifiedEnrollment(findings, version), verdict };
}

/** Entering the same shares as in an unverified enrollment does not confirm it. */
function flagUnverifiedEnrollment(findings: VerificationFindings, version: KeyVersion): VerificationFindings {
  const { enrolled, shares } = currentGeneration(version);
  const isConfirmed =
    findings.quorum?.state === 'match' &&
    (findings.proofs.some(({ verdict }) => verdict === 'opens') ||
      findings.shares.some(({ x, result }) => result === 'match' && (shares.get(x ?? 0)?.commitment ?? null) === null));
  if (isConfirmed) return findings;
  const doubt = describeUnchecked(enrolled.threshold, enrolled.total);
  const result = findings.ok ? `${findings.result} The enrollment itself is still not verified.` : findings.result;
  return { ...findings, result, deviations: [...findings.deviations, doubt] };
}

/** Returns the version that most of the shares belong to. Ties go to the current version. */
function inferVersion(verdicts: readonly ShareVerdict[], known: readonly KnownCommitment[], current: number): number {
  const counts = new Map<number, number>();
  for (const { matched } of verdicts) {
    const hit = matched === null ? undefined : known[matched];
    if (hit !== undefined) counts.set(hit.version, (counts.get(hit.version) ?? 0) + 1);
  }
  const [best] = [...counts].sort((a, b) => b[1] - a[1]);
  return best !== undefined && best[1] > (counts.get(current) ?? 0) ? best[0] : current;
}

async function examineWholeKey(
  host: KeyRegisterHost,
  request: PlannedRequest,
  version: KeyVersion,
  bytes: Uint8Array,
): Promise<Examination> {
  const { enrolled } = currentGeneration(version);
  if (enrolled.sheets?.share_lines === 0 && readSheet(bytes) === null)
    throw new EngineError(
      'refused',
      'The input is not the printed sheet of the sealed copy, so it cannot verify that sheet.',
      {
        hint: 'Provide a photo of the sheet, or type the lines that start with K, including their checksums.',
      },
    );
  const key: WholeKey = {
    format: wholeFormat(enrolled.scheme),
    bytes,
    passphrase: request.passphrase,
    publicKey: keptPublicKey(host, version),
  };
  const question = questionFor(version, [], request.trials);
  const { verdict, ...tried } = await testOnBackups(host, key, question, request);
  return {
    findings: findingsOf(host, request, version, { verdicts: [], known: [], inputs: [], verdict, ...tried }),
    verdict,
  };
}

/** A key that was enrolled as shares can also be provided unsplit, in which case it is compared as raw bytes. */
export function wholeFormat(scheme: KeyFormat | ShareScheme): KeyFormat {
  return KeyFormats.safeParse(scheme).data ?? 'raw';
}

function questionFor(
  version: KeyVersion,
  commitments: readonly ShareCommitment[],
  trials: readonly SampleTrial[],
): KeyCheckRequest & { keyCommitment: KeyCommitment | null } {
  return {
    shareCommitments: commitments,
    keyCommitment: currentGeneration(version).enrolled.commitment,
    trials: trials.map(loadSampleTrial),
  };
}

const NO_SET =
  'No backups were tested because none is registered for this key. To add one, run: blackstart keys backup-set --key KEY --backups PLACE';

function findingsOf(
  host: KeyRegisterHost,
  request: VerificationRequest,
  version: KeyVersion,
  all: ShareFindings,
): VerificationFindings {
  const now = host.clock.now();
  const key = requireKey(host.registerState(), request.key);
  const current = withoutOlderSeals(key, version, all.proofs);
  const tried = { ...all, proofs: current.proofs, warnings: [...new Set(all.warnings), ...current.warnings] };
  // A replaced key need not open the latest backup.
  const found = request.backups === 'available' && version !== currentVersion(key) ? { ...tried, proofs: [] } : tried;
  const shares = found.verdicts.flatMap((one, position) =>
    isRepeated(one) ? [] : verifiedShare(host, request, version, found, one, position),
  );
  const isVerified = found.verdict?.key.state === 'match' || found.verdict?.key.state === 'self-proven';
  const hasNoSet = request.backups === true && isVerified && found.proofs.length === 0;
  const holds =
    sharesHold(shares) &&
    !hasNoSet &&
    found.proofs.every(({ verdict }) => verdict === 'opens') &&
    (found.verdict === null ? !shares.some(isStraySheet) : isVerified);
  const level = levelOf(shares, found);
  return {
    id: request.id ?? newVerificationId(now),
    key: request.key,
    version: version.version,
    generation: currentGeneration(version).generation,
    purpose: request.purpose,
    beganAt: request.beganAt ?? new Date(now).toISOString(),
    shares,
    agreement: agreementOf(found),
    quorum: quorumOf(found),
    proofs: found.proofs,
    level,
    ok: holds,
    result: describeVerificationResult({ ...request, version: version.version }, { shares, found, level, holds, now }),
    deviations: [
      ...(request.deviations ?? []),
      ...describeUnusedShares(shares),
      ...(hasNoSet ? [NO_SET] : []),
      ...warnOfOldCopies(found.proofs, now),
      ...found.warnings,
    ],
    network: request.network,
    operator: request.operator,
    witnesses: [...(request.witnesses ?? [])],
    run: request.run ?? null,
  };
}
