/** Tracks the roles that a `restore` step has created and adds a warning for each. */
import { stageRequestOf } from '../../../../contract/step.ts';
import {
  CREATED,
  describeCreatedRole,
  readCreatedNames,
  readCreatedRoles,
} from '../../../../contract/run/created-roles.ts';
import type { RunState, StepState } from './state.ts';

/** Returns the accounts that the last attempt of a `restore` step has created. */
export function listCreatedAccounts({ plan, captures }: StepState): string[] {
  const order = stageRequestOf(plan.block);
  return order === undefined ? [] : readCreatedNames(captures[`${order.prefix}_${CREATED}`] ?? '');
}

/** Rehearsals produce no warning, because a temporary server never has the roles. */
export function noteCreatedRoles(
  run: RunState,
  { plan }: StepState,
  captures: Readonly<Record<string, string>> = {},
): void {
  const order = stageRequestOf(plan.block);
  if (order === undefined || run.mode !== 'live') return;
  for (const role of readCreatedRoles(captures[`${order.prefix}_${CREATED}`] ?? '')) {
    run.createdRoles.push(role);
    run.lookout.push(`Step ${plan.number}: ${describeCreatedRole(role)}`);
  }
}
