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
  return order === undefined ? [] : readCreatedNames(createdIn(captures, order.prefix));
}

/** Rehearsals produce no warning, because a temporary server never has the roles. */
export function noteCreatedRoles(
  run: RunState,
  { plan }: StepState,
  captures: Readonly<Record<string, string>> = {},
): void {
  const order = stageRequestOf(plan.block);
  if (order === undefined || run.mode !== 'live') return;
  for (const role of readCreatedRoles(createdIn(captures, order.prefix))) {
    run.createdRoles.push(role);
    run.lookout.push(`Step ${plan.number}: ${describeCreatedRole(role)}`);
  }
}

function createdIn(captures: Readonly<Record<string, string>>, prefix: string): string {
  return [CREATED, 'late_roles'].map((name) => captures[`${prefix}_${name}`] ?? '').join(' ');
}
