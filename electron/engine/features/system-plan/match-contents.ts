/** Matches an opened backup with production's measurement, and finds out what each candidate would lack. */
import { type ComparisonRow, isOpenDifference } from '../../../contract/production-comparison.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import type { MeasuredProduction } from '../../comparison/baseline.ts';
import { compareMeasurements } from '../../comparison/compare.ts';
import { measureBackupDatabase } from '../../comparison/databases/measure-backup.ts';
import type { MeasuredDatabases } from '../../comparison/databases/measured.ts';
import { type FolderCandidate, locateFolder } from '../../comparison/files/locate.ts';
import { measureBackupFiles } from '../../comparison/files/measure-backup.ts';
import { type Measurement, NOTHING_MEASURED } from '../../comparison/measurement.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { platformOf } from '../../platforms/registry.ts';
import { periodOf } from '../../comparison/backups/backup-period.ts';
import { backupOccasion } from '../../comparison/backups/compare-backups.ts';
import { tablesOf } from '../../comparison/databases/match-dump.ts';
import { fileNameOf } from '../../comparison/files/paths.ts';

export interface Production {
  deployment: Deployment;
  /** Null for a Compose file. */
  measured: MeasuredProduction | null;
}

interface Compared {
  /** The id of the data item. */
  item: string;
  differences: ComparisonRow[];
}

export type MatchedFolder = FolderCandidate & Compared;

/** `tables` are named as in production's measurement. */
export type MatchedDump = Compared & { tables: string[] };

export async function matchFolders(
  opened: OpenedContent,
  files: RestoredFiles,
  production: Production,
): Promise<MatchedFolder[]> {
  if (opened.origin.successor !== undefined) return [];
  const { deployment, measured } = production;
  const { key = Buffer.alloc(0), measurement = NOTHING_MEASURED } = measured ?? {};
  const period = periodOf(opened);
  // A database file is an item of its own, so a backup of its folder may leave it out.
  const separate = deployment.data.flatMap(({ id, file }) => (file === undefined ? [] : id));
  const compare = async (item: DataItem, folder: string): Promise<ComparisonRow[]> => {
    const references = [measurement.files];
    const tree = await measureBackupFiles({ files, folder, item, deployment, period, key, references, separate });
    return findDifferences(item, { files: [tree] }, production);
  };
  const matched: MatchedFolder[] = [];
  for (const item of deployment.data.filter(({ kind }) => kind !== 'database')) {
    const path = platformOf(deployment).planning.pathOf(item, deployment.runtime);
    const candidates = await locateFolder({
      files,
      deployment,
      archive: fileNameOf(opened.name),
      item: { ...item, path },
      production: measurement.files,
      key,
      period,
    });
    for (const candidate of candidates) {
      const isLikely = measured !== null && (candidate.isMatch || candidate === candidates[0]);
      const differences = isLikely ? await compare(item, candidate.folder) : [];
      matched.push({ ...candidate, item: item.id, differences });
    }
  }
  return matched;
}

/** @param name The name of the database in the dump, if that records it. */
export async function matchDump(
  opened: OpenedContent,
  name: string | null,
  production: Production,
): Promise<MatchedDump[]> {
  if (opened.origin.successor !== undefined) return [];
  const engine = engineOfFormat(opened.engine)?.id;
  const { databases } = production.measured?.measurement ?? NOTHING_MEASURED;
  const ids = databases.flatMap((entry) => (entry.kind === 'database' && entry.engine === engine ? entry.item : []));
  const items = production.deployment.data.filter(({ id, kind }) => kind === 'database' && ids.includes(id));
  const matched: MatchedDump[] = [];
  for (const alike of Map.groupBy(items, ({ is_whole_server }) => is_whole_server).values()) {
    let entries: MeasuredDatabases | undefined;
    for (const item of alike) {
      entries ??= await measureBackupDatabase(opened, item, periodOf(opened), {
        database: name ?? '',
        key: production.measured?.key,
      });
      const found = entries.map((entry) => ({ ...entry, item: item.id, name: item.name }));
      const tables = tablesOf(found, item.id);
      if (tables !== null)
        matched.push({ item: item.id, tables, differences: findDifferences(item, { databases: found }, production) });
    }
  }
  return matched;
}

function findDifferences(
  { id }: DataItem,
  found: Partial<Measurement>,
  { deployment, measured }: Production,
): ComparisonRow[] {
  const { files, databases } = measured?.measurement ?? NOTHING_MEASURED;
  const expected = {
    ...NOTHING_MEASURED,
    files: files.filter(({ item }) => item === id),
    databases: databases.filter(({ item }) => item === id),
  };
  const compared = { expected, found: { ...NOTHING_MEASURED, ...found }, history: [] };
  return compareMeasurements(compared, backupOccasion(deployment, [])).filter(isOpenDifference);
}
