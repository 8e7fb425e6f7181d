/** The one judgement of a key verification. Screens, commands, reports and the audit pack all show its result. */
import type { ShareResult, VerificationRecord, VerificationRow, VerifiedShare } from './key-register.ts';
import { toSentence } from './wording.ts';

export type VerificationResult = 'passed' | 'failed' | 'inconclusive';

/** What the audit log keeps of a record, so that a list needs no blob. */
type VerificationFlags = Pick<VerificationRow, 'ok' | 'is_untested'> & { in_doubt?: boolean | undefined };

type Findings = Pick<VerificationRecord, 'ok' | 'shares' | 'quorum' | 'proofs' | 'doubts'>;

const WRONG: ReadonlySet<ShareResult> = new Set(['no-match', 'superseded', 'destroyed', 'unreadable']);

/** A sheet that matches no share has valid checksums, so it belongs to another key and says nothing about this one. */
export const isStraySheet = ({ x, result }: VerifiedShare): boolean => x === null && result === 'no-match';

/** Shares that were absent or have no commitment are not wrong. */
export const isWrongShare = (share: VerifiedShare): boolean => WRONG.has(share.result) && !isStraySheet(share);

export const sharesHold = (shares: readonly VerifiedShare[]): boolean =>
  shares.every((share) => share.result === 'match' || isStraySheet(share));

/** A verification that did not pass has only failed if it found a fault. Otherwise, something could not be tested. */
export function hasFault({ shares, quorum, proofs }: Omit<Findings, 'ok'>): boolean {
  const hasTooFewShares = shares.length > 0 && sharesHold(shares.filter(({ result }) => result !== 'not-entered'));
  const isKeyWrong = quorum?.state === 'mismatch' || (quorum?.state === 'none' && !hasTooFewShares);
  return isKeyWrong || shares.some(isWrongShare) || proofs.some(({ verdict }) => verdict === 'refused');
}

export function flagsOf(findings: Findings): VerificationFlags {
  if (findings.ok) return findings.doubts === undefined ? { ok: true } : { ok: true, in_doubt: true };
  return hasFault(findings) ? { ok: false } : { ok: false, is_untested: true };
}

/** Shares that match do not pass while the key itself is in doubt. */
export function judgeVerification({ ok, in_doubt, is_untested }: VerificationFlags): VerificationResult {
  if (ok) return in_doubt === true ? 'inconclusive' : 'passed';
  return is_untested === true ? 'inconclusive' : 'failed';
}

export const judgeRecord = (record: Findings): VerificationResult => judgeVerification(flagsOf(record));

export function describeVerification({ result, in_doubt }: Pick<VerificationRow, 'result' | 'in_doubt'>): string {
  return in_doubt === true
    ? `${toSentence(result)} Other tests suggest that the key may not decrypt the backups.`
    : result;
}
