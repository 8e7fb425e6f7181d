/**
 * Returns whether a step can be marked as done manually or overridden. Approvals and decisions cannot: without an
 * answer, the steps that depend on them would be skipped as not needed.
 */
export function canBeDoneManually(kind: string): boolean {
  return kind !== 'approve' && kind !== 'decide';
}
