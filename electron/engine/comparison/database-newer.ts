/** Notes a database whose backup is later than that of the system's files. No side effects. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { countOf, formatDuration } from '../../contract/wording.ts';
import { isMeasuredAfter } from './files/backup-rules.ts';
import { listSome, nameOfItem } from './files/labels.ts';
import { type MeasuredTree, treesOf } from './files/measured.ts';
import { isRuntimeFile } from './files/paths.ts';
import { TreeIndex } from './files/tree-index.ts';
import type { Measurement } from './measurement.ts';
import type { Compared, Occasion } from './occasion.ts';
import { type Cells, expected } from './rows.ts';

/** If no baseline shows what was written between two backups, a shorter interval is not mentioned. */
const INTERVAL_MS = 60_000;

/** Returns null if no baseline can tell. */
function countAdded(baselines: readonly MeasuredTree[], backup: MeasuredTree, until: number): number | null {
  const production = baselines.find((tree) => isMeasuredAfter(tree, { ...backup, at: until }));
  if (production === undefined) return null;
  const start = backup.backup?.started ?? backup.at;
  const added = production.named.filter(
    ({ type, since, born = since }) => type === 'file' && born >= start && born <= until,
  );
  if (added.length === 0) return production.groups.some(({ since }) => since >= start) ? null : 0;
  const index = new TreeIndex(backup);
  return added.filter((file) => !isRuntimeFile(file) && index.find(file) === 'absent').length;
}

/** @param compared Production, and all backups of the system. */
export function noteNewerDatabases(compared: Compared<Measurement>, { deployment }: Occasion): ComparisonRow[] {
  const baselines = [compared.expected, ...compared.history].map(({ files }) => files);
  const folders = deployment.data.filter(({ files_of }) => files_of === null);
  const backups = folders.flatMap(({ id }) => treesOf([compared.found.files], id));
  return compared.found.databases.flatMap((database) => {
    if (database.kind !== 'database' || database.period === undefined) return [];
    const { startedMs, endedMs } = database.period;
    const older = backups.flatMap((backup) => {
      const leadMs = (startedMs ?? endedMs) - backup.at;
      const added = endedMs > backup.at ? countAdded(treesOf(baselines, backup.item), backup, endedMs) : 0;
      const mayLackFiles = added === null ? leadMs >= INTERVAL_MS : added > 0;
      return mayLackFiles ? { name: nameOfItem(backup.item), leadMs, added: added ?? 0 } : [];
    });
    if (older.length === 0) return [];
    const lead = formatDuration(Math.max(1, ...older.map(({ leadMs }) => Math.round(leadMs / 1000))));
    const total = older.reduce((sum, { added }) => sum + added, 0);
    const cells: Cells = {
      part: 'databases',
      item: `Database ${database.name} and its files`,
      production: total === 0 ? 'Not measured in between' : `${countOf(total, 'file', 'files')} added in between`,
      found: `The database is ${lead} newer than the files in ${listSome(older.map(({ name }) => name))}`,
    };
    const row = expected(cells, 'its latest rows may refer to missing files, unless the database is backed up first');
    return { ...row, raises: { code: 'database-newer', level: 'note' } };
  });
}
