/** Finds restore points that are on the server although the operator has chosen another one. Pure. */
import { type ChosenRestorePoint, isRestoreOf } from '../../../../contract/restore-points.ts';
import type { RunState, StepState } from '../state/state.ts';
import { formatUtcDateTime } from '../../../../contract/wording.ts';
import { listRunValues } from './run-values.ts';

export interface StaleRestorePoint {
  held: ChosenRestorePoint;
  chosen: ChosenRestorePoint;
  step: StepState;
}

export function listStaleRestorePoints(runState: RunState): StaleRestorePoint[] {
  if (runState.replacedCopies.length === 0) return [];
  return [...runState.chosenCopies.values()].flatMap((chosen) => {
    const users = listRunValues(runState).find(({ path }) => path === chosen.slot)?.users ?? [];
    const stale = runState.order
      .filter(({ plan }) => users.includes(plan.path) && plan.block.kind === 'run')
      .flatMap((step) => {
        const held = findFormerRestorePoint(runState, chosen.slot, step);
        return held === undefined || held.name === chosen.name ? [] : [{ held, chosen, step }];
      });
    return stale.slice(-1);
  });
}

/** Returns the restore point that the step used when it last succeeded, unless that was after the latest selection. */
function findFormerRestorePoint(
  { replacedCopies }: RunState,
  slot: string,
  step: StepState,
): ChosenRestorePoint | undefined {
  const { path } = step.plan;
  const replaced = replacedCopies.filter(({ copy, done }) => copy.slot === slot && done.has(path));
  const succeededAt = step.state === 'succeeded' ? step.finishedAt?.wall : replaced.at(-1)?.done.get(path);
  return replaced.find(({ done }) => done.get(path) === succeededAt)?.copy;
}

/**
 * Returns the restore points that determine the data loss. A step that is being repeated will restore the selected one.
 */
export function listEffectiveRestorePoints(runState: RunState): ChosenRestorePoint[] {
  const kept = listStaleRestorePoints(runState).filter(
    ({ step }) => !['pending', 'waiting', 'running'].includes(step.state),
  );
  return [...runState.chosenCopies.values()]
    .map((copy) => kept.find(({ chosen }) => chosen === copy)?.held ?? copy)
    .map((copy) => asRestored(runState, copy));
}

/** Describes other content under the name of a selected restore point. */
export function withoutTest(
  { sha256: _sha256, findings: _findings, ...chosen }: ChosenRestorePoint,
  { size, made_at }: Pick<ChosenRestorePoint, 'size' | 'made_at'>,
): ChosenRestorePoint {
  const note = 'This backup differs from the one that the run had selected.';
  return { ...chosen, size, made_at, note, is_replaced: true, standing: 'none', proven_at: null, newest_at: null };
}

/** A second location, a runbook's own commands and an earlier release can each have restored another file of that name. */
function asRestored({ restoredCopies }: RunState, chosen: ChosenRestorePoint): ChosenRestorePoint {
  const { proven_at: provenAt } = chosen;
  if (provenAt === null) return chosen;
  const latest = Math.max(Date.parse(provenAt), Date.parse(chosen.made_at));
  const other = [...restoredCopies.values()]
    .filter((restored) => isRestoreOf(chosen, restored))
    .find(({ sha256, made_at }) =>
      sha256 === null || chosen.sha256 === undefined ? Date.parse(made_at) > latest : sha256 !== chosen.sha256,
    );
  return other === undefined ? chosen : withoutTest(chosen, other);
}

export function describeStaleRestorePoint({ held, chosen, step }: StaleRestorePoint): string {
  return `The server still contains ${held.name} (${formatUtcDateTime(held.made_at)}). ${chosen.name} was selected later, but step ${step.plan.number} has not restored it.`;
}
