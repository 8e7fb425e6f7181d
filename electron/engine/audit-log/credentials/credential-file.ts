/**
 * In-memory state of the credential file. It is locked until the user enters the passphrase, and is wiped after use.
 */
import { EngineError, describeError } from '../../../contract/errors.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { passphraseVariants, normalizePassphrase } from '../../base/files/typed-secret.ts';
import type { KeychainResult, KeychainChangeResult, WritableKeychain } from '../../base/secrets/keychain.ts';
import {
  readCredentialFile,
  credentialFilePath,
  credentialFileVersion,
  writeCredentialFile,
  type CredentialEntries,
} from './credential-file-format.ts';
import { generateJobKey, hasJobCopy, isJobKey, JOB_KEY_ENTRY, readJobCopy, updateJobCopy } from './job-copy.ts';

/** `none` means that the file does not exist. `broken` means that it exists but is unusable. */
export type CredentialFileState =
  | { kind: 'none' }
  | { kind: 'locked' }
  | { kind: 'open' }
  | { kind: 'broken'; why: string };

const SHORTEST_PASSPHRASE = 8;

/**
 * Resolves to null if nobody gave a passphrase, or if the prompt has unlocked the file itself.
 * @param wanted Names the credential that is being read, for the prompt.
 */
export type AskPassphrase = (wanted?: string) => Promise<Uint8Array | null>;

/**
 * @param askPassphrase called whenever the file is needed and locked
 * @param workFactor log2 of scrypt's N; defaults to 18. Lower values make brute-forcing cheaper.
 */
export function openCredentialFile(
  dataDir: string,
  askPassphrase: AskPassphrase = async () => null,
  workFactor?: number,
): CredentialFile {
  return new CredentialFile(credentialFilePath(dataDir), askPassphrase, workFactor);
}

export class CredentialFile implements WritableKeychain {
  readonly path: string;
  readonly #ask: AskPassphrase;
  readonly #workFactor: number | undefined;
  /** The open prompt, or the one whose passphrase was wrong. */
  #asked: Promise<void> | null = null;
  #passphrase: Buffer | null = null;
  #entries: CredentialEntries = new Map();
  /** Version of the file that `#entries` was read from. */
  #version: string | null = null;
  #broken: string | null = null;
  /** Serialises changes. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string, ask: AskPassphrase, workFactor: number | undefined) {
    this.#workFactor = workFactor;
    this.path = path;
    this.#ask = ask;
  }

  state(): CredentialFileState {
    if (this.#broken !== null) return { kind: 'broken', why: this.#broken };
    if (this.#passphrase !== null) return { kind: 'open' };
    return credentialFileVersion(this.path) === null ? { kind: 'none' } : { kind: 'locked' };
  }

  /**
   * Unlocks the credential file, or sets the passphrase for a new one. A new file is created with its first entry.
   * @param passphrase zeroed by this call
   * @throws EngineError `refused` if the passphrase is wrong or too short for a new file, or if the file is corrupt
   */
  async unlock(passphrase: Uint8Array): Promise<void> {
    const given =
      credentialFileVersion(this.path) === null ? newPassphrase(passphrase) : await this.#loadByAny(passphrase);
    this.#passphrase?.fill(0);
    this.#passphrase = given;
  }

  /**
   * Re-encrypts the file with a new passphrase, and revokes the job key.
   * @param passphrase zeroed by this call
   * @throws EngineError `refused` if the file is locked or the passphrase is too short
   */
  async changePassphrase(passphrase: Uint8Array): Promise<void> {
    const given = newPassphrase(passphrase);
    try {
      await this.#inTurn(async () => {
        if (!(await this.#isOpen()))
          throw new EngineError('refused', 'The credential file is locked.', {
            hint: 'Unlock it with its current passphrase.',
          });
        const entries = this.#copyEntries();
        entries.delete(JOB_KEY_ENTRY);
        await this.#store(entries, given);
        this.#passphrase?.fill(0);
        this.#passphrase = Buffer.from(given);
      });
    } finally {
      given.fill(0);
    }
  }

  /**
   * Returns the key with which the scheduled job reads the credentials, and creates it if there is none.
   * @throws EngineError `refused` if the file is locked or cannot be written
   */
  async provideJobKey(): Promise<Uint8Array> {
    const result = await this.#change((entries) => {
      if (!entries.has(JOB_KEY_ENTRY)) entries.set(JOB_KEY_ENTRY, generateJobKey());
      return true;
    });
    const key = this.#entries.get(JOB_KEY_ENTRY);
    if (result.kind === 'done' && key !== undefined) return Uint8Array.from(key);
    throw new EngineError('refused', `Cannot create the job key${'why' in result ? `: ${result.why}` : '.'}`, {
      hint: 'Save the schedule again.',
    });
  }

  /** Zeroes the passphrase and credentials in memory. */
  lock(): void {
    this.#passphrase?.fill(0);
    this.#passphrase = null;
    this.#forget();
    this.#version = null;
  }

  /** Prompts now instead of at the first use. A failure is reported when a credential is read. */
  async askToUnlock(): Promise<void> {
    if (this.state().kind === 'locked') await this.#stopped();
  }

  async read(service: string, account: string): Promise<KeychainResult> {
    if (credentialFileVersion(this.path) === null) return { kind: 'absent' };
    const name = `${service}/${account}`;
    const stopped = await this.#stopped(name === SNAPSHOT_CREDENTIAL ? 'the snapshot key' : name);
    if (stopped !== null) return stopped;
    const bytes = this.#entries.get(name);
    return bytes === undefined
      ? { kind: 'absent' }
      : { kind: 'found', bytes: Uint8Array.from(bytes), where: `the credential file ${this.path}` };
  }

  async write(service: string, account: string, bytes: Uint8Array): Promise<KeychainChangeResult> {
    return this.#change((entries) => {
      entries.set(`${service}/${account}`, Uint8Array.from(bytes));
      return true;
    });
  }

  async remove(service: string, account: string): Promise<KeychainChangeResult> {
    if (credentialFileVersion(this.path) === null) return { kind: 'nothing' };
    return this.#change((entries) => {
      entries.get(`${service}/${account}`)?.fill(0);
      return entries.delete(`${service}/${account}`);
    });
  }

  /** @param edit modifies a copy of the entries, and returns false if nothing changed */
  async #change(edit: (entries: CredentialEntries) => boolean): Promise<KeychainChangeResult> {
    return this.#inTurn(async (): Promise<KeychainChangeResult> => {
      const stopped = await this.#stopped();
      if (stopped !== null) return stopped;
      const entries = this.#copyEntries();
      if (!edit(entries) || this.#passphrase === null) return { kind: 'nothing' };
      try {
        await this.#store(entries, this.#passphrase);
        return { kind: 'done' };
      } catch (thrown) {
        wipe(entries);
        return { kind: 'unavailable', why: describeError(thrown) };
      }
    });
  }

  /** Leaves out a job key that was revoked. */
  #copyEntries(): CredentialEntries {
    const kept = [...this.#entries].filter(([name]) => name !== JOB_KEY_ENTRY || hasJobCopy(this.path));
    return new Map(kept.map(([name, bytes]) => [name, Uint8Array.from(bytes)]));
  }

  async #store(entries: CredentialEntries, passphrase: Uint8Array): Promise<void> {
    if (this.#passphrase !== null) refuseJobKey(this.#passphrase);
    await writeCredentialFile(this.path, entries, passphrase, this.#workFactor);
    await updateJobCopy(this.path, entries);
    this.#forget();
    this.#entries = entries;
    this.#version = credentialFileVersion(this.path);
  }

  /** Returns why the file is unavailable, or null if it is unlocked and the cached entries are current. */
  async #stopped(
    wanted?: string,
  ): Promise<{ kind: 'locked'; why: string } | { kind: 'unavailable'; why: string } | null> {
    try {
      if (await this.#isOpen(wanted)) return null;
      const isNew = credentialFileVersion(this.path) === null;
      return {
        kind: 'locked',
        why: isNew ? 'it does not exist yet, so a new passphrase is required' : 'the credential file is locked',
      };
    } catch (thrown) {
      return { kind: 'unavailable', why: describeError(thrown) };
    }
  }

  /** Prompts for the passphrase, and reloads the file if another process has changed it. */
  async #isOpen(wanted?: string): Promise<boolean> {
    if (this.#passphrase === null) {
      this.#asked ??= this.#ask(wanted).then(async (given) => (given === null ? undefined : this.unlock(given)));
      await this.#asked;
      this.#asked = null;
    }
    if (this.#passphrase === null) return false;
    const version = credentialFileVersion(this.path);
    // If another process has changed the passphrase, lock the file until the new one is entered.
    if (version !== null && version !== this.#version && !(await this.#tryLoad(this.#passphrase))) this.lock();
    return this.#passphrase !== null;
  }

  /**
   * @param passphrase zeroed by this call
   * @returns the passphrase variant that decrypted the file
   */
  async #loadByAny(passphrase: Uint8Array): Promise<Buffer> {
    const spellings = passphraseVariants(passphrase, 'NFC');
    passphrase.fill(0);
    try {
      for (const spelling of spellings) if (await this.#tryLoad(spelling)) return Buffer.from(spelling);
      throw spellings.some(isJobKey) ? invalidJobKey() : otherPassphrase(this.path);
    } finally {
      for (const spelling of spellings) spelling.fill(0);
    }
  }

  /** Returns false if the passphrase is wrong. */
  async #tryLoad(passphrase: Uint8Array): Promise<boolean> {
    const version = credentialFileVersion(this.path);
    let entries: CredentialEntries | null;
    try {
      const read = isJobKey(passphrase) ? readJobCopy : readCredentialFile;
      entries = await read(this.path, passphrase);
    } catch (thrown) {
      this.#broken = describeError(thrown);
      throw thrown;
    }
    this.#broken = null;
    if (entries === null) return false;
    this.#forget();
    this.#entries = entries;
    this.#version = version;
    return true;
  }

  #forget(): void {
    wipe(this.#entries);
    this.#entries = new Map();
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work);
    this.#last = turn.catch(() => undefined);
    return turn;
  }
}

function wipe(entries: CredentialEntries): void {
  for (const bytes of entries.values()) bytes.fill(0);
}

function requireLong(passphrase: Uint8Array): void {
  if (passphrase.length >= SHORTEST_PASSPHRASE) return;
  throw new EngineError(
    'refused',
    `The credential file passphrase must have at least ${SHORTEST_PASSPHRASE} characters.`,
    {
      hint: 'Use four unrelated words, which are easy to type and hard to guess.',
    },
  );
}

function refuseJobKey(secret: Uint8Array): void {
  if (isJobKey(secret))
    throw new EngineError('refused', 'The job key can only read credentials.', { hint: 'Use a passphrase.' });
}

function invalidJobKey(): EngineError {
  return new EngineError('refused', 'The job key no longer opens the credential file.', {
    hint: 'Save the nightly schedule again in the window, and enter your passphrase.',
  });
}

function otherPassphrase(path: string): EngineError {
  return new EngineError('refused', `Incorrect passphrase for the credential file ${path}.`, {
    reason: 'wrong-passphrase',
    hint: 'Check Caps Lock and the keyboard layout, then try again.',
  });
}

/**
 * Normalises to NFC, which is what `age` receives from a terminal.
 * @param passphrase zeroed by this call
 */
function newPassphrase(passphrase: Uint8Array): Buffer {
  try {
    const typed = normalizePassphrase(passphrase, 'The credential file passphrase');
    const [given = typed] = passphraseVariants(typed, 'NFC');
    requireLong(given);
    refuseJobKey(given);
    return given;
  } finally {
    passphrase.fill(0);
  }
}
