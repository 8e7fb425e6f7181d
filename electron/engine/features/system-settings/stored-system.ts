/** Reads a system from its files and its latest snapshot, which stands in for a scan of production. */
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { BaselineStore } from '../../comparison/store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { withMeasuredDatabases } from '../add-system/measured-databases.ts';
import type { Scan } from '../add-system/scan-production.ts';
import type { ProductionHealth } from '../../../contract/health-results.ts';

/** Its reading has no files and no secrets, because those are encrypted. */
export type StoredScan = Scan & { existing: OwnSystemFile; snapshot: Snapshot };

export interface StoredSystem extends OwnSystemFile {
  /** Null if this laptop has no snapshot of it. */
  scan: StoredScan | null;
  health: ProductionHealth | null;
}

/** Returns null if the system has no system file. */
export function readStoredSystem({ library, dataDir }: DataFolder, system: string): StoredSystem | null {
  const file = listOwnSystemFiles(library).find(({ definition }) => definition.system === system);
  if (file === undefined) return null;
  return { ...file, scan: toScan(dataDir, file), health: new SnapshotCatalog(dataDir).productionHealth(system) };
}

function toScan(dataDir: string, existing: OwnSystemFile): StoredScan | null {
  const { definition } = existing;
  const { system, snapshot: settings, title, places } = definition;
  const snapshot = new SnapshotCatalog(dataDir).latest(system);
  if (settings === undefined || snapshot === null) return null;
  const into = dirname(existing.path);
  return withMeasuredDatabases<StoredScan>({
    name: title,
    into,
    existing,
    snapshot,
    host: places?.[settings.on] ?? 'laptop',
    kubeconfig: '',
    source: { settings, definition, baseDir: into },
    access: null,
    reading: { deployment: snapshot, files: [], values: { secrets: {}, workloads: {}, database_accounts: {} } },
    measured: new BaselineStore(dataDir).latest(system),
  });
}

/** @throws EngineError `refused` */
export function requireScan({ scan, definition: { system, snapshot } }: StoredSystem): StoredScan {
  if (scan !== null) return scan;
  const command = snapshot === undefined ? `add ${system} --from SOURCE` : `refresh ${system}`;
  throw new EngineError('refused', `This setting needs a snapshot of ${system}, and this laptop has none.`, {
    hint: `To take one, run: blackstart system ${command}`,
  });
}
