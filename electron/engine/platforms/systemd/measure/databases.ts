/** Reaches the databases of systemd services. */
import type { DatabaseAccess } from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';

export const reachDatabases = (host: ProductionHost): DatabaseAccess => ({
  ask: ({ id, port }, engine, databases, limits) =>
    host.ask('measure_server', [id, engine, String(port), ...databases], limits),
  pathOf: ({ path }) => path,
});
