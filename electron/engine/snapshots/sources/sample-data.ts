/** Reads the file names and table names of production's data, so that its backups can be recognised. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import type { FolderSample } from '../inventory/match-data.ts';
import { serverOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { HostAccess } from './host-access.ts';
import { ProductionHost } from './production-host.ts';
import { SAMPLE_BYTES, SAMPLING } from './script/sampling.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';

/** Keyed by the id of the data item. An item that could not be read is absent. */
export interface DataSamples {
  folders: Map<string, FolderSample>;
  tables: Map<string, string[]>;
}

/** @param access Null if there is no production to read. */
export async function sampleData(
  access: HostAccess | null,
  deployment: Deployment,
  signal: AbortSignal,
): Promise<DataSamples> {
  const samples: DataSamples = { folders: new Map(), tables: new Map() };
  const { data } = deployment;
  const { containerLookup } = runtimeFacts(deployment);
  const sampleItem = async (host: ProductionHost, item: DataItem): Promise<void> => {
    const server = serverOf(deployment, item);
    if (server !== undefined) {
      const container = containerLookup ? [...containerLookup, server.id] : [String(server.port)];
      const { status, stdout } = await host.ask('tables', [server.engine, item.name, ...container]);
      if (status === 0) samples.tables.set(item.id, nonEmptyLines(stdout.toString()));
    } else if (item.file !== undefined) {
      const folder = holdersOf(deployment, item)[0]?.path;
      const answer =
        folder == null ? null : await host.ask('tables', [item.file.engine, `${folder}/${item.file.path}`]);
      if (answer?.status === 0) samples.tables.set(item.id, nonEmptyLines(answer.stdout.toString()));
    } else if (item.path !== null) {
      const { status, stdout } = await host.ask('sample', [item.path]);
      if (status === 0) samples.folders.set(item.id, parseSample(stdout.toString()));
    }
  };
  if (access !== null)
    await ProductionHost.use(access, SAMPLING, signal, (host) =>
      Promise.all(data.map((item) => sampleItem(host, item))),
    );
  return samples;
}

function parseSample(listing: string): FolderSample {
  const files = listing.split(/(?:^|\n)\/\//u).flatMap((entry) => {
    const [, size, seconds, born, name] = /^(\d+) (\d+) (\S+) \.\/(.+?)\n?$/su.exec(entry) ?? [];
    // Not every file system or stat knows when a file was created.
    const created = Number(born) > 0 ? { createdMs: Number(born) * 1000 } : {};
    return name === undefined ? [] : [{ name, size: Number(size), mtimeMs: Number(seconds) * 1000, ...created }];
  });
  const bytes = files.reduce((sum, { name }) => sum + Buffer.byteLength(`./${name}\0`), 0);
  // The name at which the listing was cut off is missing from it.
  return { files, isComplete: bytes < SAMPLE_BYTES - 4096 };
}
