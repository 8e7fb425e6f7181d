/**
 * The target's own restic or Borg restores a dump, which is loaded there. Any obstacle closes this route, so only this
 * laptop's own read can call the backup corrupt.
 */
import { EngineError } from '../../../../contract/errors.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { isUnusable } from '../../../backups/core/fault.ts';
import { engineOf } from '../../../databases/registry.ts';
import { judgeStaging, type Staging } from '../../staging/stage-backup.ts';
import { TargetDump } from '../../target-dumps/target-dump.ts';
import { readFetched, verifyStaged } from './read-point.ts';
import { type OpenedPoint, type Restored, RouteClosed } from './route.ts';

const NOT_ASKED_FOR = 'it is not what the step asks for';

export async function dumpOnTarget(point: OpenedPoint, context: BackupContext): Promise<Restored> {
  const dump = createDump(point, context);
  const delivery = { ...point.request.delivery, onTarget: dump };
  let staging: Staging;
  try {
    staging = await readFetched(point, { fetch: dump.restore, delivery }, context);
  } catch (thrown) {
    // The dump itself may answer what its outline could not.
    const isUnanswered = thrown instanceof EngineError && dump.state === 'outlined' && !context.signal.aborted;
    if (isUnanswered || thrown instanceof RouteClosed) await dump.release();
    throw isUnanswered ? new RouteClosed(NOT_ASKED_FOR) : thrown;
  }
  await dump.release();
  const { state } = dump;
  // A whole server cannot be loaded a second time.
  const isFinal = state === 'unused' || state === 'loaded' || (state === 'loading' && delivery.undo === 'impossible');
  if (!isFinal) throw new RouteClosed(describeObstacle(staging));
  return verifyStaged(point, staging, context);
}

function createDump({ order, restore, request, scratchDir }: OpenedPoint, context: BackupContext): TargetDump {
  const { targetPolicy: policy, receiver } = restore;
  const { only, database, step } = request;
  const server = order.into === 'folder' ? undefined : engineOf(order.into).loading.outline;
  if (policy === undefined || server === undefined) throw new Error('the step cannot load a dump on its host');
  return new TargetDump({ policy, receiver, server, only, database, wanted: step.wanted }, { ...context, scratchDir });
}

function describeObstacle(staging: Staging): string {
  const obstacle = judgeStaging(staging).find((finding) => isUnusable(finding) || finding.outcome === 'unknown');
  return obstacle?.summary ?? NOT_ASKED_FOR;
}
