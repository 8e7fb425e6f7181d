/**
 * Adds what one scan has found: proposal, confirmation, saving, then one rehearsal. The terminal and the window share it.
 * A single system, also from a cluster or a file, is the same with one row selected.
 */
import { type AddedServer, listChanged, selectedDetails, type ServerProposal } from '../../../contract/add-server.ts';
import { type AddSettings, hasSearched, type ScanRequest, uncoveredData } from '../../../contract/add-system.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import type { RehearsedPart } from '../../backups/core/shared-reads.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { openSource } from '../../platforms/open-source.ts';
import { recoveryOrder } from '../../recovery/incident/recovery-order.ts';
import { SnapshotChecks } from '../../snapshots/checks/snapshot-checks.ts';
import type { LinkedSystem } from '../../snapshots/links/link-systems.ts';
import type { Candidate } from '../../snapshots/sources/candidate.ts';
import { systemIdOf } from '../system-plan/own-systems.ts';
import { describeRow, sumImages } from './describe-rows.ts';
import { type BackupSearch, FoundBackups } from './found-backups.ts';
import { adviseRefresh, Leftovers } from './leftovers.ts';
import {
  linkRows,
  listNextServers,
  listOpenNeeds,
  listRowRequirements,
  listStoredSystems,
  listUnprovided,
  type ServerLinks,
  toLinked,
} from './row-links.ts';
import {
  checkDatabaseOwners,
  linkEarlierSystems,
  rehearseTogether,
  requireValidSettings,
  saveSystems,
} from './save-server.ts';
import { checkSystem } from './save-system.ts';
import { report } from './report-progress.ts';
import { findSystems, type FoundSystems, readSystem } from './scan-production.ts';
import {
  createRows,
  isPartOfOthers,
  isSelected,
  mustBeRead,
  nameOfRow,
  type Row,
  siteOfSubject,
  isServerRow,
  listSuperseded,
} from './server-rows.ts';
import { type SavedSystem, SystemAddition } from './system-addition.ts';
import { proposeNightly } from './nightly-offer.ts';
import { describeUnrestoredFiles } from './unrestored-files.ts';
import { planSandboxEdits, saveSandboxEdits, type SharedSandbox } from './shared-sandbox.ts';
import { clusterObjectsOf } from '../../snapshots/links/cluster-links.ts';
import type { FindingCode } from '../../../contract/findings.ts';
import { createFinding } from '../../findings/create-finding.ts';
import { describeUnusedBackups, listRowFindings } from './row-findings.ts';
import { adviseServerSystem } from './server-advice.ts';
import { namesPartOf } from '../../data-folder/open/server-parts.ts';
import { listRehearsedParts } from './rehearsed-parts.ts';
import { type LostServer, openRootBackup } from './open-root-backup.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { listLinkedBackups } from './linked-backups.ts';

type AddRequest = ScanRequest & { willRehearse: boolean };
type CommonSettings = Partial<Pick<AddSettings, 'rto' | 'rpo' | 'into'>> & SharedSandbox;

export class ServerAddition {
  /** The row whose health check `add` has refused. */
  doubtedRow: string | null = null;
  readonly #folder: DataFolder;
  readonly #server: string | null;
  /** A host was searched, rather than a cluster or a file. */
  readonly #isHostScan: boolean;
  readonly #rows: Row[];
  readonly #stored: LinkedSystem[];
  readonly #backups: FoundBackups;
  readonly #leftovers: Leftovers;
  /** What could not be searched. */
  readonly #problems: string[];
  /** The rows of the previous scan, whose selection and settings are kept. */
  readonly #earlier: Row[];
  #common: CommonSettings;
  #saved: SavedSystem[] = [];
  #lost: LostServer | undefined;

  private constructor(
    folder: DataFolder,
    found: FoundSystems,
    request: AddRequest,
    earlier: ServerAddition | undefined,
  ) {
    this.#folder = folder;
    this.#rows = createRows(folder, found);
    this.#server = this.#rows.map(({ subject }) => siteOfSubject(subject))[0] ?? null;
    this.#isHostScan = found.server !== undefined;
    this.#stored = listStoredSystems(folder);
    this.#problems = found.problems.map(describeError);
    this.#backups = earlier === undefined ? new FoundBackups(folder, request.willRehearse) : earlier.#backups;
    this.#earlier = earlier === undefined ? [] : earlier.#rows;
    this.#common = earlier === undefined ? {} : earlier.#common;
    const inventory = found.inventory ?? null;
    this.#leftovers = new Leftovers(folder, this.#server ?? '', inventory, earlier && earlier.#leftovers);
  }

  /**
   * @param request Its paths must be absolute.
   * @param earlier After a rescan, the addition whose decisions and tested backups are kept.
   * @returns The candidates, if the request selects neither one nor all.
   * @throws EngineError, which is a `HostKeyError` if the host's key must be accepted first.
   */
  static async scan(
    folder: DataFolder,
    request: AddRequest,
    search: BackupSearch,
    earlier?: ServerAddition,
  ): Promise<ServerAddition | Candidate[]> {
    const { root_backup: root } = request;
    const lost = (earlier && earlier.#lost) ?? (root && (await openRootBackup(folder, root, search)));
    let addition: ServerAddition | undefined;
    try {
      const found = await findSystems(folder, request, search, lost?.copy);
      if (Array.isArray(found)) return found;
      addition = new ServerAddition(folder, found, request, earlier);
      addition.#lost = lost;
      addition.#backups.time = root?.time;
      if (found.selected === null) await addition.#selectAll(request, search);
      else await addition.#selectFirst(search);
      await addition.#findBackupJobs(search);
      if (lost === undefined) await addition.#update(search);
      else await addition.addBackups([lost.source], { ...search, passphrase: lost.passphrase });
      return addition;
    } catch (thrown) {
      if (earlier !== undefined) throw thrown;
      addition?.forget();
      await lost?.copy.stop();
      throw thrown;
    }
  }

  /** The server's jobs also back up the systems that are added without them. */
  async #findBackupJobs(search: BackupSearch): Promise<void> {
    const row = this.#rows.filter(isSelected).find(({ reading }) => reading.deployment.data.length > 0);
    const ofJobs = this.#rows.filter((one) => isServerRow(one) || 'jobs' in one.subject.source.settings);
    if (row === undefined || ofJobs.length === 0 || ofJobs.some(isSelected)) return;
    const { source, host } = row.subject;
    const settings = { jobs: 'all', on: source.settings.on } as const;
    const subject = { ...row.subject, name: 'the backup jobs', source: { ...source, settings } };
    const jobs: Row = ofJobs.find(({ reading }) => reading !== undefined) ?? { id: '', subject, isSelected: false };
    if (jobs.reading === undefined) await this.#glanceAt(jobs, search);
    if (jobs.reading !== undefined) this.#backups.useJobs({ reading: jobs.reading, host, source });
  }

  #wasSelected({ id }: Row): boolean | undefined {
    return this.#earlier.find((row) => row.id === id && row.addition !== undefined)?.isSelected;
  }

  async #selectFirst(search: BackupSearch): Promise<void> {
    const [first, ...others] = this.#rows;
    if (first !== undefined) await this.#read(first, search);
    for (const row of others) {
      if (this.#wasSelected(row) === true) await this.#tryReading(row, search);
      else if (row.added === undefined && mustBeRead(row)) await this.#glanceAt(row, search);
    }
    await this.#findControllers(search);
  }

  /** Only a reading shows which classes and CRDs a namespace serves. Every new cluster has its own storage. */
  async #findControllers(search: BackupSearch): Promise<void> {
    const links = this.#link();
    const needed = this.#rows.filter(isSelected).flatMap((row) => listUnprovided(row, links));
    const wanted = new Set(needed.filter((id) => !/^(?:storageclass|priorityclass|persistentvolume)\//u.test(id)));
    for (const row of this.#rows.filter(({ candidate }) => candidate?.mayBeController)) {
      if (wanted.size === 0) return;
      if (row.reading === undefined) await this.#glanceAt(row, search);
      if (row.reading !== undefined) for (const id of clusterObjectsOf(row.reading.deployment)) wanted.delete(id);
    }
  }

  async #selectAll(request: ScanRequest, search: BackupSearch): Promise<void> {
    const rows = this.#rows;
    for (const row of rows.filter(({ added }) => added === undefined)) {
      if (mustBeRead(row) && this.#leftovers.hasIgnored()) await this.#glanceAt(row, search);
      const isInUse = row.candidate?.isRunning === true && row.candidate.isOptional !== true;
      const isProposed = isInUse && !this.#needsChoice(row, request) && !this.#isNoSystem(row);
      if (this.#wasSelected(row) ?? isProposed) await this.#tryReading(row, search);
    }
    for (const row of this.#listProviders(this.#link()))
      if (this.#wasSelected(row) !== false && !this.#needsChoice(row, request)) await this.#tryReading(row, search);
  }

  #needsChoice(row: Row, request: ScanRequest): boolean {
    const isServerLeftOut = request.without_server === true || listSuperseded(this.#rows).length > 0;
    return this.#leftovers.isIgnored(row) || (isServerRow(row) && isServerLeftOut);
  }

  #isNoSystem(row: Row): boolean {
    return this.#leftovers.isOfOs(row) || isPartOfOthers(row, this.#rows);
  }

  #listProviders(links: ServerLinks): Set<Row> {
    const needs = this.#rows.filter(isSelected).flatMap((row) => listOpenNeeds(row, this.#rows, links));
    return new Set(needs.flatMap(({ provider }) => provider ?? []));
  }

  /** Reads a row that is not being added. If that fails, its items are still listed as not protected. */
  async #glanceAt(row: Row, search: BackupSearch): Promise<void> {
    report(search, 'read', `Reading ${nameOfRow(row)}`);
    try {
      row.reading = await openSource(this.#folder, row.subject.source).read(search.signal);
    } catch {
      search.signal.throwIfAborted();
    }
  }

  async #read(row: Row, search: BackupSearch): Promise<void> {
    const neighbours = this.#rows
      .filter(isSelected)
      .map(({ reading }) => ({ ...reading.deployment, files: reading.files }));
    const source = { ...row.subject.source, neighbours };
    const scan = await readSystem(this.#folder, { ...row.subject, source }, search);
    const earlier = this.#earlier.find(({ id }) => id === row.id)?.addition;
    const addition = new SystemAddition(this.#folder, scan, { row: row.id, backups: this.#backups }, earlier);
    if (earlier === undefined) addition.settings = { ...addition.settings, ...this.#common };
    await addition.start(search);
    row.reading = scan.reading;
    row.addition = addition;
    row.isSelected = true;
  }

  /** Whatever is wrong with one system, the others can still be added. */
  async #tryReading(row: Row, search: BackupSearch): Promise<void> {
    try {
      await this.#read(row, search);
    } catch (thrown) {
      search.signal.throwIfAborted();
      row.failure = thrown;
    }
  }

  #link(): ServerLinks {
    return linkRows(this.#rows, this.#stored);
  }

  async #update(search: BackupSearch): Promise<void> {
    const clients = [...this.#rows.filter(isSelected).map(toLinked), ...this.#stored];
    for (const addition of this.#additions()) addition.useClients(clients);
    await this.#backups.matchAgain(search);
    // The owner of a database decides whether a namespace needs a health check.
    this.#link();
    for (const addition of this.#additions()) await addition.update(search);
    this.#link();
  }

  #additions(rows: readonly Row[] = this.#rows): SystemAddition[] {
    return rows.filter(isSelected).map(({ addition }) => addition);
  }

  /** Systems that others depend on come first. */
  #ordered(links: ServerLinks): Row[] {
    const graph = new Map([...links].map(([system, { depends_on: names }]) => [system, names]));
    const needed = new Set([...graph.values()].flat());
    const order = recoveryOrder(graph).filter((system) => needed.has(system));
    const rankOf = ({ addition, added }: Row): number => {
      const index = order.indexOf(addition?.system ?? added?.file.definition.system ?? '');
      return index === -1 ? order.length : index;
    };
    return this.#rows.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  proposal(): ServerProposal {
    const links = this.#link();
    const providers = this.#listProviders(links);
    const context = { rows: this.#rows, links, stored: this.#stored };
    const described = this.#ordered(links)
      .filter((row) => (row.addition ?? row.added) !== undefined || providers.has(row) || !this.#isNoSystem(row))
      .map((row) => ({ row, shown: describeRow(row, context) }));
    const rows = described.map(({ shown }) => shown);
    const selected = selectedDetails({ rows });
    const left = this.#leftovers.describe(this.#rows, this.#problems);
    const ofAdded = this.#rows.flatMap(({ added }) => Object.values(added?.file.definition.backups ?? {}));
    const ofLinked = this.#linkedBackups(links).flatMap(({ definition }) => Object.values(definition.backups ?? {}));
    const known = [...ofAdded, ...ofLinked, ...this.#additions().flatMap((addition) => addition.known)];
    const server = this.#server ?? 'Backups';
    const notes = (code: FindingCode, texts: readonly string[]) =>
      texts.map((text) => createFinding(server, { code, level: 'note', text, systems: [], server }));
    return {
      ...left,
      server: this.#server,
      findings: [
        ...described.flatMap(({ row, shown }) => listRowFindings(row, shown.details, context)),
        ...left.findings,
        ...notes('server-not-stored', this.#isHostScan ? adviseServerSystem(this.#rows) : []),
        ...notes('not-protected', adviseRefresh(this.#rows, left.findings)),
        ...notes('unrestored-files', describeUnusedBackups(selected, ofAdded)),
        ...notes('unrestored-files', describeUnrestoredFiles(this.#rows, this.#stored)),
      ],
      rows,
      backups: this.#backups.list(this.#additions().flatMap((addition) => addition.offers())),
      known_backups: [...new Set(known.map(({ at }) => at))],
      proposed_backups: this.#backups.proposed(),
      needs_backups: selected.some(
        ({ proposal, settings }) => !hasSearched(proposal) && uncoveredData(proposal, settings).length > 0,
      ),
      next_servers: listNextServers(this.#rows, links),
      requirements: listRowRequirements(this.#rows, this.#stored),
      nightly: proposeNightly(this.#folder),
      copy_bytes: sumImages(selected),
      free_bytes: freeBytes(this.#folder.dataDir),
    };
  }

  /** Returns the id that each row has, or would get, as a system. */
  listSystems(): string[] {
    return this.#rows.map((row) => row.subject.existing?.definition.system ?? systemIdOf(nameOfRow(row)));
  }

  /** Returns the selected server system for the name of one of its parts, and otherwise the name itself. */
  resolveName(name: string): string {
    const server = this.#rows.filter(isSelected).find(isServerRow);
    if (server === undefined || this.listSystems().includes(name)) return name;
    return namesPartOf(server.reading.deployment, name) ? server.addition.system : name;
  }

  /** @throws EngineError `refused` unless the row is selected. */
  additionOf(id: string): SystemAddition {
    const [addition] = this.#additions(this.#rows.filter((row) => row.id === id));
    if (addition !== undefined) return addition;
    throw new EngineError('refused', 'That system is not selected.', { hint: 'Select it first.' });
  }

  /** @throws EngineError `refused` if the row is a system already, or could not be read. */
  async select(id: string, isWanted: boolean, search: BackupSearch): Promise<void> {
    const row = this.#rows.find((one) => one.id === id && one.added === undefined && one.failure === undefined);
    if (row === undefined)
      throw new EngineError('refused', 'That system was added earlier, or could not be read.', {
        hint: 'Select another one, or scan again.',
      });
    if (isWanted && row.addition === undefined) await this.#tryReading(row, search);
    else row.isSelected = isWanted;
    await this.#update(search);
  }

  edit(row: string, settings: AddSettings): void {
    this.additionOf(row).edit(settings);
    this.#link();
  }

  /** Also applies to the rows that are selected later. A sandbox also applies to the systems that were added earlier. */
  editAll(change: CommonSettings): void {
    this.#common = { ...this.#common, ...change };
    for (const { addition } of this.#rows) if (addition) addition.settings = { ...addition.settings, ...change };
  }

  useToken(row: string, token: Uint8Array): void {
    this.additionOf(row).useToken(token);
  }

  /** The decision is saved by `add`. A row is deselected once all that it has is ignored. */
  ignore(item: string, reason: string | null): void {
    const others = this.#rows.filter((row) => !this.#leftovers.isIgnored(row));
    this.#leftovers.ignore(this.#rows, item, reason);
    for (const row of others) if (this.#leftovers.isIgnored(row)) row.isSelected = false;
    this.#link();
  }

  /** @param sources If empty, it uses the backups of the server's systems and of linked ones, and those that were tested here before. */
  async addBackups(sources: readonly BackupSource[], search: BackupSearch): Promise<void> {
    for (const source of sources) await this.#backups.search(source, search);
    if (sources.length === 0) await this.#searchKnown(search);
    await this.#backups.unlockOthers(search);
    await this.#update(search);
  }

  #linkedBackups(links: ServerLinks): OwnSystemFile[] {
    const adding = this.#additions().map(({ system }) => system);
    return listLinkedBackups(this.#folder, links, adding);
  }

  async #searchKnown(search: BackupSearch): Promise<void> {
    for (const file of this.#linkedBackups(this.#link())) await this.#backups.searchOwn(file, search);
    for (const { added } of this.#rows) if (added !== undefined) await this.#backups.searchOwn(added.file, search);
    const known = this.#additions().flatMap((addition) => addition.known);
    for (const source of new Map(known.map((one) => [JSON.stringify(one), one])).values())
      await this.#backups.search(source, search).catch((thrown: unknown) => {
        // A backup from an earlier test may have been moved since.
        if (!(thrown instanceof EngineError) || search.signal.aborted) throw thrown;
      });
  }

  /** @throws EngineError `refused` if no verified backup at the location can hold the item. */
  async cover(row: string, item: string, source: BackupSource, search: BackupSearch): Promise<void> {
    const own = this.additionOf(row);
    await own.cover(item, source, search);
    for (const addition of this.#additions()) if (addition !== own) await addition.update(search);
  }

  /**
   * Each system is added completely or not at all. Cancelling during the checks only skips those. Call `finish` next.
   * @throws EngineError if nothing was added, with the reason `unverified-text` if a health check needs consent.
   */
  async add(search: BackupSearch): Promise<AddedServer> {
    const folder = this.#folder;
    const links = this.#link();
    const additions = this.#additions(this.#ordered(links));
    const unreadable = this.#rows.filter((row) => row.failure !== undefined && !this.#leftovers.isIgnored(row));
    if (additions.length === 0 && this.#rows.every(({ added }) => added === undefined)) {
      if (unreadable[0] !== undefined) throw unreadable[0].failure;
      throw new EngineError('usage', 'No system is selected, so nothing was added.', { hint: 'Select at least one.' });
    }
    requireValidSettings(additions);
    const edits = planSandboxEdits(folder, this.#rows, this.#common);
    for (const { id, addition } of this.#rows.filter(isSelected)) {
      this.doubtedRow = id;
      await addition.verifyHealthCheck(search);
    }
    this.doubtedRow = null;
    const { saved, failed } = await saveSystems(additions, search);
    this.#saved = saved;
    await this.#lost?.copy.stop();
    this.#leftovers.save(this.#rows, search.by);
    await saveSandboxEdits(folder, edits, search.by);
    const systems = saved.map(({ added }) => added);
    const names = systems.map(({ system }) => system);
    const linked = await linkEarlierSystems(folder, names, search.by);
    const added: AddedServer = {
      systems,
      failed: [...unreadable.map((row) => ({ name: nameOfRow(row), problem: describeError(row.failure) })), ...failed],
      linked,
      ...(edits.length > 0 && { with_new_sandbox: edits.map(({ system }) => system) }),
      next_servers: listNextServers(this.#rows, links),
      nightly: null,
    };
    if (!this.#backups.hasDeferredTests) await this.#check(added, [], search);
    return added;
  }

  /** Rehearses the systems. If a backup was only sampled, their checks follow, and read what was not restored. */
  async finish(added: AddedServer, mayRehearse: boolean, search: BackupSearch): Promise<AddedServer> {
    const folder = this.#folder;
    const { reads, time, hasDeferredTests } = this.#backups;
    // The rehearsal needs disk space for the restored repository.
    await (hasDeferredTests ? reads.makeRoom() : reads.close());
    const before = folder.journal.head.size;
    const systems =
      mayRehearse && !search.signal.aborted
        ? await rehearseTogether(folder, this.#saved, listChanged(added), search, time)
        : added.systems;
    if (hasDeferredTests) await this.#check(added, listRehearsedParts(folder, systems, before), search);
    await reads.close();
    return { ...added, systems };
  }

  /** All systems must be saved first, because each check looks at what the others restore and provide. */
  async #check(server: AddedServer, rehearsed: readonly RehearsedPart[], search: BackupSearch): Promise<void> {
    const folder = this.#folder;
    this.#backups.endRehearsal(rehearsed);
    const work = { ...search, reads: this.#backups.reads, snapshots: new SnapshotChecks(folder.dataDir) };
    for (const { added, typed } of this.#saved) await checkSystem(folder, added, typed, work);
    for (const system of new Set(listChanged(server)))
      await checkSystem(folder, { system, runbook: `${system}-rebuild` }, {}, work);
    const names = server.systems.map(({ system }) => system);
    await checkDatabaseOwners(folder, names, work);
  }

  forget(): void {
    this.#backups.forget();
    void this.#lost?.copy.stop();
    this.#saved = [];
    for (const { addition } of [...this.#rows, ...this.#earlier]) addition?.forget();
  }
}
