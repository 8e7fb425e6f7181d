/** Reads from snapshots which servers a recovery needs. */
import type { SystemRow } from '../../contract/home.ts';
import { describeServer, type ServerSpec } from '../../contract/new-server.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { siteOfSystem } from '../runbooks/system-file/site-of.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { processorOfPlatform } from '../snapshots/store/processors.ts';

export function serverSpecOf(snapshot: Snapshot, bytes: number): ServerSpec {
  const processor = processorOfPlatform(snapshot.host?.platform ?? snapshot.images[0]?.platform ?? '');
  return { ...runtimeFacts(snapshot).serverSoftware, processor, bytes };
}

/** Returns the sentence about the server to order, keyed by system. Systems on one server share it. */
export function describeReplacements(
  catalog: SnapshotCatalog,
  runbooks: readonly Runbook[],
  rows: readonly SystemRow[],
): Map<string, string> {
  const systems = [...Map.groupBy(runbooks, ({ front }) => front.system)].flatMap(([system, own]) => {
    const snapshot = catalog.latest(system);
    if (snapshot === null || modelOf(snapshot).site !== 'server') return [];
    const bytes = rows.find((row) => row.system === system)?.disk_space?.target_bytes ?? 0;
    return { system, site: siteOfSystem(own) ?? `the host of ${system}`, spec: serverSpecOf(snapshot, bytes) };
  });
  const specsOn = (site: string): ServerSpec[] => systems.filter((one) => one.site === site).map(({ spec }) => spec);
  return new Map(
    systems.map(({ system, site }) => [
      system,
      `The server that replaces ${site} needs ${describeServer(specsOn(site))}.`,
    ]),
  );
}
