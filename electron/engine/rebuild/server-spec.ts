/** Reads from snapshots which servers a recovery needs. */
import type { SystemRow } from '../../contract/home.ts';
import { describeReplacement, type ServerSpec } from '../../contract/new-server.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { siteOfSystem } from '../runbooks/system-file/site-of.ts';
import { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { processorOfPlatform } from '../snapshots/store/processors.ts';

export function serverSpecOf(snapshot: Snapshot, bytes: number): ServerSpec {
  const processor = processorOfPlatform(snapshot.host?.platform ?? snapshot.images[0]?.platform ?? '');
  return { ...runtimeFacts(snapshot).serverSoftware, processor, bytes };
}

/** Returns one sentence for each production server of these runbooks. */
export function describeReplacements(
  dataDir: string,
  runbooks: readonly Runbook[],
  rows: readonly SystemRow[],
): string[] {
  const catalog = new SnapshotCatalog(dataDir);
  const systems = [...Map.groupBy(runbooks, ({ front }) => front.system)].flatMap(([system, own]) => {
    const snapshot = catalog.latest(system);
    if (snapshot === null || modelOf(snapshot).site !== 'server') return [];
    const bytes = rows.find((row) => row.system === system)?.disk_space?.target_bytes ?? 0;
    return { site: siteOfSystem(own) ?? `the host of ${system}`, spec: serverSpecOf(snapshot, bytes) };
  });
  return [...Map.groupBy(systems, ({ site }) => site)].map(([site, hosted]) =>
    describeReplacement(
      site,
      hosted.map(({ spec }) => spec),
    ),
  );
}
