/** Lists the snapshots that a rebuild can use, before its run starts. */
import type { SnapshotChoice } from '../../../contract/rebuild.ts';
import type { MethodParams } from '../../../contract/methods.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { selectSnapshot } from '../../rebuild/select-snapshot.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { timeOfData } from '../../../contract/restore-points.ts';
import { findSuspicion } from '../../../contract/suspicion.ts';
import { nullIfRefused } from '../../../contract/errors.ts';
import { leadingRestore } from '../../rebuild/leading-restore.ts';

export async function offerSnapshots(
  folder: DataFolder,
  { id, mode, params, is_attack: isAttack }: MethodParams<'run.snapshots'>,
): Promise<SnapshotChoice> {
  const { steps, front } = withExposedParams(folder.library.find(id).runbook);
  const { copies: slots } = await folder.runs.prepare({ id, mode: 'live', params });
  const slot = slots.find(({ name }) => leadingRestore(steps)?.copy === `{{${name}}}`);
  // A rehearsal restores the latest backup.
  const copy = mode === 'live' ? slot?.chosen : slot?.copies[0];
  const catalog = new SnapshotCatalog(folder.dataDir);
  const { system } = front;
  const suspicions = folder.suspicions().get(system) ?? [];
  const madeAt = copy == null ? null : timeOfData(copy);
  const belongs = nullIfRefused(() => selectSnapshot(catalog, system, '', madeAt, { suspicions, isAttack }));
  const { accepted } = catalog.history(system);
  return {
    belongs: belongs?.id ?? null,
    snapshots: catalog
      .list(system)
      .toReversed()
      .map((snapshot) => ({
        id: snapshot.id,
        taken_at: snapshot.taken_at,
        is_accepted: snapshot.id === accepted,
        ...(findSuspicion(suspicions, Date.parse(snapshot.taken_at)) && { is_suspect: true as const }),
      })),
  };
}
