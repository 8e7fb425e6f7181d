/** What the status of a system needs to know about key escrow. `status` loads this, so it imports only types. */
import type { KeyOnBackup, LocatedBackup } from '../../keys/register/key-on-backup.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';

/** A recovery key with its remaining valid shares. An unsplit key has one share. */
export interface PaperKey {
  key: string;
  threshold: number;
  shares: { person: string | null; place: string | null }[];
  /** Why the shares may not reconstruct the correct key, or null. Used as the end of a sentence. */
  doubt: string | null;
}

export interface EscrowedKey {
  key: string;
  /** Null if a KMS holds the key. */
  paper: PaperKey | null;
  /** Why it no longer leads to a latest backup. `set` is `RUNBOOK/CHECK` for that of a system. */
  faults: readonly { set: string | null; words: string }[];
  /** Why its last verification did not pass, or null. */
  failure: { level: 'not-ready' | 'not-checked'; text: string } | null;
  judge(backup: LocatedBackup): KeyOnBackup;
}

export const hasEnrolledKey = (journal: Pick<JournalReader, 'events'>): boolean =>
  [...journal.events({ types: ['escrow.enrolled', 'escrow.copied'] })].length > 0;

export const hasEnoughShares = ({ paper }: EscrowedKey): boolean =>
  paper === null || paper.shares.length >= paper.threshold;
