/** Interface through which secret sources obtain a key from escrow. The key register implements it. */
import type { VaultSecretName } from '../../../contract/vault.ts';
import type { SecretSourceResult } from './read-source.ts';

export interface RecoveryKeyRequest {
  /** Name under which the key is stored as a secret. */
  secret: string;
  /** Purpose for the audit log, such as a step of a run or a runbook's checks. */
  for: string;
  run: string | null;
  /**
   * Controls what happens if a share is bad but enough others are valid. `live` uses the key anyway, `drill` reports
   * the share and stops, and `check` returns the reason.
   */
  mode: 'live' | 'drill' | 'check';
  /** Share files. Defaults to those at the location recorded in the register. */
  files?: readonly string[];
  /** Shares as their custodians typed them. */
  typed?: readonly string[] | undefined;
  passphrase?: Uint8Array;
  /** Asks for this secret in the snapshot that the key unseals, instead of the key. */
  vault?: VaultSecretName | undefined;
}

export type FoundSecret = Extract<SecretSourceResult, { kind: 'found' }>;

export interface RecoveryKeyAccess {
  /**
   * Reconstructs the key from a quorum of share files, verifies it against its fingerprint and records the
   * verification.
   * @throws EngineError `bad` if the shares do not reconstruct the key, or `refused` or `not-found` if a file is
   * unreadable. In `check` mode, these are returned as the reason for an absent secret instead.
   */
  obtain(key: string, wish: RecoveryKeyRequest): Promise<SecretSourceResult>;
  /**
   * Returns the secret that a request stands for, given the key from a ceremony. Zeroes that key.
   * @throws EngineError if a Vault secret cannot be read
   */
  resolve(key: string, released: FoundSecret, wish: Pick<RecoveryKeyRequest, 'run' | 'vault'>): Promise<FoundSecret>;
  /** True if a run gets this key without its shares, because the custodians have just given them to another step. */
  isHeld(key: string): boolean;
  close(): void;
}
