/** Makes a restore in place test its temporary pods before it stops or replaces anything. */
import type { Step } from '../../../../contract/runbook.ts';
import { actionsOf, isRebuild, stageRequestOf, type StepAction } from '../../../../contract/step.ts';
import { claimPodName } from '../../../runbooks/system-file/targets/claim.ts';
import { hasTask, parseTaskArgs, task, type TaskArgs } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';

function claimArgsOf({ block }: Step): TaskArgs['claim-pod'] | undefined {
  for (const action of actionsOf(block)) {
    if (hasTask(action, 'claim-pod')) return parseTaskArgs('claim-pod', action.task?.args);
    if (!hasTask(action, 'velero-prepare')) continue;
    // Nothing is staged yet when the dry run starts.
    const { staged: _staged, ...args } = parseTaskArgs('velero-prepare', action.task?.args);
    return args;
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
      step !== first && claimArgsOf(step) !== undefined && [undefined, first?.block.when].includes(step.block.when),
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
    const args = claimArgsOf(restore);
    if (args === undefined) continue;
    const { claim, ...cluster } = args;
    const stopped = source
      .slice(0, compiled.indexOf(restore))
      .flatMap(({ written }) => (written?.kind === 'stop' ? written.what : []));
    dryRuns.set(claim, {
      title: `Dry-run the temporary pod for the claim ${claim}`,
      by_hand: `Create the pod ${claimPodName(claim)} with kubectl create --dry-run=server. It may only exceed a quota by what the stopped workloads release.`,
      ...task('claim-pod-dry-run', { ...cluster, claim, stopped: stopped.join(' ') }),
    });
  }
  // A restore must begin by staging its backup, which changes nothing.
  const position = stageRequestOf(first.block) === undefined ? 0 : 1;
  first.block = { ...first.block, actions: actionsOf(first.block).toSpliced(position, 0, ...dryRuns.values()) };
}
