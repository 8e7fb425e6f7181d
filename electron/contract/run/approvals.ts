/** Determines which approvals count and who can still approve. */
import type { Person } from '../audit-log.ts';
import type { StepView } from '../run.ts';

type Given = readonly Pick<StepView['approvals'][number], 'by' | 'verdict'>[];

/** Returns the ids of those who approved since the last rejection. A rejection resets all earlier approvals. */
export function countedApprovers(approvals: Given): string[] {
  const refusal = approvals.findLastIndex(({ verdict }) => verdict === 'refused');
  return [...new Set(approvals.slice(refusal + 1).map(({ by }) => by))];
}

type Asked = Pick<StepView, 'approvals' | 'approvals_needed'>;

export function missingApprovals({ approvals, approvals_needed }: Asked): number {
  return Math.max(0, (approvals_needed?.quorum ?? 1) - countedApprovers(approvals).length);
}

/**
 * Returns the registered people who have a listed role and no current approval. The operator is excluded if the step
 * requires that.
 */
export function eligibleApprovers(people: readonly Person[], step: Asked, operator: string | null): Person[] {
  const needed = step.approvals_needed;
  const counted = countedApprovers(step.approvals);
  return people.filter((person) => {
    if (person.revoked_at !== null || counted.includes(person.id)) return false;
    if (needed === null) return true;
    if (needed.not_self && person.id === operator) return false;
    return person.roles.some((role) => needed.by.includes(role));
  });
}
