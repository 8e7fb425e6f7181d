/** Tells a stopped system from one that has changed. No side effects. */
import { z } from 'zod';
import { SnapshotManifest, Workload } from '../../../contract/snapshot.ts';

/** The part of a manifest that says what was running. */
export const RunningState = SnapshotManifest.pick({ rules: true }).extend({
  workloads: z.array(Workload.pick({ name: true, role: true, is_running: true })),
});
export type RunningState = z.infer<typeof RunningState>;

type Workloads = RunningState['workloads'];

const SERVING_ROLES = ['application', 'proxy', 'database'] as const;

export const runsRole = (workloads: Workloads, role: Workload['role']): boolean =>
  workloads.some((workload) => workload.role === role && workload.is_running);

/** A workload that is gone has been removed or excluded, which is a change. */
function listStoppedOfRole(before: Workloads, now: Workloads, role: Workload['role']): string[] {
  if (runsRole(now, role)) return [];
  const ran = before.flatMap(({ name, is_running }) => (is_running ? name : []));
  return now.flatMap((workload) => (workload.role === role && ran.includes(workload.name) ? workload.name : []));
}

/** Returns the workloads that have stopped, if that leaves the system without an application, a proxy or a database. */
export function listStopped(before: Workloads, now: Workloads): string[] {
  return SERVING_ROLES.flatMap((role) => listStoppedOfRole(before, now, role));
}

/** A stored snapshot may have done without its proxy or database for months, so only the system's main role counts. */
export function hasMainRoleStopped(before: Workloads, now: Workloads): boolean {
  const role = SERVING_ROLES.find((one) => runsRole(before, one));
  return role !== undefined && listStoppedOfRole(before, now, role).length > 0;
}
