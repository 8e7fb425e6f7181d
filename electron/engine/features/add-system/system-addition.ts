/** One selected row of a `ServerAddition`: its proposal, its settings, and saving it. */
import { isDeepStrictEqual } from 'node:util';
import {
  type AddedSystem,
  type AddSettings,
  lacksSandbox,
  neededData,
  type SystemProposal,
  withCover,
  withUsedSnapshots,
} from '../../../contract/add-system.ts';
import { type ClientCheck, listHealthChecks, mainCheckOf, titleOfCheck } from '../../../contract/health-checks.ts';
import { EngineError } from '../../../contract/errors.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import { isOnCluster, type TargetOf } from '../../../contract/system.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { type OfferedBackup, proposeCovers } from '../system-plan/offer-backups.ts';
import { systemIdOf } from '../system-plan/own-systems.ts';
import { listSettledRestores, restoredFrom } from '../system-plan/plan-added.ts';
import { sandboxOf } from '../system-plan/sandbox-target.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOtherSystems, requireDependencies } from '../../data-folder/open/system-dependencies.ts';
import { targetOfContext } from './cluster-targets.ts';
import { type BackupSearch, type FoundBackups, listLikelyBackups } from './found-backups.ts';
import {
  chosenOffers,
  describeScan,
  listData,
  listUnmatched,
  type Offers,
  proposeSettings,
  withNewProposal,
} from './propose-system.ts';
import { withDumpedDatabases } from './dumped-databases.ts';
import { isVeleroPath, usesVelero } from '../../../contract/velero.ts';
import { saveSystem } from './save-system.ts';
import { report } from './report-progress.ts';
import type { Scan } from './scan-production.ts';
import { describeExports, offerWithImports } from '../system-plan/offer-imports.ts';
import { listNotes } from './proposal-notes.ts';
import { describeExternalSource } from '../../snapshots/checks/master-key/external-source.ts';
import { checkSettingsOf, isSameCheck, NO_CHECK } from '../../../contract/check-settings.ts';
import { NOT_SURVEYED, surveyServer } from '../../snapshots/sources/survey-server.ts';
import {
  canBecomeReady,
  type CheckEvidence,
  type Doubt,
  findDoubt,
  findPage,
  proposeCheck,
  type ProposedCheck,
  requireMaskable,
} from './health-check.ts';
import { withUsedDatabases } from './used-databases.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { type LinkedSystem, listExclusions } from '../../snapshots/links/link-systems.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import { type FitRequest, requireFit, requireValidAnswers } from '../system-plan/adopt/fit-template.ts';
import { proposeTemplate } from './propose-template.ts';
import { listBuckets, planCopy } from './bucket-copy.ts';
import type { BucketCopy } from '../../../contract/check.ts';
import { SmallFolders } from './small-folders.ts';
import { proposeChecks, type ProposedChecks } from '../health-checks/propose-checks.ts';
import { type DatabaseOwners, databaseOwnersOf } from '../../runbooks/system-file/cluster/database-owners.ts';
import { ownersField } from './database-owners.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { findMissingImage } from '../../runbooks/system-file/cluster/sandbox-cluster.ts';
import { serverOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { describeStoredData, proposeStoredData } from './application-rules.ts';

/** What the row learns from the other systems. */
export interface Surroundings {
  depends_on: string[];
  /** The ids of the other systems that are being added. */
  siblings: string[];
}

export interface SavedSystem {
  added: AddedSystem;
  /** The passphrases that the user entered, keyed by their names in the system file. */
  typed: Record<string, string>;
  /** Why the application could not start in a rehearsal. */
  obstacle: string | undefined;
  lacksSandbox: boolean;
}

export class SystemAddition {
  /** What the user has chosen so far. Finding backups updates the settings that they have not changed. */
  settings: AddSettings;
  /** Backups that were tested on this laptop before, and may belong to the system. */
  readonly known: BackupSource[];
  #proposed: AddSettings;
  readonly #folder: DataFolder;
  #scan: Scan;
  readonly #small: SmallFolders | undefined;
  readonly #backups: FoundBackups;
  readonly #row: string;
  #surroundings: Surroundings = { depends_on: [], siblings: [] };
  #offers: Offers = new Map();
  #unmatched: SystemProposal['unmatched_backups'] = [];
  #health: ProposedCheck = { settings: NO_CHECK, note: '' };
  #survey = NOT_SURVEYED;
  #clientChecks: ProposedChecks | null = null;
  #isCheckInDoubt = false;
  #token: Uint8Array | undefined;

  /** @param earlier After a rescan, the addition whose settings are kept. */
  constructor(
    folder: DataFolder,
    scan: Scan,
    shared: { row: string; backups: FoundBackups },
    earlier?: SystemAddition,
  ) {
    this.#folder = folder;
    this.#scan = scan;
    this.#small = SmallFolders.of(scan, earlier && earlier.#small);
    this.#backups = shared.backups;
    this.#row = shared.row;
    this.#useCopies(earlier?.copies ?? {});
    this.#backups.useScan(this.#row, scan);
    this.known = listLikelyBackups(folder, scan);
    this.#proposed = earlier === undefined ? this.#propose() : earlier.#proposed;
    this.settings = earlier?.settings ?? this.#proposed;
  }

  proposal(): SystemProposal {
    const { siblings } = this.#surroundings;
    const adoption = this.#adoption();
    const described = describeScan(this.#scan, this.#offers);
    return {
      ...described,
      health_note: this.#health.note,
      ...(this.#clientChecks && { client_checks: this.#clientChecks.checks.map(titleOfCheck) }),
      tls: this.#survey.tls,
      template: adoption && proposeTemplate(adoption, this.system),
      settings: this.#proposed,
      backups: this.#backups.list(this.offers()),
      unmatched_backups: this.#unmatched,
      known_backups: this.known.map(({ at }) => at),
      other_systems: [...new Set([...listOtherSystems(this.#folder.library, this.system), ...siblings])],
      exclusions: listExclusions(this.#scan.reading.deployment),
      buckets: listBuckets(this.reading.deployment).map(({ id, name }) => ({ id, name: `s3://${name}` })),
      ...(this.#small && { small_folders: this.#small.list() }),
      free_bytes: freeBytes(this.#folder.dataDir),
    };
  }

  #adoption(): FitRequest | undefined {
    const { example, reading } = this.#scan;
    return example && { example, reading, settings: this.settings, covers: this.chosenOffers() };
  }

  /** @throws EngineError `usage` if a parameter of the template is unknown or invalid. */
  requireValidAnswers(): void {
    const adoption = this.#adoption();
    if (adoption !== undefined) requireValidAnswers(adoption);
  }

  notes(): string[] {
    const { reading, existing } = this.#scan;
    const key = this.settings.master_key;
    const covers = this.chosenOffers();
    return [
      ...listNotes(reading, this.#backups.verified(this.#row), covers),
      ...(key !== null && 'secret' in key ? describeExternalSource(reading, key.secret) : []),
      ...describeStoredData(existing === null ? proposeStoredData(reading, covers) : undefined),
    ];
  }

  openGaps(): SnapshotGap[] {
    return this.#scan.reading.deployment.gaps.filter(
      ({ exclusion = '' }) => !Object.hasOwn(this.settings.exclude, exclusion),
    );
  }

  #propose(): AddSettings {
    const proposed = proposeSettings(this.#scan, this.#offers, this.#health.settings, this.#survey.tls);
    return { ...proposed, depends_on: [...new Set([...proposed.depends_on, ...this.#surroundings.depends_on])] };
  }

  #proposeAgain(): void {
    const proposed = this.#propose();
    this.settings = withNewProposal(this.settings, this.#proposed, proposed);
    this.#proposed = proposed;
  }

  edit(settings: AddSettings): void {
    this.settings = settings;
    this.#settleSmallFolders();
  }

  useSurroundings(surroundings: Surroundings): void {
    this.#surroundings = surroundings;
    this.#proposeAgain();
  }

  get owners(): DatabaseOwners {
    return databaseOwnersOf(this.#scan.source.settings);
  }

  useOwners(owners: DatabaseOwners): void {
    const { source } = this.#scan;
    if (!isOnCluster(source.settings)) return;
    const settings = { ...source.settings, database_owners: ownersField(owners) };
    this.#scan = { ...this.#scan, source: { ...source, settings } };
  }

  /** Call `update` afterwards. */
  useClients(clients: readonly LinkedSystem[]): void {
    this.#scan = withUsedDatabases(this.#scan, clients);
  }

  /** It includes the databases that backups and clients have named since the scan. */
  get reading(): Reading {
    return this.#scan.reading;
  }

  /** Returns the dependencies that a person has stated, in the system file or in the settings. */
  statedDependencies(): string[] {
    const { depends_on: chosen } = this.settings;
    const isProposed = isDeepStrictEqual(chosen, this.#proposed.depends_on);
    return isProposed ? (this.#scan.existing?.definition.depends_on ?? []) : chosen;
  }

  offers(): OfferedBackup[] {
    return [...this.#offers.values()].flat();
  }

  chosenOffers(): { item: string; offer: OfferedBackup }[] {
    return chosenOffers(this.#offers, this.settings.covers);
  }

  get usesVelero(): boolean {
    return (
      usesVelero(this.#scan.existing?.definition ?? {}) ||
      this.chosenOffers().some(({ offer }) => isVeleroPath(offer.only))
    );
  }

  get system(): string {
    return this.#scan.existing?.definition.system ?? systemIdOf(this.settings.name);
  }

  /**
   * Returns the ids of the selected dependencies. Those that the system file already has are not validated again.
   * @throws EngineError for an unknown system or a cycle.
   */
  findDependencies(): string[] {
    const { depends_on: names } = this.settings;
    const isUnchanged = isDeepStrictEqual(names, this.#scan.existing?.definition.depends_on);
    if (isUnchanged) return names;
    const { siblings } = this.#surroundings;
    const others = names.filter((name) => !siblings.includes(name));
    const existing = requireDependencies(this.#folder.library, this.system, others);
    return [...existing, ...siblings.filter((name) => names.includes(name))];
  }

  /** Call this first, then `update`. It tests the backups that an existing system has, unless they already cover all of its data. */
  async start(search: BackupSearch): Promise<void> {
    const { existing, access, reading } = this.#scan;
    report(search, 'read', 'Looking for TLS on the server');
    [this.#survey, this.#clientChecks] = await Promise.all([
      surveyServer(access, reading, search.signal),
      this.#proposeClientChecks(search.signal),
    ]);
    if (existing !== null && this.#openItems().length > 0) await this.#backups.searchOwn(existing, search);
  }

  /** A system that has snapshots keeps its list, because its user may have removed a check. */
  async #proposeClientChecks(signal: AbortSignal): Promise<ProposedChecks | null> {
    const { existing, reading, measured, source } = this.#scan;
    if (source.copy !== undefined || existing?.definition.snapshot !== undefined) return null;
    const production = { deployment: reading.deployment, measurement: measured?.measurement };
    return proposeChecks(this.#folder, production, listHealthChecks(existing?.definition), signal);
  }

  /** Returns the proposed client checks that the user has not deselected. */
  clientChecks(): ClientCheck[] {
    const { without_checks: deselected = [] } = this.settings;
    return (this.#clientChecks?.checks ?? []).filter((check) => !deselected.includes(titleOfCheck(check)));
  }

  /** @throws EngineError `refused` if no verified backup at the location can hold the item, or another backup covers it. */
  async cover(id: string, source: BackupSource, search: BackupSearch): Promise<void> {
    const { existing, reading } = this.#scan;
    const { deployment } = reading;
    const bucket = listBuckets(deployment).find((one) => one.id === id);
    if (bucket !== undefined)
      return this.#useCopies({ ...this.copies, [id]: planCopy(bucket, source, this.copies[id]) });
    const item = deployment.data.find((one) => one.id === id);
    const covering = item && restoredFrom(listSettledRestores(this.#scan, deployment), deployment, item);
    if (covering !== undefined)
      return requireSameBackup(id, covering, existing?.definition.backups?.[covering]?.at ?? '', source);
    const found = await this.#backups.search(source, search);
    const wasCovered = this.#small?.covered.has(id) === true;
    this.#small?.covered.add(id);
    await this.update(search);
    const offer = this.#offers.get(id)?.find(({ backup }) => found.includes(backup));
    if (offer !== undefined) {
      this.settings = withCover(this.settings, id, { choice: offer.id });
      // The health check may now find its text in this backup.
      return this.update(search);
    }
    if (!wasCovered) this.#small?.covered.delete(id);
    this.#settleSmallFolders();
    const given = this.#backups.verified(this.#row).filter(({ proof }) => found.includes(proof.backup.pattern));
    const [aboutExport] = describeExports(reading.deployment, given);
    const failed = this.#backups.list().find((one) => one.problem !== null && found.includes(one.source.at));
    throw new EngineError('refused', `No verified backup at ${source.at} contains the data of ${id}.`, {
      hint: failed?.problem ?? aboutExport ?? 'Check the path, and what the backup job includes.',
    });
  }

  get copies(): Record<string, BucketCopy> {
    return this.#scan.source.settings.copies ?? {};
  }

  #useCopies(copies: Record<string, BucketCopy>): void {
    if (Object.keys(copies).length === 0) return;
    const { source } = this.#scan;
    this.#scan = { ...this.#scan, source: { ...source, settings: { ...source.settings, copies } } };
  }

  #openItems() {
    const { deployment } = this.#scan.reading;
    const restores = listSettledRestores(this.#scan, deployment);
    return listData(deployment).filter((item) => restoredFrom(restores, deployment, item) === undefined);
  }

  /** Matches the data with the backups that have been found so far. */
  async update(search: BackupSearch): Promise<void> {
    const verified = this.#backups.verified(this.#row);
    this.#scan = withDumpedDatabases(this.#scan, verified);
    this.#small?.match(verified);
    this.#settleSmallFolders();
    const {
      reading: { deployment },
      measured,
    } = this.#scan;
    const open = this.#openItems();
    this.#offers = this.#small?.offersFor(open) ?? offerWithImports(open, { deployment, measured }, verified);
    this.#unmatched = listUnmatched(this.#scan, verified);
    this.#health = await proposeCheck(
      this.#evidence({ ...proposeCovers(this.#offers), ...this.settings.covers }),
      search,
    );
    this.#proposeAgain();
  }

  #settleSmallFolders(): void {
    this.#scan = this.#small?.settle(this.#scan, Object.keys(this.settings.exclude)) ?? this.#scan;
  }

  #evidence(covers: AddSettings['covers']): CheckEvidence {
    const scan = this.#scan;
    const site = { access: scan.access, deployment: scan.reading.deployment, env: this.#folder.options.env };
    const offers = chosenOffers(this.#offers, covers).map(({ offer }) => offer);
    return { scan, row: this.#row, site, offers, exclude: this.settings.exclude, backups: this.#backups };
  }

  /** Returns the URL for an expected text that was given without one. */
  async findPageUrl(search: BackupSearch): Promise<string> {
    const { check, url } = this.#proposed;
    return check === 'page' ? url : (await findPage(this.#evidence(this.settings.covers), search)).url;
  }

  /**
   * Keeps the token of the health check until `forget`.
   * @throws EngineError `usage`
   */
  useToken(token: Uint8Array): void {
    requireMaskable(token);
    this.#token?.fill(0);
    this.#token = token;
  }

  /** @throws EngineError `not-found` if no kubeconfig has the context of the sandbox. */
  findSandbox(): TargetOf<'kubernetes'> | null {
    const { host, existing } = this.#scan;
    const { sandbox } = this.settings;
    if (sandbox === '' || typeof host !== 'object' || !('kubernetes' in host)) return null;
    const own = sandboxOf(existing?.definition);
    if (own?.kubernetes === sandbox) return own;
    return targetOfContext(this.#folder.options.env, sandbox, [this.#scan.kubeconfig, host.kubeconfig ?? '', '']);
  }

  /** Returns which image a sandbox cluster requires for a database outside the cluster, or null. */
  findMissingImage(): string | null {
    const { deployment } = this.reading;
    const { settings } = this.#scan.source;
    const { images, exclude, provider_snapshots: managed = {} } = this.settings;
    if (!isOnCluster(settings) || Object.keys(managed).length > 0) return null;
    const databases = deployment.data.flatMap((item) => {
      const server = serverOf(deployment, item);
      if (server?.placement !== 'outside' || Object.hasOwn(exclude, item.id)) return [];
      return { engine: engineOfServer(server).id, database: item.name };
    });
    return findMissingImage({ system: this.system, snapshot: { ...settings, images } }, databases);
  }

  canBecomeReady(): boolean {
    return canBecomeReady(this.settings, this.#evidence(this.settings.covers));
  }

  /** Returns why a person must confirm the health check, or null. */
  async healthProblem(search: BackupSearch): Promise<string | null> {
    const doubt = await this.#findDoubt(search);
    return doubt?.needsConsent === true ? doubt.text : null;
  }

  async #findDoubt(search: BackupSearch): Promise<Doubt | null> {
    const { snapshot } = this.#scan.existing?.definition ?? {};
    const works = mainCheckOf(this.#scan.existing?.definition);
    const isReviewed =
      snapshot !== undefined && works !== undefined && isSameCheck(checkSettingsOf(works), this.settings);
    return isReviewed ? null : findDoubt(this.settings, this.#evidence(this.settings.covers), search);
  }

  /**
   * Call this before `save`.
   * @throws EngineError, with the reason `unverified-text` if the health check needs the user's consent.
   */
  async verifyHealthCheck(search: BackupSearch): Promise<void> {
    const { settings } = this;
    const token = this.#token;
    const adoption = this.#adoption();
    // Another application would fail the template's health check, which would hide the cause.
    if (adoption !== undefined) requireFit(adoption);
    if (settings.check === 'page' && settings.auth !== null && token === undefined && this.#proposed.auth === null)
      throw new EngineError('usage', 'The health check has no token, so nothing was added.', {
        hint: 'Enter the token or password.',
      });
    const doubt = await this.#findDoubt(search);
    if (doubt?.needsConsent === true && !settings.accepts_unverified_text)
      throw new EngineError('refused', doubt.text, {
        reason: 'unverified-text',
        hint: 'Enter a page that shows stored data, and a text from that data, such as a product name.',
      });
    this.#isCheckInDoubt = doubt !== null;
  }

  /**
   * Either the system is added completely, or nothing is changed.
   * @param missing The siblings that could not be added.
   */
  async save(missing: readonly string[], search: BackupSearch): Promise<SavedSystem> {
    const { settings } = this;
    const proposal = this.proposal();
    const sandbox = this.findSandbox();
    const depends_on = this.findDependencies().filter((name) => !missing.includes(name));
    const needed = neededData(proposal, settings).map(({ id }) => id);
    const covers = this.chosenOffers().filter(({ item }) => needed.includes(item));
    const saved = {
      ...withUsedSnapshots(proposal, settings),
      depends_on,
      accepts_unverified_text: this.#isCheckInDoubt,
    };
    const { added, typed, gaps } = await saveSystem(
      this.#folder,
      {
        scan: this.#scan,
        earlyImages: this.#backups.images,
        settings: saved,
        covers,
        sandbox,
        token: this.#token,
        survey: this.#survey,
        proposed: this.#clientChecks && { ...this.#clientChecks, checks: this.clientChecks() },
      },
      search,
    );
    const obstacle = gaps.find((gap) => gap.prerequisite === 'images' && gap.severity === 'fail')?.text;
    return { added, typed, obstacle, lacksSandbox: lacksSandbox(proposal, settings) };
  }

  forget(): void {
    this.#token?.fill(0);
    this.#token = undefined;
  }
}

/** Repeating the backup that an item already has changes nothing. It may be named by its folder or by a restore point. */
function requireSameBackup(id: string, name: string, own: string, { at }: BackupSource): void {
  const given = toSlashes(at).replace(/\/+$/u, '');
  const series = given.replace(/[^/]+$/u, (file) => seriesPattern(file));
  if ([given, series].includes(own) || own.startsWith(`${given}/`)) return;
  throw new EngineError('refused', `The backup ${name} at ${own} already covers ${id}, so nothing was added.`, {
    hint: `To use ${at} instead, run: blackstart system set SYSTEM --backup-for ${shellWord(id)}=PATH`,
  });
}
