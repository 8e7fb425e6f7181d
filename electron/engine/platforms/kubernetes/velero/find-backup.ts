/** Finds the selected restore point among the backups that Velero has synced into the target cluster. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STAGED_VELERO_CLAIM, StagedVeleroClaim } from '../../../../contract/velero.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { type ContextOf, type Runner, waitUntil } from '../../../rebuild/task.ts';
import { Cluster, namespaceOf } from '../rebuild/cluster.ts';
import { type Fields, nameOf, namespaceOfObject } from '../rebuild/objects.ts';
import { findWritableLocation } from './locations.ts';
import { RESTORE_MARK } from './restore-objects.ts';

/** By default, Velero syncs a location every minute. */
const SYNC_SECONDS = 300;

export type VeleroContext = ContextOf<'velero-restore'>;

export const readStagedClaim = ({ args }: VeleroContext): StagedVeleroClaim =>
  StagedVeleroClaim.parse(JSON.parse(readFileSync(join(args.staged, STAGED_VELERO_CLAIM), 'utf8')));

export const restoreIdOf = ({ args }: Pick<VeleroContext, 'args'>): string =>
  `blackstart-${hash('sha256', `${args.namespace}/${args.claim}`).slice(0, 12)}`;

export const veleroPhaseOf = (object: unknown): string => textAt(object, 'status', 'phase') ?? 'New';

export const hasFinished = (restore: unknown): boolean =>
  ['Completed', 'PartiallyFailed', 'Failed', 'FailedValidation'].includes(veleroPhaseOf(restore));

export const listVeleroObjects = (context: VeleroContext, kind: string, filter: string): Promise<Fields[]> =>
  new Cluster(context).get([`${kind}.velero.io`], ['--all-namespaces', filter]);

export const listRestores = (context: VeleroContext): Promise<Fields[]> =>
  listVeleroObjects(context, 'restores', `--selector=${RESTORE_MARK}=${restoreIdOf(context)}`);

export async function findSyncedBackup(context: VeleroContext): Promise<Fields | undefined> {
  const { backup, started, completed } = readStagedClaim(context);
  const named = await listVeleroObjects(context, 'backups', `--field-selector=metadata.name=${backup}`);
  const timeOf = (object: Fields, field: string): string => textAt(object, 'status', field) ?? '';
  return named.find(
    (object) => timeOf(object, 'startTimestamp') === started && timeOf(object, 'completionTimestamp') === completed,
  );
}

/** Velero shortens a long name in the same way for its labels. */
const asLabel = (name: string): string =>
  name.length <= 63 ? name : name.slice(0, 57) + hash('sha256', name).slice(0, 6);

async function findReasonToWait(context: VeleroContext): Promise<string | null> {
  const { backup, claim } = readStagedClaim(context);
  const unsynced = `Velero in this cluster has not synced the backup ${backup}. Check its bucket with: velero backup-location get`;
  if ((await findSyncedBackup(context)) === undefined) return unsynced;
  if (claim.pod !== undefined) {
    const volumes = await listVeleroObjects(
      context,
      'podvolumebackups',
      `--selector=velero.io/backup-name=${asLabel(backup)}`,
    );
    const isOfClaim = (volume: Fields): boolean =>
      textAt(volume, 'spec', 'pod', 'namespace') === claim.namespace &&
      textAt(volume, 'metadata', 'annotations', 'velero.io/pvc-name') === claim.name;
    if (!volumes.some(isOfClaim)) return unsynced;
  }
  const running = (await listRestores(context)).find((restore) => !hasFinished(restore));
  if (running === undefined) return null;
  return `The Velero restore ${nameOf(running)} of an earlier attempt has not finished. Wait for it, or restart Velero to cancel it.`;
}

/** Production's own cluster must keep writing its backups. */
async function isProduction(context: VeleroContext): Promise<boolean> {
  const snapshot = context.store.latest(context.system.system);
  const id = await new Cluster(context).id();
  return context.isLive && id !== null && snapshot !== null && id === namespaceOf(snapshot).cluster_id;
}

async function lacksNodeAgent(context: VeleroContext, backup: Fields): Promise<boolean> {
  const { method } = readStagedClaim(context).claim;
  if (method !== 'files' && method !== 'data-mover') return false;
  const found = await new Cluster(context).tryGet(
    ['daemonset/node-agent'],
    [`--namespace=${namespaceOfObject(backup)}`],
  );
  return found?.length === 0;
}

export const requireVeleroBackup: Runner<'velero-find'> = async (context) => {
  const reason = await waitUntil(context, SYNC_SECONDS, () => findReasonToWait(context));
  if (reason !== null) return { problem: reason };
  const backup = (await findSyncedBackup(context)) ?? {};
  if (await lacksNodeAgent(context, backup))
    return {
      problem:
        'Velero in this cluster has no node agent, which this claim needs. Install it with --use-node-agent, then retry.',
    };
  if (await isProduction(context)) return {};
  const problem = await findWritableLocation(new Cluster(context), backup);
  return problem === null ? {} : { problem };
};
