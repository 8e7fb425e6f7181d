/** Lets another attempt for one system keep what was decided when it was started together with others. */
import type { IncidentStart } from '../../contract/incident-start.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import { siteKeyOf } from '../../engine/console/tasks/start-incident/select-systems.ts';
import { findIncident } from '../../engine/recovery/incident/incidents.ts';
import { isRecovered } from '../../engine/recovery/incident/next-starts.ts';
import { type IncidentRecord, type PlanRecord, readIncidents } from '../../engine/recovery/incident/read-incidents.ts';
import type { RunOptions } from '../run-options.ts';

export interface EarlierStart {
  incident: IncidentRecord;
  system: string;
  plan: PlanRecord;
}

/**
 * Finds the plan of a system that a joint start has not recovered yet.
 * @param name A system or one of its runbooks.
 */
export function findEarlierStart(
  { journal, runs }: DataFolder,
  name: string,
  named: string | undefined,
): EarlierStart | undefined {
  const incidents = named === undefined ? readIncidents(journal) : [findIncident(journal, named)];
  return incidents
    .filter(({ is_joint, mode, closed }) => is_joint === true && mode === 'live' && closed === null)
    .flatMap((incident) =>
      incident.members.flatMap(({ system, runbook: { id } }) => {
        const plan = [system, id].includes(name) ? incident.plans.get(id) : undefined;
        return plan === undefined || isRecovered(incident, id, runs.incidentStates())
          ? []
          : [{ incident, system, plan }];
      }),
    )
    .at(-1);
}

/** Without this, the attempt would restore the latest backups, onto the old server. Options take precedence. */
export function withEarlierStart(
  request: IncidentStart,
  { incident, system, plan }: EarlierStart,
  { to = [], restorePoint, time }: RunOptions,
): IncidentStart {
  const keepsPoint = restorePoint === undefined && time === undefined;
  const kept = { ...request, restore_point: (keepsPoint ? plan.restore_point : null) ?? request.restore_point };
  if (to.length > 0) return kept;
  return {
    ...kept,
    // The attempt keeps the incident start, even if another time is given.
    ...(request.incident === undefined ? { incident: incident.id, outage_at: undefined } : {}),
    targets: plan.target === null ? {} : { [siteKeyOf({ site: plan.site, system })]: plan.target },
    params: { [system]: { ...(keepsPoint ? plan.params : {}), ...request.params?.[system] } },
  };
}
