/** Samples the databases in the latest backups, while their own checks have them restored. */
import type { PartRestore, ProbeOf, RestoredTarget } from '../../../../contract/check.ts';
import { describeError } from '../../../../contract/errors.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { concatenate, type FileList, namesOfFiles } from '../../../backups/core/file-list.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import { commonFolder } from '../../../backups/core/restored-files.ts';
import { FORMATS } from '../../../detection/formats/registry.ts';
import { matchesPath } from '../../../backups/names/selection.ts';
import { recogniseNamed } from '../../../detection/recognise/recognise-named.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { runBackupProbe } from '../../../checks/readiness/run-probe.ts';
import { listWithoutSql } from '../../../detection/formats/database-contents.ts';
import { engineOfServer, isMainDatabase } from '../../../databases/registry.ts';
import { type Statement, notChecked } from '../statement.ts';
import { type DatabaseSample, type RestoredSample, sampleBackup, samplesFor } from './sample-database.ts';
import { factsOf } from '../../../../contract/backup-facts.ts';
import { imagesOfSystem } from '../../store/database-images.ts';
import { isSelected } from '../master-key/stray-keys.ts';
import { SnapshotCatalog } from '../../store/catalog.ts';
import { findInstallerSettings, hasNoKnownDatabase } from './installer-settings.ts';
import { locationsOf } from '../../../detection/recognise/backup-locations.ts';
import { listCopiedServers } from '../copied-servers.ts';
import { isDatabaseId } from '../../../../contract/databases.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';

/** A rebuild selects the snapshot before it opens the backup, so it only knows the time in the listing. */
export interface BackupTime {
  stated: number;
  listed: number;
  /** When the nested dump that a recovery restores was created. */
  dumped?: number | undefined;
}

export interface BackupListing {
  databases: string[];
  /** For each dump of several SQL databases, those that have tables. */
  servers?: string[][];
  /** The config files that name an SQL server. They are only looked for if the system seems to have none. */
  settings?: string[];
  /** One for each archive. `top` is the folder that all its files are in, and `paths` are its files and folders. */
  trees: { top: string; paths: Iterable<string>; part?: string; files?: FileList }[];
  /** One for each dump without SQL. Here and in `trees`, `part` is the path in the backup, or empty for the backup itself. */
  dumps?: { part: string; databases: string[] }[];
}

interface Sampled {
  listing: BackupListing;
  result: ProbeResult;
  samples: DatabaseSample[];
  time: BackupTime | null;
  /** Dates a backup that has no database. It lists the backups again. */
  date?: (context: ProbeContext) => Promise<BackupTime>;
  error: string | null;
}

export interface SampledData {
  databases: RestoredSample[];
  /** When each of their backups was made. */
  times: BackupTime[];
  /** One for each database backup that could not be examined. */
  problems: Statement[];
}

interface NamedBackup {
  system: string;
  check: string;
  backup: ProbeOf<'backup'>;
}

export class BackupSamples {
  readonly #taken = new Map<string, Promise<Sampled>>();

  /** Runs the check of a backup, and keeps its samples. */
  take(
    { system, check, backup }: NamedBackup,
    masterKey: MasterKey | undefined,
    context: ProbeContext,
  ): Promise<Sampled> {
    const productionImages = imagesOfSystem(context.dataDir, system);
    const snapshot = new SnapshotCatalog(context.dataDir).latest(system);
    const readsSettings = snapshot !== null && hasNoKnownDatabase(snapshot);
    const taking = restoreAndSample(backup, masterKey, { ...context, productionImages }, readsSettings);
    this.#taken.set(`${system}/${check}`, taking);
    return taking;
  }

  /** Only restores a backup whose check has not run. */
  async #once(named: NamedBackup, masterKey: MasterKey | undefined, context: ProbeContext): Promise<Sampled> {
    return (
      this.#taken.get(`${named.system}/${named.check}`) ?? this.take(named, masterKey, { ...context, hidesData: true })
    );
  }

  async list(named: NamedBackup, masterKey: MasterKey | undefined, context: ProbeContext): Promise<BackupListing> {
    return (await this.#once(named, masterKey, context)).listing;
  }

  async collect(
    { system, restores = [] }: ProbeOf<'snapshot'>,
    masterKey: MasterKey | undefined,
    context: ProbeContext,
  ): Promise<SampledData> {
    const directories = listSqlDirectories(new SnapshotCatalog(context.dataDir).latest(system), restores);
    const ofDatabases = restores.filter(({ into }) => isDatabaseId(into.kind) || directories.includes(into));
    // An application without a database server, or with only a cache, may keep an SQLite file among its files.
    const hasMainDatabase = restores.some(({ into }) => isMainDatabase(into.kind));
    const isSearching = !hasMainDatabase;
    const opened: Sampled[] = [];
    const data: SampledData = { databases: [], times: [], problems: [] };
    for (const { into, check, backup } of isSearching ? restores : ofDatabases) {
      const probe = { ...backup, restores: partsRestoredFrom(check, restores) };
      const sampled = await this.#once({ system, check, backup: probe }, masterKey, context);
      opened.push(sampled);
      const { result, samples, time, error } = sampled;
      const isFolder = into.kind === 'volume' || into.kind === 'folder';
      const selected = samples.filter(({ part }) => backup.only !== undefined && matchesPath(backup.only, part));
      // A shared backup also has the database files of other systems.
      const own = samples.filter(({ part }) => !isFolder || isSelected(backup.only, part));
      const named = selected.length > 0 ? selected : own;
      // Older dumps of the series may be from other software, and are not restored.
      const parts = factsOf(result.evidence).restored_parts ?? [];
      const restored = named.filter(({ part }) => parts.some(({ path }) => path === part));
      const found = samplesFor(into, restored.length > 0 ? restored : named);
      const dump = parts.find(({ path }) => restored.some(({ part }) => part === path));
      data.databases.push(...found);
      if (time !== null && found.length > 0) data.times.push({ ...time, dumped: dump && Date.parse(dump.made_at) });
      const isRestored = isExamined(result, directories.includes(into));
      if (error !== null || (found.length === 0 && !(isFolder && isRestored))) {
        const why = error ?? (isRestored ? 'It contains no such database.' : result.summary);
        data.problems.push(
          notChecked('not-restored', `The backup of ${into.name} was not compared with the snapshot. ${why}`),
        );
      }
    }
    if (data.times.length === 0)
      for (const { date } of new Set(opened)) if (date !== undefined) data.times.push(await date(context));
    return data;
  }
}

/** Returns the targets that receive the data directory of an SQL server. */
function listSqlDirectories(
  snapshot: Deployment | null,
  restores: readonly { into: RestoredTarget }[],
): RestoredTarget[] {
  if (snapshot === null) return [];
  const targets = restores.map(({ into }) => into);
  const servers = listCopiedServers(snapshot, targets).filter((server) => engineOfServer(server).sql !== undefined);
  return targets.filter((target) => listCopiedServers(snapshot, [target]).some((server) => servers.includes(server)));
}

function isExamined({ outcome, evidence }: ProbeResult, isDirectory: boolean): boolean {
  return (outcome === 'pass' || outcome === 'warn') && !(isDirectory && evidence['not_started'] === true);
}

export function partsRestoredFrom(check: string, restores: ProbeOf<'snapshot'>['restores'] = []): PartRestore[] {
  return restores
    .filter((one) => one.check === check)
    .map(({ into: { kind }, backup: { only } }) => ({ into: kind === 'volume' ? 'folder' : kind, only }));
}

async function restoreAndSample(
  backup: ProbeOf<'backup'>,
  masterKey: MasterKey | undefined,
  context: ProbeContext,
  readsSettings: boolean,
): Promise<Sampled> {
  const sampled: Omit<Sampled, 'result'> = {
    listing: { databases: [], servers: [], settings: [], trees: [], dumps: [] },
    samples: [],
    time: null,
    error: null,
  };
  const onOpened = async (content: OpenedContent): Promise<void> => {
    try {
      await context.onOpened?.(content);
      const { databases = content.counts?.databases ?? [], files, velero } = content.restored ?? {};
      sampled.listing.databases.push(...databases.map(({ name }) => name));
      const part = content.isPart ? content.name : '';
      const dumped = await listWithoutSql(content);
      const names = [...dumped.keys()].filter((name) => name !== null);
      sampled.listing.databases.push(...names);
      if (dumped.size > 0) sampled.listing.dumps?.push({ part, databases: names });
      if (databases.length > 1) sampled.listing.servers?.push(await listWithTables(content));
      if (files !== undefined && velero === undefined) {
        const paths = concatenate([...files.folders()], namesOfFiles(files.list));
        sampled.listing.trees.push({ top: commonFolder(files.list), paths, part, files: files.list });
        if (readsSettings) sampled.listing.settings?.push(...(await findInstallerSettings(files, part)));
      }
      sampled.samples.push(...(await sampleBackup(content, masterKey)));
      const dated = { name: content.name, madeMs: content.madeMs };
      if (!content.isPart) sampled.date = (later) => dateBackup(backup, dated, later);
      if (sampled.samples.length > 0) sampled.time ??= await dateBackup(backup, content, context);
    } catch (thrown) {
      // The backup has been restored, so this must not change the result of its check.
      sampled.error = describeError(thrown);
    }
  };
  const result = await runBackupProbe(backup, { ...context, onOpened });
  return { ...sampled, result };
}

async function listWithTables({ engine, restored, counts }: OpenedContent): Promise<string[]> {
  const { dialect } = FORMATS[engine].content;
  if (dialect === undefined) return [];
  if (restored === null) return (counts?.databases ?? []).map(({ name }) => name);
  const names: string[] = [];
  for (const { name, role, query } of restored.databases ?? [])
    if (role !== 'default' && Number(await query(dialect.tableCount)) > 0) names.push(name);
  return names;
}

async function dateBackup(
  backup: ProbeOf<'backup'>,
  { name, madeMs }: Pick<OpenedContent, 'name' | 'madeMs'>,
  context: ProbeContext,
): Promise<BackupTime> {
  const stated = Math.trunc(madeMs);
  for (const source of locationsOf(backup, context)) {
    const found = await recogniseNamed(source, { ...context, passwordSecret: backup.cipher?.secret });
    const copies = 'outcome' in found ? [] : found.copies;
    // A backup that appeared during the restore is not the one that was restored.
    const restored = copies.find((copy) => copy.name === name) ?? copies[0];
    if (restored !== undefined) return { stated, listed: Date.parse(restored.made_at) };
  }
  return { stated, listed: stated };
}
