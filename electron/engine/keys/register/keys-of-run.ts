/** Builds the section of a run report that lists the recovery keys used in the run (report group 12). */
import { describeKeyVersion, type VerificationRecord, type VerifiedShare } from '../../../contract/key-register.ts';
import type { EscrowedKey } from '../../../contract/report.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readRegister, readVerificationRecord } from './register.ts';

/**
 * Returns one entry per quorum verification that the run relied on.
 * @param openedKit The verification in which the shares opened the kit.
 */
export function escrowedKeysOfRun(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  run: string,
  openedKit: string | undefined,
): EscrowedKey[] {
  const registerState = readRegister(journal);
  const reused = registerState.obtained.filter((one) => one.run === run).map(({ id }) => id);
  return registerState.verifications
    .filter((one) => one.run === run || one.id === openedKit || reused.includes(one.id))
    .map(({ id, record }) => escrowedKey(readVerificationRecord(registerState, journal, id), record.sha256));
}

function escrowedKey(record: VerificationRecord, sha256: string): EscrowedKey {
  const { shares, quorum, network, threshold } = record;
  const entered = shares.filter(({ result }) => result !== 'not-entered');
  return {
    key: record.key,
    version: describeKeyVersion(record),
    at: record.ended_at,
    purpose: record.purpose,
    level: record.level,
    strength: strongest(record),
    commitment: commitmentOf(quorum),
    quorum:
      quorum === null
        ? null
        : {
            needed: threshold,
            present: entered.length,
            verified: entered.filter(({ result }) => result === 'match').length,
          },
    shares: shares.map(shareRow),
    destruction: 'The key and shares were held only in memory during this check, by a process that has exited',
    witnesses: record.witnesses.map(({ name }) => name),
    result: [
      record.result,
      ...(network === null ? [] : [network.words]),
      ...record.deviations,
      `Verification record ${record.id}, SHA-256 ${sha256}.`,
    ].join(' '),
  };
}

/** Returns the highest strength among the decrypted samples, or null if there are none. */
function strongest({ proofs }: VerificationRecord): string | null {
  const opened = proofs.filter(({ verdict }) => verdict === 'opens').map(({ strength }) => strength);
  return (['authenticated', 'structural', 'none'] as const).find((strength) => opened.includes(strength)) ?? null;
}

function commitmentOf(quorum: VerificationRecord['quorum']): EscrowedKey['commitment'] {
  if (quorum?.state === 'match') return 'match';
  return quorum?.state === 'mismatch' ? 'no match' : null;
}

function shareRow({
  x,
  slot,
  label,
  custody,
  result,
  bag_found,
  seal,
  new_bag,
  new_seal,
}: VerifiedShare): EscrowedKey['shares'][number] {
  const sealed = (...words: (string | null)[]): string | null =>
    words.every((word) => word === null) ? null : words.filter((word) => word !== null).join(', ');
  return {
    index: slot ?? (x === null ? label : String(x)),
    custodian: custody?.custodian ?? null,
    commitment: result === 'match' ? 'match' : result === 'no-match' ? 'no match' : null,
    seal_before: sealed(bag_found, bag_found === null ? null : seal),
    seal_after: sealed(new_bag, new_seal),
  };
}
