/** What a comparison says about a system that has no baseline. */
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import { isFromLocalFile, type SnapshotSettings } from '../../../contract/system.ts';
import { iso } from '../../../contract/wording.ts';
import { notCompared } from '../rows.ts';

export function howToMeasure(system: string, settings: SnapshotSettings): string {
  if (isFromLocalFile(settings))
    return 'To read it from its server, add it under a new name: blackstart system add NAME --from ssh://USER@HOST';
  return `To measure it, run: blackstart system refresh ${system}`;
}

export function withoutBaseline(system: string, settings: SnapshotSettings, now: number): ProductionComparison {
  const reason = `Production has not been measured. ${howToMeasure(system, settings)}`;
  const row = notCompared(
    { part: 'files', item: 'Files and databases', production: 'Unknown', found: 'Not measured' },
    reason,
  );
  return { subject: 'backup', at: iso(now), measured_at: null, backup_at: null, rows: [row] };
}
