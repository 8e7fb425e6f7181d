/** Previews the start of an incident. It lists the backups, but connects to no target. */
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { IncidentOutlook, IncidentRequest, SiteOutlook, SystemOutlook } from '../../../contract/incident-start.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { durationSeconds, optionalSeconds } from '../../../contract/scalars.ts';
import { isRebuild } from '../../../contract/step.ts';
import { findSuspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { type PathNode, scheduleNodes } from '../../recovery/incident/critical-path.ts';
import { findWhatHappened } from '../../recovery/incident/join-incident.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listAttackedDefaults } from './attacked-sites.ts';
import { findSnapshot } from './find-snapshot.ts';
import { type IncidentPlan, type PlannedSystem, planIncident } from './plan-incident.ts';
import { listChoices, siteKeyOf } from './select-systems.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { forecastLatency, shareLink, throughRelay, type Upload } from './share-link.ts';
import type { RestorePointSlot } from '../../../contract/restore-points.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { listServices } from './order-rebuilds.ts';
import { paramsOfStandby } from './standby-points.ts';

/** @param listings A cache. Pass the same one to several calls to query each store only once. */
export function prepareIncident(
  folder: DataFolder,
  request: IncidentRequest,
  listings: RestorePointListings = new Map(),
): Promise<IncidentOutlook> {
  return folder.library.withOneListing(() => preview(folder, request, listings));
}

async function preview(
  folder: DataFolder,
  request: IncidentRequest,
  listings: RestorePointListings,
): Promise<IncidentOutlook> {
  const plan = await planIncident(folder, request, listings);
  const now = folder.options.clock.now();
  const ends = scheduleNodes(listNodes(folder, request, plan), now);
  const rehearsed = new Map(
    plan.systems.map((one) => [one.system, attempt(() => folder.runs.estimates.rehearsedTimes(one.runbook))]),
  );
  // The dependencies that a rehearsal adds take no input. They are listed in `after`.
  const named = plan.systems.filter(({ isDependency }) => isDependency !== true);
  const prepared = await Promise.all(
    named.map(async (one) => ({ one, ...(await prepareSystem(folder, request, one, listings)) })),
  );
  const uploads = (request.mode === 'live' ? prepared : []).map(({ one, run }) => {
    const end = ends.get(one.system)?.to ?? now;
    const chosen = { ...request, is_attack: plan.is_attack };
    const upload = uploadOf(folder, chosen, { ...one, slots: run?.copies ?? [] }, end - Date.parse(plan.outage_at));
    const { sending_ms = 0, commands = 0 } = rehearsed.get(one.system) ?? {};
    const latencyMs = folder.latencyMs(parseHostAddress(one.target ?? '')?.host ?? '');
    const stores = (run?.copies ?? []).filter(({ chosen: copy }) => isRemoteLocation(copy?.source ?? '')).length;
    const latency = commands === 0 ? undefined : forecastLatency(latencyMs, commands, stores);
    return { ...upload, rehearsed_s: sending_ms / 1000, latency };
  });
  const link = shareLink(uploads);
  const relayed = shareLink(uploads.map(throughRelay));
  const systems = prepared.map(({ one, ...preparation }): SystemOutlook => {
    const { system, runbook, site, target, after, assumed_up, params } = one;
    const { id, title, targets } = runbook.front;
    const withoutUpload = ends.get(system)?.to ?? null;
    const end = withoutUpload && withoutUpload + (link.delays.get(system) ?? 0) * 1000;
    const relayedEnd = withoutUpload && withoutUpload + (relayed.delays.get(system) ?? 0) * 1000;
    const rto_s = targets?.rto === undefined ? null : durationSeconds(targets.rto);
    const isInTime = (at: number | null): boolean | null =>
      at === null || rto_s === null ? null : at - Date.parse(plan.outage_at) <= rto_s * 1000;
    return {
      system,
      runbook: id,
      title,
      is_rebuild: isRebuild(runbook),
      site,
      target,
      after,
      assumed_up,
      provision_script: runbook.system?.definition.scripts?.provision?.script,
      params,
      ...preparation,
      rto_s,
      is_rehearsed: rehearsed.get(system) != null,
      forecast_at: iso(end),
      // Only the run shows whether the target reaches the store.
      is_within_rto: isInTime(end) === isInTime(relayedEnd) ? isInTime(end) : null,
    };
  });
  const choices = listChoices(folder);
  const suspicions = folder.suspicions();
  return {
    choices,
    alarmed: choices.flatMap(({ system }) =>
      findSuspicion(suspicions.get(system) ?? [], Infinity) === undefined ? [] : [system],
    ),
    systems,
    sites: listSites({ ...plan, systems: named }, request),
    restore_point: plan.restore_point,
    is_attack: plan.is_attack,
    attacked_defaults: listAttackedDefaults(request, plan),
    tampering: plan.tampering,
    outage: describeJoined(folder, plan),
    inherited_point: plan.inherited_point,
    operators: folder.people.list().filter(({ revoked_at }) => revoked_at === null),
    needs: [...new Set(systems.flatMap(({ run }) => run?.needs ?? []))],
    ...(link.total && { transfer: link.total }),
    ...totalOf(systems, now),
  };
}

async function prepareSystem(
  folder: DataFolder,
  { mode }: IncidentRequest,
  planned: PlannedSystem,
  listings: RestorePointListings,
): Promise<Pick<SystemOutlook, 'run' | 'problem' | 'snapshot'>> {
  try {
    const run = await folder.runs.prepare({ id: planned.locator, mode, params: planned.params }, listings);
    const problem = planned.problem?.toEnvelope() ?? null;
    return { run, problem, snapshot: mode === 'live' ? findSnapshot(folder, planned, run) : null };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { run: null, problem: thrown.toEnvelope(), snapshot: null };
  }
}

function listNodes({ runs, dataDir }: DataFolder, { mode }: IncidentRequest, plan: IncidentPlan): PathNode[] {
  const catalog = new SnapshotCatalog(dataDir);
  return plan.systems.map((planned) => {
    const { system, runbook, locator, after, server } = planned;
    const estimate = nullIfRefused(() => runs.estimates.estimate(locator, { mode, withoutUpload: true }));
    const snapshot = isRebuild(runbook) ? catalog.latest(system) : null;
    const services = snapshot === null ? [] : listServices(dataDir, plan, planned, snapshot);
    const times = { begun: null, end: null, expected: estimate?.restored ?? null, startedAfter: estimate?.started };
    return { runbook: system, system, after, server, services, ...times };
  });
}

/** @param downtimeMs The expected downtime without any upload. */
function uploadOf(
  { runs }: DataFolder,
  request: IncidentRequest,
  { system, runbook, after, slots, target }: PlannedSystem & { slots: readonly RestorePointSlot[] },
  downtimeMs: number,
): Upload {
  const rto_s = optionalSeconds(runbook.front.targets?.rto);
  // The last refresh has sent what a failover sends.
  const isFailover = paramsOfStandby(runbook, target) !== null;
  const transfer = isFailover ? undefined : runs.estimates.uploadOf(runbook, request, slots);
  return { system, after, transfer, spare_s: rto_s === null ? null : rto_s - downtimeMs / 1000 };
}

function listSites({ systems, joined }: IncidentPlan, { mode }: IncidentRequest): SiteOutlook[] {
  return [...Map.groupBy(systems, siteKeyOf)].map(([site, own]) => ({
    site,
    kind: own.some((planned) => siteKindOf(planned) === 'cluster') ? 'cluster' : 'server',
    systems: own.map(({ system }) => system),
    target: own[0]?.target ?? null,
    needs_fence: mode === 'live' && own.some(({ runbook }) => isRebuild(runbook)) && joined?.fenced.has(site) !== true,
  }));
}

const siteKindOf = ({ runbook }: PlannedSystem) => modelOf(runbook.system?.definition.snapshot)?.site;

function describeJoined({ runs }: DataFolder, { joined, systems }: IncidentPlan): IncidentOutlook['outage'] {
  if (joined === undefined) return null;
  return {
    id: joined.id,
    outage_at: joined.outage_at,
    what: joined.what ?? findWhatHappened(joined.id, runs.incidentStates()) ?? null,
    is_own: joined.members.some((member) => systems.some(({ system }) => system === member.system)),
  };
}

function totalOf(
  systems: readonly SystemOutlook[],
  now: number,
): Pick<IncidentOutlook, 'finish_at' | 'estimate_s' | 'is_within_rto'> {
  const ends = systems.flatMap(({ forecast_at }) => (forecast_at === null ? [] : Date.parse(forecast_at)));
  const verdicts = systems.filter(({ rto_s }) => rto_s !== null).map(({ is_within_rto }) => is_within_rto);
  const isUnknown = verdicts.length === 0 || verdicts.includes(null);
  const finish = ends.length > 0 && ends.length === systems.length ? Math.max(...ends) : null;
  return {
    finish_at: iso(finish),
    estimate_s: finish === null ? null : Math.round((finish - now) / 1000),
    is_within_rto: verdicts.includes(false) ? false : isUnknown ? null : true,
  };
}
