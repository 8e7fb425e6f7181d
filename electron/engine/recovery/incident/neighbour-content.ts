/** Finds what the other systems of an old server have put on its replacement, which therefore does not count as occupied. */
import { posix } from 'node:path';
import { deviceOf } from '../../snapshots/compose-file/bound-volumes.ts';
import type { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { RunState } from '../run/state/state.ts';
import { runsOf } from './join-incident.ts';
import type { IncidentRecord } from './read-incidents.ts';
import type { DataItem } from '../../../contract/snapshot.ts';

const captureOf = ({ order }: RunState, name: string): string | undefined =>
  order.findLast(({ captures }) => name in captures)?.captures[name];

/**
 * Returns the names that `PlatformReport.present` would use. Only a run that found the target empty counts. Data only
 * counts within one start, because users may have changed it before a later attempt.
 */
export function listNeighbourContent(
  incident: IncidentRecord,
  runbook: string,
  runs: readonly RunState[],
  catalog: SnapshotCatalog,
): string[] {
  const own = incident.plans.get(runbook);
  if (own?.site == null) return [];
  const shared = own.earlier_runs === 0 ? (own.shared_data ?? []) : [];
  const { system = '' } = incident.members.find((member) => member.runbook.id === runbook) ?? {};
  // The backup of a server's folder, such as /home, also has the Compose files in it.
  const listFilesIn = (folders: readonly DataItem[]) =>
    (catalog.latest(system)?.files ?? []).filter(({ path }) => folders.some(({ name }) => path.startsWith(`${name}/`)));
  return runsOf(incident, runs).flatMap((run) => {
    const plan = incident.plans.get(run.created.runbook.id);
    const isNeighbour = plan !== own && plan?.site === own.site && plan.target === own.target;
    if (!isNeighbour || run.changedValues.length > 0 || captureOf(run, 'target_occupied') !== 'false') return [];
    const { files = [], data = [] } = catalog.find(run.created.system, captureOf(run, 'snapshot_id') ?? '') ?? {};
    const ofData = data.flatMap((item) => {
      if (item.path === null || !shared.includes(item.path)) return [];
      if (item.kind === 'folder') return `files in ${item.name}`;
      // The engines store a volume in NAME/_data.
      return [`volume ${posix.basename(posix.dirname(item.path))}`, `files in ${deviceOf(item)}`];
    });
    const inServerData = run.created.system === own.server ? listFilesIn(data) : [];
    return [...[...files, ...inServerData].flatMap(({ path }) => [path, `site ${path}`]), ...ofData];
  });
}
