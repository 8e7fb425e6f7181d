/**
 * Single interface to the keyring and the credential file. Reads try the selected store first, then the other. Writes
 * go to one store, and the credential name is journaled first.
 */
import {
  CredentialName,
  CredentialStoreSetting,
  type Credential,
  type CredentialStore,
  type CredentialsView,
} from '../../../contract/credentials.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Journal, JournalReader } from '../journal/journal.ts';
import { refuseShortSecret } from '../../base/secrets/create-redactor.ts';
import {
  CREDENTIAL_CHANGE_FINISHED,
  CREDENTIAL_CHANGE_STARTED,
  CREDENTIAL_OWNER_SET,
  CREDENTIAL_STORE_CHOSEN,
  readCredentialsState,
  readOwner,
} from './credentials-state.ts';
import {
  createKeyring,
  createKeytarKeychain,
  createSystemKeychain,
  type Keychain,
  type KeychainResult,
  type KeychainChangeResult,
  type KeychainLibrary,
  type Keyring,
  type KeyringState,
  type KitSecrets,
  partsOfCredential,
  type WritableKeychain,
  type RepositoryLogins,
} from '../../base/secrets/keychain.ts';
import { type AskPassphrase, openCredentialFile, type CredentialFile } from './credential-file.ts';
import { MAX_CREDENTIAL_BYTES } from './credential-file-format.ts';
import { readHostKeys } from '../journal/host-keys.ts';

/** Overrides the store for one process. The setting in the audit log applies to all processes. */
const VARIABLE = 'BLACKSTART_CREDENTIALS';

export interface CredentialsOptions {
  dataDir: string;
  /** Must be writable to set or remove credentials. */
  journal: Pick<JournalReader, 'events'> & Partial<Pick<Journal, 'append'>>;
  env: Readonly<Record<string, string | undefined>>;
  askVaultPassphrase?: AskPassphrase | undefined;
  /** Defaults to the system keyring, through both libraries. */
  libraries?: Readonly<Record<KeychainLibrary, WritableKeychain>> | undefined;
  /** Gets this store, because it holds the key of the kit. */
  openKit?: (store: Keychain) => KitSecrets;
}

export function createCredentials(options: CredentialsOptions): Credentials {
  return new Credentials(options);
}

export class Credentials implements Keychain {
  readonly vault: CredentialFile;
  /** Direct access to the system keyring, for secrets that must not be stored in the credential file. */
  readonly keyring: Keyring;
  readonly kit: KitSecrets | undefined;
  readonly repositories: RepositoryLogins = {
    supplied: new Map(),
    isStored: (entry) => this.list().some(({ name }) => name === entry),
    acceptedHostKeys: () => readHostKeys(this.#journal),
  };
  readonly #keytar: Keyring;
  readonly #journal: CredentialsOptions['journal'];
  readonly #env: CredentialsOptions['env'];
  readonly #lastAnswers: Partial<Record<CredentialStore, KeychainResult['kind']>> = {};

  constructor({ dataDir, journal, env, askVaultPassphrase, libraries, openKit }: CredentialsOptions) {
    const both = libraries ?? { keyring: createSystemKeychain(), keytar: createKeytarKeychain() };
    this.vault = openCredentialFile(dataDir, askVaultPassphrase);
    this.keyring = createKeyring(both);
    this.#keytar = createKeyring(both, 'keytar');
    this.#journal = journal;
    this.#env = env;
    this.kit = openKit?.(this);
  }

  list(): Credential[] {
    return readCredentialsState(this.#journal).credentials;
  }

  async read(service: string, account: string): Promise<KeychainResult> {
    const answers: KeychainResult[] = [];
    for (const place of this.#order()) {
      const answer = await this.#at(place).read(service, account);
      this.#lastAnswers[place] = answer.kind;
      if (answer.kind === 'found') return answer;
      answers.push(answer);
    }
    // A locked store may contain the credential, so "locked" takes precedence over "absent".
    return (
      answers.find(({ kind }) => kind === 'locked') ??
      answers.find(({ kind }) => kind === 'absent-or-locked') ??
      this.#without(answers)
    );
  }

  describeLock(): string | null {
    const { vault, keyring, keytar } = this.#lastAnswers;
    // After a wrong passphrase, the file answers `unavailable`.
    if (vault !== undefined && this.vault.state().kind === 'locked') return 'The credential file is locked.';
    return keyring === 'locked' || keytar === 'locked' ? 'The keyring is locked.' : null;
  }

  async view(): Promise<CredentialsView> {
    const { setting, credentials } = readCredentialsState(this.#journal);
    const forced = this.#forced();
    const chosen = forced ?? setting ?? 'auto';
    const keyring = await this.keyring.state();
    const vault = this.vault.state();
    return {
      setting: chosen,
      set_by: forced !== null ? 'environment' : setting === null ? 'default' : 'record',
      ...selectStore(chosen, keyring),
      keyring: { state: keyring.kind, detail: 'why' in keyring ? (keyring.why ?? null) : null },
      vault: { path: this.vault.path, state: vault.kind, detail: vault.kind === 'broken' ? vault.why : null },
      owner: this.owner(),
      credentials,
    };
  }

  /**
   * @param bytes zeroed by this call
   * @param actor `person/ID` or `engine`
   * @param place the store to write to; defaults to the one that `view` reports
   * @throws EngineError `refused` for an invalid name or value, `waiting` if the store is locked, `not-found` if it is
   * unavailable, or `disk`
   */
  async set(name: string, bytes: Uint8Array, actor: string, place?: CredentialStore): Promise<CredentialStore> {
    try {
      validateCredential(name, bytes);
      const to = place ?? (await this.#placeToWrite());
      const [service, account] = partsOfCredential(name);
      await this.#change({ name, action: 'set', place: to }, actor, async () =>
        this.#at(to).write(service, account, bytes),
      );
      this.repositories.supplied.delete(name);
      return to;
    } finally {
      bytes.fill(0);
    }
  }

  /**
   * Removes the credential from every store that has it.
   * @throws EngineError `not-found` if no store has it, or `waiting` if a store is locked
   */
  async remove(name: string, actor: string): Promise<void> {
    const [service, account] = partsOfCredential(name);
    let removed = 0;
    for (const place of this.#order()) {
      // Skip a store that does not have the credential, so it does not matter whether that store is locked.
      const isKept = this.list().some((one) => one.name === name && (one.place === 'vault') === (place === 'vault'));
      const found = isKept ? 'found' : (await this.#at(place).read(service, account)).kind;
      if (found !== 'found') continue;
      await this.#change({ name, action: 'remove', place }, actor, async () =>
        this.#at(place).remove(service, account),
      );
      removed += 1;
    }
    if (removed === 0)
      throw new EngineError('not-found', `Credential ${name} was not found in the keyring or the credential file.`, {
        hint: 'To list the stored credentials, run: blackstart credentials list',
      });
  }

  /** Selects the store for new credentials and records the choice in the audit log. */
  use(setting: CredentialStoreSetting, actor: string): void {
    this.#writer().append({ type: CREDENTIAL_STORE_CHOSEN, run: null, actor, data: { setting } });
  }

  owner(): string | null {
    return readOwner(this.#journal);
  }

  /** Records whose passphrase the credential file has, or that it has one of its own. */
  setOwner(person: string | null): void {
    if (person === this.owner()) return;
    this.#writer().append({ type: CREDENTIAL_OWNER_SET, run: null, actor: 'device', data: { person } });
  }

  close(): void {
    this.vault.lock();
    this.repositories.supplied.clear();
  }

  #at(place: CredentialStore): WritableKeychain {
    switch (place) {
      case 'keyring':
        return this.keyring;
      case 'keytar':
        return this.#keytar;
      case 'vault':
        return this.vault;
    }
  }

  /** Returns the lookup order. The selected store comes first, but both are always queried. */
  #order(): CredentialStore[] {
    const chosen = this.#forced() ?? readCredentialsState(this.#journal).setting ?? 'auto';
    return chosen === 'vault' ? ['vault', 'keyring'] : [chosen === 'keytar' ? 'keytar' : 'keyring', 'vault'];
  }

  #forced(): CredentialStoreSetting | null {
    const value = this.#env[VARIABLE];
    if (value === undefined || value === '') return null;
    const parsed = CredentialStoreSetting.safeParse(value);
    if (!parsed.success)
      throw new EngineError('usage', `${VARIABLE} has an invalid value.`, {
        hint: `Set it to one of: ${CredentialStoreSetting.options.join(', ')}.`,
      });
    return parsed.data;
  }

  async #placeToWrite(): Promise<CredentialStore> {
    const { place, why } = await this.view();
    if (place === null)
      throw new EngineError('waiting', why, {
        hint: 'Unlock the keyring, or use --in vault to store the credential in the credential file.',
      });
    return place;
  }

  /** Without a keyring, the credential file's result applies, unless that file is also unavailable. */
  #without(answers: readonly KeychainResult[]): KeychainResult {
    const broken = answers.find(({ kind }) => kind === 'unavailable');
    return broken !== undefined && (this.vault.state().kind === 'none' || this.vault.state().kind === 'broken')
      ? broken
      : { kind: 'absent' };
  }

  async #change(
    change: { name: string; action: 'set' | 'remove'; place: CredentialStore },
    actor: string,
    act: () => Promise<KeychainChangeResult>,
  ): Promise<void> {
    const journal = this.#writer();
    journal.append({ type: CREDENTIAL_CHANGE_STARTED, run: null, actor, data: { ...change } });
    const done = await act();
    const why = done.kind === 'locked' || done.kind === 'unavailable' ? (done.why ?? 'it is locked') : null;
    journal.append({
      type: CREDENTIAL_CHANGE_FINISHED,
      run: null,
      actor,
      data: { ...change, outcome: done.kind === 'locked' || done.kind === 'unavailable' ? 'failed' : done.kind, why },
    });
    if (why !== null) throw refusal(change.place, done.kind, why);
  }

  #writer(): Pick<Journal, 'append'> {
    const { append } = this.#journal;
    if (append === undefined) throw new Error('changing credentials requires write access to the journal');
    return { append: append.bind(this.#journal) };
  }
}

function validateCredential(name: string, bytes: Uint8Array): void {
  const parsed = CredentialName.safeParse(name);
  if (!parsed.success)
    throw new EngineError('refused', 'The credential name is invalid.', {
      hint: 'Use the format SERVICE/ACCOUNT, for example blackstart-s3/default.',
    });
  if (bytes.length > MAX_CREDENTIAL_BYTES)
    throw new EngineError(
      'refused',
      `The credential is too large: ${bytes.length} bytes (limit ${MAX_CREDENTIAL_BYTES}).`,
      { hint: 'Check that you specified the correct file. Keys and passwords are much smaller.' },
    );
  refuseShortSecret(name, bytes.length);
}

function selectStore(setting: CredentialStoreSetting, keyring: KeyringState): Pick<CredentialsView, 'place' | 'why'> {
  if (setting !== 'auto') return { place: setting, why: `${STORE_LABELS[setting]} is selected.` };
  const because = 'why' in keyring && keyring.why !== undefined ? ` (${keyring.why})` : '';
  switch (keyring.kind) {
    case 'open':
      return {
        place: keyring.by,
        why:
          keyring.by === 'keyring'
            ? 'The system keyring is available.'
            : 'The system keyring is available (via keytar).',
      };
    case 'locked':
      return { place: null, why: `The system keyring is locked${because}, so credentials cannot be stored in it.` };
    case 'unavailable':
      return { place: 'vault', why: `The system keyring is not available${because}, so the credential file is used.` };
  }
}

const STORE_LABELS: Readonly<Record<CredentialStore, string>> = {
  keyring: 'The system keyring',
  keytar: 'The system keyring (via keytar)',
  vault: 'The credential file',
};

function refusal(place: CredentialStore, kind: KeychainChangeResult['kind'], why: string): EngineError {
  const said = `${STORE_LABELS[place]} could not be updated: ${why}.`.replace(/\.\.$/u, '.');
  if (kind === 'locked')
    return new EngineError('waiting', said, {
      hint:
        place === 'vault'
          ? 'Provide its passphrase with --vault-passphrase-env or --vault-passphrase-file. For a new file, choose a passphrase. In the window, try again and enter it.'
          : 'Unlock the keyring, or use --in vault to store the credential in the credential file.',
    });
  return new EngineError('not-found', said, {
    hint:
      place === 'vault'
        ? 'To check the status of the file, run: blackstart credentials status'
        : 'Use --in vault to store the credential in the credential file.',
  });
}
