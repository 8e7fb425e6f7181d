/** Derives the request from the form, and asks the engine for its timeline, its preview and its pre-flight check. */
import { useEffect, useEffectEvent, useMemo, useState } from 'react';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { IncidentOutlook, IncidentRequest } from '../../../../electron/contract/incident-start.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import {
  proposeRestorePoint,
  type RestoreTimeline,
  selectRestorePoint,
} from '../../../../electron/contract/restore-timeline.ts';
import { iso } from '../../../../electron/contract/wording.ts';
import { useQuery } from '../../engine-context.ts';
import { type ParamValues, useTypedParams } from './param-values.ts';
import { findOpenIncident, type PlannedSystem, planSystems, type Selection } from './plan-systems.ts';
import { filled, type StartDraft } from './start-draft.ts';

const PAUSE_MS = 250;
const NOT_JOINING: Pick<IncidentOutlook, 'outage' | 'inherited_point'> = { outage: null, inherited_point: null };

/** Keeps the previous result while the next one loads, so that the form keeps its position and focus. */
function useLatest<T>(result: T | null): T | null {
  const [latest, setLatest] = useState(result);
  if (result !== null && result !== latest) setLatest(result);
  return result ?? latest;
}

/** Returns false while the user is still moving along the timeline, because each check logs in to the targets. */
function useIsSettled(point: string | null): boolean {
  const [settled, setSettled] = useState(point);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(point), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [point]);
  return point === null || settled === point;
}

function describeTargets(systems: readonly PlannedSystem[], draft: StartDraft, paramsOf: (id: string) => ParamValues) {
  const moved = systems.filter(
    ({ takesAddress, site }) => takesAddress && filled(draft.addresses[site] ?? '') !== undefined,
  );
  return {
    systems: systems.map(({ runbook }) => runbook),
    targets: Object.fromEntries(moved.map(({ site }) => [site, draft.addresses[site] ?? ''])),
    params: Object.fromEntries(systems.map(({ system, runbook }) => [system, { ...paramsOf(runbook) }])),
  };
}

/** The default address is the old site, which must never be checked in place of the new one. */
function canCheck({ system, site, takesAddress }: PlannedSystem, draft: StartDraft, outlook: IncidentOutlook | null) {
  const run = outlook?.systems.find((one) => one.system === system)?.run;
  if (run == null || (takesAddress && filled(draft.addresses[site] ?? '') === undefined)) return false;
  return run.questions.every(({ name, problem }) => problem === null || !run.of_tests.includes(name));
}

function usePreflight(request: IncidentRequest | null) {
  const { result, error, reload } = useQuery('incident.check', request);
  const answer = error ?? result;
  const [outdated, setOutdated] = useState<typeof answer>(null);
  const isChecking = request !== null && (answer === null || answer === outdated);
  const again = (): void => {
    setOutdated(answer);
    reload();
  };
  const current = isChecking || error !== null ? null : result;
  return { result: current, latest: useLatest(current), error: isChecking ? null : error, isChecking, again };
}

/**
 * Systems that join an open incident share its start.
 * @param incident The incident that already lists their runbooks.
 * @param ongoing The incident that the engine would add them to.
 */
function inheritFromIncident(
  incident: IncidentView | undefined,
  ongoing: IncidentOutlook['outage'],
  home: HomeView,
  draft: StartDraft,
) {
  const kept = incident?.outage_at ?? (ongoing?.is_own === true ? ongoing.outage_at : null);
  const joined = incident ?? home.incidents?.find(({ id }) => id === ongoing?.id);
  return {
    outage: kept ?? (draft.outage === '' ? (ongoing?.outage_at ?? '') : draft.outage),
    isOutageKept: kept !== null,
    isAttack: draft.isAttack ?? joined?.is_attack === true,
  };
}

/** @param start Null for a rehearsal, whose incident has damaged no backup. */
function useProposal(timeline: RestoreTimeline | null, start: string | null, isAttack: boolean) {
  return useMemo(() => {
    const known = start === null ? undefined : { outage_at: start, is_attack: isAttack };
    return timeline && proposeRestorePoint(timeline, known);
  }, [timeline, start, isAttack]);
}

function hasRepository(outlook: IncidentOutlook | null): boolean {
  const slots = outlook?.systems.flatMap(({ run }) => run?.copies ?? []) ?? [];
  return slots.some(({ fetch_access }) => fetch_access !== undefined);
}

/** A sign of an attack is never forgotten, because the runbook that it selects may have other backups, which show none. */
function useAttack({ isAttack }: StartDraft) {
  const [wasFound, setFound] = useState(false);
  const note = (outlook: IncidentOutlook | null): void => {
    if (outlook?.is_attack === true && !wasFound) setFound(true);
  };
  return { isKnown: isAttack ?? wasFound, note };
}

const withFailover = (planned: PlannedSystem, runbook: string | undefined): PlannedSystem =>
  runbook === undefined ? planned : { ...planned, runbook, hasChoice: false, isNew: false, takesAddress: false };

export function useRecoveryPlan(selection: Selection, home: HomeView, draft: StartDraft) {
  const { mode } = selection;
  const values = useTypedParams(mode);
  const attack = useAttack(draft);
  const systems = planSystems(selection, draft.servers, attack.isKnown).map((one) =>
    withFailover(one, mode === 'live' ? draft.failovers[one.system] : undefined),
  );
  const runbooks = systems.map(({ runbook }) => runbook);
  const params = Object.fromEntries(runbooks.map((id) => [id, { ...values.judgedOf(id) }]));
  const { locations } = draft;
  const standbys = Object.fromEntries(
    systems.flatMap(({ runbook, site, standby, takesAddress }) =>
      takesAddress && standby !== undefined ? [[runbook, draft.addresses[site] ?? '']] : [],
    ),
  );
  const listing = useQuery('incident.timeline', { runbooks, mode, params, locations, targets: standbys });
  const timeline = useLatest(listing.result);
  const [joining, setJoining] = useState(NOT_JOINING);
  const offered = findOpenIncident(home.incidents ?? [], systems, mode);
  const incident = draft.joins ? offered : undefined;
  const { outage, isOutageKept, isAttack } = inheritFromIncident(incident, joining.outage, home, draft);
  const [openedAt] = useState(Date.now);
  const since = filled(outage) ?? iso(openedAt);
  const best = useProposal(timeline, mode === 'live' ? since : null, isAttack);
  const proposed = best === null ? null : (joining.inherited_point ?? best);
  const point = proposed === null ? null : (draft.point ?? proposed);
  const isListed = (listing.result ?? listing.error) !== null;
  const isSettled = useIsSettled(draft.point);

  const scope = { mode, locations, restore_point: point ?? undefined, is_attack: draft.isAttack ?? undefined };
  const start = { outage_at: incident === undefined ? filled(outage) : undefined, incident: incident?.id };
  const requestWith = (paramsOf: (id: string) => ParamValues): IncidentRequest => ({
    ...scope,
    ...describeTargets(systems, draft, paramsOf),
    ...start,
    in_place: Object.keys(draft.servers).filter((site) => draft.servers[site] === 'original'),
    fetch_on_target: draft.fetchOnTarget || undefined,
  });
  const preview = useQuery('incident.prepare', isListed && isSettled ? requestWith(values.judgedOf) : null);
  const outlook = useLatest(preview.result);
  if (outlook !== null && outlook !== joining) setJoining(outlook);
  attack.note(outlook);

  const checked = mode === 'live' ? systems.filter((one) => canCheck(one, draft, outlook)) : [];
  const isChecked = checked.length > 0 && isListed && isSettled;
  const targets = describeTargets(checked, draft, values.judgedOf);
  const isUnlisted = timeline?.systems.some(({ tracks }) => tracks.some(({ problem }) => problem !== null)) === true;
  // The incident start limits a backup that is not listed. Otherwise, a new start need not repeat the logins.
  const check = usePreflight(isChecked ? { ...scope, ...targets, ...(isUnlisted && start) } : null);
  // The check measures the latency for the estimate.
  const onChecked = useEffectEvent(() => preview.reload());
  useEffect(() => {
    if (check.result !== null) onChecked();
  }, [check.result]);
  const targetsKey = JSON.stringify(targets);
  const restore = useMemo(
    () => (timeline === null ? null : selectRestorePoint(timeline, point ?? since, since, outlook?.is_attack)),
    [timeline, point, since, outlook],
  );
  const reload = (): void => {
    listing.reload();
    preview.reload();
  };
  return {
    mode,
    systems,
    values,
    timeline,
    locations,
    followsProposal: draft.point === null,
    proposed,
    point,
    restore,
    outlook,
    hasRepository: hasRepository(outlook),
    offered,
    incident,
    outage,
    since,
    isOutageKept,
    isListed,
    isUnlisted,
    reload,
    requestWith,
    check: { ...check, isComplete: checked.length === systems.length, targets: targetsKey },
    error: listing.error ?? preview.error,
  };
}

/** The plan once the engine has answered. */
export type PreparedPlan = ReturnType<typeof useRecoveryPlan> & { outlook: IncidentOutlook };

/** The systems that the engine could prepare, with the values that are still being typed. */
export const runsOf = ({ outlook, values }: PreparedPlan) =>
  outlook.systems.flatMap(({ run, ...system }) =>
    run === null ? [] : [{ ...system, run: values.withTyped(system.runbook, run) }],
  );
export type PreparedSystem = ReturnType<typeof runsOf>[number];
