/** Detects, during a later verification, a typo in an enrollment that could not be cross-checked. */
import type { SampleTest } from '../../../contract/key-register.ts';
import type { KeyTestVerdict } from '../../../contract/recovery-keys.ts';
import { ENROL_AGAIN } from './enrol-again.ts';
import type { VerificationFindings } from './record-verification.ts';

/** The result of checking the shares against each other, ignoring all commitments. */
export interface SharesAlone {
  verdict: KeyTestVerdict;
  proofs: readonly SampleTest[];
}

/**
 * Returns true if the shares do not reconstruct the enrolled key, although all are readable and at least one matches,
 * so they come from the enrolled split.
 */
export function mayShowWrongEnrolment({ quorum, shares, generation }: VerificationFindings): boolean {
  return (
    quorum !== null &&
    quorum.state !== 'match' &&
    shares.some(({ result }) => result === 'match') &&
    shares.every(
      (share) => share.generation === generation && share.result !== 'unreadable' && share.result !== 'destroyed',
    )
  );
}

/**
 * Returns revised results that blame the enrollment if the shares are valid, that is, if more than the threshold are
 * consistent or their key decrypts a backup. Otherwise returns null.
 */
export function blameEnrolment(
  findings: VerificationFindings,
  { verdict, proofs }: SharesAlone,
): VerificationFindings | null {
  const { agreement } = verdict;
  const opened = proofs.filter((proof) => proof.verdict === 'opens' && proof.strength === 'authenticated');
  const isSound = verdict.key.state !== 'none' && verdict.shares.every(({ fault }) => fault === null);
  if (!isSound || agreement === null || agreement.state === 'disagree') return null;
  const reasons = [
    ...(agreement.state === 'agree' ? ['are consistent with each other'] : []),
    ...(opened.length > 0 ? [`decrypt ${[...new Set(opened.map(({ name }) => name))].join(', ')}`] : []),
  ];
  if (reasons.length === 0) return null;
  const shares = findings.shares.map((share) =>
    share.result === 'match'
      ? share
      : {
          ...share,
          result: 'no-commitment' as const,
          detail: `The share is consistent with the others. ${share.result === 'no-match' ? 'It was enrolled with a typo.' : 'It was not enrolled.'}`,
        },
  );
  const used = verdict.used.flatMap((index) => verdict.shares[index]?.x ?? []);
  return {
    ...findings,
    shares,
    agreement: { ...agreement, bad: [] },
    quorum: { state: 'mismatch', detail: 'the shares reconstruct a key, but the enrolled key is incorrect', used },
    proofs: [...proofs],
    level: null,
    ok: false,
    register_wrong: true,
    result: `The register is incorrect. The shares ${reasons.join(' and ')}, so one of them was enrolled with a typo. ${ENROL_AGAIN}.`,
  };
}
