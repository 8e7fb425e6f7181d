/** Finds what the rehearsal of an addition has restored, so that the checks do not read it again. */
import type { AddedSystem } from '../../../contract/add-system.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import type { RehearsedPart } from '../../backups/core/shared-reads.ts';
import { SANDBOX_RESTORED, SandboxRestore } from '../../checks/readiness/sandbox-restores.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { RunState } from '../../recovery/run/state/state.ts';

/** @param after The size of the journal before the rehearsal. */
export function listRehearsedParts(
  { journal, runs }: DataFolder,
  systems: readonly AddedSystem[],
  after: number,
): RehearsedPart[] {
  const parts = systems.flatMap(({ rehearsal }) =>
    rehearsal?.run == null ? [] : listOfRun(runs.stateOf(rehearsal.run)),
  );
  const restores = [...journal.events({ after, types: [SANDBOX_RESTORED] })].map(({ data }) =>
    SandboxRestore.parse(data),
  );
  // Systems can share a dump, and the checks of each need its data unless their own rehearsal has examined it.
  const hasExaminedDumps = systems.every(({ system }) =>
    restores.some((restore) => restore.system === system && restore.has_verified_keys),
  );
  return parts.filter(({ kind }) => kind === 'folder' || hasExaminedDumps);
}

function listOfRun({ order, restoredCopies }: RunState): RehearsedPart[] {
  return order.flatMap(({ plan, state }): RehearsedPart[] => {
    const request = stageRequestOf(plan.block);
    const restored = restoredCopies.get(plan.path);
    const only = request?.backup.only;
    if (state !== 'succeeded' || restored === undefined || only === undefined) return [];
    const { source, copy } = restored;
    return [{ source, copy, only, kind: request?.into === 'folder' ? 'folder' : 'dump' }];
  });
}
