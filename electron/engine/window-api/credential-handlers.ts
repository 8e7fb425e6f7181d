/** IPC handlers for the device key and stored credentials. They wipe user-entered secrets after use. */
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { setUpOperator, unlockCredentialFile, unlockDeviceKey } from '../data-folder/open/one-passphrase.ts';
import { toActorId } from '../audit-log/people/people.ts';
import type { CredentialPrompt } from './credential-prompt.ts';
import type { Handlers } from './serve-page.ts';

/** @param changed Called when the device key, a credential or a person changes. */
export function credentialHandlers(folder: DataFolder, prompt: CredentialPrompt, changed: () => void) {
  const { credentials } = folder;
  const thenWipe = async <T>(typed: readonly (Uint8Array | undefined)[], work: Promise<T>): Promise<T> => {
    try {
      return await work;
    } finally {
      for (const bytes of typed) bytes?.fill(0);
      changed();
    }
  };
  return {
    'device.view': () => folder.deviceKey.view(),
    'device.unlock': async ({ passphrase }) => thenWipe([passphrase], unlockDeviceKey(folder, passphrase)),
    'device.protect': async ({ keyring, passphrase, current, by }) =>
      thenWipe(
        [passphrase, current],
        folder.deviceKey.protect({ actor: toActorId(by), byKeyring: keyring, byPassphrase: passphrase, current }),
      ),
    'people.set-up': async (request) => setUpOperator(folder, request).finally(changed),
    'credentials.view': async () => credentials.view(),
    'credentials.unlock': async ({ passphrase }) => {
      if (passphrase === undefined) await credentials.vault.askToUnlock();
      else await thenWipe([passphrase], unlockCredentialFile(folder, passphrase));
      prompt.resume();
      return credentials.view();
    },
    'credentials.prompt': ({ is_offered }) => {
      prompt.setOffered(is_offered);
      return {};
    },
    'credentials.set': async ({ name, value, place, by }) => {
      await credentials.set(name, value, toActorId(by), place).finally(changed);
      return credentials.view();
    },
    'credentials.remove': async ({ name, by }) => {
      await credentials.remove(name, toActorId(by)).finally(changed);
      return credentials.view();
    },
  } satisfies Partial<Handlers>;
}
