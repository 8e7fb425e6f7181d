/** A run stores its compiled steps, and only the engine that they were compiled for may execute them. */
import { EngineError } from '../../../../contract/errors.ts';
import type { RunState } from './state.ts';

/** Increment it when a run that the last release has started would no longer be executed correctly. */
export const PLAN_VERSION = 2;

export const hasOtherPlanVersion = ({ created }: RunState): boolean => created.plan_version !== PLAN_VERSION;

/** After the abort, only a rehearsal's teardown is left, which may still be resumed. */
export const canOnlyBeAborted = (run: RunState): boolean =>
  run.finished === null && run.aborted === null && hasOtherPlanVersion(run);

/** @throws EngineError `refused` */
export function requireResumable(run: RunState): void {
  if (!canOnlyBeAborted(run)) return;
  throw new EngineError(
    'refused',
    `Run ${run.id} cannot be resumed, because another version of Blackstart started it.`,
    {
      hint: `Abort it, and start a new run. To abort it, run: blackstart abort ${run.id} --reason TEXT --by NAME`,
    },
  );
}
