/** Decides which surviving standby can replace its primary, and keeps a second primary from starting. */
import { EngineError } from '../../../../contract/errors.ts';
import { describeStandby, isFailover, NOT_AFTER_DAMAGE, type SurvivingStandby } from '../../../../contract/failover.ts';
import type { IncidentStart } from '../../../../contract/incident-start.ts';
import { listRestorePoints } from '../../../../contract/restore-timeline.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { joinWithAnd, systemName } from '../../../../contract/wording.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../../data-folder/open/own-system-files.ts';
import { linkStoredSystems } from '../../../snapshots/links/stored-links.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { NewEvent } from '../../../audit-log/journal/journal.ts';
import type { IncidentPlan, PlannedSystem } from '../plan-incident.ts';
import { readRestoreTimeline } from '../restore-timeline.ts';
import { toFailoverPair } from './failover-pair.ts';
import { failoverPathOf, writeFailoverRunbook } from './failover-runbook.ts';
import { findStandbys, listStandbys, type Standby } from './find-standbys.ts';

const MANAGERS = /patroni|repmgr|pg_autoctl|stolon/iu;

function findObstacle({ dataDir, library }: DataFolder, { primary, host, primaryPort }: Standby): string | null {
  const manager = host.workloads.find(({ name }) => MANAGERS.test(name));
  if (manager !== undefined) return `${manager.name} manages it, so fail over with that.`;
  const links = linkStoredSystems(new SnapshotCatalog(dataDir), library.inUse.runbooks());
  const needsMore = [...links].filter(([, { covered }]) =>
    covered.some(({ system, need: { at } }) => system === primary.system && 'host' in at && at.port !== primaryPort),
  );
  if (needsMore.length === 0) return null;
  const names = joinWithAnd(needsMore.map(([system]) => systemName(system)));
  return `It cannot replace the server, whose other services are needed by ${names}.`;
}

function toView({ primary, host, state, lastChange }: Standby): SurvivingStandby {
  return {
    system: primary.system,
    standby: host.system,
    state,
    last_change: lastChange,
    runbook: null,
    obstacle: null,
    is_newer_than_backup: false,
  };
}

async function offer(folder: DataFolder, standby: Standby): Promise<SurvivingStandby> {
  const view = toView(standby);
  const own = listOwnSystemFiles(folder.library).find(({ definition }) => definition.system === view.system);
  const rebuild = own?.runbooks.find(isRebuild);
  if (standby.state !== 'waiting' || rebuild === undefined) return view;
  const timeline = await readRestoreTimeline(folder, { runbooks: [rebuild.front.id], mode: 'live', params: {} });
  const backedUpAt = listRestorePoints(timeline).at(-1)?.at;
  const obstacle = findObstacle(folder, standby);
  return {
    ...view,
    obstacle,
    runbook: obstacle === null ? writeFailoverRunbook(folder, standby, rebuild.front) : null,
    is_newer_than_backup: backedUpAt === undefined ? null : (standby.lastChange ?? '') > backedUpAt,
  };
}

/** Returns one standby for each system: one that is already promoted, or else the most current. */
export async function offerFailovers(folder: DataFolder, systems: readonly string[]): Promise<SurvivingStandby[]> {
  const rankOf = ({ state, lastChange }: Standby): string => `${Number(state !== 'waiting')}${lastChange ?? ''}`;
  const ranked = (await findStandbys(folder, systems)).toSorted((a, b) => rankOf(a).localeCompare(rankOf(b)));
  const best = new Map(ranked.map((standby) => [standby.primary.system, standby]));
  return Promise.all([...best.values()].map((standby) => offer(folder, standby)));
}

/** @throws EngineError `refused` after an attack, or `waiting` for a reason if a standby is a primary already */
export async function refuseUnsafeFailover(
  folder: DataFolder,
  request: IncidentStart,
  plan: IncidentPlan,
): Promise<void> {
  if (request.mode !== 'live') return;
  const { failovers = [], restores = [] } = Object.groupBy(plan.systems, ({ runbook }) =>
    isFailover(runbook.front) ? 'failovers' : 'restores',
  );
  if (failovers.length > 0 && (plan.is_attack || failovers.some(({ system }) => folder.suspicions().has(system))))
    throw new EngineError('refused', `The standby is not promoted. ${NOT_AFTER_DAMAGE}`, {
      hint: 'Restore a backup from before the attack.',
    });
  if (request.proceed_not_ready !== undefined || restores.length === 0) return;
  const standbys = await findStandbys(
    folder,
    plan.systems.map(({ system }) => system),
  );
  const promoted = standbys.find(
    ({ state, primary }) => state === 'promoted' && restores.some(({ system }) => system === primary.system),
  );
  if (promoted !== undefined)
    throw new EngineError('waiting', describeStandby(toView(promoted)), {
      hint: 'To seed the new server as a standby afterwards, give a reason with --proceed-not-ready, and switch no client to it. Otherwise, stop that database first.',
    });
}

/** The start of a live incident records them, for "Return to normal". */
export function createFailoverEvents(
  folder: DataFolder,
  incident: string,
  systems: readonly PlannedSystem[],
): NewEvent[] {
  const failovers = systems.filter(({ runbook }) => isFailover(runbook.front));
  return failovers.flatMap(({ system, locator }) => {
    const known = listStandbys(folder, [system]).find((one) => failoverPathOf(folder.dataDir, one) === locator);
    const pair = known === undefined ? null : toFailoverPair(known);
    return pair === null ? [] : { type: 'normal.failover', data: { incident, ...pair }, run: null, actor: 'engine' };
  });
}
