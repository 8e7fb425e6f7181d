/** Selects the baseline with which a rebuild is compared. */
import { isMeasuredService } from '../comparison/services/measured.ts';
import { BaselineStore, type SelectedBaseline } from '../comparison/store.ts';

/** Returns null without one, and if it has no measured service. */
export function selectBaseline(
  dataDir: string,
  snapshot: { system: string; id: string },
  timeMs: number,
): SelectedBaseline | null {
  const store = new BaselineStore(dataDir);
  // The script may have been updated since the restore point.
  for (const time of [timeMs, Number.MAX_SAFE_INTEGER]) {
    const selected = store.around(snapshot.system, time, snapshot.id);
    const { services = [], server } = selected?.baseline.measurement ?? {};
    // A server that only runs containers has no service of its own.
    if (services.some(isMeasuredService) || server !== undefined) return selected;
  }
  return null;
}
