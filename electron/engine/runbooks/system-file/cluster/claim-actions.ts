/** Mounts a PersistentVolumeClaim in a temporary pod while it is restored. */
import type { StepAction } from '../../../../contract/step.ts';
import { isOnCluster } from '../../../../contract/system.ts';
import { claimPodName, isClaim } from '../targets/claim.ts';
import { TargetError } from '../targets/target-behaviour.ts';
import { machineOf } from '../resolved-targets.ts';
import type { StepPlacer } from '../step-placer.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { isVeleroPath } from '../../../../contract/velero.ts';
import type { LoadTarget } from '../../../databases/core/load-target.ts';
import { planLoad } from '../../../databases/plan-load.ts';
import { engineAction } from '../engine-action.ts';
import { veleroActions } from './velero-actions.ts';

/** Returns null unless Velero restores the backup, or the target is a claim or is in one. */
export function claimActions({ backup }: StageRequest, target: LoadTarget, placer: StepPlacer): StepAction[] | null {
  if (isVeleroPath(backup.only)) return veleroActions(placer, target);
  const volume = machineOf(placer.place());
  const cluster = volume !== null && isClaim(volume) ? volume.parent : null;
  if (cluster === null) return null;
  const actions = planLoad(target);
  if (!isOnCluster(placer.resolver.system?.snapshot))
    throw new TargetError(
      'A restore into a claim requires a snapshot, which has the image for a temporary pod.',
      'Run: blackstart system add NAME --from kubernetes://CONTEXT/NAMESPACE',
    );
  const claim = volume?.behaviour.fields['volume'] ?? '';
  const remove = (): string[] =>
    placer.at(cluster, ['kubectl', 'delete', `pod/${claimPodName(claim)}`, '--ignore-not-found']);
  return [
    { title: 'Remove the temporary pod of an earlier attempt', run: remove() },
    engineAction(placer, cluster, {
      title: 'Mount the claim in a temporary pod',
      by_hand: `Create a pod named ${claimPodName(claim)} that only sleeps. Its image has sh and tar, and its working directory is the claim.`,
      call: { do: 'mount-claim', claim },
    }),
    ...actions,
    { title: 'Remove the temporary pod', run: remove() },
  ];
}
