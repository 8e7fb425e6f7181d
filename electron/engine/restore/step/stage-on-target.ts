/**
 * Tries to load a step's dump on its target, and streams it after any obstacle. So only this laptop's own read can call
 * the backup corrupt.
 */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { EngineError } from '../../../contract/errors.ts';
import { engineOf } from '../../databases/registry.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { isUnusable } from '../../backups/core/fault.ts';
import { TargetDump } from '../target-dumps/target-dump.ts';
import { judgeStaging, type Staging } from '../staging/stage-backup.ts';
import type { BackupRestoreRequest } from '../staging/staged.ts';
import type { StepRestore } from './step-restore.ts';

interface DumpStep {
  order: StageRequest;
  restore: StepRestore;
  asked: BackupRestoreRequest;
}

type Stage = (request: BackupRestoreRequest) => Promise<Staging>;

export async function stageOnTargetFirst(step: DumpStep, stage: Stage, context: BackupContext): Promise<Staging> {
  const { asked, order } = step;
  const { targetPolicy: policy, receiver } = step.restore;
  const { delivery, only, database } = asked;
  const server = order.into === 'folder' ? undefined : engineOf(order.into).loading.outline;
  if (policy === undefined || server === undefined || delivery === undefined || asked.step === undefined)
    return stage(asked);

  const onTarget = new TargetDump({ policy, receiver, server, only, database, wanted: asked.step.wanted }, context);
  const staging = await stage({ ...asked, delivery: { ...delivery, onTarget } }).catch((thrown: unknown) => {
    // The dump itself may answer what its outline could not.
    if (thrown instanceof EngineError && onTarget.state === 'outlined') return null;
    throw thrown;
  });
  context.signal.throwIfAborted();
  const { state } = onTarget;
  // A whole server cannot be loaded a second time.
  const isFinal = state === 'unused' || state === 'loaded' || (state === 'loading' && delivery.undo === 'impossible');
  if (staging !== null && isFinal) {
    await onTarget.release();
    return staging;
  }
  await onTarget.giveUp(describeObstacle(staging));
  return stage(asked);
}

function describeObstacle(staging: Staging | null): string {
  const findings = staging === null ? [] : judgeStaging(staging);
  const obstacle = findings.find((finding) => isUnusable(finding) || finding.outcome === 'unknown');
  return obstacle?.summary ?? 'it is not what the step asks for';
}
