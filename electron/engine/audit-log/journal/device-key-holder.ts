/** Holds the journal's device key, either unlocked or locked with a reason. */
import { EngineError } from '../../../contract/errors.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import { loadDeviceKey, readDeviceKey, type DeviceKey } from './device-key.ts';
import type { DeviceIdentity } from './device-identity.ts';
import type { KeyOpenResult } from './wrap-device-key.ts';

export class DeviceKeyHolder {
  readonly #folder: string;
  #key: DeviceKey;
  #why: string;

  /** @throws EngineError under the same conditions as `loadDeviceKey` */
  constructor(folder: string, opened: KeyOpenResult | undefined) {
    this.#folder = folder;
    this.#key = loadDeviceKey(folder);
    this.#why = 'it has not been unlocked yet';
    if (opened !== undefined) this.unlock(opened);
  }

  get identity(): DeviceIdentity {
    return { ...this.#key.identity, locked: this.#key.signer === null ? this.#why : null };
  }

  /** Null while the key is locked. */
  get signer(): Signer | null {
    return this.#key.signer;
  }

  /** @throws EngineError `waiting` if the key is locked */
  requireSigner(): Signer {
    if (this.#key.signer !== null) return this.#key.signer;
    throw new EngineError('waiting', `Cannot sign, because the device key is locked: ${this.#why}.`, {
      hint: 'Unlock it in the window under Settings, or provide its passphrase with --device-passphrase-env. Audit log entries are still recorded.',
    });
  }

  /**
   * @returns true if this call unlocked the key
   * @throws EngineError `refused` if `opened` is a different key
   */
  unlock(opened: KeyOpenResult): boolean {
    if (this.#key.signer !== null) return false;
    if (opened.kind === 'locked') {
      this.#why = opened.why;
      return false;
    }
    if (opened.signer.vkey !== this.#key.identity.vkey)
      throw new EngineError('refused', "The key does not match this laptop's device key.", {
        hint: 'Check that you are using the correct data folder.',
      });
    this.#key = { ...this.#key, signer: opened.signer };
    return true;
  }

  /** Reloads the key after its protection has changed. An unlocked key stays unlocked. */
  reload(): void {
    const read = readDeviceKey(this.#folder);
    if (read.identity.vkey !== this.#key.identity.vkey)
      throw new EngineError('refused', 'The device key was replaced with a different key.', {
        hint: 'Check that you are using the correct data folder, then restart Blackstart.',
      });
    this.#key = { ...read, signer: read.signer ?? this.#key.signer };
  }
}
