/** The register's interface to backups. The implementation is in a higher layer and is injected. */
import type { VaultSecretName } from '../../../contract/vault.ts';
import type { ChainStep, BackupsInSet, BackupLocationOptions, SampleTest } from '../../../contract/key-register.ts';
import type { RegisteredBackupSet } from './events.ts';
import type { SampleTrial } from './trials.ts';

export interface StoredLocation extends BackupLocationOptions {
  /** A file, pattern, folder, repository or URL. */
  at: string;
  /** Treats all files as one backup series, regardless of their names. */
  isOneBackup?: boolean;
}

export type CopyPosition = 'oldest' | 'newest';
export type TriedRestorePoint = Omit<SampleTest, 'set' | 'sample_sha256'>;

export interface KeyToTry {
  secret: Uint8Array;
  /** Passphrase for an encrypted key. */
  passphrase?: Uint8Array | undefined;
}

export interface SystemBackup {
  set: RegisteredBackupSet;
  /** Keyed by the recovery keys that the system declares for this backup. */
  routes: ReadonlyMap<string, KeyRoute>;
  /** False if only a recovery key opens it, so that a recovery kit has no password for it. */
  needsKit: boolean;
  /** The recovery keys that the system needs besides, such as a master key. */
  dataKeys: readonly string[];
}

/** How a recovery key leads to a backup. */
export type KeyRoute =
  | { by: 'decrypting' }
  /** The backup holds a snapshot of the Vault that the key unseals. */
  | { by: 'unsealing' }
  | { by: 'vault-secret'; secret: VaultSecretName }
  | { by: 'kit' };

export interface TriedKey {
  copies: TriedRestorePoint[];
  warnings: string[];
}

export interface VaultSnapshot {
  name: string;
  made_at: string;
  /** Set if it is read from another location than the usual one, such as the recovery kit. */
  detour?: ChainStep | undefined;
  /** @throws EngineError if it cannot be fetched */
  withFile<T>(work: (file: string) => Promise<T>): Promise<T>;
}

export interface BackupAccess {
  listSystemBackups(): SystemBackup[];
  /** Lists the canaries that runbooks keep for a recovery key, if their files are on this laptop. */
  listCanaries(key: string): SampleTrial[];
  /** Lists backups without decrypting them. Unreachable locations are reported in `lacks`. */
  findBackups(place: StoredLocation): Promise<BackupsInSet>;
  /**
   * Returns at least one result per position, with `cannot-tell` for unreachable backups. `warnings` are full
   * sentences.
   */
  tryKey(place: StoredLocation, positions: readonly CopyPosition[], key: KeyToTry): Promise<TriedKey>;
  /** Returns the latest first, and nothing if they cannot be listed. */
  listRestorePoints(place: StoredLocation): Promise<{ made_at: string }[]>;
  /** Opens the recovery kit with the key, and tests a system's backup with only the secrets in it. */
  tryThroughKit(place: StoredLocation, positions: readonly CopyPosition[], key: KeyToTry): Promise<TriedKey>;
  /**
   * Returns the latest first, and nothing if the location has other backups.
   * @param mayUseKit A copy in the recovery kit stands in if the location cannot be reached.
   * @throws EngineError if it cannot be reached
   */
  listVaultSnapshots(place: StoredLocation, mayUseKit: boolean): Promise<VaultSnapshot[]>;
}
