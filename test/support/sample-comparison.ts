/** A stand-in for the result of comparing a photo site with production, with every kind of row. */
import type { ComparisonSummary, ProductionComparison } from '../../electron/contract/production-comparison.ts';
import { HOUR_MS, iso } from '../../electron/contract/wording.ts';
import { type Cells, different, expected, matching, notCompared } from '../../electron/engine/comparison/rows.ts';
import { recordNightlyRehearsal } from '../../electron/engine/rebuild/nightly-rehearsals.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import type { CommandFolder } from './command-folder.ts';
import { REBUILT } from './system-row.ts';
import { openFolder } from './till.ts';

const cells = (part: Cells['part'], item: string, production: string, found: string): Cells => ({
  part,
  item,
  production,
  found,
});

export const LOG_LINE = 'cannot open fonts.cache';
const ODD_NAME = `=1+1 <img src=x> [a](b) | \u202egpj\u001b[2J\n${'long'.repeat(20)}`;

export const ROWS = {
  folder: different(cells('files', 'Folder uploads/raw', '31 files, 4.4 GB', 'Missing: not in the backup'), {
    identity: ['raw'],
    effect: 'not-ready',
    data_item: 'volume:uploads',
  }),
  service: different(cells('services', 'Service resizer', 'Running for 9 d', `Restarted 4 times: ${LOG_LINE}`), {
    identity: ['resizer'],
    effect: 'not-ready',
    log: ['\0\u001b[8mstarting', LOG_LINE],
  }),
  odd: different(cells('files', ODD_NAME, 'Owner 33', 'Owner 0'), { identity: ['odd'], effect: 'at-risk' }),
  gap: notCompared(
    cells('databases', 'Database search', 'Not measured', '3 tables'),
    'The server did not answer in time. Refresh the snapshot.',
  ),
  site: matching(cells('sites', 'https://photos.example.com/', '200, “Photos”', '200, “Photos”')),
  newer: expected(cells('files', 'Other folders of uploads', '912 files', '905 files'), '7 are newer'),
};

export function sampleComparison(more: Partial<ProductionComparison> = {}): ProductionComparison {
  const now = Date.now();
  return {
    subject: 'rehearsal',
    at: iso(now),
    measured_at: iso(now - HOUR_MS),
    backup_at: iso(now - 2 * HOUR_MS),
    rows: Object.values(ROWS),
    ...more,
  };
}

export function summaryOf(
  { rows }: ProductionComparison,
  blob = { sha256: '0'.repeat(64), size: 1 },
): ComparisonSummary {
  const idsOf = (effect: string): string[] =>
    rows.flatMap(({ difference }) => (difference?.effect === effect ? difference.id : []));
  const notReady = idsOf('not-ready');
  return {
    blob,
    has_baseline: true,
    uncompared: [],
    not_ready: notReady,
    at_risk: idsOf('at-risk'),
    has_failed: notReady.length > 0,
  };
}

/** Records the sample as the result of a nightly rehearsal of the latest snapshot. */
export async function recordSampleComparison(cli: CommandFolder, system: string): Promise<void> {
  const folder = openFolder(cli);
  const comparison = sampleComparison();
  const blob = folder.journal.blobs.put(Buffer.from(JSON.stringify(comparison)));
  const snapshot = new SnapshotCatalog(cli.data).ids(system).at(-1) ?? null;
  const coverage = { ...REBUILT, snapshot, comparison: summaryOf(comparison, blob) };
  recordNightlyRehearsal(folder.journal, { system, outcome: 'fail', coverage, seconds: 9 });
  await folder.close();
}
