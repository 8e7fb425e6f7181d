/** Turns what a ceremony has seen into the findings of its verification record. */
import { hasFault } from '../../../contract/judge-verification.ts';
import type { CeremonyView, GoneShareState } from '../../../contract/key-register.ts';
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';
import { describeShareResults, listMixUps, type ShareStep, toVerifiedShare } from './ceremony-share.ts';
import type { VerificationFindings } from './record-verification.ts';
import type { KeyVersion } from './register-state.ts';

const GONE_DETAILS: Readonly<Record<GoneShareState, string>> = {
  lost: 'The share is recorded as lost.',
  revoked: 'The custodian has left.',
  destroyed: 'The share is recorded as destroyed.',
};

interface CeremonyProgress {
  view: CeremonyView;
  version: KeyVersion;
  steps: ReadonlyMap<number, ShareStep>;
  deviations: readonly string[];
}

/** Merges the test of the key, if there was one, with the results of the individual shares. */
export function mergeFindings(
  { view, version, steps, deviations }: CeremonyProgress,
  tested: VerificationFindings | null,
): VerificationFindings {
  const seen = [...steps].map(([x, step]) => {
    const gone = view.shares.find((share) => share.x === x)?.gone;
    const detail = step.detail ?? (gone === undefined ? null : GONE_DETAILS[gone]);
    return toVerifiedShare(version, isWholeKeyFormat(view.scheme), x, { ...step, detail });
  });
  const given = seen.filter(({ result }) => result !== 'not-entered');
  const allMatch = given.length > 0 && given.every(({ result }) => result === 'match');
  const ofShares = describeShareResults(`${view.key} version ${view.version}`, given);
  const base: VerificationFindings = tested ?? {
    id: view.id,
    key: view.key,
    version: view.version,
    generation: view.generation,
    purpose: view.purpose,
    operator: view.operator,
    network: view.network,
    agreement: null,
    quorum: null,
    proofs: [],
    beganAt: view.began_at,
    witnesses: view.witnesses.map(({ id, name }) => ({ id, name })),
    shares: [],
    level: allMatch ? 'L1' : given.length > 0 ? null : 'L0',
    ok: allMatch,
    result: ofShares,
    deviations: [],
    run: null,
  };
  return {
    ...base,
    ok: base.ok && allMatch,
    result: base.ok && !allMatch ? `${ofShares} ${base.result}` : base.result,
    shares: seen,
    deviations: [...base.deviations, ...deviations, ...listMixUps(version, steps)],
  };
}

/** Input that could not be read is more likely a typo than a fault. */
export function hasFaultBeyondTypos(findings: VerificationFindings): boolean {
  const shares = findings.shares.filter(({ result }) => result !== 'unreadable');
  return shares.length > 0 && hasFault({ ...findings, shares });
}
