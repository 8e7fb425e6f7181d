/** Pure functions that compute which shares count and whether the available custodians form a quorum. */
import {
  type KeyAlarm,
  GoneShareState,
  type QuorumView,
  type ShareRow,
  type ShareState,
  type RecoveryKeyView,
} from '../../../contract/key-register.ts';
import { pluralize } from '../../../contract/wording.ts';
import { commitmentToWords } from '../quorum/ask-quorum.ts';
import { isCustodianRevoked, shareDueDate } from './due-verifications.ts';
import {
  type RegisteredShare,
  type KeyVersion,
  type KeyRegisterState,
  currentGeneration,
  hasCommitment,
  isUnchecked,
} from './register-state.ts';

export function shareRows(register: KeyRegisterState, version: KeyVersion, now: number): ShareRow[] {
  return [...currentGeneration(version).shares.values()]
    .sort((a, b) => a.x - b.x)
    .map((share) => shareRow(register, version, share, now));
}

function shareRow(register: KeyRegisterState, version: KeyVersion, share: RegisteredShare, now: number): ShareRow {
  const due = shareDueDate(register, version, share);
  const { x, slot, custody, commitment, seen } = share;
  const last = isUnchecked(version) && share.last?.result === 'match' ? null : share.last;
  return {
    x,
    slot,
    ...(share.file === undefined ? {} : { file: share.file }),
    generation: currentGeneration(version).generation,
    custody,
    seen,
    words: commitment === null ? null : commitmentToWords(commitment.digest),
    state: stateOf(register, version, share, due, now),
    last: last === null ? null : { at: last.at, level: last.level, ok: last.result === 'match' },
    next_due: due?.toISOString() ?? null,
    away: isCustodianAway(register, share, now),
    revoked: isCustodianRevoked(register, share),
  };
}

function stateOf(
  register: KeyRegisterState,
  version: KeyVersion,
  share: RegisteredShare,
  due: Date | null,
  now: number,
): ShareState {
  if (share.destroyed !== null) return 'destroyed';
  if (share.lostAt !== undefined) return 'lost';
  if (isCustodianRevoked(register, share)) return 'revoked';
  if (!hasCommitment(currentGeneration(version), share)) return 'uncommitted';
  if (share.last === null) return 'never';
  if (share.last.result !== 'match') return 'failed';
  if (isUnchecked(version)) return 'never';
  if (due !== null && due.getTime() < now) return 'overdue';
  return isCustodianAway(register, share, now) ? 'away' : 'verified';
}

/** `until` is inclusive, so the custodian is back on the following day. */
export function isCustodianAway(register: KeyRegisterState, { custody }: RegisteredShare, now: number): boolean {
  const entry = custody === null ? undefined : register.away.get(custody.custodian);
  return entry !== undefined && (entry.until === null || Date.parse(`${entry.until}T23:59:59.999Z`) >= now);
}

export function quorumView(version: KeyVersion, rows: readonly ShareRow[]): QuorumView {
  const { enrolled } = currentGeneration(version);
  const { threshold, total } = enrolled;
  const verified = rows.filter(({ state }) => state === 'verified' || state === 'away').map(({ x }) => x);
  const reachable = rows.filter(({ state }) => state === 'verified').map(({ x }) => x);
  const gone = rows.filter(({ state }) => GoneShareState.safeParse(state).success).map(({ x }) => x);
  if (isUnchecked(version)) {
    const unchecked = rows.filter(({ state, away }) => state === 'never' && !away).map(({ x }) => x);
    const state = unchecked.length < threshold ? 'bad' : 'warning';
    const words = `0 of ${total} shares verified, ${threshold} required: the enrolled shares have not been checked yet`;
    return { threshold, total, verified, reachable, unchecked, quorums: 0, state, words };
  }
  const state =
    verified.length < threshold || reachable.length < threshold
      ? 'bad'
      : verified.length === threshold || reachable.length === threshold
        ? 'warning'
        : 'good';
  return {
    threshold,
    total,
    verified,
    reachable,
    ...(gone.length === 0 ? {} : { gone }),
    quorums: binomial(reachable.length, threshold),
    state,
    words: wordsFor(threshold, total, verified.length, reachable.length),
  };
}

export const hasTooFewLeft = ({ total, threshold, gone = [] }: QuorumView): boolean => total - gone.length < threshold;

/** Scripts read these strings from `keys status --json`, so they must stay as released. */
function wordsFor(threshold: number, total: number, verified: number, reachable: number): string {
  if (total === 1)
    return verified === 1
      ? 'the key is held whole and was verified: losing it ends the recovery'
      : 'the key is held whole, and is not verified';
  const begin = `${verified} of ${pluralize(total, 'share', 'shares')} verified, ${threshold} ${threshold === 1 ? 'makes' : 'make'} the key`;
  if (verified < threshold) return `${begin}: too few are verified`;
  if (reachable < threshold) return `${begin}: but only ${reachable} can be reached`;
  if (verified === threshold) return `${begin}: losing one ends the recovery`;
  const spare = verified - threshold;
  return reachable === threshold
    ? `${begin}: but no more than that can be reached`
    : `${begin}: ${spare === 1 ? 'one' : spare} may be lost`;
}

/** Returns the human-readable form of `words`, without the final full stop. */
export function quorumSentences(quorum: QuorumView): string {
  const { threshold, total, ...shares } = quorum;
  const verified = shares.verified.length;
  const reachable = shares.reachable.length;
  if (shares.unchecked !== undefined) return describeUnchecked(threshold, total, shares.unchecked.length);
  if (total === 1)
    return verified === 1
      ? 'The key is verified but not split into shares. If it is lost, recovery is impossible. Store a second sealed copy elsewhere, or split the key'
      : 'The key is not split and not verified';
  const counts = `${verified} of ${total} shares ${verified === 1 ? 'is' : 'are'} verified (${threshold} required).`;
  if (hasTooFewLeft(quorum))
    return `${counts} Too few are left to reconstruct the key. Create new shares from the key itself`;
  if (verified < threshold) return `${counts} Verify ${threshold - verified} more`;
  if (reachable < threshold)
    return `${counts} Too many custodians are away: ${pluralize(reachable, 'share is', 'shares are')} currently available`;
  if (verified === threshold) return `${counts} If one is lost, recovery is impossible`;
  if (reachable === threshold)
    return `${counts} Only ${reachable} are currently available because a custodian is away. There are no spare shares until they return`;
  return `${counts} The key can still be reconstructed if ${pluralize(verified - threshold, 'share is', 'shares are')} lost`;
}

/**
 * Returns a message without the final full stop.
 * @param available number of enrolled shares that are currently usable
 */
export function describeUnchecked(threshold: number, total: number, available = threshold): string {
  const missing = available < threshold ? ` Only ${available} of them can currently be used.` : '';
  const more = total > threshold ? ', or verify them together with one more share' : '';
  return `The shares are not verified: exactly ${threshold} were enrolled, which is too few for a cross-check, so one may have a typo.${missing} Decrypt a backup with them${more}`;
}

/** Returns the alarm text for display. Quorum alarms use full sentences instead of the terse JSON `words`. */
export function describeAlarm({ kind, version, words }: KeyAlarm, { versions }: RecoveryKeyView): string {
  const quorum = versions.find((one) => one.version === version)?.quorum;
  const isOfQuorum = kind === 'too-few' || kind === 'exactly-enough';
  return isOfQuorum && quorum !== undefined ? `Version ${version}: ${quorumSentences(quorum)}` : words;
}

/** Returns n choose k, capped at 2^53 - 1. */
export function binomial(n: number, k: number): number {
  if (k < 0 || k > n) return 0;
  let result = 1n;
  for (let i = 1n; i <= BigInt(Math.min(k, n - k)); i += 1n) result = (result * (BigInt(n) - i + 1n)) / i;
  return result > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(result);
}
