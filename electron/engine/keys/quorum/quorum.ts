/**
 * Types for verifying that shares, a quorum or an unsplit key match the enrollment and decrypt the backups. Only a
 * short-lived child process ever holds the key. Callers pass in bytes and get back results.
 */
import type { KeyCommitment, KeyFormat, ShareCommitment, ShareScheme } from '../../../contract/recovery-keys.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import type { EncryptedSample } from '../verify/sample.ts';

/**
 * One share from a file or user input. `label` identifies it in messages and is a file or custodian name, never share
 * content.
 */
export interface ShareInput {
  label: string;
  bytes: Uint8Array;
  /** True if the share was typed, in which case `label` is not a file name. */
  typed?: boolean | undefined;
}

export interface ShareSet {
  scheme: ShareScheme;
  shares: readonly ShareInput[];
  /** If null, the threshold is read from the shares (slip39, horcrux) or defaults to the number of shares provided. */
  threshold: number | null;
  /** `ssss` only. False for shares created with -D. Defaults to true. */
  diffusion?: boolean | undefined;
  /** `ssss` only. True if the shares reconstruct an age identity that decrypts the wrapped key on the sheets. */
  isWrapped?: boolean | undefined;
  /** `slip39` only. */
  passphrase?: Uint8Array | undefined;
}

export interface WholeKey {
  format: KeyFormat;
  bytes: Uint8Array;
  /** Passphrase for an encrypted age identity, PKCS#12, PEM or OpenPGP file. */
  passphrase?: Uint8Array | undefined;
  /** `openpgp` only. The public key needed to restore a paperkey printout. */
  publicKey?: Uint8Array | undefined;
}

/** A canary to test the key against. `id` is echoed in the result. */
export interface KnownAnswerWithSamples {
  id: string;
  answer: KnownAnswer;
  samples: readonly EncryptedSample[];
}

/** The commitments and samples to verify a key against. */
export interface KeyCheckRequest {
  /** Candidate commitments from every generation. The result contains the index of the one that matched. */
  shareCommitments?: readonly ShareCommitment[];
  keyCommitment?: KeyCommitment | null;
  trials?: readonly KnownAnswerWithSamples[];
  /** Unix time in milliseconds, for samples with a TTL. Defaults to the current time. */
  now?: number;
}

/** Controls the release of a reconstructed key. An unverified key is withheld unless `acceptUnproven` is set. */
export interface KeyReleaseOptions {
  /**
   * Applies only to keys that have no commitment and are not authenticated by their scheme. A key that failed
   * verification is never released.
   */
  acceptUnproven?: boolean;
}
