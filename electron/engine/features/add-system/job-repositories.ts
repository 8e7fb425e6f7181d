/** Holds what opens the repositories of a server's jobs. A login is only released for the address that its job names. */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ProposedBackup } from '../../../contract/add-server.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/restore-test.ts';
import { hasSecret } from '../../backups/sources/repository/login-text.ts';
import { entryOfRepository, supplyLogin } from '../../backups/sources/repository/repository-login.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { ProposedRepository } from './propose-repositories.ts';

const KEYS_FOLDER = 'backup-keys';

const plain = (at: string): string => at.replace(/\/$/u, '');
const isAt = ({ at, written = at }: ProposedRepository, named: string): boolean =>
  [at, written].map(plain).includes(plain(named));

/** Returns the copies of production's Borg keys that these runbooks use. */
export function listCopiedKeys(dataDir: string, runbooks: readonly Runbook[]): string[] {
  const sources = runbooks.flatMap(({ front }) => Object.values(front.secrets ?? {})).flatMap((one) => one.sources);
  const files = sources.flatMap((source) => (source !== 'prompt' && 'file' in source ? source.file : []));
  return [...new Set(files)].filter((path) => dirname(path) === join(dataDir, KEYS_FOLDER));
}

export class JobRepositories {
  readonly #folder: DataFolder;
  #all: ProposedRepository[] = [];
  readonly #supplied = new Set<string>();
  readonly #keyFiles = new Set<string>();

  constructor(folder: DataFolder) {
    this.#folder = folder;
  }

  use(repositories: readonly ProposedRepository[]): void {
    const groups = [...Map.groupBy(repositories, ({ at }) => plain(at)).values()];
    this.#all = groups.flatMap((group) => group.find(({ password }) => password !== undefined) ?? group.slice(0, 1));
  }

  /** @param searched The addresses that need no proposal any more. */
  list(searched: readonly string[]): ProposedBackup[] {
    const open = this.#all.filter((one) => !searched.some((at) => isAt(one, at)));
    return open.map(({ at, job, description }) => ({ at, job, description }));
  }

  /** Adds the job's login to an address that the operator has named. The operator's own login takes precedence. */
  withLogin(source: BackupSource): BackupSource {
    const repository = this.#all.find((one) => isAt(one, source.at));
    if (repository === undefined) return source;
    const { credentials } = this.#folder;
    const { SSH_PRIVATE_KEY: _, ...settings } = repository.login;
    const entry = entryOfRepository(source.at);
    const isTyped = credentials.repositories.supplied.has(entry) && !this.#supplied.has(entry);
    // Production's settings must not direct this laptop's own credentials to another server.
    const isComplete = hasSecret(repository.login) || repository.program === 'borg';
    if (isComplete && !isTyped && !credentials.repositories.isStored(entry)) {
      supplyLogin(credentials, source.at, source.credentials === undefined ? repository.login : settings);
      this.#supplied.add(entry);
    }
    return { ...source, credentials: source.credentials ?? repository.identity };
  }

  get hasKeys(): boolean {
    return this.#all.some(({ keys }) => keys.length > 0);
  }

  /** Returns the source with each of the jobs' Borg keys. Their copies are still encrypted with the passphrase. */
  withKeys(source: BackupSource, locked: RecognisedBackup): BackupSource[] {
    const isEncryptedFile = locked.layers.length > 0;
    if (isEncryptedFile || source.key_file !== undefined) return [];
    return [...new Set(this.#all.flatMap(({ keys }) => keys))].map((key) => {
      const path = join(this.#folder.dataDir, KEYS_FOLDER, hash('sha256', key).slice(0, 16));
      if (!existsSync(path)) this.#keyFiles.add(path);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, key, { mode: 0o600, flush: true });
      return { ...source, key_file: path };
    });
  }

  /** Keeps only the keys that a saved system uses. */
  forget(): void {
    const { dataDir, library, credentials } = this.#folder;
    for (const entry of this.#supplied) credentials.repositories.supplied.delete(entry);
    for (const path of this.#keyFiles)
      if (!listCopiedKeys(dataDir, library.runbooks()).includes(path)) rmSync(path, { force: true });
    this.#supplied.clear();
    this.#keyFiles.clear();
    this.#all = [];
  }
}
