/** Makes a restore in place test its temporary pods before it stops or replaces anything. */
import type { Step } from '../../../../contract/runbook.ts';
import { actionsOf, isRebuild, stageRequestOf, type StepAction } from '../../../../contract/step.ts';
import { claimPodName } from '../targets/claim.ts';
import type { EngineWork } from '../../../../contract/engine-work.ts';

/** Returns the claim that a restore step mounts, and the work that does so. */
function findMount({ block }: Step): { claim: string; work: EngineWork } | undefined {
  for (const { work } of actionsOf(block)) {
    if (work?.call.do === 'mount-claim') return { claim: work.call.claim, work };
    if (work?.call.do === 'restore-with-velero') return { claim: work.call.velero.claim, work };
  }
  return undefined;
}

/**
 * Returns the first step that changes the system, and the restores into a claim that are certain to follow it. A rebuild
 * has none, because `check-target` tests its pods.
 */
function findClaimRestores(steps: readonly Step[]): { first: Step | undefined; restores: Step[] } {
  const live = isRebuild({ steps }) ? [] : steps.filter(({ block }) => (block.modes?.live ?? 'run') === 'run');
  const first = live.find(({ block }) => block.at?.does === 'stop' || block.at?.does === 'restore');
  const restores = live.filter(
    (step) =>
      step !== first && findMount(step) !== undefined && [undefined, first?.block.when].includes(step.block.when),
  );
  return { first, restores };
}

/**
 * The dry runs are actions of an existing step, so that runbooks that are already signed get them too.
 * @param compiled The steps of a live run. They are changed.
 * @param source The same steps, as they were read.
 */
export function addClaimDryRuns(compiled: readonly Step[], source: readonly Step[]): void {
  const { first, restores } = findClaimRestores(compiled);
  if (first?.block.kind !== 'run' || restores.length === 0) return;
  const dryRuns = new Map<string, StepAction>();
  for (const restore of restores) {
    const mount = findMount(restore);
    if (mount === undefined) continue;
    const { claim, work } = mount;
    const stopped = source
      .slice(0, compiled.indexOf(restore))
      .flatMap(({ written }) => (written?.kind === 'stop' ? written.what : []));
    dryRuns.set(claim, {
      title: `Dry-run the temporary pod for the claim ${claim}`,
      by_hand: `Create the pod ${claimPodName(claim)} with kubectl create --dry-run=server. It may only exceed a quota by what the stopped workloads release.`,
      work: { ...work, call: { do: 'test-claim-pod', claim, stopped } },
    });
  }
  // A restore must begin by staging its backup, which changes nothing.
  const position = stageRequestOf(first.block) === undefined ? 0 : 1;
  first.block = { ...first.block, actions: actionsOf(first.block).toSpliced(position, 0, ...dryRuns.values()) };
}
