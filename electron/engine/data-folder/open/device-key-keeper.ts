/** Protects and unlocks the device key, which signs the audit log. */
import { join } from 'node:path';
import type { DeviceKeyView } from '../../../contract/credentials.ts';
import { toDeviceKeyView } from '../../audit-log/journal/inspect-device-key.ts';
import { readDeviceKey } from '../../audit-log/journal/device-key.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { protectDeviceKey, type ProtectKeyRequest } from '../../audit-log/journal/protect-device-key.ts';
import { openWrappedKey } from '../../audit-log/journal/wrap-device-key.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';

export interface DeviceKeyKeeper {
  view(): DeviceKeyView;
  /** @throws EngineError `waiting` while the key is locked. */
  signer(): Signer;
  /**
   * Tries each unlock method. If all fail, the key is reported as locked, which does not block other work.
   * @param passphrase The caller retains ownership of this buffer.
   */
  unlock(passphrase?: Uint8Array): Promise<DeviceKeyView>;
  /** Throws the same errors as `protectDeviceKey`. */
  protect(wish: Pick<ProtectKeyRequest, 'actor' | 'byKeyring' | 'byPassphrase' | 'current'>): Promise<DeviceKeyView>;
}

export function keepDeviceKey(dataDir: string, journal: Journal, { keyring }: Credentials): DeviceKeyKeeper {
  const view = (): DeviceKeyView => toDeviceKeyView(journal.device);
  return {
    view,
    signer: () => journal.deviceSigner(),
    unlock: async (passphrase) => {
      const { wrapped } = readDeviceKey(join(dataDir, 'keys'));
      if (wrapped !== null && journal.device.locked !== null)
        journal.unlockDeviceKey(await openWrappedKey(wrapped, { keyring, passphrase }));
      return view();
    },
    protect: async (wish) => {
      await protectDeviceKey({ ...wish, dataDir, journal, keyring });
      return view();
    },
  };
}
