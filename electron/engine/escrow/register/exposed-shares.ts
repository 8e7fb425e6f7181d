/** Raises alarms for shares that an outsider may know: lost shares, and those of custodians who have left. */
import type { EscrowAlarm } from '../../../contract/escrow-register.ts';
import { capitalize, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import type { EscrowRegisterState, KeyVersion, RegisteredShare, ShareGeneration } from './register-state.ts';

/** @param isCurrent false if a rotation has replaced this version */
export function exposureAlarms(register: EscrowRegisterState, version: KeyVersion, isCurrent: boolean): EscrowAlarm[] {
  return version.generations.flatMap((generation) => alarmsOf(register, generation, isCurrent));
}

function formerHolder({ revoked }: EscrowRegisterState, { custody, knownTo }: RegisteredShare): string | undefined {
  return custody !== null && revoked.has(custody.custodian) ? custody.custodian : knownTo;
}

function alarmsOf(register: EscrowRegisterState, generation: ShareGeneration, isCurrent: boolean): EscrowAlarm[] {
  const { version, threshold } = generation.enrolled;
  const existing = [...generation.shares.values()].filter(({ destroyed }) => destroyed === null);
  const lost = existing.filter(({ lostAt }) => lostAt !== undefined);
  const left = existing.filter((share) => formerHolder(register, share) !== undefined);
  const isQuorum = new Set([...lost, ...left]).size >= threshold;
  const isSuperseded = generation.supersededAt !== null;
  // A re-split makes single old shares useless, but a quorum of them still reconstructs the key.
  if (isSuperseded && !isQuorum) return [];
  const alarm = (kind: EscrowAlarm['kind'], what: string): EscrowAlarm => ({
    kind,
    severity: isQuorum && isCurrent ? 'bad' : 'warning',
    version,
    set: null,
    words: `${what}: ${adviceFor(isCurrent, isQuorum)}`,
  });
  const of = `of version ${version}${isSuperseded ? `, generation ${generation.generation}` : ''}`;
  const names = [...new Set(left.flatMap((share) => formerHolder(register, share) ?? []))].join(', ');
  const slots = capitalize(joinWithAnd(lost.map(({ slot }) => slot)));
  return [
    ...(left.length === 0
      ? []
      : [alarm('custodian-left', `${names} left while holding ${pluralize(left.length, 'share', 'shares')} ${of}`)]),
    ...(lost.length === 0 ? [] : [alarm('share-lost', `${slots} ${of} ${lost.length === 1 ? 'is' : 'are'} lost`)]),
  ];
}

function adviceFor(isCurrent: boolean, isQuorum: boolean): string {
  if (!isCurrent) return 'retire this version as soon as no backup needs it';
  return isQuorum
    ? 'rotate the key, because the shares outside your control are enough to reconstruct it'
    : 're-split the key';
}
