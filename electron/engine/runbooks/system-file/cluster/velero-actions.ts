/** The actions with which Velero restores a claim. They follow the action that selects the restore point. */
import { PREVIOUS } from '../../../../contract/stage-request.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { isOnCluster } from '../../../../contract/system.ts';
import type { LoadTarget } from '../../../databases/core/load-target.ts';
import { NoSandbox } from '../resolved-targets.ts';
import type { StepPlacer } from '../step-placer.ts';
import { isClaim } from '../targets/claim.ts';
import { TargetError } from '../targets/target-behaviour.ts';
import { engineAction } from '../engine-action.ts';

export const FIND_IN_VELERO = 'Find the backup in Velero, and verify that its location is read-only';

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
  const velero = {
    claim: place.behaviour.fields['volume'] ?? '',
    staged: fact('staged'),
    occupied: isNewHost === true ? '{{target_occupied}}' : 'true',
    previous: named(PREVIOUS),
  };
  return [
    engineAction(placer, cluster, {
      title: FIND_IN_VELERO,
      by_hand: 'velero backup get must list it, and velero backup-location get must show ReadOnly.',
      call: { do: 'find-velero-backup', velero },
    }),
    engineAction(placer, cluster, {
      title: 'Restore the claim with Velero',
      by_hand:
        'Apply a Restore, with resource modifiers that replace every pod with one that only sleeps. The recovery plan has both.',
      call: { do: 'restore-with-velero', velero },
      captures: { [velero.previous]: 'string' },
    }),
  ];
}
