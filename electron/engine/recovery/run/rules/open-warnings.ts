/**
 * Lists warnings about parameters that do not match the server. They remain on the run and in its report until the
 * cause is fixed.
 */
import { runbookOf } from '../../../../contract/run/plan.ts';
import { type RunState, valuesInScope } from '../../../../contract/run/state.ts';
import { describeHostMismatch } from '../../../system/definition/works-address.ts';
import { describeStaleCopy, listStaleCopies } from './stale-copies.ts';

export function listOpenWarnings(runState: RunState): string[] {
  if (runState.mode !== 'live') return [];
  const mismatch = describeHostMismatch(runbookOf(runState.plan, ''), valuesInScope(runState, ''));
  return [...(mismatch === null ? [] : [mismatch]), ...listStaleCopies(runState).map(describeStaleCopy)];
}
