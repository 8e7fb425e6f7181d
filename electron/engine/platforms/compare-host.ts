/** Compares the rebuilt server itself, and which of a system's ports answer from this laptop. */
import { describeError } from '../../contract/errors.ts';
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { compareReachability } from '../baselines/host/compare-reachability.ts';
import type { Occasion } from '../baselines/occasion.ts';
import { notCompared } from '../baselines/rows.ts';
import type { SelectedBaseline } from '../baselines/store.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { WithReaders } from './measuring.ts';
import { compareServer } from './server/measure/compare-server.ts';

interface HostRows {
  rows: ComparisonRow[];
  uncompared: ComparisonRow['part'][];
}

const UNMEASURED = {
  part: 'services',
  item: 'Server settings and ports',
  production: 'Unknown',
  found: 'Not measured',
} as const;

export async function compareHost(
  withReaders: WithReaders,
  request: MeasureRequest,
  selected: SelectedBaseline,
  occasion: Occasion,
): Promise<HostRows> {
  const { server: expected, reachability } = selected.baseline.measurement;
  if (expected === undefined && (reachability === undefined || request.site !== 'live'))
    return { rows: [], uncompared: [] };
  try {
    const measured = await withReaders(request.signal, async (readers) => readers.host?.(request));
    const rows = compareReachability(reachability, measured?.reachability);
    const found = measured?.server;
    if (expected === undefined || found === undefined) return { rows, uncompared: [] };
    const history = selected.history.flatMap(({ server }) => server ?? []);
    // Every sandbox can provide these lists.
    const isComplete = [expected, found].every(
      ({ accounts, packages, units }) => ![accounts, packages, units].includes(null),
    );
    return {
      rows: [...compareServer({ expected, found, history, occasion }), ...rows],
      uncompared: isComplete ? [] : ['services'],
    };
  } catch (thrown) {
    return {
      rows: [notCompared(UNMEASURED, `The comparison failed: ${describeError(thrown)}`)],
      uncompared: ['services'],
    };
  }
}
