/** Writes a baseline as text, so that a person can compare a rebuilt system with it. */
import type { Snapshot } from '../../contract/snapshot.ts';
import { countOf, formatUtcDateTime } from '../../contract/wording.ts';
import type { Baseline } from '../comparison/baseline.ts';
import { describeDatabase } from '../comparison/databases/compare-tables.ts';
import type { DatabaseEntry } from '../comparison/databases/measured.ts';
import { describeAmount, titleOfItem } from '../comparison/files/labels.ts';
import { describeState } from '../comparison/services/describe-state.ts';
import { isMeasuredService } from '../comparison/services/measured.ts';
import { describeSite } from '../comparison/sites/compare.ts';
import { engineOf } from '../databases/registry.ts';
import { selectBaseline } from '../rebuild/select-baseline.ts';

const LARGEST_TABLES = 10;

export function baselineText(dataDir: string, snapshot: Snapshot): string {
  const selected = selectBaseline(dataDir, snapshot, Number.MAX_SAFE_INTEGER);
  if (selected === null) return 'Production was not measured with this snapshot.\n';
  const lines = describeBaseline(selected.baseline, snapshot);
  return lines.map((line) => `${line.replace(/\p{C}/gu, '?')}\n`).join('');
}

function describeBaseline({ measured_at, measurement }: Baseline, { data }: Snapshot): string[] {
  const { services, sites, databases, files } = measurement;
  // The files of a database server differ after every restore of a dump.
  const trees = files
    .filter((entry) => entry.kind === 'tree')
    .filter(({ item }) => data.some(({ id, files_of }) => id === item && files_of === null));
  return [
    `Production on ${formatUtcDateTime(measured_at)}`,
    ...services.filter(isMeasuredService).map((service) => `Service ${service.name}: ${describeState(service)}`),
    ...sites.map((site) => `Site ${site.url}: ${describeSite(site)}`),
    ...databases.flatMap(listTables),
    ...trees.map(
      (tree) => `${titleOfItem(tree.item)}: ${tree.incomplete === undefined ? '' : 'at least '}${describeAmount(tree)}`,
    ),
  ];
}

function listTables(entry: DatabaseEntry): string[] {
  if (entry.kind !== 'database') return [];
  const { item } = engineOf(entry.engine).measuring.units;
  const largest = entry.tables
    .flatMap(({ name, rows }) => (rows === null ? [] : { name, count: Math.round(rows.estimate) }))
    .toSorted((a, b) => b.count - a.count)
    .slice(0, LARGEST_TABLES);
  return [
    `Database ${entry.name}: ${describeDatabase(entry)}`,
    ...largest.map(({ name, count }) => `  ${name}: about ${countOf(count, item, `${item}s`)}`),
  ];
}
