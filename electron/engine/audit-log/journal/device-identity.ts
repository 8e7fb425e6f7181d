import type { DeviceKeyGuard } from '../../../contract/credentials.ts';

/** Identity of the device key. An `unwrapped` key is protected only by file permissions. */
export interface DeviceIdentity {
  name: string;
  vkey: string;
  protection: 'wrapped' | 'unwrapped';
  /** Any one of these unlocks the key. */
  guards: readonly DeviceKeyGuard[];
  /** Why the key is locked, or null if it is unlocked. */
  locked: string | null;
}
