/** Prints the results of health checks. */
import { type HealthResult, type HealthRow, RESULT_LABELS, worstRowsFirst } from '../contract/health-results.ts';
import type { Terminal } from './terminal.ts';

const TONES = { passed: 'green', failed: 'red', unknown: 'amber', skipped: 'dim' } as const satisfies Record<
  HealthResult,
  string
>;
const LABEL_WIDTH = Math.max(...Object.values(RESULT_LABELS).map(({ length }) => length));

export function printHealthRows(terminal: Terminal, rows: readonly HealthRow[]): void {
  for (const { result, name, detail } of worstRowsFirst(rows)) {
    const label = terminal.paint(TONES[result], RESULT_LABELS[result].padEnd(LABEL_WIDTH));
    terminal.line(`  ${label}  ${name}${detail === '' ? '' : `: ${detail}`}`);
  }
}
