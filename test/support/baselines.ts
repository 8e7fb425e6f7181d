/** Sample baselines for tests of their storage. */
import type { Baseline } from '../../electron/engine/comparison/baseline.ts';
import { NOTHING_MEASURED } from '../../electron/engine/comparison/measurement.ts';

export const SAMPLE_SNAPSHOT = '20261101T020000Z-0a1b2c3d';

/** Describes a shop whose container has written one folder. Its number of files is the time, which tells baselines apart. */
export function sampleBaseline(measuredMs: number, more: Partial<Baseline> = {}, path = '/app/invoices'): Baseline {
  const folders = [{ path, files: measuredMs, bytes: 0, evidence: null }];
  return {
    system: 'shop',
    snapshot: SAMPLE_SNAPSHOT,
    measured_at: new Date(measuredMs).toISOString(),
    key: Buffer.alloc(32, 1),
    measurement: { ...NOTHING_MEASURED, files: [{ kind: 'layer', item: 'container:web', service: 'web', folders }] },
    ...more,
  };
}
