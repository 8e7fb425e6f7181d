/** Adds today's measurements and warnings to the plan's content. */
import { hostname } from 'node:os';
import type { SystemRow } from '../../../contract/home.ts';
import type { PaperWarning } from '../../../contract/paper-alone.ts';
import { iso } from '../../../contract/wording.ts';
import { describeJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { hostNames } from '../../rebuild/on-host.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { type KeyProblem, listKeyProblems } from '../../keys/register/key-problems.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { loadHome } from '../status/collect-home.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { readOrganisation } from './organisation.ts';
import { type PlanContent, readPlanContent } from './plan-content.ts';
import { type PlanKit, readPlanKit } from './plan-kit.ts';
import type { Finding } from '../../../contract/findings.ts';
import type { RecoveryMap } from '../../../contract/recovery-map.ts';
import { readKitStatus } from '../../data-folder/open/kit-status.ts';

export interface PlanFacts extends PlanContent {
  kit: PlanKit | null;
  at: string;
  organisation: string | null;
  hostname: string;
  /** Keyed by system. */
  rows: ReadonlyMap<string, SystemRow>;
  map: RecoveryMap;
  /** The host names that users reach each system by. */
  siteNames: ReadonlyMap<string, readonly string[]>;
  /** A sentence for each store behind a jump host. */
  jumpHosts: readonly string[];
  findings: readonly Finding[];
  keyProblems: readonly KeyProblem[];
  keyWarnings: readonly PaperWarning[];
  /** The number of runbooks that have errors, and are therefore not in the plan. */
  invalidRunbooks: number;
  alteredRunbooks: { system: string; title: string; id: string }[];
}

export async function readPlanFacts(
  folder: DataFolderReader,
  now: number,
  keyWarnings: readonly PaperWarning[],
): Promise<PlanFacts> {
  const entries = folder.library.list().filter((entry) => !isExample(entry));
  const { systems, all_findings: findings, mapWith } = await loadHome(folder, now);
  const catalog = new SnapshotCatalog(folder.dataDir);
  const snapshots = systems.flatMap(({ system }) => catalog.latest(system) ?? []);
  return {
    ...readPlanContent(folder, now),
    kit: readPlanKit(folder, now),
    at: iso(now),
    organisation: readOrganisation(folder),
    hostname: hostname(),
    rows: new Map(systems.map((row) => [row.system, row])),
    map: mapWith(readKitStatus(folder, now)),
    siteNames: new Map(snapshots.map((snapshot) => [snapshot.system, hostNames(snapshot, '', folder.dataDir)])),
    jumpHosts: describeJumpHosts(folder.dataDir),
    findings,
    keyProblems: listKeyProblems(folder.escrow().view.keys),
    keyWarnings,
    invalidRunbooks: entries.filter(({ runbook }) => runbook === null).length,
    alteredRunbooks: entries.flatMap(({ runbook, signature }) => {
      if (runbook === null || signature.state !== 'altered') return [];
      const { system, title, id } = runbook.front;
      return { system, title, id };
    }),
  };
}
