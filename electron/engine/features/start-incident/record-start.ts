/** Validates the start of an incident for all its systems, and then journals it in one commit. */
import { refuseAttackedDefaults } from './attacked-sites.ts';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { IncidentEvent, SystemPlan } from '../../recovery/incident/incident-schema.ts';
import type { IncidentStart, StartReasons } from '../../../contract/incident-start.ts';
import type { RunPace } from '../../../contract/run/events.ts';
import { isRebuild } from '../../../contract/step.ts';
import { systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { admitRun, refuseJoining } from '../../recovery/incident/admit-run.ts';
import { parseIncidentTimes } from '../../recovery/incident/incident-times.ts';
import {
  createAddedEvents,
  createOpenedEvent,
  type NewMember,
  requireOpenIncident,
  toEntry,
} from '../../recovery/incident/incidents.ts';
import { findGivenUp } from '../../recovery/incident/join-incident.ts';
import { isRecovered, runsOfMember } from '../../recovery/incident/next-starts.ts';
import { type IncidentRecord, isPointOutdated } from '../../recovery/incident/read-incidents.ts';
import type { Answers } from '../../recovery/run/manager/answers.ts';
import { readWhatHappened } from '../../recovery/run/manager/create-run.ts';
import { describeOperator, Operator } from '../../../contract/run/operator.ts';
import { authenticateOperator, type StartRequest } from '../../recovery/run/manager/start.ts';
import { selectSnapshot } from '../../rebuild/select-snapshot.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { namespaceOfRun } from './cluster-plans.ts';
import { createStartCorrection } from './correct-start.ts';
import { createFailoverEvents, refuseUnsafeFailover } from './failover/offer-failovers.ts';
import { findSnapshot } from './find-snapshot.ts';
import { type IncidentPlan, type PlannedSystem, planIncident } from './plan-incident.ts';
import { hasSandboxSite, listChoices, siteKeyOf, hostSpecOf } from './select-systems.ts';
import { withMovedHosts, withRehearsalAddresses } from './moved-hosts.ts';
import { listPeers, listReachedBeforeCutover, listServices, listSharedData } from './order-rebuilds.ts';
import { imageSourceOf, requireImageSource } from './image-source.ts';
import type { FailedTests } from '../../../contract/failed-backup.ts';
import { describeFailedTests } from '../../../contract/timeline/test-points.ts';

export interface StartOptions {
  pace: RunPace;
  /** The answers that a system's run will be given. They are only validated here. */
  answersOf?(system: string): Answers | undefined;
  /** Adds systems to an incident that the request names. Otherwise they must be part of it already. */
  extendsNamedIncident?: boolean;
  /** Makes it a joint rehearsal, even if no system needs a throwaway host. */
  isJointRehearsal?: boolean;
  /** A system that cannot start fails by itself, instead of refusing the whole start. */
  isTolerant?: boolean;
}

type ValidSystem = PlannedSystem & { reasons: StartReasons; reviewed: string | undefined };

export async function recordStart(
  folder: DataFolder,
  request: IncidentStart,
  options: StartOptions,
  listings: RestorePointListings = new Map(),
): Promise<{ incident: string; systems: PlannedSystem[]; isJointRehearsal: boolean }> {
  const { journal, people } = folder;
  const plan = await withMovedHosts(folder, await planIncident(folder, request, listings), listings);
  requireSelection(folder, request, plan);
  await refuseUnsafeFailover(folder, request, plan);
  refuseAttackedDefaults(request, plan);
  const isNewRehearsal = request.mode !== 'live' && plan.joined === undefined;
  const planned = isNewRehearsal ? withRehearsalAddresses(folder.dataDir, plan.systems) : plan.systems;
  const systems = await validateSystems(planned, async (one) => {
    if (options.isTolerant === true || one.isDependency === true) return { ...one, reasons: {}, reviewed: undefined };
    return validateSystem(folder, { request, listings, answers: options.answersOf?.(one.system) }, one);
  });
  const needsHosts = systems.some(
    ({ runbook, after }) => hostSpecOf(runbook) !== undefined || (hasSandboxSite(runbook) && after.length > 0),
  );
  const isJointRehearsal = isNewRehearsal && (needsHosts || options.isJointRehearsal === true);
  const person = await authenticateOperator(people, request.mode, request);
  const operator = person && Operator.parse(person);
  const by = operator === null ? (request.by ?? 'Blackstart') : describeOperator(operator);
  // Nothing is awaited from here on, so the incident cannot change before the commit.
  const joined = plan.joined && requireOpenIncident(journal, plan.joined.id);
  if (joined !== undefined) for (const one of systems) requireAdmission(folder, { request, options, by }, joined, one);
  const correcting = { ...request, systems, by: operator?.name ?? by };
  const corrections = joined === undefined ? [] : createStartCorrection(folder, joined, correcting);
  if (joined !== undefined) refuseOutdatedPlans(folder, joined, plan);
  const opened = joined === undefined ? [createOpening(folder, request, plan, { by, pace: options.pace })] : [];
  const incident = joined?.id ?? opened[0]?.data.incident ?? '';
  const of = { incident, by };
  const { is_attack, tampering, restore_point } = plan;
  const started = {
    operator,
    what: readWhatHappened(request),
    is_attack,
    tampering: tampering ?? undefined,
    failed_tests: failedTestsOf(plan),
  };
  const members = listNewMembers(folder, request, joined, systems);
  const events: IncidentEvent[] = [
    ...opened,
    ...createAddedEvents({ id: incident, members: joined?.members ?? [] }, members, by),
    { type: 'incident.started', data: { ...of, ...started, is_joint: systems.length > 1 } },
    ...systems.map((one): IncidentEvent => ({
      type: 'incident.planned',
      data: { ...of, restore_point, ...toSystemPlan(folder, request, { ...plan, joined, isJointRehearsal }, one) },
    })),
    ...[...new Set(systems.map(siteKeyOf))].flatMap((site) => confirmSite(request, { ...of, site })),
  ];
  const failovers = request.mode === 'live' ? createFailoverEvents(folder, incident, systems) : [];
  const recorded = journal.appendAll([...corrections, ...events.map(toEntry), ...failovers]);
  folder.runs.takeRecorded(recorded.slice(0, corrections.length));
  return { incident, systems, isJointRehearsal };
}

/** This limit keeps the failed tests within one event of the audit log. */
const MAX_FAILED_TESTS = 10;

function failedTestsOf({ timeline, restore_point }: IncidentPlan): FailedTests | undefined {
  const all = describeFailedTests(timeline, restore_point, { withSelected: true });
  return all.length === 0 ? undefined : { count: all.length, latest: all.slice(0, MAX_FAILED_TESTS) };
}

/** A mistyped site must not make its systems restore in place. */
function requireSelection(folder: DataFolder, { targets = {}, params = {} }: IncidentStart, plan: IncidentPlan): void {
  if (plan.systems.length === 0)
    throw new EngineError('usage', 'No system is selected.', { hint: 'Select at least one system to recover.' });
  const sites = [...new Set(plan.systems.map(siteKeyOf))];
  const foreignSites = Object.keys(targets).filter((site) => !sites.includes(site));
  const foreignSystems = Object.keys(params).filter((name) => !plan.systems.some(({ system }) => system === name));
  const choices = foreignSites.length + foreignSystems.length === 0 ? [] : listChoices(folder);
  const site = foreignSites.find((one) => !choices.some((choice) => siteKeyOf(choice) === one));
  if (site !== undefined)
    throw new EngineError('usage', `No system is on ${site}.`, {
      hint: `The selected systems are on: ${sites.join(', ')}.`,
    });
  const system = foreignSystems.find((one) => !choices.some((choice) => choice.system === one));
  if (system !== undefined)
    throw new EngineError('usage', `Parameters were given for ${system}, which is not a system.`, {
      hint: `The selected systems are: ${plan.systems.map((one) => one.system).join(', ')}.`,
    });
}

/** Reports the problems of all systems at once, so that the second attempt succeeds. */
async function validateSystems(
  systems: readonly PlannedSystem[],
  validate: (one: PlannedSystem) => Promise<ValidSystem>,
): Promise<ValidSystem[]> {
  if (systems.length === 1) return Promise.all(systems.map(validate));
  const problems: { system: string; error: EngineError }[] = [];
  const results = await Promise.all(
    systems.map((one) =>
      validate(one).catch((thrown: unknown) => {
        if (!(thrown instanceof EngineError)) throw thrown;
        problems.push({ system: systemName(one.system), error: thrown });
        return null;
      }),
    ),
  );
  const [first] = problems;
  if (first === undefined) return results.filter((one) => one !== null);
  const messages = [...Map.groupBy(problems, ({ error }) => error.message)].map(
    ([message, same]) => `${same.map(({ system }) => system).join(', ')}: ${message}`,
  );
  throw new EngineError(first.error.code, `Nothing was started. ${messages.join(' ')}`, {
    hint: [...new Set(problems.flatMap(({ error }) => error.hint ?? []))].join(' '),
  });
}

async function validateSystem(
  folder: DataFolder,
  {
    request,
    listings,
    answers,
  }: { request: IncidentStart; listings: RestorePointListings; answers: Answers | undefined },
  planned: PlannedSystem,
): Promise<ValidSystem> {
  if (planned.problem !== null) throw planned.problem;
  const { runs } = folder;
  const { mode, outage_at, declared_at, operator, acknowledge_unsigned, proceed_not_ready } = request;
  const given = { acknowledge_unsigned, proceed_not_ready };
  const run: StartRequest = { id: planned.locator, mode, params: planned.params, outage_at, declared_at, operator };
  const params = await runs.validate({ ...run, ...given }, answers, listings);
  if (mode === 'live') requireImageSource(imageSourceOf(planned.runbook, params));
  const isAlone = request.systems.length === 1;
  const reviewed = request.reviewed?.[planned.system];
  const prepared = isAlone && reviewed === undefined ? null : await runs.prepare({ ...run, params }, listings);
  // A reason that was given for one system must not put a warning into the reports of the others.
  const needs = isAlone ? undefined : prepared?.needs;
  const reasons = {
    acknowledge_unsigned: needs?.includes('unsigned') === false ? undefined : acknowledge_unsigned,
    proceed_not_ready:
      needs?.includes('not-ready') === false && prepared?.is_untested !== true ? undefined : proceed_not_ready,
    despite_dependencies: request.despite_dependencies,
  };
  // A suspect snapshot is only reviewed in its run, which shows the reason for the suspicion.
  const snapshot = prepared && findSnapshot(folder, { ...planned, params }, prepared);
  const isReviewed = snapshot !== null && snapshot.id === reviewed && snapshot.is_suspect !== true;
  return { ...planned, params, reasons, reviewed: isReviewed ? reviewed : undefined };
}

function requireAdmission(
  { journal, runs }: DataFolder,
  { request, options, by }: { request: IncidentStart; options: StartOptions; by: string },
  incident: IncidentRecord,
  { system, runbook: { front } }: PlannedSystem,
): void {
  const states = runs.incidentStates();
  const isNamed = request.incident !== undefined;
  const isAlone = request.systems.length === 1;
  const asked = { runbook: front.id, mode: request.mode };
  refuseJoining(incident, asked, states);
  const isMember = incident.members.some(({ runbook }) => runbook.id === front.id);
  // One system is refused while its dependencies are down. Several wait for each other.
  if (isNamed && options.extendsNamedIncident !== true && (isAlone || !isMember))
    admitRun(journal, { ...asked, incident: incident.id, by, despite: request.despite_dependencies }, states);
  if (isAlone) return;
  for (const { runbook } of incident.members.filter((member) => member.system === system)) {
    refuseJoining(incident, { ...asked, runbook: runbook.id }, states);
    if (isRecovered(incident, runbook.id, states))
      throw new EngineError('refused', `${systemName(system)} is already recovered in incident ${incident.id}.`, {
        hint: 'Leave it out, or close that incident first.',
      });
  }
}

/** The systems that still wait would start with the selected ones, but from their earlier restore point. */
function refuseOutdatedPlans({ runs }: DataFolder, incident: IncidentRecord, plan: IncidentPlan): void {
  const states = runs.incidentStates();
  const outdated = incident.members.filter(({ system, runbook: { id } }) => {
    const earlier = incident.plans.get(id);
    const isWaiting = runsOfMember(incident, id, states).length === 0;
    const isSelected = plan.systems.some((one) => one.system === system);
    return isWaiting && !isSelected && earlier?.restore_point != null && isPointOutdated(earlier, plan);
  });
  if (outdated.length === 0) return;
  const names = outdated.map(({ system }) => system).join(', ');
  throw new EngineError(
    'usage',
    `The restore point of ${names} was selected before the attack or its start was known.`,
    {
      hint: `Include ${names} in this recovery.`,
    },
  );
}

export function createOpening(
  { options: { clock } }: DataFolder,
  request: IncidentStart,
  { systems, is_attack }: { systems: readonly { system: string }[]; is_attack: boolean },
  { by, pace }: { by: string; pace: RunPace },
): ReturnType<typeof createOpenedEvent> {
  const [only, ...others] = systems.map(({ system }) => systemName(system));
  // The title outlives the outage, so it states no status.
  const subject = others.length === 0 ? only : `${systems.length} systems`;
  const recovery = is_attack ? `Attack on ${subject}` : `Recovery of ${subject}`;
  const title = readWhatHappened(request) ?? (request.mode === 'live' ? recovery : `Rehearsal of ${subject}`);
  const unattended_systems = pace === 'auto' ? systems.length : undefined;
  const now = clock.now();
  return createOpenedEvent(
    {
      title,
      mode: request.mode,
      ...parseIncidentTimes(request, now),
      outage_as_typed: request.outage_as_typed,
      by,
      unattended_systems,
    },
    now,
  );
}

/** A member keeps the dependencies that a person gave it. */
function listNewMembers(
  { runs }: DataFolder,
  { mode }: IncidentStart,
  joined: IncidentRecord | undefined,
  systems: readonly PlannedSystem[],
): NewMember[] {
  const states = runs.incidentStates();
  const members = joined?.members ?? [];
  const givenUp = (system: string) => joined && findGivenUp(joined, system, states);
  const runbooksOf = (system: string): string[] => {
    const selected = systems.find((one) => one.system === system);
    const own = members.filter((member) => member.system === system).map(({ runbook }) => runbook.id);
    return selected === undefined ? own : [selected.runbook.front.id];
  };
  // A dependency whose runbook is replaced in this commit is named by its new runbook.
  const renamed = (id: string): string[] => {
    const system = members.find(({ runbook }) => runbook.id === id)?.system ?? '';
    return givenUp(system)?.runbook.id === id ? runbooksOf(system) : [id];
  };
  return systems.flatMap(({ system, runbook, locator, after }): NewMember[] => {
    const member = members.find((one) => one.runbook.id === runbook.front.id);
    const replaced = member === undefined ? givenUp(system) : undefined;
    const before = ((member ?? replaced)?.after ?? []).flatMap(renamed);
    const wanted = [...new Set([...before, ...after.flatMap(runbooksOf)])];
    if (member !== undefined && wanted.length === before.length) return [];
    const expected_ms = attempt(() => runs.estimates.expectedRecoveryMs(locator, { mode }));
    return [{ runbook, expected_ms, after: wanted, replaces: replaced?.runbook.id }];
  });
}

function toSystemPlan(
  { runs, dataDir }: DataFolder,
  { mode, what, fetch_on_target }: IncidentStart,
  plan: IncidentPlan & { isJointRehearsal: boolean },
  planned: ValidSystem,
): Omit<SystemPlan, 'restore_point'> {
  const { joined, isJointRehearsal } = plan;
  const { system, runbook, locator, site, target, params, assumed_up, reasons, reviewed } = planned;
  const { front } = runbook;
  const snapshot =
    (mode === 'live' || isJointRehearsal) && isRebuild(runbook)
      ? nullIfRefused(() => selectSnapshot(new SnapshotCatalog(dataDir), system, params['snapshot'] ?? '', null))
      : null;
  const sharedData = snapshot === null ? [] : listSharedData(dataDir, plan, planned, snapshot);
  const services = snapshot === null ? [] : listServices(dataDir, plan, planned, snapshot);
  const early = snapshot === null || mode !== 'live' ? [] : listReachedBeforeCutover(dataDir, plan, planned, snapshot);
  const peers = snapshot === null ? [] : listPeers(dataDir, snapshot, isJointRehearsal ? planned.after : early);
  return {
    runbook: front.id,
    path: locator === front.id ? undefined : locator,
    earlier_runs: joined === undefined ? 0 : runsOfMember(joined, front.id, runs.incidentStates()).length,
    site,
    target,
    params,
    assumed_up,
    reviewed,
    what: readWhatHappened({ what }),
    namespace: mode === 'live' ? namespaceOfRun(runbook, params) : undefined,
    services: services.length === 0 ? undefined : services,
    shared_data: sharedData.length === 0 ? undefined : sharedData,
    before_cutover_of: early.length === 0 ? undefined : early,
    server: planned.server,
    starts_after: peers.length === 0 ? undefined : peers,
    host_key: planned.hostKey,
    is_joint_rehearsal: isJointRehearsal ? true : undefined,
    fetch_on_target,
    ...reasons,
  };
}

function confirmSite(
  { fenced = [], old_site_reasons: reasons }: IncidentStart,
  data: { incident: string; by: string; site: string },
): IncidentEvent[] {
  const reason = reasons?.[data.site]?.trim() ?? '';
  return [
    ...(fenced.includes(data.site) ? [{ type: 'incident.fenced', data } as const] : []),
    ...(reason === '' ? [] : [{ type: 'incident.old-site-accepted', data: { ...data, reason } } as const]),
  ];
}
