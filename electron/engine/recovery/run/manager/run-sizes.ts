/** Estimates the sizes of a run before it starts, and refuses a rehearsal that would fill this laptop's disk. */
import type { RestorePointSlot } from '../../../../contract/restore-points.ts';
import { describeLaptopShortage } from '../../../../contract/disk-space.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { howToChooseSandbox } from '../../../../contract/setup-commands.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { isRebuild, stageRequestOf } from '../../../../contract/step.ts';
import { freeBytes } from '../../../base/files/file-access.ts';
import { readSizes } from '../../../rebuild/read-sizes.ts';
import type { RecoverySizes } from '../../../rebuild/restored-sizes.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { isLeftOut } from '../../../runbooks/system-file/rehearsed-steps.ts';

export type SizeSources = Pick<RunManagerDeps, 'dataDir' | 'checksOf'>;

export function sizesOfRun(
  { dataDir, checksOf }: SizeSources,
  runbook: Runbook,
  slots: readonly RestorePointSlot[] = [],
  snapshot?: Snapshot,
): RecoverySizes {
  const hasRestores = runbook.steps.some(({ block }) => stageRequestOf(block) !== undefined);
  const checks = hasRestores ? (checksOf?.(runbook.front.id) ?? []) : [];
  return readSizes(new SnapshotStore(dataDir), { runbook, checks, slots }, snapshot);
}

/** @throws EngineError `disk` if not even the data fits. */
export function requireRoomForData(sources: SizeSources, runbook: Runbook): void {
  const steps = runbook.steps.filter(({ rehearsed, block }) => !isLeftOut(rehearsed ?? block));
  const { laptop, data } = sizesOfRun(sources, { ...runbook, steps });
  const free = freeBytes(sources.dataDir);
  if (free >= laptop + data) return;
  const needed = Math.max(laptop + data, sizesOfRun(sources, runbook).rehearsal);
  const isOnServer = isRebuild(runbook) && modelOf(runbook.system?.definition.snapshot)?.site === 'server';
  throw new EngineError('disk', describeLaptopShortage('the rehearsal', needed, free), {
    hint: isOnServer
      ? `Free up space, or rehearse on another machine. ${howToChooseSandbox(runbook.front.system)}`
      : 'Free up space, or choose a sandbox in the system’s settings ("rehearsal.places" in its file).',
  });
}
