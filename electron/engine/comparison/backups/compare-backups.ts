/** Compares what the restore steps take from the backups with production's baseline. No side effects. */
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import { compareMeasurements } from '../compare.ts';
import { type Measurement, NOTHING_MEASURED } from '../measurement.ts';
import type { Occasion } from '../occasion.ts';
import type { SelectedBaseline } from '../store.ts';
import { type MeasuredRestore, mergeRestores } from './measured-restore.ts';
import { lostServerOf } from '../../../contract/lost-server.ts';

export interface MeasuredBackups {
  deployment: Deployment;
  excluded: readonly string[];
  selected: SelectedBaseline;
  restores: readonly MeasuredRestore[];
  now: number;
  excludeRules?: Occasion['excludeRules'];
}

export function backupOccasion(deployment: Deployment, excluded: readonly string[]): Occasion {
  return { reference: 'production', subject: 'backup', deployment, excluded, paused: [], addresses: new Map() };
}

/** A data item without a restore step is left out, because it fails the check whatever the backups contain. */
export function compareBackups({
  deployment,
  excluded,
  selected,
  restores,
  now,
  excludeRules,
}: MeasuredBackups): ProductionComparison {
  const { measurement, measured_at } = selected.baseline;
  const restored = new Set(restores.flatMap(({ items }) => items));
  const isExpected = ({ item }: { item: string }): boolean =>
    !excluded.includes(item) && (restored.has(item) || item.startsWith('container:'));
  const expected: Measurement = {
    ...NOTHING_MEASURED,
    files: measurement.files.filter(isExpected),
    databases: measurement.databases.filter(isExpected),
  };
  const compared = { expected, found: mergeRestores(restores), history: selected.history };
  const times = restores.flatMap(({ made_ms }) => made_ms ?? []);
  const lostServer = lostServerOf(deployment);
  return {
    subject: 'backup',
    at: iso(now),
    measured_at,
    ...(lostServer !== undefined && { lost_server: lostServer }),
    backup_at: times.length === 0 ? null : iso(Math.min(...times)),
    rows: compareMeasurements(compared, { ...backupOccasion(deployment, excluded), excludeRules }),
  };
}
