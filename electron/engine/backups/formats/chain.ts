/**
 * Types for backups that depend on earlier ones. The format decides which backups are required, and
 * `read/read-chain.ts` finds, fetches and verifies them.
 */
import type { Caveats } from '../core/caveats.ts';
import { faultCorrupt, type FoundFault } from '../core/fault.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { BackupInput } from '../core/backup-input.ts';
import type { BackupLocation } from '../sources/location.ts';

export interface EarlierBackup {
  /** Path relative to the chain's directory. */
  name: string;
  /** True if its name differs from the tested backup's only in date, number or level. */
  isRelated: boolean;
  /** Set if it is a folder, whose files can be read there without opening all of it. */
  folder?: { at: string; place: BackupLocation };
  /** Returns the decrypted backup, which is valid until `close` or the end of the test. */
  open(): Promise<BackupInput | FoundFault>;
  /** Frees its connection and processes until it is read again. */
  suspend(): Promise<void>;
  close(): Promise<void>;
}

export const isUnreadable = (opened: BackupInput | FoundFault): opened is FoundFault =>
  typeof opened !== 'string' && 'fault' in opened;

export interface ChainSource {
  /** Name of the tested backup, in the same form as `EarlierBackup.name`. */
  name: string;
  /** True if the backup is nested inside another backup. */
  isPart: boolean;
  /** Returns the earlier backups, latest first. */
  listEarlier(): Promise<EarlierBackup[]>;
  /** Creates a temporary directory that is removed at the end of the test. */
  createFolder(): string;
}

export interface Chain<Reader> extends Caveats {
  /** Sorted oldest first. */
  dependsOn: EarlierBackup[];
  /** Replaces the format's default reader and reads the merged state of the chain. */
  reader?: Reader;
  /** A file with the merged state, which is read instead of the backup. */
  path?: string;
  note?: string | undefined;
}

/**
 * Never uses the fault codes `cut-off` or `empty`, because they imply that the tested backup is still being written.
 */
export const brokenLink = ({ name }: Pick<EarlierBackup, 'name'>, { detail }: FoundFault): FoundFault =>
  faultCorrupt(`the backup depends on ${name}, which cannot be read: ${detail}`);

/**
 * Throws InconclusiveError for a nested backup, because its chain may continue in an earlier restore point of the outer
 * backup.
 */
export function missingLink({ isPart }: ChainSource, detail: string): FoundFault {
  if (!isPart) return faultCorrupt(detail);
  throw new InconclusiveError(
    'unsupported',
    'This is an incremental backup, and the enclosing backup does not contain its full chain. Test it directly, in the folder with the earlier backups.',
  );
}
