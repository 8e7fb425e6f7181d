/**
 * Returns whether a step can be marked as done manually or overridden. Approvals and decisions cannot: without an
 * answer, the steps that depend on them would be skipped as not needed.
 */
export function canBeDoneManually(kind: string): boolean {
  return kind !== 'approve' && kind !== 'decide';
}

/** The output of one command can stand in for a step. That of several rows or actions, or of a poll, cannot. */
export const takesPastedOutput = (kind: string, rows: readonly unknown[] = []): boolean =>
  kind === 'run' && rows.length === 0;
