/** Finds and tests every backup below the given locations, and remembers what each contains. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import type { FoundBackup } from '../../../contract/add-system.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import {
  type BackupSource,
  ownTables,
  type RecognisedBackup,
  unitsOf,
  locationOf,
} from '../../../contract/restore-test.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { FORMATS, isFileRepository } from '../../detection/formats/registry.ts';
import { parseTypedPath } from '../../base/files/typed-path.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { matchDatabase } from '../../comparison/databases/match-dump.ts';
import { listKnownBackups } from '../coverage/known-backups.ts';
import { checkIdOfBackup } from '../../../contract/system.ts';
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
import { otherSources, testBackup } from '../test-and-restore/test-backup.ts';
import { isInDump } from '../system-plan/health-check/search-dump.ts';
import { listSessionCredentials, withShellSettings } from './nightly-access.ts';
import { report, STAGES } from './report-progress.ts';
import type { Scan, Work } from './scan-production.ts';
import { EarlyImages } from '../../snapshots/store/early-images.ts';
import { openSource } from '../../platforms/open-source.ts';
import type { ProductionImages } from '../../backups/servers/production-image.ts';
import type { Production } from '../system-plan/match-contents.ts';
import { awaitsRehearsal, awaitsUnsealKeys, findUsableContents, isSound } from './usable-contents.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { sampledIn } from '../../comparison/files/measure-backup.ts';
import { type RehearsedPart, ROTATED_FROM_BYTES, type Rotation, SharedReads } from '../../backups/core/shared-reads.ts';
import { readSharedPassphrase, sharedCredentialOf } from './known-passphrases.ts';
import { MIN_SECRET_BYTES } from '../../base/secrets/mask-forms.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import { jobsOf } from '../../platforms/jobs/paused-state.ts';
import { listRepositoryPasswords } from '../../platforms/jobs/repositories.ts';
import { JobRepositories } from './job-repositories.ts';
import { proposeRepositories } from './propose-repositories.ts';
import type { ProposedBackup } from '../../../contract/add-server.ts';
import { listBaselineGaps } from '../../platforms/measure-system.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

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
  /** Repeats the work after the user has accepted the host key of a backup server. */
  logIn?: (<T>(work: () => Promise<T>) => Promise<T>) | undefined;
  /** Called before the credential store may prompt for its passphrase. */
  onPrompt?: (() => void) | undefined;
}

export const unlockerOf = ({ proofs }: DataFolder, { unlock, signal }: BackupSearch): Unlock =>
  unlock ??
  (async (source, passphrase, onRecognised) => {
    const backup = await proofs.recognise(source, { passphrase, signal });
    onRecognised(backup);
    return { backup, passphrase };
  });

const MAX_KNOWN = 10;
const MAX_SUGGESTED = 8;

/** The server and the restore test format a table's name differently. */
const plainTable = (name: string): string => name.replaceAll('"', '').replace(/^public\./u, '');

const subjectOf = ({ host, data }: Deployment): string =>
  JSON.stringify([host?.address, data.map(({ id, path }) => [id, path])]);

const keyOf = ({ at, stanza }: BackupSource): string => `${at}\n${stanza ?? ''}`;

const namesKey = ({ key_file, passphrase_file, passphrase_env }: BackupSource): boolean =>
  (key_file ?? passphrase_file ?? passphrase_env) !== undefined;

interface ScannedSystem extends Production {
  images: ProductionImages;
  /** Its id, if it has been added before. */
  existing: string | undefined;
  /** False if its health check needs a text from the dumps. */
  isMeasured: boolean;
}

interface Found extends Omit<FoundBackup, 'credentials'> {
  /** The usable content, as it matches each system. */
  tested?: Map<string, TestedBackup>;
}

/** Serves all systems that are added together. The caller identifies each by a key of its own choice. */
export class FoundBackups {
  /** If set, the last restore point before it is tested instead of the latest. */
  time: string | undefined;
  readonly images: EarlyImages;
  /** The checks of the saved systems reuse these reads. */
  readonly reads: SharedReads;
  readonly #rotation: Rotation;
  readonly #systems = new Map<string, ScannedSystem>();
  /** The backups that were matched with the data of an earlier scan. */
  #outdated: TestedBackup[] = [];
  readonly #folder: DataFolder;
  readonly #jobs: JobRepositories;
  readonly #found = new Map<string, Found>();
  readonly #passphrases: Uint8Array[] = [];
  readonly #suggested: Uint8Array[] = [];
  /** The passphrases that are secrets of existing systems. */
  readonly #ownKeys = new Map<Uint8Array | undefined, { system: string; secret: string }>();

  /** @param willRehearse If true, a large repository is only sampled until `endRehearsal`. */
  constructor(folder: DataFolder, willRehearse = false) {
    this.#folder = folder;
    this.#jobs = new JobRepositories(folder);
    this.images = new EarlyImages(folder.dataDir);
    this.reads = new SharedReads(folder.dataDir);
    this.#rotation = { purpose: 'addition', fromBytes: ROTATED_FROM_BYTES, awaitsRehearsal: willRehearse };
    this.reads.rotation = this.#rotation;
  }

  /** True if the test of some backup is not complete before the rehearsal. */
  get hasDeferredTests(): boolean {
    return [...this.#found.values()].some(({ is_deferred }) => is_deferred);
  }

  /** From now on, a test reads all of a backup except these parts. */
  endRehearsal(rehearsed: readonly RehearsedPart[]): void {
    this.#rotation.awaitsRehearsal = false;
    this.#rotation.rehearsed = rehearsed;
  }

  /**
   * A backup that no server on this laptop matches is then tested in the scanned system's database image.
   * @param stored Used instead of fetching that image from production.
   */
  useScan(key: string, { reading, source, measured, existing, host }: Scan, stored?: ProductionImages): void {
    const { deployment } = reading;
    const earlier = this.#systems.get(key);
    if (earlier === undefined || subjectOf(deployment) !== subjectOf(earlier.deployment))
      this.#outdated = [...this.#found.values()].flatMap(({ tested }) => tested?.values().next().value ?? []);
    const images = stored ?? this.images.offer(deployment, () => openSource(this.#folder, source));
    const isMeasured =
      measured !== null && listBaselineGaps(measured.measurement, deployment, source.settings).length === 0;
    this.#systems.set(key, { deployment, measured, images, existing: existing?.definition.system, isMeasured });
    if (jobsOf(deployment).length > 0) this.useJobs({ reading, host, source });
  }

  /** Their repositories are only proposed. Passing an address to `search` is the consent to contact it. */
  useJobs({ reading, host, source }: Pick<Scan, 'reading' | 'host' | 'source'>): void {
    // The backup of a lost server is already open, and the server's own login may have been revoked.
    if (source.copy === undefined) this.#jobs.use(proposeRepositories(reading, host));
    for (const { password } of listRepositoryPasswords(reading)) this.#suggest(Buffer.from(password));
  }

  proposed(): ProposedBackup[] {
    return this.#jobs.list([...this.#found.values()].map(({ source }) => source.at));
  }

  /** It is tried on a locked backup before anybody is asked. */
  #suggest(passphrase: Buffer): void {
    const isKnown = this.#suggested.some((known) => passphrase.equals(known));
    if (isKnown || passphrase.length < MIN_SECRET_BYTES || this.#suggested.length >= MAX_SUGGESTED) passphrase.fill(0);
    else this.#suggested.push(passphrase);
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
    const { env } = this.#folder.options;
    return [...this.#found.values()].map(({ tested, ...found }) => {
      const views = [...(tested?.values() ?? [])];
      return {
        ...found,
        problem: offers.some((offer) => views.includes(offer.tested) && offer.is_match) ? null : found.problem,
        credentials: [...new Set(views.flatMap((view) => listSessionCredentials(view, env, this.#folder.credentials)))],
      };
    });
  }

  /** Includes the backups of which only some parts are verified. */
  verified(key: string): TestedBackup[] {
    return [...this.#found.values()].flatMap(({ tested }) => tested?.get(key) ?? []);
  }

  readonly #productionImages: ProductionImages = () => [...this.#systems.values()].flatMap(({ images }) => images());

  /**
   * A backup that fails or is locked is listed with its problem.
   * @returns The patterns of the backups at the location.
   * @throws EngineError if the location has no backup.
   */
  async search(asked: BackupSource, search: BackupSearch): Promise<string[]> {
    const given = withShellSettings(this.#jobs.withLogin(asked), this.#folder.options.env);
    // A location that could not be listed is known under its own address, and its backups under theirs.
    if (this.#found.get(keyOf(given))?.needs === 'store-keys') this.#found.delete(keyOf(given));
    const { signal } = search;
    const unlock = unlockerOf(this.#folder, search);
    if (search.passphrase !== undefined) this.#passphrases.push(search.passphrase);
    // An earlier passphrase would take precedence over the key that the source names.
    let last = search.passphrase ?? (namesKey(given) ? undefined : this.#passphrases.at(-1));
    const sources = [given];
    const patterns = new Array<string>();
    for (const source of sources) {
      const seen: RecognisedBackup[] = [];
      try {
        report(search, 'test', `Looking for backups in ${source.at}`);
        const known = await this.#tryKeys(source, search);
        const opened = await unlock(known.source, known.passphrase ?? last, (backup) => {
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
        if (!(thrown instanceof EngineError) || thrown.reason === 'prompt-cancelled') throw thrown;
        if (source === given && backup === undefined) throw thrown;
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

  /** Tests the locked backups that the entered passphrase also opens. The others stay as they are. */
  async unlockOthers(search: BackupSearch): Promise<void> {
    const { passphrase, signal } = search;
    if (passphrase === undefined) return;
    const locked = [...this.#found.values()].filter(({ needs }) => needs === 'passphrase');
    for (const { source } of locked) {
      const backup = await this.#folder.proofs.recognise(source, { passphrase, signal }).catch(() => null);
      signal.throwIfAborted();
      if (backup?.needs === null) await this.search(source, search);
    }
  }

  /**
   * Tests the backups that the system already has, with its own keys.
   * @returns The patterns that were found, keyed by the name of the backup.
   */
  async searchOwn({ definition, runbooks }: OwnSystemFile, search: BackupSearch): Promise<Map<string, string[]>> {
    const patterns = new Map<string, string[]>();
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
        if (passphrase !== undefined) this.#ownKeys.set(passphrase, { system: definition.system, secret });
        const check = fillCheck(block, valuesFor(this.#folder, runbook));
        if (check.kind !== 'backup') continue;
        const source = { ...locationOf(check), key_file };
        const hosts = hostsOfSystem(this.#folder.dataDir, definition);
        const access = { passphrase, hosts, signal: search.signal };
        const followed = hosts().length > 1 ? await this.#folder.proofs.recognise(source, access) : null;
        if (followed?.needs === null) {
          await this.#test(followed, passphrase, search);
          patterns.set(name, [followed.pattern]);
        } else patterns.set(name, await this.search(source, { ...search, passphrase }));
      } catch (thrown) {
        if (!(thrown instanceof EngineError) || search.signal.aborted) throw thrown;
        const source = { at: entry.at };
        this.#found.set(keyOf(source), { name, source, problem: describeError(thrown), needs: null });
      }
    }
    return patterns;
  }

  async #test(backup: RecognisedBackup, passphrase: Uint8Array | undefined, search: BackupSearch): Promise<void> {
    const { name, needs, pattern, summary } = backup;
    const source = { ...backup.source, at: pattern };
    if (this.#found.get(keyOf(source))?.problem === null) return;
    // A repository can be listed only after it is unlocked, and its series then have names of their own.
    this.#found.delete(keyOf({ at: pattern }));
    if (needs !== null)
      return void this.#found.set(keyOf(source), { name, source, needs, problem: toSentence(summary) });
    const systems = [...this.#systems.values()];
    const contents = new Map<Production, BackupContents>();
    for (const system of systems) contents.set(system, { folders: [], databases: [] });
    const { proof } = await testBackup(this.#folder, {
      backup,
      passphrase,
      productionImages: this.#productionImages,
      reads: this.reads,
      // The checks of the saved system reuse this read, and need its restore time.
      isTimed: true,
      isSearch: true,
      loadsDumps: !systems.every(({ isMeasured }) => isMeasured),
      hasReference: systems.length > 0,
      time: this.time,
      by: search.by,
      signal: search.signal,
      onProgress: (progress) =>
        search.onProgress({ ...progress, stage: STAGES.test, doing: `Testing ${name}: ${progress.doing}` }),
      digestsFile: sampledIn(systems.map(({ measured }) => measured?.measurement.files ?? [])),
      onOpened: (opened) => collectContents(contents, opened, search.signal),
    });
    search.signal.throwIfAborted();
    const credential = this.#credentialOf(backup, passphrase);
    const own = this.#ownKeys.get(passphrase);
    const tested = new Map<string, TestedBackup>();
    for (const [key, system] of this.#systems) {
      const collected = contents.get(system);
      const usable = collected && findUsableContents(collected, proof);
      const ownKey = own?.system === system.existing ? own?.secret : undefined;
      if (usable != null) tested.set(key, { ...usable, proof, passphrase, ownKey, credential });
    }
    const isOfVelero = [...tested.values()].some(({ velero }) => velero !== undefined);
    const problem = isSound(proof) || isOfVelero || awaitsUnsealKeys(proof.evidence) ? null : proof.summary;
    const { is_deferred: isDeferred } = factsOf(proof.evidence);
    this.#found.set(keyOf(source), { name, source, needs, problem, tested, ...(isDeferred && { is_deferred: true }) });
  }

  /** Returns undefined if the entry is named after the system. Files with the same passphrase share one entry. */
  #credentialOf(backup: RecognisedBackup, passphrase: Uint8Array | undefined): string | undefined {
    if (isFileRepository(backup.engine)) return sharedCredentialOf(backup);
    if (this.#systems.size === 1) return undefined;
    const earlier = [...this.#found.values()].flatMap(({ tested }) => [...(tested?.values() ?? [])]);
    const alike = earlier.find((tested) => passphrase !== undefined && tested.passphrase === passphrase);
    return alike?.credential ?? sharedCredentialOf(backup);
  }

  /** Unlocking reports whatever else prevents the search for a passphrase. */
  #tryKeys(source: BackupSource, search: BackupSearch) {
    const find = () =>
      this.#findKey(source, search).catch((thrown: unknown) => {
        if (!(thrown instanceof EngineError) || thrown.hostKey === undefined) return { source, passphrase: undefined };
        search.onPrompt?.();
        throw thrown;
      });
    return search.logIn?.(find) ?? find();
  }

  /** Returns the stored or suggested passphrase that opens a locked backup, and adds a job's key file if it needs one. */
  async #findKey(given: BackupSource, { signal, onPrompt, passphrase: typed }: BackupSearch) {
    const { proofs } = this.#folder;
    const unchanged = { source: given, passphrase: undefined };
    const hasPassphrase = (typed ?? given.passphrase_file ?? given.passphrase_env) !== undefined;
    if (hasPassphrase && !this.#jobs.hasKeys) return unchanged;
    const locked = await proofs.recognise(given, { passphrase: typed, signal });
    const withKeys = locked.needs === 'key' ? this.#jobs.withKeys(given, locked) : [];
    const sources = locked.needs === 'passphrase' ? [given] : withKeys;
    if (sources.length === 0) return unchanged;
    const stored = hasPassphrase ? null : await readSharedPassphrase(this.#folder, locked, onPrompt);
    if (stored !== null) this.#suggested.unshift(stored);
    for (const source of sources)
      for (const passphrase of hasPassphrase ? [typed] : this.#suggested) {
        const { needs } = await proofs.recognise(source, { passphrase, signal });
        if (needs === null) return { source, passphrase };
      }
    // With a single key, only its passphrase is left to ask for.
    const [only = given] = sources.length === 1 ? sources : [];
    return { ...unchanged, source: only };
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
          if (files === undefined && dialect === undefined && opened.input !== null)
            results.push(await isInDump(text, opened.input, signal));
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
        reads: this.reads,
        against: 'nothing',
        loadsDumps: true,
      });
      signal.throwIfAborted();
      if (results.includes(true)) return true;
    }
    return false;
  }

  forget(): void {
    for (const passphrase of [...this.#passphrases, ...this.#suggested, ...this.#ownKeys.keys()]) passphrase?.fill(0);
    this.#jobs.forget();
    void this.reads.close();
    this.#found.clear();
    this.images.remove();
  }
}

/** A private key that is binary or has a passphrase can only be passed as a file. `secret` is then that passphrase. */
function keyAccessOf(runbook: Runbook, key = ''): { key_file: string | undefined; secret: string } {
  const { secrets = {} } = runbook.front;
  const spec = secrets[key];
  const secret = passphraseSecretOf(key);
  const file = spec?.sources.find((source) => typeof source === 'object' && 'file' in source)?.file;
  if (file === undefined || (spec?.binary !== true && secrets[secret] === undefined))
    return { key_file: undefined, secret: key };
  return { key_file: resolve(runbookFolder(runbook), parseTypedPath(file, homedir())), secret };
}

/** Returns the verified or searched backups that belong to no system yet, apart from dumps of other databases. */
export function listLikelyBackups({ proofs, options }: DataFolder, { measured }: Scan): BackupSource[] {
  const databases = measured?.measurement.databases.filter((entry) => entry.kind === 'database') ?? [];
  const schemas = databases.map(({ tables }) => tables.map(({ name }) => name));
  return listKnownBackups(proofs.list(), [], options.clock.now())
    .flatMap(({ proof, fault }) =>
      proof?.runbook === null && (fault === null || awaitsRehearsal(proof)) ? [proof] : [],
    )
    .filter((proof) => {
      const dump = { name: null, tables: ownTables(proof).map(({ name }) => plainTable(name)) };
      const fits = (tables: string[]): boolean => matchDatabase(dump, '', tables.map(plainTable))?.isMatch === true;
      return measured === null || unitsOf(proof.backup).item === 'file' || schemas.some(fits);
    })
    .slice(-MAX_KNOWN)
    .map(({ backup }) => ({ ...backup.source, at: backup.pattern }));
}
