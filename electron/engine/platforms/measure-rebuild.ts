/** Measures a rebuilt host with the readers of production, and compares the result. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { compareMeasurements } from '../baselines/compare.ts';
import type { Occasion } from '../baselines/occasion.ts';
import type { SelectedBaseline } from '../baselines/store.ts';
import { parseAddressMap } from '../rebuild/addresses.ts';
import { pausedServices } from '../rebuild/paused-workloads.ts';
import type { RunComparison, TaskContext } from '../rebuild/task.ts';
import { measureSystem } from './measure-system.ts';

export interface RebuildRows {
  rows: ComparisonRow[];
  uncompared: ComparisonRow['part'][];
  backup_at: string | null;
}

export async function measureRebuild(
  context: TaskContext,
  comparing: RunComparison,
  selected: SelectedBaseline,
): Promise<RebuildRows> {
  const { settings, signal, clock } = context;
  const { baseline, history } = selected;
  const deployment = context.snapshot();
  const site = context.isLive ? 'live' : 'rehearsal';
  const addresses = new Map(Object.entries(parseAddressMap(context.values['address_map'] ?? '') ?? {}));
  const excluded = Object.keys(settings.exclude ?? {});
  const paused = pausedServices(deployment, settings);
  const occasion: Occasion = { reference: 'production', subject: site, deployment, excluded, paused, addresses };
  const references = [baseline.measurement];
  const found = await measureSystem(comparing.access, {
    deployment,
    settings,
    key: baseline.key,
    site,
    references,
    addresses,
    now: clock.now(),
    signal,
  });
  const rows = compareMeasurements(
    { expected: { ...baseline.measurement, files: [], databases: [] }, found, history },
    occasion,
  );
  return { rows, uncompared: ['files', 'databases'], backup_at: null };
}
