/** Builds the ceremony view shown in the window and the terminal. */
import {
  type CeremonyGoal,
  type CeremonyShare,
  type CeremonyView,
  GoneShareState,
  isAwaited,
  usesBags,
  type VerificationPurpose,
} from '../../../contract/key-register.ts';
import { pluralize } from '../../../contract/wording.ts';
import { slotOf, type ShareStep } from './ceremony-share.ts';
import { shareRows } from './quorum-view.ts';
import type { VerificationFindings } from './record-verification.ts';
import { type KeyRegisterState, type KeyVersion, type RegisteredKey, currentGeneration } from './register-state.ts';
import { expectedShareLength, optionalCharacters, shareEncodings } from './share-length.ts';

export interface CeremonyRequest {
  key: string;
  version?: number | undefined;
  purpose: VerificationPurpose;
  goal: CeremonyGoal;
  operator: string | null;
  witnesses: readonly string[];
}

export interface CeremonyFacts extends Pick<CeremonyView, 'id' | 'network' | 'state' | 'entered' | 'witnesses'> {
  request: CeremonyRequest;
  key: RegisteredKey;
  version: KeyVersion;
  /** True if the key is not split. */
  isWhole: boolean;
  beganAt: string;
  steps: ReadonlyMap<number, ShareStep>;
  findings: VerificationFindings | null;
  deviations: readonly string[];
  delivered: readonly string[];
}

export function viewCeremony(facts: CeremonyFacts, registerState: KeyRegisterState, now: number): CeremonyView {
  const { id, request, key, version, network, state, entered, witnesses, findings } = facts;
  const { enrolled, generation } = currentGeneration(version);
  const rows = new Map(shareRows(registerState, version, now).map((row) => [row.x, row]));
  const hasBags = usesBags([...rows.values()]);
  const shares = [...facts.steps].map(([x, { isMixedUp: _isMixedUp, ...step }]): CeremonyShare => {
    const row = rows.get(x);
    const { custody = null, last = null, next_due = null } = row ?? {};
    const gone = GoneShareState.safeParse(row?.state).data;
    return {
      x,
      slot: slotOf(version, x),
      custody,
      ...step,
      gone,
      last: last && { at: last.at, ok: last.ok },
      next_due,
    };
  });
  return {
    id,
    key: key.key,
    title: key.title,
    version: version.version,
    generation,
    purpose: request.purpose,
    goal: request.goal,
    scheme: enrolled.scheme,
    threshold: enrolled.threshold,
    total: enrolled.total,
    share_characters: expectedShareLength(enrolled),
    optional_characters: optionalCharacters(enrolled),
    encodings: shareEncodings(enrolled.scheme),
    began_at: facts.beganAt,
    sheets: enrolled.sheets,
    operator: request.operator,
    witnesses,
    witnesses_needed: key.witnesses,
    uses_bags: hasBags,
    network,
    entered,
    shares,
    agreement: findings?.agreement ?? null,
    quorum: findings?.quorum ?? null,
    proofs: findings?.proofs ?? [],
    deviations: [...(findings?.deviations ?? []), ...facts.deviations],
    state,
    next: nextStep(facts, shares, hasBags),
    verification: state === 'signing' || state === 'finished' ? id : null,
    delivered: [...facts.delivered],
  };
}

function nextStep(
  { state, request, isWhole, version, entered, findings }: CeremonyFacts,
  shares: readonly CeremonyShare[],
  hasBags: boolean,
): string | null {
  const untouched = shares.find(isAwaited);
  const needed = currentGeneration(version).enrolled.threshold - entered;
  switch (state) {
    case 'open':
      if (isWhole) return 'Enter the key to verify it against the enrolled key.';
      if (request.goal === 'L1')
        return untouched === undefined ? 'Finish and sign.' : `Check ${untouched.slot}, or finish.`;
      return needed > 0
        ? `${pluralize(needed, 'more share is', 'more shares are')} required to reconstruct the key.`
        : 'Reconstruct the key and verify it against the enrolled key.';
    case 'proven':
      if (findings?.ok !== true) return 'Not all checks passed. Record the action you took, then finish and sign.';
      return hasBags
        ? `Seal ${isWhole ? 'the key in a new bag' : 'the shares in new bags'}, then finish and sign.`
        : 'Finish and sign.';
    case 'signing':
      return 'The operator and witnesses must now sign.';
    case 'finished':
    case 'aborted':
      return null;
  }
}
