/** Lets a later start in the same incident keep what was decided: the new servers, the restore point and corrections. */
import { withoutNamespace } from '../../contract/cluster-address.ts';
import type { IncidentStart } from '../../contract/incident-start.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import {
  listClusterParams,
  listLivePlans,
  type MemberPlan,
} from '../../engine/features/start-incident/cluster-plans.ts';
import { findGivenStart } from '../../engine/features/start-incident/correct-start.ts';
import { type SelectedSystem, siteKeyOf } from '../../engine/features/start-incident/select-systems.ts';
import { paramsOfTarget } from '../../engine/features/start-incident/target-params.ts';
import { findIncident } from '../../engine/recovery/incident/incidents.ts';
import { isRecovered, paramsOfNextAttempt } from '../../engine/recovery/incident/next-starts.ts';
import { isPointOutdated, readIncidents } from '../../engine/recovery/incident/read-incidents.ts';
import type { RunOptions } from '../run-options.ts';

export interface EarlierStart extends MemberPlan {
  /** The plan's parameters, with the corrections of the last attempt. */
  params: Record<string, string>;
}

function listPlans({ journal }: DataFolder, named: string | undefined): MemberPlan[] {
  const incidents = named === undefined ? readIncidents(journal) : [findIncident(journal, named)];
  return listLivePlans(incidents.filter(({ closed }) => closed === null));
}

/** Returns the new host or cluster of each old site that an open incident has replaced. */
export function findPlannedTargets(folder: DataFolder, named: string | undefined): Map<string, string> {
  return new Map(
    listPlans(folder, named).flatMap(({ system, plan: { site, target } }) =>
      target === null ? [] : [[siteKeyOf({ site, system }), withoutNamespace(target)] as const],
    ),
  );
}

/**
 * Finds the plan of a system that is not recovered yet, if it was started with others or on a new target.
 * @param name A system or one of its runbooks.
 */
export function findEarlierStart(
  folder: DataFolder,
  name: string,
  named: string | undefined,
): EarlierStart | undefined {
  const states = folder.runs.incidentStates();
  const found = listPlans(folder, named).findLast(
    ({ incident, system, plan }) =>
      [system, plan.runbook].includes(name) &&
      (incident.is_joint === true || plan.target !== null) &&
      !isRecovered(incident, plan.runbook, states),
  );
  if (found === undefined) return undefined;
  return { ...found, params: paramsOfNextAttempt(found.incident, found.plan, states) };
}

/** Without this, the attempt would restore the latest backups. Options take precedence. */
export function withEarlierStart(
  request: IncidentStart,
  { incident, system, plan, params }: EarlierStart,
  { to = [], restorePoint, time, backups = [] }: RunOptions,
  selected: readonly SelectedSystem[],
): IncidentStart {
  const ofTarget = selected.flatMap((one) => Object.keys(paramsOfTarget(one)));
  const ofCluster = selected.flatMap(({ runbook }) => listClusterParams(runbook));
  const outage_at = findGivenStart(incident, request, Date.now());
  const isOutdated = isPointOutdated(plan, {
    outage_at,
    is_attack: (request.is_attack ?? incident.is_attack) === true,
  });
  const keepsPoint = restorePoint === undefined && time === undefined && !isOutdated;
  const kept = { ...request, restore_point: (keepsPoint ? plan.restore_point : null) ?? request.restore_point };
  if (to.length > 0) return kept;
  const corrections = Object.entries(params).filter(([name, value]) => plan.params[name] !== value);
  const hasMovedAgain = corrections.some(([name]) => ofTarget.includes(name));
  const keepsCopies = keepsPoint && backups.length === 0;
  const own = Object.entries(params).filter(([name]) => keepsCopies || [...ofTarget, ...ofCluster].includes(name));
  return {
    ...kept,
    incident: request.incident ?? incident.id,
    ...(hasMovedAgain ? { targets: {} } : {}),
    params: { [system]: { ...Object.fromEntries(own), ...request.params?.[system] } },
  };
}
