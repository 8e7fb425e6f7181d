/** Compares a cron job or timer. It must come back with its schedule, and paused. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { type Cells, different, expected } from '../rows.ts';
import type { ServicePair } from './judge-state.ts';
import type { MeasuredService } from './measured.ts';

function describeJob({ state, schedule }: MeasuredService): string {
  if (schedule === undefined) return 'Missing';
  return state === 'running' ? `Runs ${schedule}` : `Paused (${schedule})`;
}

export function compareJob({ production, found }: ServicePair): ComparisonRow {
  const { name } = production;
  const cells: Cells = {
    part: 'services',
    item: `Job ${name}`,
    production: describeJob(production),
    found: describeJob(found),
  };
  if (found.schedule !== production.schedule)
    return different(cells, { identity: [name, 'schedule', cells.found], effect: 'not-ready' });
  if (found.state !== 'running') return expected(cells, 'paused until it is released');
  return different({ ...cells, found: 'Not paused' }, { identity: [name, 'not-paused'], effect: 'at-risk' });
}
