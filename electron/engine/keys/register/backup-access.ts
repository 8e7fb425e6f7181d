/** The register's interface to backups. The implementation is in a higher layer and is injected. */
import type { BackupsInSet, BackupLocationOptions, SampleProof } from '../../../contract/escrow-register.ts';
import type { RegisteredBackupSet } from './events.ts';

export interface BackupPlace extends BackupLocationOptions {
  /** A file, pattern, folder, repository or URL. */
  at: string;
  /** Treats all files as one backup series, regardless of their names. */
  isOneBackup?: boolean;
}

export type CopyPosition = 'oldest' | 'newest';
export type TriedRestorePoint = Omit<SampleProof, 'set' | 'sample_sha256'>;

export interface KeyToTry {
  secret: Uint8Array;
  /** Passphrase for an encrypted key. */
  passphrase?: Uint8Array | undefined;
}

export interface SystemBackup {
  set: RegisteredBackupSet;
  /** The escrowed keys that the system declares for this backup. */
  keys: string[];
}

export interface BackupAccess {
  listSystemBackups(): SystemBackup[];
  /** Lists backups without decrypting them. Unreachable locations are reported in `lacks`. */
  findBackups(place: BackupPlace): Promise<BackupsInSet>;
  /**
   * Returns at least one result per position, with `cannot-tell` for unreachable backups. `warnings` are full
   * sentences.
   */
  tryKey(
    place: BackupPlace,
    positions: readonly CopyPosition[],
    key: KeyToTry,
  ): Promise<{ copies: TriedRestorePoint[]; warnings: string[] }>;
}
