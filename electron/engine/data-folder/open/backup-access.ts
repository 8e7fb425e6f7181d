/** Lets the key register find and decrypt backups with the same code as `prove`. */
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import { locationOf } from '../../../contract/restore-test.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import { MIN_SECRET_BYTES } from '../../base/secrets/mask-forms.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { hexOfBinaryKey } from '../../keys/verify/key-spellings.ts';
import type { BackupAccess, KeyToTry } from '../../keys/register/backup-access.ts';
import { missPlace, viewBackupsAt } from '../../restore/key-trial/try-key.ts';
import { listCanaries } from './system-canaries.ts';
import { listSystemBackups } from './system-backups.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import {
  type AccessSources,
  atAnyLocation,
  findSystemBackup,
  tryAtAnyLocation,
  withSecretsOf,
} from './reach-backup.ts';
import { tryThroughKit } from './kit-chain.ts';
import { listVaultSnapshots } from './vault-snapshots.ts';

/** @param folder Evaluated lazily, because the register is itself part of the data folder. */
export function createBackupAccess(folder: () => AccessSources): BackupAccess {
  return {
    listSystemBackups: () => listSystemBackups(folder()),
    listCanaries: (key) => listCanaries(folder(), key),
    async findBackups(place) {
      const system = findSystemBackup(folder(), place);
      const { found } = await withSecretsOf(folder(), system, (secrets) =>
        atAnyLocation(folder(), { place, system, secrets }, viewBackupsAt, ({ backups }) => backups.length > 0),
      );
      return found;
    },
    async tryKey(place, positions, key) {
      const system = findSystemBackup(folder(), place);
      try {
        return await withSecretsOf(folder(), system, (secrets) => {
          const trial = { positions, secrets: storeKeyVariants(secrets, key) };
          return tryAtAnyLocation(folder(), { place, system, secrets }, trial);
        });
      } catch (thrown) {
        if (!(thrown instanceof EngineError)) throw thrown;
        return { copies: missPlace(place.at, positions, describeError(thrown).replace(/\.$/u, '')), warnings: [] };
      }
    },
    listRestorePoints(place) {
      const system = findSystemBackup(folder(), place);
      return withSecretsOf(folder(), system, async (secrets) => {
        const access = { secrets, ...(system && keyOfBackup(system.runbook, system.check)) };
        const backup = await folder()
          .proofs.recognise(locationOf(place), access)
          .catch(() => null);
        return backup?.copies ?? [];
      });
    },
    tryThroughKit: (place, positions, key) => tryThroughKit(folder(), place, positions, key),
    listVaultSnapshots: (place, mayUseKit) => listVaultSnapshots(folder(), place, mayUseKit),
  };
}

/**
 * Stores a text key with and without its trailing newline, and a binary key as raw bytes and as hex.
 * @returns The names of the stored secrets.
 */
function storeKeyVariants(secrets: SecretStore, { secret, passphrase }: KeyToTry): string[] {
  const hex = hexOfBinaryKey(secret);
  const typed = Buffer.from(normalizeSecret(secret));
  const spellings = hex === null ? [typed, ...(typed.equals(secret) ? [] : [secret])] : [secret, hex];
  if (spellings.some(({ length }) => length < MIN_SECRET_BYTES)) {
    typed.fill(0);
    hex?.fill(0);
    throw new EngineError(
      'refused',
      `A key with fewer than ${MIN_SECRET_BYTES} bytes cannot be tested, so its escrow cannot be completed.`,
      { hint: 'Give the backup a longer key, and split that one.' },
    );
  }
  const names = spellings.map((bytes, index) => {
    const name = `escrowed_key_${index + 1}`;
    secrets.put(name, Buffer.from(bytes), 'escrow');
    if (passphrase !== undefined)
      secrets.put(passphraseSecretOf(name), Buffer.from(normalizeSecret(passphrase)), 'escrow');
    return name;
  });
  typed.fill(0);
  hex?.fill(0);
  return names;
}
