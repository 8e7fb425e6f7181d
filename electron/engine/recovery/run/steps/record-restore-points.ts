/**
 * Records the restore points used at the end of a live run. Runbooks with their own restore commands do not record this
 * themselves.
 */
import { statSync } from 'node:fs';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { listLosses } from '../../../../contract/restore-points.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { hashFile } from '../../../base/files/hash-file.ts';
import { summarizeLosses, TAMPERED } from '../../point-selection/point-findings.ts';
import { listRunValues } from '../rules/run-values.ts';
import type { RunContext } from './run-context.ts';
import { measureLoss } from './step-result.ts';
import { listEffectiveRestorePoints } from '../rules/stale-restore-points.ts';

export async function recordRestorePointsUsed(context: RunContext): Promise<void> {
  const { runState } = context;
  for (const point of listEffectiveRestorePoints(runState)) {
    const { slot, name, source, made_at, size, newest_at, has_wal_archive } = point;
    const users = listRunValues(runState).find(({ path }) => path === slot)?.users ?? [];
    const steps = runState.order
      .filter(({ plan, offPath }) => users.includes(plan.path) && plan.block.kind === 'run' && !offPath)
      .filter(({ plan: { block } }) => block.at?.verb !== 'check-target' && block.modes?.live !== 'skip');
    const last = steps.at(-1);
    // Any of the commands may be the one that restores.
    const haveAllRun = steps.every(({ state }) => state === 'succeeded');
    const recordsItself = steps.some(({ plan }) => stageRequestOf(plan.block) !== undefined);
    if (last === undefined || !haveAllRun || recordsItself || runState.restoredCopies.has(last.plan.path)) continue;
    const step = last.plan.path;
    const isUnchanged =
      statSync(source, { throwIfNoEntry: false })?.isFile() === true &&
      statSync(source).ctimeMs <= (last.finishedAt?.wall ?? 0);
    const sha256 = isUnchanged ? ((await hashFile(source).catch(() => null))?.sha256 ?? null) : null;
    const backup = slot.slice(slot.lastIndexOf('/') + 1).replaceAll('_', '-');
    const loss = measureLoss(runState, Date.parse(newest_at ?? made_at));
    const measured: RunEventBody[] =
      runState.plan.snapshot.root.runbook.front.targets?.rpo_from === undefined &&
      (newest_at !== null || !has_wal_archive)
        ? [{ type: 'rpo.measured', data: { step, ...loss, newest_of: newest_at === null ? 'copy' : 'row' } }]
        : [];
    // These commands do not verify the backup, so every failed test stands.
    const lacks = point.is_tampered ? TAMPERED : summarizeLosses(has_wal_archive ? [] : listLosses(point));
    await context.record(() => [
      {
        type: 'backup.restored',
        data: {
          step,
          backup,
          copy: name,
          source,
          made_at,
          size,
          sha256,
          amount: '',
          kept: null,
          ...(lacks && { lacks }),
        },
      },
      ...measured,
    ]);
  }
}
