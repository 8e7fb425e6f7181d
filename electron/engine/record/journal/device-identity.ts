import type { DeviceKeyGuard } from '../../../contract/credentials.ts';

/** The laptop's own key. `unwrapped`: nothing guards it but its file's mode. */
export interface DeviceIdentity {
  name: string;
  vkey: string;
  protection: 'wrapped' | 'unwrapped';
  /** Each of them opens it. */
  guards: readonly DeviceKeyGuard[];
  /** Why nothing can be signed now, in words; null when the key is open. */
  locked: string | null;
}
