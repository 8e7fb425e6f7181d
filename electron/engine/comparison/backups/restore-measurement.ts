/** Measures what a restore step takes from its backup, while a restore test or the step itself has that backup open. */
import { posix } from 'node:path';
import type { ProbeOf, RestoredTarget } from '../../../contract/check.ts';
import { isDatabaseId } from '../../../contract/databases.ts';
import { describeError } from '../../../contract/errors.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { concatenate, namesOfFiles } from '../../backups/core/file-list.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import type { RootGuard } from '../files/shared-root.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { leadsInto, matchesPath } from '../../backups/names/selection.ts';
import { preferApplication, preferDatabase, withoutCopies } from '../../detection/parts/select-parts.ts';
import { measureBackupDatabase } from '../databases/measure-backup.ts';
import { isVeleroPath, type VeleroListing } from '../../../contract/velero.ts';
import { type MeasuredDatabases, unmeasuredDatabase } from '../databases/measured.ts';
import { measureBackupFiles } from '../files/measure-backup.ts';
import { type MeasuredFiles, unmeasuredFiles } from '../files/measured.ts';
import type { BackupPeriod } from '../occasion.ts';
import type { SelectedBaseline } from '../store.ts';
import { engineOfFormat, engineOfServer } from '../../databases/registry.ts';
import { isOn, serverOf, standsFor, usualPathOfVolume } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';
import { periodOf } from './backup-period.ts';
import type { MeasuredRestore } from './measured-restore.ts';
import { selectFiles, selectsEverything } from './select-files.ts';

export interface RestoreToMeasure {
  deployment: Deployment;
  restore: { into: RestoredTarget; backup: Pick<ProbeOf<'backup'>, 'only' | 'database'> };
  /** The targets of all restore steps. An item that has its own is not expected in the folder around it. */
  targets: readonly RestoredTarget[];
  selected: SelectedBaseline;
  guard?: RootGuard | null;
}

/** A dump or folder that the step may take. */
interface Candidate extends ContentOrigin {
  /** Its full path in the backup. */
  name: string;
  period: BackupPeriod;
  files: MeasuredFiles;
  databases: MeasuredDatabases;
  refusal?: string | null | undefined;
}

export const filesOfBaselines = ({ baseline, history }: SelectedBaseline): MeasuredFiles[] =>
  [baseline.measurement, ...history].map(({ files }) => files);

export class RestoreMeasurement {
  readonly #request: RestoreToMeasure;
  readonly #into: RestoredTarget;
  readonly #only: string;
  readonly #items: DataItem[];
  readonly #candidates: Candidate[] = [];
  /** Databases that may be among the restored files. A restore test opens them before the folder around them. */
  readonly #embedded: { path: string; item: DataItem; entries: MeasuredDatabases }[] = [];
  #error: string | undefined;
  #velero: VeleroListing | undefined;

  constructor(request: RestoreToMeasure) {
    this.#request = request;
    this.#into = request.restore.into;
    this.#only = request.restore.backup.only ?? '';
    this.#items = listItems(request);
  }

  /** Receives the backup and each of its parts, in any order. An error only leaves the items unmeasured. */
  async see(content: OpenedContent): Promise<void> {
    if (this.#items.length === 0 || this.#into.imported !== undefined) return;
    this.#velero ??= isVeleroPath(this.#only) ? content.restored?.velero : undefined;
    if (this.#velero !== undefined) return;
    try {
      const files = content.restored?.files;
      if (isDatabaseId(this.#into.kind)) await this.#seeDump(content);
      else if (files === undefined) await this.#seeDatabaseFiles(content);
      else await this.#seeFiles(content, files);
    } catch (thrown) {
      this.#error = `The backup could not be measured. ${describeError(thrown)}`;
    }
  }

  /** @param unopened The reason to give if the selected part was never seen. */
  result(unopened = 'The part of the backup that restores it was not opened.'): MeasuredRestore {
    if (this.#into.imported !== undefined) return this.#unmeasured('Only the application can read its export.');
    if (this.#velero !== undefined) return this.#byVelero(this.#velero);
    const chosen = this.#choose();
    if (this.#error !== undefined || chosen === undefined) return this.#unmeasured(this.#error ?? unopened);
    const { files, period, time } = chosen;
    const databases = isDatabaseId(this.#into.kind) ? chosen.databases : this.#databasesIn(chosen);
    return {
      items: this.#items.map(({ id }) => id),
      files,
      databases,
      period,
      made_ms: time.recoverable?.at ?? time.at,
    };
  }

  /** Returns the paths of the dumps and database files that these items were measured in. */
  listDatabaseParts(items: readonly string[]): string[] {
    const embedded = this.#embedded.filter(({ item }) => items.includes(item.id));
    const parts = isDatabaseId(this.#into.kind) ? [this.#choose() ?? []].flat() : embedded;
    return parts.map(({ path }) => path);
  }

  /** Returns why a run would refuse the step. */
  findRefusal(): string | null {
    return this.#choose()?.refusal ?? null;
  }

  /** Returns true if the step restores this part of the backup, into a database or as a file. */
  takes(path: string): boolean {
    const chosen = this.#choose();
    if (chosen === undefined) return this.#isNamed(path);
    return isInside(path, chosen.name) && this.#isNamed(path);
  }

  #isNamed(path: string): boolean {
    return path === '' || selectsEverything(this.#only) || matchesPath(this.#only, path) || leadsInto(this.#only, path);
  }

  #isSuperseded({ successor }: ContentOrigin): boolean {
    return successor !== undefined && this.#isNamed(successor);
  }

  #add(content: OpenedContent, measured: Partial<Candidate>): void {
    const { origin } = content;
    this.#candidates.push({
      ...origin,
      name: origin.path,
      period: periodOf(content),
      files: [],
      databases: [],
      ...measured,
    });
  }

  /** A restore only looks into nested archives if the level around them has nothing for it. */
  #choose(): Candidate | undefined {
    const least = Math.min(...this.#candidates.map(({ depth }) => depth));
    const outermost = this.#candidates.filter(({ depth }) => depth === least);
    const originals = selectsEverything(this.#only) ? outermost : withoutCopies(outermost);
    return preferApplication(preferDatabase(originals, this.#request.restore.backup.database))[0];
  }

  async #seeDump(content: OpenedContent): Promise<void> {
    const { origin, engine } = content;
    if (engineOfFormat(engine)?.id !== this.#into.kind || !this.#isNamed(origin.path) || this.#isSuperseded(origin))
      return;
    const source = this.#into.all_databases === true ? '' : this.#request.restore.backup.database;
    const { key } = this.#request.selected.baseline;
    const databases: MeasuredDatabases = [];
    for (const item of this.#items.filter((database) => this.#canLoad(content, database)))
      databases.push(
        ...(await measureBackupDatabase(content, item, periodOf(content), { database: source || item.name, key })),
      );
    this.#add(content, { databases });
  }

  /** A dump that creates its own databases only brings back those that it names. */
  #canLoad({ restored }: OpenedContent, item: DataItem): boolean {
    const { databases = [] } = restored ?? {};
    if (this.#into.all_databases !== true || item.is_whole_server === true || databases.length === 0) return true;
    return databases.some(({ name }) => name === item.name);
  }

  async #seeFiles(content: OpenedContent, all: RestoredFiles): Promise<void> {
    if (this.#isSuperseded(content.origin)) return;
    const { deployment, selected } = this.#request;
    const { kind, name } = this.#into;
    const taken = selectFiles(all, content.origin, this.#only, kind === 'volume' ? usualPathOfVolume(name) : name);
    if (taken === null) return;
    const separate = deployment.data.filter((item) => item.file !== undefined && !this.#items.includes(item));
    const request = {
      files: taken.files,
      deployment,
      period: periodOf(content),
      key: selected.baseline.key,
      references: filesOfBaselines(selected),
      separate: separate.map(({ id }) => id),
    };
    const files: MeasuredFiles = [];
    for (const item of this.#items.filter(isFolder)) {
      const folder = joinPaths(taken.folder, this.#pathInTarget(item));
      files.push(await measureBackupFiles({ ...request, item, folder }));
    }
    const refusal = this.#request.guard?.findProblem(concatenate(all.folders(), namesOfFiles(all.list)));
    this.#add(content, { name: joinPaths(content.origin.path, taken.folder), files, refusal });
  }

  #pathInTarget({ file, path }: DataItem): string {
    const holder = this.#request.deployment.data.find(({ id }) => id === file?.holder);
    if (file !== undefined && holder !== undefined) return joinPaths(this.#pathInTarget(holder), file.path);
    return this.#into.kind === 'folder' && path !== null ? posix.relative(this.#into.name, path) : '';
  }

  async #seeDatabaseFiles(content: OpenedContent): Promise<void> {
    const { path, depth } = content.origin;
    const engine = engineOfFormat(content.engine);
    if (engine === undefined || !this.#isNamed(path)) return;
    if (depth === 0)
      this.#add(content, { files: this.#unmeasured('Its backup is a database, not a set of files.').files });
    const isDataFolder = FORMATS[content.engine].isRestoredFirst === true;
    for (const item of this.#items) {
      const server = serverOf(this.#request.deployment, item);
      const isOfServer = isDataFolder && server !== undefined && engineOfServer(server) === engine;
      const isOfFile = item.file?.engine === engine.id && `/${path}`.endsWith(`/${item.file.path}`);
      if (isOfServer || isOfFile)
        this.#embedded.push({ path, item, entries: await measureBackupDatabase(content, item, periodOf(content)) });
    }
  }

  #databasesIn({ name: folder }: Candidate): MeasuredDatabases {
    const inPlace = this.#embedded.filter(({ path, item }) =>
      item.file === undefined ? isInside(path, folder) : path === joinPaths(folder, this.#pathInTarget(item)),
    );
    return this.#items.filter(isDatabase).flatMap((item) => {
      const found = inPlace.find((embedded) => embedded.item === item);
      return (
        found?.entries ?? unmeasuredDatabase(item, 'It is restored as files, so only a rehearsal compares its content.')
      );
    });
  }

  #byVelero({ started, completed }: VeleroListing): MeasuredRestore {
    const unmeasured = this.#unmeasured('Only Velero can read it, so only a rehearsal compares its content.');
    const period = { startedMs: Date.parse(started), endedMs: Date.parse(completed) };
    if (Number.isNaN(period.startedMs + period.endedMs)) return unmeasured;
    return { ...unmeasured, period, made_ms: period.endedMs, is_by_velero: true };
  }

  #unmeasured(reason: string): MeasuredRestore {
    return {
      items: this.#items.map(({ id }) => id),
      files: this.#items.filter(isFolder).map(({ id }) => unmeasuredFiles(id, reason)),
      databases: this.#items.filter(isDatabase).map((item) => unmeasuredDatabase(item, reason)),
      period: null,
      made_ms: null,
    };
  }
}

const isDatabase = ({ kind }: DataItem): boolean => kind === 'database';
const isFolder = (item: DataItem): boolean => !isDatabase(item);
const joinPaths = (...paths: string[]): string => paths.filter((path) => path !== '').join('/');
const isInside = (path: string, folder: string): boolean => folder === '' || `${path}/`.startsWith(`${folder}/`);

/** Returns what the target stands for or contains, including the databases of a server whose files it has. */
function listItems({ deployment, restore: { into }, targets }: RestoreToMeasure): DataItem[] {
  const { data } = deployment;
  const hasOtherTarget = (item: DataItem): boolean =>
    !standsFor(into, item) && targets.some((target) => standsFor(target, item));
  const own = data.filter((item) => isRestored(deployment, [into], item) && !hasOtherTarget(item));
  const servers = own.flatMap(({ files_of }) => files_of ?? []);
  const inFiles = data.filter((item) => servers.some((id) => isOn(item, id)) && !isRestored(deployment, targets, item));
  const isInOtherFolder = ({ file }: DataItem): boolean =>
    file !== undefined && !isDatabaseId(into.kind) && !own.some(({ id }) => id === file.holder);
  return [...own.filter((item) => !isInOtherFolder(item)), ...inFiles];
}
