/** Mounts a PersistentVolumeClaim in a temporary pod while it is restored. */
import type { StepAction } from '../../../../contract/step.ts';
import { isOnCluster } from '../../../../contract/system.ts';
import { claimPodName, isClaim } from '../../../runbooks/system-file/targets/claim.ts';
import { type ResolvedTarget, TargetError } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { machineOf } from '../../../runbooks/system-file/resolved-targets.ts';
import type { StepPlacer } from '../../../runbooks/system-file/step-placer.ts';
import { clusterArgs } from './cluster-access.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';

/** Returns the actions unchanged unless the target is a claim, or is in one. */
export function withClaimPod(placer: StepPlacer, place: ResolvedTarget, actions: StepAction[]): StepAction[] {
  const volume = machineOf(place);
  const cluster = volume !== null && isClaim(volume) ? volume.parent : null;
  if (cluster === null) return actions;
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
    {
      title: 'Mount the claim in a temporary pod',
      run: placer.at(cluster, ['kubectl', 'create', '--filename=-'], { readsInput: true }),
      by_hand: `The input is a pod named ${claimPodName(claim)} that only sleeps. Its image has sh and tar, and its working directory is the claim.`,
      ...task('claim-pod', { ...clusterArgs(cluster), claim }),
    },
    ...actions,
    { title: 'Remove the temporary pod', run: remove() },
  ];
}
