/** Measures a local folder with the real read script, as if it were a volume on a server. */
import type { DataItem, Deployment } from '../../electron/contract/snapshot.ts';
import { MeasuredFiles } from '../../electron/engine/comparison/files/measured.ts';
import type { Budget } from '../../electron/engine/comparison/files/tree-builder.ts';
import { NOTHING_MEASURED } from '../../electron/engine/comparison/measurement.ts';
import type { HostAccess } from '../../electron/engine/snapshots/sources/host-access.ts';
import { measureTrees } from '../../electron/engine/snapshots/sources/measure/files/measure-trees.ts';
import { ProductionHost } from '../../electron/engine/snapshots/sources/production-host.ts';
import { sourceFolder } from './source-folder.ts';

export const FILES_KEY = Buffer.alloc(32, 7);

export function volumeItem(name = 'data', path: string | null = null): DataItem {
  return { id: `volume:${name}`, kind: 'volume', name, path, workloads: [], owner: null, size: null, files_of: null };
}

export interface FolderMeasuring {
  item?: DataItem;
  deployment?: Pick<Deployment, 'data'>;
  key?: Buffer;
  /** Makes the folder a rebuilt one, which is measured to be compared with these. */
  rebuiltFrom?: readonly MeasuredFiles[];
  /** A small budget makes a small folder behave like a huge one. */
  budget?: Budget;
  access?: HostAccess;
  now?: number;
}

export async function measureFolder(path: string, options: FolderMeasuring = {}): Promise<MeasuredFiles> {
  const {
    item = volumeItem(),
    deployment = { data: [item] },
    key = FILES_KEY,
    rebuiltFrom,
    now = Date.now(),
  } = options;
  const access = options.access ?? { folder: sourceFolder({ PATH: '/usr/bin:/bin' }), place: 'laptop' };
  const references = (rebuiltFrom ?? []).map((files) => ({ ...NOTHING_MEASURED, files }));
  const site = rebuiltFrom === undefined ? 'production' : 'rehearsal';
  const measured = await ProductionHost.use(
    access,
    { verbs: '', variables: {} },
    new AbortController().signal,
    (host) =>
      measureTrees(host, { deployment, key, site, references, now }, [{ item, path, detached: [] }], options.budget),
  );
  return MeasuredFiles.parse(measured);
}
