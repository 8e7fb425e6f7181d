/** The `snapshot` probe checks one prerequisite of a rebuild. It is implemented in `snapshots/checks/`. */
import { unknown } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

export const probeSnapshot: ProbeRunner<'snapshot'> = async (probe, context) =>
  context.snapshot?.(probe, context) ??
  unknown('unsupported', 'Snapshots cannot be checked here. To check them, run: blackstart ready');
