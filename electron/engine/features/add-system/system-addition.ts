/** Adds a system from a scan of production: proposal, confirmation, then saving. The terminal and the window share it. */
import { isDeepStrictEqual } from 'node:util';
import {
  type AddedSystem,
  type AddSettings,
  lacksSandbox,
  neededData,
  settingsProblem,
  type SystemProposal,
  WITHOUT_SANDBOX,
  withCover,
} from '../../../contract/add-system.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupSource } from '../../../contract/prove.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { isEchoed } from '../../runbooks/system-file/health-check.ts';
import {
  isInSample,
  type ProposedHealthCheck,
  proposeHealthCheck,
  readErrorPage,
} from '../system-plan/health-check/propose-health-check.ts';
import { configText, proposeOrigins } from '../../snapshots/sources/site/site-address.ts';
import { isInside, type OfferedBackup, proposeCovers } from '../system-plan/offer-backups.ts';
import { systemIdOf } from '../system-plan/own-systems.ts';
import { healthSettingsOf, listSettledRestores, restoredFrom } from '../system-plan/plan-added.ts';
import { rehearseSaved } from '../system-plan/rehearse-saved.ts';
import { sandboxOf } from '../system-plan/sandbox-target.ts';
import { type LiveSite, type ReadPage, withLiveSite } from '../../snapshots/sources/live-site.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOtherSystems, requireDependencies } from '../../data-folder/open/system-dependencies.ts';
import { targetOfContext } from './cluster-targets.ts';
import { type BackupSearch, FoundBackups, listLikelyBackups } from './found-backups.ts';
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
import { checkSystem, saveSystem } from './save-system.ts';
import { report, type Scan } from './scan-production.ts';
import { describeExports, offerWithImports } from '../system-plan/offer-imports.ts';
import { listNotes } from './proposal-notes.ts';

const SHORTEST_TYPED_TEXT = 4;

export class SystemAddition {
  /** What the user has chosen so far. Finding backups updates the settings that they have not changed. */
  settings: AddSettings;
  #proposed: AddSettings;
  readonly #folder: DataFolder;
  #scan: Scan;
  readonly #backups: FoundBackups;
  readonly #known: BackupSource[];
  #offers: Offers = new Map();
  #unmatched: SystemProposal['unmatched_backups'] = [];
  #health: ProposedHealthCheck = { url: '', text: '', note: '' };
  #typed: Record<string, string> = {};
  #missingImage: string | undefined;

  /** @param earlier After a rescan, the addition whose settings and tested backups are kept. */
  constructor(folder: DataFolder, scan: Scan, earlier?: SystemAddition) {
    this.#folder = folder;
    this.#scan = scan;
    this.#backups = earlier === undefined ? new FoundBackups(folder, scan) : earlier.#backups;
    this.#backups.useScan(scan);
    this.#known = listLikelyBackups(folder, scan);
    this.#proposed = earlier === undefined ? proposeSettings(scan, this.#offers, this.#health) : earlier.#proposed;
    this.settings = earlier?.settings ?? this.#proposed;
  }

  proposal(): SystemProposal {
    return {
      ...describeScan(this.#scan, this.#offers, this.#health),
      notes: listNotes(this.#scan.reading, this.#backups.verified(), chosenOffers(this.#offers, this.settings.covers)),
      settings: this.#proposed,
      backups: this.#backups.list([...this.#offers.values()].flat()),
      unmatched_backups: this.#unmatched,
      known_backups: this.#known.map(({ at }) => at),
      other_systems: listOtherSystems(this.#folder.library, this.#system()),
      free_bytes: freeBytes(this.#folder.dataDir),
    };
  }

  #system(): string {
    return this.#scan.existing?.definition.system ?? systemIdOf(this.settings.name);
  }

  /**
   * Returns the ids of the selected dependencies. Those that the system file already has are not validated again.
   * @throws EngineError for an unknown system or a cycle.
   */
  findDependencies(): string[] {
    const { depends_on: names } = this.settings;
    const isUnchanged = isDeepStrictEqual(names, this.#scan.existing?.definition.depends_on);
    return isUnchanged ? names : requireDependencies(this.#folder.library, this.#system(), names);
  }

  /** Offers backups for these data items, even if they have one. They keep it unless another is selected. */
  reopen(ids: readonly string[]): void {
    this.#scan = { ...this.#scan, reopened: ids };
  }

  /** Call this first. It tests the backups that an existing system has, unless they already cover all of its data. */
  async start(search: BackupSearch): Promise<void> {
    const { existing } = this.#scan;
    await this.#backups.matchAgain(search);
    if (existing !== null && this.#openItems().length > 0) await this.#backups.searchOwn(existing, search);
    await this.#update(search);
  }

  /**
   * @param sources If empty, the backups that were tested on this laptop before are used.
   * @returns The patterns of the backups that were found.
   */
  async addBackups(sources: readonly BackupSource[], search: BackupSearch): Promise<string[]> {
    const patterns: string[] = [];
    for (const source of sources) patterns.push(...(await this.#backups.search(source, search)));
    for (const source of sources.length === 0 ? this.#known : [])
      await this.#backups.search(source, search).catch((thrown: unknown) => {
        // A backup from an earlier test may have been moved since.
        if (!(thrown instanceof EngineError) || search.signal.aborted) throw thrown;
      });
    await this.#update(search);
    return patterns;
  }

  /** @throws EngineError `refused` if no verified backup at the location can hold the item, or another backup covers it. */
  async cover(id: string, source: BackupSource, search: BackupSearch): Promise<void> {
    const { existing, reading } = this.#scan;
    const { deployment } = reading;
    const item = deployment.data.find((one) => one.id === id);
    const covering = item && restoredFrom(listSettledRestores(this.#scan, deployment), deployment, item);
    if (covering !== undefined)
      return requireSameBackup(id, covering, existing?.definition.backups?.[covering]?.at ?? '', source);
    const found = await this.addBackups([source], search);
    const offer = this.#offers.get(id)?.find(({ backup }) => found.includes(backup));
    if (offer !== undefined) return void (this.settings = withCover(this.settings, id, { choice: offer.id }));
    const given = this.#backups.verified().filter(({ proof }) => found.includes(proof.backup.pattern));
    const [aboutExport] = describeExports(reading.deployment, given);
    const failed = this.#backups.list().find((one) => one.problem !== null && found.includes(one.source.at));
    throw new EngineError('refused', `No verified backup at ${source.at} contains the data of ${id}.`, {
      hint: failed?.problem ?? aboutExport ?? 'Check the path, and what the backup job includes.',
    });
  }

  #openItems() {
    const { deployment } = this.#scan.reading;
    const restores = listSettledRestores(this.#scan, deployment);
    return listData(deployment).filter((item) => restoredFrom(restores, deployment, item) === undefined);
  }

  async #update(search: BackupSearch): Promise<void> {
    this.#scan = withDumpedDatabases(this.#scan, this.#backups.verified());
    const {
      reading: { deployment },
      measured,
    } = this.#scan;
    const verified = this.#backups.verified();
    this.#offers = offerWithImports(this.#openItems(), { deployment, measured }, verified);
    this.#unmatched = listUnmatched(this.#scan, verified);
    this.#health = await this.#proposeHealthCheck(search);
    const proposed = proposeSettings(this.#scan, this.#offers, this.#health);
    this.settings = withNewProposal(this.settings, this.#proposed, proposed);
    this.#proposed = proposed;
  }

  async #proposeHealthCheck(search: BackupSearch): Promise<ProposedHealthCheck> {
    const { reading, existing } = this.#scan;
    const own = healthSettingsOf(existing?.definition.works);
    if (own !== null) return { ...own, note: 'The system already has this health check.' };
    const covers = proposeCovers(this.#offers);
    const used = [...this.#offers].flatMap(
      ([item, all]) => all.find(({ id }) => id === covers[item]) ?? all.slice(0, 1),
    );
    const evidence = { origins: proposeOrigins(reading), config: configText(reading), ...textsOf(used) };
    report(search, 'Looking for a health check');
    const propose = (readPage: ReadPage | null) => proposeHealthCheck({ ...evidence, readPage });
    return used.length === 0 ? propose(null) : withLiveSite(this.#site(), search.signal, propose);
  }

  #site(): LiveSite {
    return { access: this.#scan.access, deployment: this.#scan.reading.deployment, env: this.#folder.options.env };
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

  /** Returns why the health check would not show that the restored data works, or null if it would. */
  async healthProblem(search: BackupSearch): Promise<string | null> {
    const doubt = await this.#findDoubt(search);
    return doubt === null ? null : `${doubt} With this health check, the system cannot become Ready.`;
  }

  async #findDoubt(search: BackupSearch): Promise<string | null> {
    const { settings } = this;
    const { url, text } = settings;
    const { reading, existing } = this.#scan;
    const own = healthSettingsOf(existing?.definition.works);
    if (own?.url === url && own.text === text && (url === '' || existing?.definition.snapshot !== undefined))
      return null;
    if (text === '') return 'The health check has no expected text, so an empty installation would pass it.';
    if (!URL.canParse(url)) return `The address ${url} is not a valid URL.`;
    if (text.length < SHORTEST_TYPED_TEXT) return `The text "${text}" is too short to identify restored data.`;
    if (isEchoed(text, url)) return `The text "${text}" is part of the URL, so the page may show it without any data.`;
    const offers = chosenOffers(this.#offers, settings.covers).map(({ offer }) => offer);
    const { texts, pages } = textsOf(offers);
    const isSampled = isInSample(text, [...texts, ...pages.map((page) => page.text)]);
    if (isSampled && own === null && url === this.#health.url && text === this.#health.text) return null;
    if (configText(reading).includes(text))
      return `The text "${text}" is also in the config, so the page may show it without any data.`;
    report(search, 'Verifying the health check');
    const live = await withLiveSite(this.#site(), search.signal, async (readPage) => {
      const page = (await readPage?.(url)) ?? null;
      if (readPage === null || page === null) return null;
      if (page.url !== new URL(url).href) return `The page ${url} redirects. Use ${page.url} instead.`;
      if (page.status !== 200) return `The live page ${url} returns status ${page.status}.`;
      if (!page.body.includes(text)) return `The live page ${url} does not contain "${text}".`;
      const isLayout = (await readErrorPage(readPage, url)).includes(text);
      return isLayout
        ? `The text "${text}" is also on the site's error page, so it may appear without any data.`
        : null;
    });
    if (live !== null || isSampled || (await this.#backups.contains(text, offers, search))) return live;
    return `The text "${text}" was not found in the data of the selected backups, so the page may show it without them.`;
  }

  /**
   * Either the system is added completely, or nothing is changed. Cancelling during the checks only skips those.
   * @throws EngineError, with the reason `unverified-text` if the health check needs the user's consent.
   */
  async add(search: BackupSearch): Promise<AddedSystem> {
    const { settings } = this;
    const proposal = this.proposal();
    const problem = settingsProblem(proposal, settings);
    if (problem !== null)
      throw new EngineError('usage', 'A setting is invalid, so nothing was added.', { hint: problem });
    const sandbox = this.findSandbox();
    const depends_on = this.findDependencies();
    const doubt = await this.healthProblem(search);
    if (doubt !== null && !settings.accepts_unverified_text)
      throw new EngineError('refused', doubt, {
        reason: 'unverified-text',
        hint: 'Enter a page that shows stored data without a login, and a text from that data, such as a product name.',
      });
    const needed = neededData(proposal, settings).map(({ id }) => id);
    const covers = chosenOffers(this.#offers, settings.covers).filter(({ item }) => needed.includes(item));
    const saved = { ...settings, depends_on, accepts_unverified_text: doubt !== null };
    const { added, typed, gaps } = await saveSystem(
      this.#folder,
      { scan: this.#scan, earlyImages: this.#backups.images, settings: saved, covers, sandbox },
      search,
    );
    this.#typed = typed;
    this.#missingImage = gaps.find((gap) => gap.prerequisite === 'images' && gap.severity === 'fail')?.text;
    await checkSystem(this.#folder, added, typed, search);
    return added;
  }

  async rehearse(added: AddedSystem, search: BackupSearch): Promise<AddedSystem> {
    // The health check would wait for minutes for an application that cannot start.
    if (this.#missingImage !== undefined) {
      const problem = `The rebuild was not rehearsed. ${this.#missingImage}`;
      return { ...added, rehearsal: { run: null, ok: false, problem } };
    }
    const isDataOnly = lacksSandbox(this.proposal(), this.settings);
    const where = this.settings.sandbox === '' ? 'on this laptop' : `in context ${this.settings.sandbox}`;
    report(search, `${isDataOnly ? 'Restoring the data' : 'Rehearsing the rebuild'} ${where}`);
    const request = { path: added.runbook, by: search.by, typed: this.#typed, signal: search.signal };
    const { rehearsal, untried } = await this.#folder.exclusively(() => rehearseSaved(this.#folder, request));
    const { run = null, ok = false } = rehearsal ?? {};
    return { ...added, rehearsal: { run, ok, problem: ok && isDataOnly ? WITHOUT_SANDBOX : untried } };
  }

  forget(): void {
    this.#backups.forget();
    this.#typed = {};
  }
}

/** Repeating the backup that an item already has changes nothing. It may be named by its folder or by a restore point. */
function requireSameBackup(id: string, name: string, own: string, { at }: BackupSource): void {
  const given = toSlashes(at).replace(/\/+$/u, '');
  const series = given.replace(/[^/]+$/u, (file) => seriesPattern(file));
  if ([given, series].includes(own) || own.startsWith(`${given}/`)) return;
  throw new EngineError('refused', `The backup ${name} at ${own} already covers ${id}, so nothing was added.`, {
    hint: `To use ${at} instead, add --replace-backup.`,
  });
}

function textsOf(offers: readonly OfferedBackup[]) {
  // A SQLite database is backed up with the files around it.
  const inner = offers.flatMap((offer) =>
    offer.tested.databases.filter(
      ({ kind, part }) => kind !== null && ADDRESSING[kind].by === 'path' && isInside(part, offer),
    ),
  );
  const all = [...inner, ...offers];
  return { texts: all.flatMap(({ texts }) => texts), pages: all.flatMap(({ pages }) => pages) };
}
