/** Lets Velero restore a claim. That needs no snapshot key, so a restore in place can do it too. */
import { randomBytes, hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NO_CLASS } from '../../../../contract/rebuild.ts';
import { type VeleroClaim, STAGED_VELERO_CLAIM, StagedVeleroClaim } from '../../../../contract/velero.ts';
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { claimPodName } from '../../../runbooks/system-file/targets/claim.ts';
import { apply, removeTemporaryPods, ANY_NAMESPACE, remove } from '../rebuild/apply.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { admitClaimPod } from '../rebuild/claim-pod.ts';
import { Cluster, namespaceOf } from '../rebuild/cluster.ts';
import { type Fields, nameOf, removeFields, namespaceOfObject } from '../rebuild/objects.ts';
import { classMapOf } from '../rebuild/planned-objects.ts';
import { waitForPods } from '../rebuild/wait-for-pods.ts';
import {
  inNamespace,
  RESTORE_MARK,
  restoreOfFiles,
  restoreOfSnapshot,
  type RestoreRequest,
  UNUSED_LABEL,
} from './restore-objects.ts';
import { findWritableLocation } from './locations.ts';
import type { VeleroRequest } from '../../../../contract/engine-work.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { failWith, RebuildProblem } from '../../../rebuild/host.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';

// Finds the selected restore point among the backups that Velero has synced into the target cluster.

/** By default, Velero syncs a location every minute. */
const SYNC_SECONDS = 300;

type VeleroContext = RebuildContext & { velero: VeleroRequest };

const readStagedClaim = ({ velero }: VeleroContext): StagedVeleroClaim =>
  StagedVeleroClaim.parse(JSON.parse(readFileSync(join(velero.staged, STAGED_VELERO_CLAIM), 'utf8')));

const restoreIdOf = ({ kube, velero }: VeleroContext): string =>
  `blackstart-${hash('sha256', `${kube.namespace}/${velero.claim}`).slice(0, 12)}`;

const veleroPhaseOf = (object: unknown): string => textAt(object, 'status', 'phase') ?? 'New';

const hasFinished = (restore: unknown): boolean =>
  ['Completed', 'PartiallyFailed', 'Failed', 'FailedValidation'].includes(veleroPhaseOf(restore));

const listVeleroObjects = (context: VeleroContext, kind: string, filter: string): Promise<Fields[]> =>
  new Cluster(context).get([`${kind}.velero.io`], ['--all-namespaces', filter]);

const listRestores = (context: VeleroContext): Promise<Fields[]> =>
  listVeleroObjects(context, 'restores', `--selector=${RESTORE_MARK}=${restoreIdOf(context)}`);

async function findSyncedBackup(context: VeleroContext): Promise<Fields | undefined> {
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

export async function requireVeleroBackup(context: VeleroContext): Promise<void> {
  failWith(await waitUntil(context, SYNC_SECONDS, () => findReasonToWait(context)));
  const backup = (await findSyncedBackup(context)) ?? {};
  if (await lacksNodeAgent(context, backup))
    throw new RebuildProblem(
      'Velero in this cluster has no node agent, which this claim needs. Install it with --use-node-agent, then retry.',
    );
  if (!(await isProduction(context))) failWith(await findWritableLocation(new Cluster(context), backup));
}

const DELETE_SECONDS = 300;
/** Velero's own limit is four hours by default. */
const RESTORE_SECONDS = 48 * 3600;
const RESTORE_NAME = 'velero.io/restore-name';

/** It is made before the claim is deleted. */
interface Plan {
  name: string;
  replacesClaim: boolean;
  objects: Fields[];
}

export async function restoreWithVelero(context: VeleroContext): Promise<void> {
  await removeTemporaryPods(context, 'claim');
  await context.begin('Keep the volume of the claim, if it has data');
  const plan = await prepare(context);
  await context.begin('Remove the claim, if Velero needs a new one');
  await clear(context, plan);
  await context.begin('Start the restore, and wait for it');
  await restoreClaim(context, plan);
  await removeTemporaryPods(context, 'claim');
}

const isSnapshot = ({ method }: VeleroClaim): boolean => method !== 'files' && method !== 'empty';

async function readClaim(context: VeleroContext): Promise<Fields | undefined> {
  const [claim] = await new Cluster(context).get([`persistentvolumeclaim/${context.velero.claim}`]);
  return claim;
}

/** An earlier attempt may have deleted the claim. The one in the backup then takes its place. */
function emptyClaim(context: VeleroContext, existing: Fields | undefined, source: VeleroClaim): Fields {
  const spec = Object.fromEntries(entriesAt(existing ?? source, 'spec'));
  removeFields(spec, 'volumeName', 'dataSource', 'dataSourceRef');
  const mapped = classMapOf(context, 'storage').get(textAt(spec, 'storageClassName') || NO_CLASS);
  if (existing === undefined && mapped !== undefined) spec['storageClassName'] = mapped;
  const kept = entriesAt(existing, 'metadata', 'annotations').filter(([key]) => !key.includes('kubernetes.io/'));
  const metadata = {
    name: context.velero.claim,
    labels: valueAt(existing, 'metadata', 'labels') ?? source.labels,
    annotations: { ...Object.fromEntries(kept), [RESTORE_MARK]: 'started' },
  };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec };
}

function objectsOf(request: RestoreRequest, source: VeleroClaim): Fields[] {
  if (isSnapshot(source)) return restoreOfSnapshot(request);
  const restore = source.pod === undefined ? [] : restoreOfFiles(request, source.pod);
  return [inNamespace(request.claim, request.namespace), ...restore];
}

async function prepare(context: VeleroContext): Promise<Plan> {
  const { claim: name, occupied, previous } = context.velero;
  const { namespace } = context.kube;
  const { backup, claim: source, neighbours } = readStagedClaim(context);
  if (isSnapshot(source) && source.name !== name)
    throw new RebuildProblem(
      `Velero cannot restore the snapshot of the claim ${source.name} as ${name}. Fix the step.`,
    );
  const pod = await admitClaimPod(context, name);
  // A class that waits for its first consumer only creates a volume for a pod that the scheduler places.
  removeFields(pod['spec'], 'nodeName');
  const existing = await readClaim(context);
  const id = restoreIdOf(context);
  const request: RestoreRequest = {
    id,
    name: `${id}-${randomBytes(4).toString('hex')}`,
    veleroNamespace: namespaceOfObject(await findSyncedBackup(context)),
    backup,
    source,
    neighbours,
    namespace,
    claim: emptyClaim(context, existing, source),
    pod,
  };
  // Velero adds its files to those in the volume, and never restores a snapshot into an existing claim.
  const isUsed = occupied === 'true' || textAt(existing, 'metadata', 'annotations', RESTORE_MARK) !== undefined;
  const plan = { name: request.name, replacesClaim: isUsed || isSnapshot(source), objects: objectsOf(request, source) };
  const volume = textAt(existing, 'spec', 'volumeName');
  // On a retry, the previous data is the volume that the first attempt has kept.
  const earlier = context.values[previous] ?? 'nothing';
  context.capture({ [previous]: earlier });
  if (occupied !== 'true' || volume === undefined) return plan;
  const spec = { persistentVolumeReclaimPolicy: 'Retain' };
  await apply(
    context,
    [{ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: volume }, spec }],
    ANY_NAMESPACE,
  );
  context.print(`The previous data stays in persistentvolume/${volume}.`);
  if (earlier === 'nothing') context.capture({ [previous]: `persistentvolume/${volume}` });
  return plan;
}

/** Also removes the finished Restores of this claim, so that nightly rehearsals do not accumulate them. */
async function clear(context: VeleroContext, { replacesClaim }: Plan): Promise<void> {
  const claim = replacesClaim ? await readClaim(context) : undefined;
  await remove(context, (await listRestores(context)).concat(claim ?? []), '--wait=false', ANY_NAMESPACE);
  if (claim === undefined) return;
  const inUse = `A pod still uses the claim ${nameOf(claim)}. Delete that pod, even if it has completed.`;
  const problem = await waitUntil(context, DELETE_SECONDS, async () =>
    (await readClaim(context)) === undefined ? null : inUse,
  );
  failWith(problem);
}

/** Velero also reports "Completed" if it has skipped the volume, so only the volume's own result counts. */
async function judgeFiles(context: VeleroContext, restore: string, volume: string): Promise<string | null> {
  const all = await listVeleroObjects(context, 'podvolumerestores', `--selector=${RESTORE_NAME}=${restore}`);
  const own = all.find((one) => textAt(one, 'spec', 'volume') === volume);
  if (veleroPhaseOf(own) === 'Completed') return null;
  return textAt(own, 'status', 'message') ?? 'No files were restored';
}

async function judgeSnapshot(
  context: VeleroContext,
  restore: Fields,
  { method, name }: VeleroClaim,
): Promise<string | null> {
  if (veleroPhaseOf(restore) !== 'Completed') return `The phase of its restore is ${veleroPhaseOf(restore)}`;
  const claim = await readClaim(context);
  if (textAt(claim, 'metadata', 'labels', RESTORE_NAME) !== nameOf(restore)) return 'It has not created the claim';
  const origin = method === 'native' ? 'volumeName' : method === 'csi' ? 'dataSource' : 'selector';
  if (valueAt(claim, 'spec', origin) === undefined)
    return 'It has created an empty claim. CSI snapshots need its feature EnableCSI';
  const selector = `--selector=${UNUSED_LABEL}=${restoreIdOf(context)}`;
  const unused = (await new Cluster(context).tryGet(['persistentvolumes'], [selector])) ?? [];
  if (unused.length > 0)
    context.print(
      `Warning: Velero also created these PersistentVolumes, which nothing uses: ${unused.map(nameOf).join(', ')}.`,
    );
  return (await waitForPods(context, [`pod/${claimPodName(name)}`], 'running')).problem;
}

async function restoreClaim(context: VeleroContext, { name, objects }: Plan): Promise<void> {
  const { claim } = readStagedClaim(context);
  await apply(context, objects, ANY_NAMESPACE);
  if (claim.method === 'empty') return;
  let restore: Fields = {};
  const waiting = await waitUntil(context, RESTORE_SECONDS, async () => {
    restore = (await listRestores(context)).find((one) => nameOf(one) === name) ?? { status: { phase: 'Failed' } };
    return hasFinished(restore) ? null : `The Velero restore ${name} has the phase ${veleroPhaseOf(restore)}.`;
  });
  failWith(waiting);
  const refusal =
    textAt(listAt(restore, 'status', 'validationErrors')[0]) ?? textAt(restore, 'status', 'failureReason');
  const fault =
    refusal ??
    (await (claim.pod === undefined
      ? judgeSnapshot(context, restore, claim)
      : judgeFiles(context, name, claim.pod.volume)));
  if (fault !== null)
    throw new RebuildProblem(
      `Velero did not restore the claim ${claim.name}. ${toSentence(fault)} For details, run: velero restore describe ${name} --details`,
    );
  context.print(`Velero has restored the claim ${claim.name}. The restore is ${name}.`);
}
