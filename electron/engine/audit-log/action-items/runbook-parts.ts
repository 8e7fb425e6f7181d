import type { Runbook } from '../../../contract/runbook.ts';

/**
 * Returns each runbook followed by its parts, for use in lists. A part is a partial runbook (`yaml part` block) with
 * its own id, title, objectives, exercises and known gaps.
 */
export function withParts(runbooks: readonly Runbook[]): Runbook[] {
  return runbooks.flatMap(({ parts = [], ...whole }) => [
    whole,
    ...parts.map(({ findings = whole.findings, ...part }) => ({
      ...whole,
      findings,
      front: { ...whole.front, drills: [], history: [], ...part },
    })),
  ]);
}
