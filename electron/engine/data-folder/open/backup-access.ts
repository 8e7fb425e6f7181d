/** Lets the escrow register find and decrypt backups with the same code as `prove`. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import { MIN_SECRET_BYTES } from '../../base/secrets/mask-forms.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { hexOfBinaryKey } from '../../keys/verify/key-spellings.ts';
import type { BackupAccess, BackupPlace, KeyToTry } from '../../keys/register/backup-access.ts';
import { missPlace, tryKeyAt, viewBackupsAt } from '../../backups/key-trial/try-key.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/proofs.ts';
import { type CheckSources, withRunbookSecrets } from './run-readiness-checks.ts';
import { listSystemBackups, type SystemSources } from './system-backups.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

type Sources = CheckSources & SystemSources & { readonly proofs: BackupRestoreTests };

/** @param folder Evaluated lazily, because the register is itself part of the data folder. */
export function createBackupAccess(folder: () => Sources): BackupAccess {
  return {
    listSystemBackups: () => listSystemBackups(folder()),
    findBackups: (place) => atFirstPlace(folder(), place, null, (at, context) => viewBackupsAt(at, context)),
    async tryKey(place, positions, key) {
      try {
        const { backups, missed, warnings } = await atFirstPlace(folder(), place, key, (at, context, secrets) =>
          tryKeyAt(at, { positions, secrets }, context),
        );
        return { copies: [...backups.flatMap(({ copies }) => copies), ...missed], warnings };
      } catch (thrown) {
        if (!(thrown instanceof EngineError)) throw thrown;
        return { copies: missPlace(place.at, positions, describeError(thrown).replace(/\.$/u, '')), warnings: [] };
      }
    },
  };
}

/** A system's backup may have a fallback location, and its storage credentials come from the system's secrets. */
function atFirstPlace<T extends { backups: readonly unknown[] }>(
  folder: Sources,
  given: BackupPlace,
  key: KeyToTry | null,
  work: (place: BackupPlace, context: BackupContext, secrets: string[]) => Promise<T>,
): Promise<T> {
  const system =
    given.system === undefined ? undefined : listSystemBackups(folder).find(({ set }) => set.id === given.system);
  const [first = given, second] = (system?.places ?? []).map((place) => ({ ...given, ...place }));
  const needsSecrets = system !== undefined && (first.credentials ?? second?.credentials) !== undefined;
  return withRunbookSecrets(folder, needsSecrets ? withoutEscrowedSecrets(system.runbook) : undefined, (secrets) => {
    const names = key === null ? [] : storeKeyVariants(secrets, key);
    return folder.proofs.withContext({ at: first.at }, { secrets }, async (context) => {
      const found = await work(first, context, names);
      if (found.backups.length > 0 || second === undefined) return found;
      const other = await work(second, context, names);
      return other.backups.length > 0 ? other : found;
    });
  });
}

function withoutEscrowedSecrets(runbook: Runbook): Runbook {
  const secrets = Object.entries(runbook.front.secrets ?? {}).filter(([, { sources }]) =>
    sources.every((source) => source === 'prompt' || !('escrow' in source)),
  );
  return { ...runbook, front: { ...runbook.front, secrets: Object.fromEntries(secrets) } };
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
