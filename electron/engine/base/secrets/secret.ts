/** A secret in memory. Pass the handle around, never the value. */

/** The source name for a secret entered by the user. */
export const TYPED_BY_PERSON = 'prompt';

export interface SecretHandle {
  readonly name: string;
  readonly length: number; // In bytes.
  /** Origin for the audit log, such as "file /media/kit/key" or "prompt". It never contains the value. */
  readonly source: string;
  /** Whether the secret may be passed in an environment variable. False for a recovery key. */
  readonly mayUseEnv: boolean;
  /** Returns the underlying buffer. Do not retain or copy it. */
  bytes(): Uint8Array;
  /** Zeroes the secret. `bytes()` throws afterwards. */
  forget(): void;
}

/** The secrets of one run or readiness session, by name. */
export interface SecretStore {
  put(name: string, bytes: Uint8Array, source: string, options?: { mayUseEnv?: boolean }): SecretHandle;
  get(name: string): SecretHandle | null;
  all(): SecretHandle[];
  /** Does nothing if the name is unknown. */
  forget(name: string): void;
  forgetAll(): void;
}
