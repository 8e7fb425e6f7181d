/** What a running system or a backup was measured to have. It holds no rows, file contents or secrets. */
import { z } from 'zod';
import { MeasuredDatabases } from './databases/measured.ts';
import { MeasuredFiles } from './files/measured.ts';
import { MeasuredServices } from './services/measured.ts';
import { MeasuredSites } from './sites/measured.ts';
import { MeasuredServer, Reachability } from './host/measured.ts';

export const Measurement = z.object({
  services: MeasuredServices,
  sites: MeasuredSites,
  files: MeasuredFiles,
  databases: MeasuredDatabases,
  /** Only for a server system. */
  server: MeasuredServer.optional(),
  reachability: Reachability.optional(),
});
export type Measurement = z.infer<typeof Measurement>;

export const NOTHING_MEASURED: Measurement = { services: [], sites: [], files: [], databases: [] };
