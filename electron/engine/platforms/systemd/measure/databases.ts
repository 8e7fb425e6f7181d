/** Measures the databases of systemd services. */
import type { MeasuredDatabases } from '../../../baselines/databases/measured.ts';
import { measureDatabasesWith } from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';

export function measureDatabases(host: ProductionHost, request: MeasureRequest): Promise<MeasuredDatabases> {
  return measureDatabasesWith(host, request, {
    ask: ({ id, port }, engine, databases, limits) =>
      host.ask('measure_server', [id, engine, String(port), ...databases], limits),
    pathOf: ({ path }) => path,
  });
}
