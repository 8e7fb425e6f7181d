/** Finds the dumps in a system's backups that no system restores. Somebody dumps those databases for a reason. */
import { posix } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { hasOnlySystemData } from '../../../backups/contents/system-dumps.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import { FORMATS } from '../../../backups/formats/formats.ts';
import { matchesPath } from '../../../backups/names/selection.ts';
import { untaggedPattern } from '../../../backups/names/series.ts';
import { measureBackupDatabase } from '../../../baselines/databases/measure-backup.ts';
import type { MeasuredDatabases } from '../../../baselines/databases/measured.ts';
import { different } from '../../../baselines/rows.ts';
import { engineOfFormat, isMainDatabase } from '../../../databases/registry.ts';
import { matchDatabase, tablesOf } from '../../../baselines/databases/match-dump.ts';
import { periodOf } from './backup-period.ts';
import { selectsEverything } from './select-files.ts';
import { pathsRestoredBy } from '../../../backups/core/restore-scope.ts';

export interface KnownData {
  deployment: Deployment;
  excluded: readonly string[];
  production: MeasuredDatabases;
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

/** The system's own databases need no warning, because each is restored, is excluded, or fails the check. */
export async function isDumpOfOtherData(
  content: OpenedContent,
  { deployment, excluded, production }: KnownData,
): Promise<boolean> {
  if (!isCurrentDump(content)) return false;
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
    { identity: [untaggedPattern(path), 'unrestored'], effect: 'at-risk' },
  );
}
