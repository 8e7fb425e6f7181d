/** The actions with which Velero restores a claim. They follow the action that selects the restore point. */
import { PREVIOUS } from '../../../../contract/stage-request.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { isOnCluster } from '../../../../contract/system.ts';
import type { LoadTarget } from '../../../databases/core/load-target.ts';
import { NoSandbox } from '../../../runbooks/system-file/resolved-targets.ts';
import type { StepPlacer } from '../../../runbooks/system-file/step-placer.ts';
import { isClaim } from '../../../runbooks/system-file/targets/claim.ts';
import { TargetError } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { APPLY, clusterArgs, TEMPORARY_LABEL } from './cluster-access.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';

/** The objects name their namespaces, because some are in Velero's. */
const ANY_NAMESPACE = '--namespace=';

/** @throws TargetError, or NoSandbox in a rehearsal without a sandbox cluster. */
export function veleroActions(placer: StepPlacer, { named, fact, isNewHost }: LoadTarget): StepAction[] {
  const place = placer.place();
  if (place.isTemporary)
    throw new NoSandbox(place.name, 'A rehearsal of the rebuild on a sandbox cluster with Velero.');
  const cluster = place.parent;
  if (cluster === null || !isClaim(place) || !isOnCluster(placer.resolver.system?.snapshot))
    throw new TargetError(
      'Velero can only restore into a claim of a system with a snapshot.',
      'Run: blackstart system add NAME --from kubernetes://CONTEXT/NAMESPACE',
    );
  const args = {
    ...clusterArgs(cluster),
    claim: place.behaviour.fields['volume'] ?? '',
    staged: fact('staged'),
    occupied: isNewHost === true ? '{{target_occupied}}' : 'true',
    previous: named(PREVIOUS),
  };
  const withInput = (argv: string[]): string[] => placer.at(cluster, [...argv, ANY_NAMESPACE], { readsInput: true });
  const removePods = placer.at(cluster, ['kubectl', 'delete', 'pods', `--selector=${TEMPORARY_LABEL}=claim`]);
  return [
    {
      title: 'Find the backup in Velero, and verify that its location is read-only',
      by_hand: 'velero backup get must list it, and velero backup-location get must show ReadOnly.',
      ...task('velero-find', args),
    },
    { title: 'Remove the temporary pod of an earlier attempt', run: removePods },
    {
      title: 'Keep the volume of the claim, if it has data',
      run: withInput(APPLY),
      by_hand: 'The input sets the reclaim policy of its PersistentVolume to Retain.',
      ...task('velero-prepare', args),
      ...taskCaptures({ [named(PREVIOUS)]: 'string' }),
    },
    {
      title: 'Remove the claim, if Velero needs a new one',
      run: withInput(['kubectl', 'delete', '--ignore-not-found', '--wait=false', '--filename=-']),
      by_hand: 'The input is the claim. An empty one stays for a file system backup.',
      ...task('velero-clear', args),
    },
    {
      title: 'Restore the claim with Velero',
      run: withInput(APPLY),
      by_hand:
        'The input is a Restore, with resource modifiers that replace every pod with one that only sleeps. The recovery plan has both.',
      ...task('velero-restore', args),
    },
    { title: 'Remove the temporary pod', run: removePods },
  ];
}
