/** A parsed, unsplit key. Its bytes exist only in the quorum child. */
import type { KeyFacts } from '../../../contract/recovery-keys.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';

export interface OpenedKey {
  /** The canonical bytes covered by the commitment. They are identical for every representation of the key. */
  material: Buffer;
  /** The unlocked key, as passed to a canary. */
  secret: Buffer;
  facts: KeyFacts;
  /**
   * True if the format itself confirmed that the key is intact and correctly unlocked, by a checksum, a MAC or a
   * matching key pair.
   */
  authentic: boolean;
  /** Explains how the key was interpreted, if that might surprise the user. */
  note?: string;
  /** For OpenPGP, the public key as exported by gpg. */
  publicKey?: Buffer;
}

export interface KeyInput {
  bytes: Buffer;
  passphrase: Buffer | null;
  /** The public key needed to restore a paperkey printout. */
  publicKey?: Buffer | undefined;
  /** PATH used to find gpg, because the child has no environment. */
  programs: string;
}

/** Upper limit on key size. Only an OpenPGP key with photo IDs comes close. */
export const MAX_KEY_BYTES = SIZE_LIMITS.secret;
