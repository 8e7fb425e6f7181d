/** Finds and tests every backup below the given locations, and remembers what each contains. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import type { FoundBackup } from '../../../contract/add-system.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { type BackupSource, ownTables, type RecognisedBackup, unitsOf, locationOf } from '../../../contract/prove.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import { parseTypedPath } from '../../base/files/typed-path.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { matchDatabase } from '../../baselines/databases/match-dump.ts';
import { listKnownBackups } from '../coverage/known-backups.ts';
import { checkIdOfBackup } from '../../runbooks/system-file/backups.ts';
import {
  type BackupContents,
  collectContents,
  databasesIn,
  partOf,
  type TestedBackup,
} from '../system-plan/backup-contents.ts';
import { isInDatabase, isInFiles } from '../system-plan/health-check/backup-texts.ts';
import { isInside, type OfferedBackup } from '../system-plan/offer-backups.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { fillCheck, valuesFor, withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { otherSources, proveBackup } from '../tasks/prove.ts';
import { isInDump } from '../system-plan/health-check/search-dump.ts';
import { listSessionCredentials, withShellSettings } from './nightly-access.ts';
import { report, type Scan, type Work } from './scan-production.ts';
import { EarlyImages } from '../../snapshots/store/early-images.ts';
import { openSource } from '../../platforms/open-source.ts';
import type { ProductionImages } from '../../backups/servers/production-image.ts';
import type { Production } from '../system-plan/match-contents.ts';
import { findUsableContents } from './usable-contents.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { sampledIn } from '../../baselines/files/measure-backup.ts';

/** Recognises a backup, and may prompt for its key. It receives a passphrase that is worth trying first. */
export type Unlock = (
  source: BackupSource,
  passphrase: Uint8Array | undefined,
  onRecognised: (backup: RecognisedBackup) => void,
) => Promise<{ backup: RecognisedBackup; passphrase: Uint8Array | undefined }>;

export interface BackupSearch extends Work {
  by: string;
  /** It is kept until `forget`. */
  passphrase?: Uint8Array | undefined;
  unlock?: Unlock | undefined;
  /** Called before the credential store may prompt for its passphrase. */
  onPrompt?: (() => void) | undefined;
}

const MAX_KNOWN = 10;

/** The server and the restore test format a table's name differently. */
const plainTable = (name: string): string => name.replaceAll('"', '').replace(/^public\./u, '');

const subjectOf = ({ host, data }: Deployment): string =>
  JSON.stringify([host?.address, data.map(({ id, path }) => [id, path])]);

const keyOf = ({ at, stanza }: BackupSource): string => `${at}\n${stanza ?? ''}`;

const namesKey = ({ key_file, passphrase_file, passphrase_env }: BackupSource): boolean =>
  (key_file ?? passphrase_file ?? passphrase_env) !== undefined;

export class FoundBackups {
  readonly images: EarlyImages;
  #productionImages: ProductionImages | undefined;
  #production: Production;
  /** The backups that were matched with the data of an earlier scan. */
  #outdated: TestedBackup[] = [];
  readonly #folder: DataFolder;
  readonly #found = new Map<string, Omit<FoundBackup, 'credentials'> & { tested?: TestedBackup }>();
  readonly #passphrases: Uint8Array[] = [];
  /** The names of those that are secrets of the existing system. */
  readonly #ownKeys = new Map<Uint8Array | undefined, string>();

  constructor(folder: DataFolder, { reading, measured }: Scan) {
    this.#production = { deployment: reading.deployment, measured };
    this.#folder = folder;
    this.images = new EarlyImages(folder.dataDir);
  }

  /** A backup that no server on this laptop matches is then tested in the scanned system's database image. */
  useScan({ reading, source, measured }: Scan): void {
    if (subjectOf(reading.deployment) !== subjectOf(this.#production.deployment)) this.#outdated = this.verified();
    this.#production = { deployment: reading.deployment, measured };
    this.#productionImages = this.images.offer(reading.deployment, () => openSource(this.#folder, source));
  }

  /** A backup can only be matched while it is open, so other data needs another test. */
  async matchAgain(search: BackupSearch): Promise<void> {
    for (const { proof, passphrase } of this.#outdated.splice(0)) {
      const source = { ...proof.backup.source, at: proof.backup.pattern };
      this.#found.delete(keyOf(source));
      await this.search(source, { ...search, passphrase });
    }
  }

  /** @param offers A backup that has a match among them can be used, whatever is wrong with its other parts. */
  list(offers: readonly OfferedBackup[] = []): FoundBackup[] {
    return [...this.#found.values()].map(({ tested, ...found }) => ({
      ...found,
      problem: offers.some((offer) => offer.tested === tested && offer.is_match) ? null : found.problem,
      credentials: tested === undefined ? [] : listSessionCredentials(tested, this.#folder.options.env),
    }));
  }

  /** Includes the backups of which only some parts are verified. */
  verified(): TestedBackup[] {
    return [...this.#found.values()].flatMap(({ tested }) => tested ?? []);
  }

  /**
   * A backup that fails or is locked is listed with its problem.
   * @returns The patterns of the backups at the location.
   * @throws EngineError if the location has no backup.
   */
  async search(asked: BackupSource, search: BackupSearch): Promise<string[]> {
    const given = withShellSettings(asked, this.#folder.options.env);
    // A location that could not be listed is known under its own address, and its backups under theirs.
    if (this.#found.get(keyOf(given))?.needs === 'store-keys') this.#found.delete(keyOf(given));
    const {
      signal,
      unlock = async (source, passphrase, onRecognised) => {
        const backup = await this.#folder.proofs.recognise(source, { passphrase, signal });
        onRecognised(backup);
        return { backup, passphrase };
      },
    } = search;
    if (search.passphrase !== undefined) this.#passphrases.push(search.passphrase);
    // An earlier passphrase would take precedence over the key that the source names.
    let last = search.passphrase ?? (namesKey(given) ? undefined : this.#passphrases.at(-1));
    const sources = [given];
    const patterns = new Array<string>();
    for (const source of sources) {
      const seen: RecognisedBackup[] = [];
      try {
        report(search, `Looking for backups in ${source.at}`);
        const opened = await unlock(source, last, (backup) => {
          seen.push(backup);
          sources.push(...otherSources(source, backup, sources));
        });
        if (opened.passphrase !== undefined) this.#passphrases.push(opened.passphrase);
        last = opened.passphrase ?? last;
        patterns.push(opened.backup.pattern);
        await this.#test(opened.backup, opened.passphrase, search);
      } catch (thrown) {
        signal.throwIfAborted();
        const backup = seen.at(-1);
        if (!(thrown instanceof EngineError) || (source === given && backup === undefined)) throw thrown;
        const found = { name: backup?.name ?? source.at, source: { ...source, at: backup?.pattern ?? source.at } };
        this.#found.set(keyOf(found.source), {
          ...found,
          problem: describeError(thrown),
          needs: backup?.needs ?? null,
        });
      }
    }
    return patterns;
  }

  /** Tests the backups that the system already has, with its own keys. */
  async searchOwn({ definition, runbooks }: OwnSystemFile, search: BackupSearch): Promise<void> {
    for (const [name, entry] of Object.entries(definition.backups ?? {})) {
      const id = checkIdOfBackup(name, entry);
      const runbook = runbooks.find(({ checks }) => checks.some((check) => check.id === id));
      const block = runbook?.checks.find((check) => check.id === id)?.block;
      if (runbook === undefined || block === undefined) continue;
      search.onPrompt?.();
      try {
        const { key_file, secret } = keyAccessOf(runbook, entry.key);
        const passphrase = await withRunbookSecrets(this.#folder, runbook, async (secrets) => {
          const bytes = secrets.get(secret)?.bytes();
          return bytes && Uint8Array.from(bytes);
        });
        if (passphrase !== undefined) this.#ownKeys.set(passphrase, secret);
        const check = fillCheck(block, valuesFor(this.#folder, runbook));
        if (check.kind !== 'backup') continue;
        await this.search({ ...locationOf(check), key_file }, { ...search, passphrase });
      } catch (thrown) {
        if (!(thrown instanceof EngineError) || search.signal.aborted) throw thrown;
        const source = { at: entry.at };
        this.#found.set(keyOf(source), { name, source, problem: describeError(thrown), needs: null });
      }
    }
  }

  async #test(backup: RecognisedBackup, passphrase: Uint8Array | undefined, search: BackupSearch): Promise<void> {
    const { name, needs, pattern, summary } = backup;
    const source = { ...backup.source, at: pattern };
    if (this.#found.get(keyOf(source))?.problem === null) return;
    // A repository can be listed only after it is unlocked, and its series then have names of their own.
    this.#found.delete(keyOf({ at: pattern }));
    if (needs !== null)
      return void this.#found.set(keyOf(source), { name, source, needs, problem: toSentence(summary) });
    const contents: BackupContents = { folders: [], databases: [] };
    const { proof } = await proveBackup(this.#folder, {
      backup,
      passphrase,
      productionImages: this.#productionImages,
      isSearch: true,
      by: search.by,
      signal: search.signal,
      onProgress: (progress) => search.onProgress({ ...progress, doing: `Testing ${name}: ${progress.doing}` }),
      digestsFile: sampledIn([this.#production.measured?.measurement.files ?? []]),
      onOpened: (opened) => collectContents(contents, opened, this.#production, search.signal),
    });
    search.signal.throwIfAborted();
    const problem = isVerified(proof.outcome) ? null : proof.summary;
    const usable = findUsableContents(contents, proof);
    const tested = usable && { ...usable, proof, passphrase, ownKey: this.#ownKeys.get(passphrase) };
    const result = tested === null ? { problem } : { problem, tested };
    this.#found.set(keyOf(source), { name, source, needs, ...result });
  }

  /** Restores the backups again, because only a sample of their data was kept. */
  async contains(
    text: string,
    offers: readonly OfferedBackup[],
    { by, signal, onProgress }: BackupSearch,
  ): Promise<boolean> {
    for (const [{ proof, passphrase }, own] of Map.groupBy(offers, ({ tested }) => tested)) {
      const results: boolean[] = [];
      const onOpened = async (opened: OpenedContent): Promise<void> => {
        const { dialect } = FORMATS[opened.engine].content;
        const files = opened.restored?.files;
        const at = partOf(opened);
        const isUsed = (offer: OfferedBackup): boolean => at === offer.part || isInside(at, offer);
        for (const offer of own.filter(isUsed)) {
          if (files === undefined && dialect === undefined && opened.path !== null)
            results.push(await isInDump(text, opened.path, signal));
          if (files !== undefined) results.push(await isInFiles(text, files, at === offer.part ? offer.folder : ''));
          for (const { name, query } of dialect === undefined ? [] : databasesIn(opened))
            if (dialect !== undefined && (offer.database ?? name) === name)
              results.push(await isInDatabase(text, dialect, query));
        }
      };
      const { proofs } = this.#folder;
      const backup = await proofs.recognise(
        { ...proof.backup.source, at: proof.backup.pattern },
        { passphrase, signal },
      );
      await proofs.prove({
        backup,
        passphrase,
        by,
        signal,
        onProgress,
        onOpened,
        productionImages: this.#productionImages,
        against: 'nothing',
      });
      signal.throwIfAborted();
      if (results.includes(true)) return true;
    }
    return false;
  }

  forget(): void {
    for (const passphrase of this.#passphrases) passphrase.fill(0);
    this.#found.clear();
    this.images.remove();
  }
}

/** A private key that is binary or has a passphrase can only be passed as a file. `secret` is then that passphrase. */
function keyAccessOf(runbook: Runbook, key = ''): { key_file: string | undefined; secret: string } {
  const { secrets = {} } = runbook.front;
  const spec = secrets[key];
  const secret = `${key}_passphrase`;
  const file = spec?.sources.find((source) => typeof source === 'object' && 'file' in source)?.file;
  if (file === undefined || (spec?.binary !== true && secrets[secret] === undefined))
    return { key_file: undefined, secret: key };
  return { key_file: resolve(runbookFolder(runbook), parseTypedPath(file, homedir())), secret };
}

/** Returns the verified backups that belong to no system yet, apart from dumps of other databases. */
export function listLikelyBackups({ proofs, options }: DataFolder, { measured }: Scan): BackupSource[] {
  const databases = measured?.measurement.databases.filter((entry) => entry.kind === 'database') ?? [];
  const schemas = databases.map(({ tables }) => tables.map(({ name }) => name));
  return listKnownBackups(proofs.list(), [], options.clock.now())
    .flatMap(({ proof, fault }) => (proof?.runbook === null && fault === null ? [proof] : []))
    .filter((proof) => {
      const dump = { name: null, tables: ownTables(proof).map(({ name }) => plainTable(name)) };
      const fits = (tables: string[]): boolean => matchDatabase(dump, '', tables.map(plainTable))?.isMatch === true;
      return measured === null || unitsOf(proof.backup).item === 'file' || schemas.some(fits);
    })
    .slice(-MAX_KNOWN)
    .map(({ backup }) => ({ ...backup.source, at: backup.pattern }));
}
