/** Opens backups for the window, and caches the last passphrase so the user only enters it once. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../contract/errors.ts';
import type { BackupSource, RecognisedBackup } from '../../contract/restore-test.ts';
import { toSentence } from '../../contract/wording.ts';
import { parseTypedPath } from '../base/files/typed-path.ts';
import { attempt } from '../base/platform/attempt.ts';
import type { BackupRestoreTests } from '../checks/restore-test/run-restore-test.ts';
import { isRepositoryAddress, toBackupLocation } from '../../contract/repository-address.ts';
import { supplyLogin } from '../backups/sources/repository/repository-login.ts';
import type { Keychain } from '../base/secrets/keychain.ts';

const HOLD_MS = 30 * 60_000;

/** Resolves relative paths against the home folder, because the window has no meaningful working directory. */
export function resolveTypedPath(typed: string): string {
  const text = existsSync(typed) ? typed : parseTypedPath(typed, homedir());
  return /^\w{2,}:\/\//u.test(text) ? (attempt(() => fileURLToPath(text)) ?? text) : resolve(homedir(), text);
}

function resolveTypedLocation(typed: string): string {
  const path = resolveTypedPath(typed);
  const at = toBackupLocation(parseTypedPath(typed, homedir()));
  if (existsSync(path) || !isRepositoryAddress(at)) return resolveTypedPath(typed.replace(/^local:/u, ''));
  return at;
}

/** A password in the address is moved to `keychain`'s memory. */
export function resolveSource(
  { at, key_file, credentials, ca, ...rest }: BackupSource,
  keychain: Keychain,
): BackupSource {
  if (at.trim() === '') throw new EngineError('usage', 'No backup was specified.', { hint: 'Enter a path or URL.' });
  return {
    ...rest,
    at: supplyLogin(keychain, resolveTypedLocation(at)),
    key_file: key_file && resolveTypedPath(key_file),
    ca: ca && resolveTypedPath(ca),
    credentials: credentials && parseTypedPath(credentials, homedir()),
  };
}

export class BackupOpener {
  readonly #proofs: BackupRestoreTests;
  readonly #keychain: Keychain;
  #held: { backup: RecognisedBackup; passphrase: Uint8Array; timer: NodeJS.Timeout } | null = null;

  constructor(proofs: BackupRestoreTests, keychain: Keychain) {
    this.#keychain = keychain;
    this.#proofs = proofs;
  }

  /** @param typed Wiped after use. */
  async recognise(given: BackupSource, typed: Uint8Array | undefined): Promise<RecognisedBackup> {
    try {
      const source = resolveSource(given, this.#keychain);
      const backup = await this.#proofs.recognise(source, { passphrase: typed ?? this.#heldFor(source) });
      if (typed !== undefined && backup.needs === null) {
        this.forget();
        this.#held = {
          backup,
          passphrase: Uint8Array.from(typed),
          timer: setTimeout(() => this.forget(), HOLD_MS).unref(),
        };
      }
      return backup;
    } finally {
      typed?.fill(0);
    }
  }

  /** `work` receives its own copy of the passphrase, which `forget` does not wipe. */
  async withBackup<T>(
    given: BackupSource,
    signal: AbortSignal,
    work: (opened: { backup: RecognisedBackup; passphrase: Uint8Array | undefined }) => Promise<T>,
  ): Promise<T> {
    const source = resolveSource(given, this.#keychain);
    const passphrase = this.#heldFor(source)?.slice();
    try {
      const backup = await this.#proofs.recognise(source, { passphrase, signal });
      if (backup.needs !== null)
        throw new EngineError('waiting', toSentence(backup.summary), {
          hint: 'Open the backup again and provide its passphrase or key.',
        });
      return await work({ backup, passphrase });
    } finally {
      passphrase?.fill(0);
    }
  }

  forget(): void {
    clearTimeout(this.#held?.timer);
    this.#held?.passphrase.fill(0);
    this.#held = null;
  }

  #heldFor({ at, key_file }: BackupSource): Uint8Array | undefined {
    if (this.#held === null) return undefined;
    const { source, pattern } = this.#held.backup;
    return source.key_file === key_file && [source.at, pattern].map(resolveTypedLocation).includes(at)
      ? this.#held.passphrase
      : undefined;
  }
}
