/** What a step with `for_each` must have, and cannot have. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import { errorAt } from '../../../base/files/lint-finding.ts';
import type { RunbookDraft } from '../draft.ts';
import { rowName } from '../table-rows.ts';

const ONCE_A_STEP = ['capture', 'tty', 'background', 'undo', 'attach'] as const;

export function* checkTables(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.steps) {
    if (block.kind !== 'run' || block.for_each === undefined) continue;
    for (const field of ONCE_A_STEP.filter((name) => block[name] !== undefined))
      yield errorAt(
        locate([field]),
        'for-each',
        `for_each cannot be combined with ${field}.`,
        `Move ${field} into a step of its own.`,
      );
    const columns = Object.keys(block.for_each[0] ?? {}).join(', ');
    const names = block.for_each.map(rowName);
    for (const [index, row] of block.for_each.entries()) {
      const at = locate(['for_each', index]);
      if (Object.keys(row).join(', ') !== columns)
        yield errorAt(
          at,
          'for-each',
          'This row has other columns than the first.',
          `Give it ${columns}, in this order.`,
        );
      else if (names.indexOf(rowName(row)) < index || rowName(row) === '')
        yield errorAt(
          at,
          'for-each',
          'The first column names the row, and here it is empty or repeated.',
          'Begin with a column that is different in every row.',
        );
    }
  }
}
