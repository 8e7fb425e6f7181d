/** Finds the dumps in a system's backups that no system restores. Somebody dumps those databases for a reason. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { hasOnlySystemData } from '../../../backups/contents/system-dumps.ts';
import { selectNames } from '../../../backups/core/file-list.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import { FORMATS } from '../../../detection/formats/registry.ts';
import { matchesPath } from '../../../backups/names/selection.ts';
import { untaggedPattern } from '../../../backups/names/series.ts';
import { measureBackupDatabase } from '../../../comparison/databases/measure-backup.ts';
import type { MeasuredDatabases } from '../../../comparison/databases/measured.ts';
import { different } from '../../../comparison/rows.ts';
import { engineOfFormat, isMainDatabase } from '../../../databases/registry.ts';
import { matchDatabase, tablesOf } from '../../../comparison/databases/match-dump.ts';
import { periodOf } from '../../../comparison/backups/backup-period.ts';
import { selectsEverything } from '../../../comparison/backups/select-files.ts';
import { type PathFilter, pathsRestoredBy } from '../../../backups/core/restore-scope.ts';
import type { RestoredFiles } from '../../../backups/core/restored-files.ts';
import { BACKUP_WORD } from '../../../backups/names/part-names.ts';
import { filterOfServer } from './server-files.ts';
import { isKeptCopy } from '../../../databases/core/kept-copies.ts';

export interface KnownData {
  deployment: Deployment;
  excluded: readonly string[];
  production: MeasuredDatabases;
}

/** For a backup without the package database, and for software that no package has installed. */
const TEST_DATA = /(?:^|\/)[._]+(?:tests?|fixtures?|examples?)\//iu;
const PACKAGE_LIST = /(?<=^|\/)var\/lib\/dpkg\/info\/[^/]+\.list$/u;

/** Collects the dumps of databases that none of a backup's systems has. */
export class OtherDumps {
  paths: string[] = [];
  readonly #own: KnownData;
  readonly #readNeighbours: () => KnownData[];
  readonly #isOfOthers: PathFilter;
  #neighbours: KnownData[] | undefined;

  constructor(own: KnownData, readNeighbours: () => KnownData[], isOfOthers: PathFilter) {
    this.#own = own;
    this.#readNeighbours = readNeighbours;
    this.#isOfOthers = isOfOthers;
  }

  /** A restore test reports the outermost backup after its parts. */
  async see(content: OpenedContent): Promise<void> {
    const { origin, restored } = content;
    if (origin.depth === 0 && restored?.files !== undefined)
      this.paths = await withoutPackaged(this.paths, restored.files);
    if (!isCurrentDump(content) || TEST_DATA.test(origin.path) || this.#isOfOthers(origin.path)) return;
    if (posix.basename(origin.path).split(/[.-]/u).some(isKeptCopy)) return;
    if (!(await isDumpOfOtherData(content, this.#own))) return;
    this.#neighbours ??= this.#readNeighbours();
    for (const known of this.#neighbours) if (!(await isDumpOfOtherData(content, known))) return;
    this.paths.push(origin.path);
  }
}

/** Reading the lists can take another pass over the backup, so it is avoided for what is named like a job's output. */
async function withoutPackaged(paths: string[], files: RestoredFiles): Promise<string[]> {
  if (paths.every((path) => BACKUP_WORD.test(posix.dirname(path)))) return paths;
  const lists = selectNames(files.list, ({ name }) => PACKAGE_LIST.test(name));
  const folder = await files.onDisk(lists);
  const left = new Set(paths);
  for (const list of lists) {
    const root = list.replace(PACKAGE_LIST, '');
    for (const line of readFileSync(join(folder, list), 'utf8').split('\n')) left.delete(`${root}${line.slice(1)}`);
  }
  return [...left];
}

/** The live files of a database belong to the volume that they are in. */
function isCurrentDump({ origin, engine: format, counts }: OpenedContent): boolean {
  const engine = engineOfFormat(format);
  if (engine?.server === undefined || !isMainDatabase(engine.id) || FORMATS[format].isRestoredFirst === true)
    return false;
  const hasData =
    counts !== undefined &&
    counts.tables.some(({ rows }) => rows > 0) &&
    !hasOnlySystemData(counts.tables, origin.path);
  return hasData && origin.depth > 0 && origin.successor === undefined;
}

/** A system's own databases need no warning, because each is restored, is excluded, or fails the check. */
async function isDumpOfOtherData(
  content: OpenedContent,
  { deployment, excluded, production }: KnownData,
): Promise<boolean> {
  if (filterOfServer(deployment)(content.origin.path)) return false;
  const own = deployment.data.filter(({ kind }) => kind === 'database');
  const ids = [...own.map(({ id }) => id), ...excluded.filter((id) => id.startsWith('database:'))];
  const names = ids.map((id) => id.replace(/^.*[:/]/u, ''));
  const dumped = content.restored?.databases?.filter(({ role }) => role === 'application') ?? [];
  if (dumped.length > 1) return dumped.some(({ name }) => !names.includes(name));
  const labels = [dumped[0]?.name, posix.basename(content.origin.path).replace(/(?:[-_]\d|\.).*$/u, '')];
  if (names.some((name) => labels.includes(name))) return false;
  for (const item of own) {
    const tables = tablesOf(await measureBackupDatabase(content, item, periodOf(content)), item.id) ?? [];
    if (matchDatabase({ name: null, tables }, item.name, tablesOf(production, item.id))?.isMatch === true) return false;
  }
  return true;
}

/** @param checks The backup checks of other systems. */
export function isRestoredByOthers(at: string, path: string, checks: readonly ProbeOf<'backup'>[]): boolean {
  return pathsRestoredBy(checks, at).some((only) => selectsEverything(only) || matchesPath(only, path));
}

export function reportUnrestored(path: string): ComparisonRow {
  return different(
    {
      part: 'databases',
      item: `Dump ${path}`,
      production: 'Not a database of this system',
      found: 'In the backup, but no system restores it',
    },
    { identity: [untaggedPattern(path), 'unrestored'], effect: 'at-risk', is_shared: true },
  );
}
