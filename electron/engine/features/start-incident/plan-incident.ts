/** Derives what each system's run would start with from one request. The preview, the check and the start share it. */
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import { type IncidentRequest, LAST_CLEAN, LATEST } from '../../../contract/incident-start.ts';
import type { Tampering } from '../../../contract/incident-view.ts';
import {
  createTimeline,
  type KnownIncident,
  proposeRestorePoint,
  type RestoreTimeline,
  selectRestorePoint,
  snapToRestorePoint,
} from '../../../contract/restore-timeline.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import { formatUtcDateTime, iso, systemName, truncate } from '../../../contract/wording.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { parseIncidentTime } from '../../recovery/incident/incident-times.ts';
import { type IncidentRecord, isPointOutdated, readIncidents } from '../../recovery/incident/read-incidents.ts';
import { commonRestorePoint } from '../../recovery/incident/view-conduct.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { requireOpenIncident } from '../../recovery/incident/incidents.ts';
import { findIncidentOfRun } from '../../recovery/incident/join-incident.ts';
import { isRecovered, runsOfMember } from '../../recovery/incident/next-starts.ts';
import { isBehind } from '../../rebuild/catch-up.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { findGivenStart } from './correct-start.ts';
import { readRestoreTimeline } from './restore-timeline.ts';
import { inheritClusterParams, refuseSharedNamespace } from './cluster-plans.ts';
import { type SelectedSystem, selectSystems, siteKeyOf, listPredecessors } from './select-systems.ts';
import { findRestoreLimit, limitUnlisted } from './limit-unlisted.ts';
import { keepNamedBases } from './named-base-backups.ts';
import { paramsOfTarget } from './target-params.ts';
import { databaseOwnersOf, SKIP_OWNED_DATABASES } from '../../runbooks/system-file/cluster/database-owners.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { withHeldPoints } from './standby-points.ts';
import type { TimelineRequest } from '../../../contract/timeline/schemas.ts';

type Values = Record<string, string>;

export interface PlannedSystem extends SelectedSystem {
  params: Values;
  /** Its server system, and the dependencies that are selected or already part of the incident. */
  after: string[];
  assumed_up: string[];
  isAttacked: boolean;
  /** That of its new server, if several are replaced. */
  hostKey?: string | undefined;
}

export interface IncidentPlan {
  systems: PlannedSystem[];
  joined: IncidentRecord | undefined;
  /** Now, if the request has no valid time yet. */
  outage_at: string;
  timeline: RestoreTimeline;
  restore_point: string | null;
  /** That of the systems in the joined incident, unless they differ or it is outdated. */
  inherited_point: string | null;
  tampering: Tampering | null;
  is_attack: boolean;
}

/** These limits keep the signs within one event of the audit log. */
const MAX_SIGNS = 10;
const SIGN_CHARACTERS = 300;

/** @throws EngineError for an unknown system or incident, or an invalid restore point. */
export async function planIncident(
  folder: DataFolder,
  asked: IncidentRequest,
  listings: RestorePointListings,
): Promise<IncidentPlan> {
  const now = folder.options.clock.now();
  const selected = selectSystems(folder, asked).map((one, _, all) => withTarget(folder, one, all, asked));
  const request = await withHeldPoints(folder, asked, selected);
  const typed = nullIfRefused(() => parseIncidentTime('--incident-start', request.outage_at, now)) ?? undefined;
  const joined = findIncidentToJoin(folder, request, selected, typed);
  const outage_at = joined ? findGivenStart(joined, { ...request, outage_at: typed }, now) : (typed ?? iso(now));
  const given = (system: string): Values => request.params?.[system] ?? {};
  const named = selected.filter(({ isDependency }) => isDependency !== true);
  const { timeline: whole, problems } = await readTimeline(folder, request, named, listings);
  const isDefault = request.mode === 'live' && request.restore_point === undefined;
  const timeline = isDefault ? keepNamedBases(whole, given, Date.parse(outage_at)) : whole;
  const tampering = tamperingOf(timeline);
  const is_attack = request.is_attack ?? (tampering !== null || joined?.is_attack === true);
  const incident = request.mode === 'live' ? { outage_at, is_attack } : undefined;
  const plans = [...(joined?.plans.values() ?? [])];
  const inherited_point = commonRestorePoint(plans.filter((one) => !isPointOutdated(one, { outage_at, is_attack })));
  const restore_point = resolveRestorePoint(timeline, request.restore_point, { inherited_point, incident }, now);
  const points =
    restore_point === null ? [] : selectRestorePoint(timeline, restore_point, outage_at, is_attack).systems;
  const limit =
    incident && request.restore_point !== LATEST ? findRestoreLimit(timeline, restore_point, incident) : null;
  const selectedFor = (system: string): Values => {
    const { params = {} } = points.find((one) => one.system === system) ?? {};
    if (request.mode !== 'live') return params;
    const current = withoutStaleSnapshot(folder, system, params, restore_point);
    const listed = timeline.systems.find((one) => one.system === system);
    if (limit === null || listed === undefined) return current;
    const limited = limitUnlisted(listed, { selected: current, given: given(system) }, limit, now);
    if (!(limited instanceof EngineError)) return limited;
    problems.set(system, limited);
    return current;
  };
  const derived = new Map(selected.map(({ system }) => [system, selectedFor(system)]));
  const known = new Set([...selected, ...(joined?.members ?? [])].map(({ system }) => system));
  return {
    systems: selected.map((one) => ({
      ...one,
      problem: one.problem ?? problems.get(one.system) ?? null,
      params: {
        ...one.params,
        ...(request.mode === 'live' ? leaveToOwners(one, known) : {}),
        ...overridden(derived.get(one.system) ?? {}, given(one.system)),
      },
      after: listPredecessors(one).filter((name) => known.has(name)),
      assumed_up: one.depends_on.filter((name) => !known.has(name)),
      isAttacked: is_attack,
    })),
    joined,
    outage_at,
    timeline,
    restore_point,
    inherited_point,
    tampering,
    is_attack,
  };
}

/** A restore in place skips the databases whose owners are part of the incident. */
function leaveToOwners({ runbook }: SelectedSystem, known: ReadonlySet<string>): Values {
  const owners = Object.values(databaseOwnersOf(runbook.system?.definition.snapshot));
  if (owners.length === 0 || !owners.every((owner) => known.has(owner))) return {};
  const canSkip = withExposedParams(runbook).front.params?.[SKIP_OWNED_DATABASES] !== undefined;
  return canSkip ? { [SKIP_OWNED_DATABASES]: 'true' } : {};
}

export function toTimelineRequest(
  { mode, params, locations }: IncidentRequest,
  selected: readonly SelectedSystem[],
): TimelineRequest {
  return {
    runbooks: selected.map(({ locator }) => locator),
    mode,
    params: Object.fromEntries(selected.map(({ locator, system }) => [locator, params?.[system] ?? {}])),
    targets: Object.fromEntries(
      selected.flatMap(({ locator, target }) => (target === null ? [] : [[locator, target]])),
    ),
    locations,
  };
}

/** A system that cannot be started, for example with an unknown parameter, must not hide the others. */
async function readTimeline(
  folder: DataFolder,
  request: IncidentRequest,
  selected: readonly SelectedSystem[],
  listings: RestorePointListings,
): Promise<{ timeline: RestoreTimeline; problems: Map<string, EngineError> }> {
  const problems = new Map<string, EngineError>();
  if (request.mode !== 'live' && request.restore_point === LATEST) return { timeline: createTimeline([]), problems };
  const read = async (some: readonly SelectedSystem[]): Promise<RestoreTimeline> => {
    try {
      return await readRestoreTimeline(folder, toTimelineRequest(request, some), listings);
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      const isAlone = some.length === 1;
      for (const { system } of isAlone ? some : []) problems.set(system, thrown);
      const parts = isAlone ? [] : await Promise.all(some.map((one) => read([one])));
      return createTimeline(parts.flatMap(({ systems }) => systems));
    }
  };
  return { timeline: await read(selected), problems };
}

function withTarget(
  folder: DataFolder,
  selected: SelectedSystem,
  all: readonly SelectedSystem[],
  { mode, params: given, reset_sites: resetSites = [] }: IncidentRequest,
): SelectedSystem & { params: Values } {
  try {
    if (mode !== 'live' && selected.target !== null)
      throw new EngineError('usage', 'A new target is only for a live recovery.', {
        hint: 'A rehearsal uses a sandbox. Remove the target.',
      });
    const params = paramsOfTarget(selected);
    refuseOtherHost(selected, params, given?.[selected.system] ?? {});
    refuseSharedNamespace(selected, all);
    const inherited = resetSites.includes(siteKeyOf(selected)) ? {} : inheritClusterParams(folder, selected);
    return { ...selected, params: { ...inherited, ...params } };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { ...selected, params: {}, problem: selected.problem ?? thrown };
  }
}

/** The run would restore to the host in the parameter, while the pre-flight check and the plan name the target. */
function refuseOtherHost({ system, target }: SelectedSystem, ofTarget: Values, given: Values): void {
  const name = Object.entries(ofTarget).find(([one, value]) => value !== '' && (given[one] ?? value) !== value)?.[0];
  if (name === undefined) return;
  throw new EngineError(
    'usage',
    `The parameter ${name} of ${systemName(system)} conflicts with its target ${target}.`,
    {
      hint: 'Remove the parameter, or change the target.',
    },
  );
}

/** The run then selects the snapshot itself, after it has looked for newer settings in the restore point. */
function withoutStaleSnapshot(
  { dataDir }: DataFolder,
  system: string,
  params: Values,
  restorePoint: string | null,
): Values {
  const { snapshot: id = '', ...backups } = params;
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot = id === '' || Object.keys(backups).length === 0 ? null : catalog.find(system, id);
  return snapshot !== null && isBehind(catalog, snapshot, Date.parse(restorePoint ?? '')) ? backups : params;
}

/** With another backup, the run selects the snapshot that belongs to that one. */
function overridden(derived: Values, given: Values): Values {
  const { snapshot: _, ...backups } = derived;
  const isChanged = Object.entries(backups).some(([name, value]) => (given[name] ?? value) !== value);
  return { ...(isChanged ? backups : derived), ...given };
}

/** Systems that are added to an incident get its restore point. */
function resolveRestorePoint(
  timeline: RestoreTimeline,
  wanted: string | undefined,
  { inherited_point, incident }: { inherited_point: string | null; incident: KnownIncident | undefined },
  now: number,
): string | null {
  if (timeline.systems.length === 0) return null;
  // Without backups of their own, the systems have no other clue to when the attack began.
  const hasNoBackups = timeline.systems.every(({ tracks }) => tracks.length === 0);
  if (wanted === LATEST) return hasNoBackups && incident?.is_attack === true ? inherited_point : null;
  if (wanted === LAST_CLEAN) return timeline.last_clean ?? refuseWithoutCleanPoint();
  const typed = parseIncidentTime('--restore-point', wanted, now);
  if (typed !== null) return snapToRestorePoint(timeline, typed);
  return inherited_point ?? proposeRestorePoint(timeline, incident);
}

function refuseWithoutCleanPoint(): never {
  throw new EngineError('refused', 'No restore point is known to be clean for all selected systems.', {
    hint: 'Specify a time as the restore point, or select fewer systems.',
  });
}

function describeSign({ system, backup, first_sign_at, text }: Suspicion): string {
  const found = truncate(text, SIGN_CHARACTERS);
  return `Backup “${backup}” of ${systemName(system)} from ${formatUtcDateTime(first_sign_at)}: ${found}`;
}

function tamperingOf({ signs, last_clean }: RestoreTimeline): Tampering | null {
  const [first] = signs;
  if (first === undefined) return null;
  return {
    first_sign_at: first.first_sign_at,
    signs: signs.slice(0, MAX_SIGNS).map(describeSign),
    last_clean,
  };
}

/**
 * Finds the open incident that the selected systems join.
 * A repeated start of several systems joins their incident even if it has open runs. It is then refused, instead of
 * restoring each system twice.
 * @param outage_at An RFC 3339 timestamp.
 */
export function findIncidentToJoin(
  folder: DataFolder,
  { incident: named, mode }: IncidentRequest,
  selected: readonly SelectedSystem[],
  outage_at: string | undefined,
): IncidentRecord | undefined {
  const { journal, runs } = folder;
  if (named !== undefined) return requireOpenIncident(journal, named);
  if (mode !== 'live') return undefined;
  const states = runs.incidentStates();
  const isAwaited = (incident: IncidentRecord, id: string): boolean =>
    selected.length > 1
      ? !isRecovered(incident, id, states)
      : incident.plans.has(id) && runsOfMember(incident, id, states).length === 0;
  const own = readIncidents(journal).findLast(
    (incident) =>
      incident.mode === 'live' &&
      incident.closed === null &&
      incident.members.some(
        ({ system, runbook }) => selected.some((one) => one.system === system) && isAwaited(incident, runbook.id),
      ),
  );
  const [other] = selected.flatMap(({ runbook }) => findIncidentOfRun(journal, { runbook, outage_at }, states) ?? []);
  const provisioning = findProvisioningIncident(folder, selected);
  return own ?? other ?? (provisioning?.members.length === 0 ? provisioning : undefined);
}

/** Returns the open incident that has begun to provision one of the systems, and has not recovered it. */
export function findProvisioningIncident(
  { journal, runs }: DataFolder,
  selected: readonly SelectedSystem[],
): IncidentRecord | undefined {
  const states = runs.incidentStates();
  return readIncidents(journal).findLast((incident) => {
    const back = incident.members.filter(({ runbook }) => isRecovered(incident, runbook.id, states));
    const isDown = (system: string): boolean => !back.some((member) => member.system === system);
    const provisioned = incident.provisioning.flatMap(({ systems }) => systems).filter(isDown);
    return incident.closed === null && selected.some(({ system }) => provisioned.includes(system));
  });
}
