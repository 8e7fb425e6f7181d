/** Turns a selected restore point and a step's request into what a route needs. It reads no data. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { FILES } from '../../backups/contents/content.ts';
import { backupTitle } from '../../detection/restore-points/detect-content.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { findRowFault, WantedPaths } from '../judge/judge-demands.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { programOfTarget, type BackupRestoreRequest, type DumpDelivery, takes } from '../staging/staged.ts';
import { destinationOfStep, createFolder } from './send-files.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { withoutLoad } from '../staging/stage-dump.ts';
import { NO_TARGET } from './discarding-target.ts';

import type { OpenedPoint, SelectedPoint } from './routes/route.ts';

export async function openPoint(
  point: SelectedPoint,
  scratchDir: string,
  context: BackupContext,
): Promise<OpenedPoint | CheckVerdict> {
  const { order, restore, copy } = point;
  const { only = '.', database, holds } = order.backup;
  const spec = await buildSpec(point, copy, context);
  if ('outcome' in spec) return spec;
  const target = targetOf(order);
  const mismatch = isVeleroPath(only) ? null : findMismatch(spec, target);
  if (mismatch !== null) return mismatch;

  const source = `${copy.name}\n${copy.made_at}`;
  const folder = createFolder(`${source}\n`, restore.receiver, context);
  const delivery = deliveryOf(point, context.scratchDir);
  const request: OpenedPoint['request'] = {
    target,
    only: only === '.' ? null : only,
    database,
    takesOwners: () => true,
    delivery: restore.receiver === NO_TARGET ? withoutLoad(delivery) : delivery,
    step: { newest: order.newest, wanted: new WantedPaths(holds) },
    destination: destinationOfStep(point, source, folder),
    onOpened: restore.onOpened,
    corruptFiles: restore.corruptFiles,
  };
  return { ...point, spec, request, folder, scratchDir };
}

function targetOf({ into, all_databases: isAll, known_as: at }: StageRequest): BackupRestoreRequest['target'] {
  if (into === 'folder') return { kind: 'folder', at };
  const content = databaseContentOf(into);
  const { dialect } = content;
  // Only SQL can export one database of several, so any other dump is staged whole.
  if (isAll === true || dialect === undefined) return { kind: 'all-databases', content };
  if (ADDRESSING[into].by === 'path') return { kind: 'file', at, dialect };
  const address = { user: null, host: null, port: null, database: at, settings: {} };
  return { kind: 'server', at, dialect, address };
}

function deliveryOf({ order, restore, time }: SelectedPoint, folder: string): DumpDelivery {
  const isWholeServer = order.all_databases === true || order.target === '';
  const hasStaging = order.into === 'folder' || databaseContentOf(order.into).dialect !== undefined;
  const isDisposable = order.was_occupied === 'false' && !isWholeServer;
  const undo = isWholeServer || !hasStaging ? 'impossible' : 'swap';
  return {
    receiver: restore.receiver,
    beforeLoading: restore.beforeLoading,
    updateLogins: restore.updateLogins,
    folder,
    database: order.target,
    owner: order.owner,
    undo: isDisposable ? 'discard' : undo,
    accepts(tables, madeMs) {
      const isTooRecent = time !== undefined && madeMs !== null && madeMs >= Date.parse(time);
      return !isTooRecent && findRowFault(order.backup, tables ?? []) === null;
    },
  };
}

function findMismatch({ engine }: BackupSpec, target: BackupRestoreRequest['target']): CheckVerdict | null {
  const { content } = FORMATS[engine];
  if (content === FILES || target.kind === 'folder' || takes({ target }, content)) return null;
  const place = programOfTarget(target);
  return unknown('refused', `This backup (${backupTitle(engine)}) cannot be restored to ${place}. Fix the step.`);
}
