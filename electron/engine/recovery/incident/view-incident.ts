/** Pure functions that build the view of an incident and its runs for the window and the command line. */
import { describeOperator } from '../../../contract/run/operator.ts';
import type { RunView } from '../../../contract/run.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { IncidentMember, IncidentRun, IncidentView, MemberState } from '../../../contract/incident-view.ts';
import { findCriticalPath, scheduleNodes, type NodeTimes, type PathNode } from './critical-path.ts';
import type { IncidentRecord, MemberRecord } from './read-incidents.ts';
import { isFinalRunStatus, isFinalStepStatus, hasBroughtBack } from '../../../contract/run/final-status.ts';
import { orderAttempts } from '../../../contract/incident-summary.ts';
import { iso } from '../../../contract/wording.ts';
import { viewConduct, viewMemberConduct } from './view-conduct.ts';
import { listLeftDown } from './left-down.ts';
import { assessRto } from '../../../contract/recovery-time.ts';
import { isRecovered } from '../../../contract/run/outcome.ts';
import { isAtCutover } from '../../../contract/cutover.ts';

interface MemberProgress {
  member: MemberRecord;
  runs: readonly RunView[];
  run: RunView | null;
  back: number | null;
}

/**
 * Returns when the run restored service, in wall-clock milliseconds. Falls back to the end of the run if no step marks
 * that point.
 */
function findRestoredAt(run: Pick<RunView, 'restored_at' | 'state' | 'finished_at' | 'coverage'>): number | null {
  const at = hasBroughtBack(run) ? (run.restored_at ?? run.finished_at) : null;
  return at === null ? null : Date.parse(at);
}

/** @param runs The runs of this incident, in any order. */
export function viewIncident(record: IncidentRecord, runs: readonly RunView[], now: number): IncidentView {
  const carried = record.members.map((member): MemberProgress =>
    findMemberProgress(
      member,
      runs.filter(({ runbook }) => runbook.id === member.runbook.id || member.formerly.includes(runbook.id)),
    ),
  );
  const stretches = carried.map((one): PathNode => {
    const node = createPathNode(one, record.closed !== null);
    const { server, services } = record.plans.get(node.runbook) ?? {};
    return { ...node, server, services, startedAfter: findStartedAfter(one.run, node) };
  });
  const placed = scheduleNodes(stretches, now);
  const outage = Date.parse(record.outage_at);
  const reported = orderAttempts(runs).at(-1);
  const members = carried.map((one) => ({
    ...viewMember(one, carried, placed.get(one.member.runbook.id), outage),
    ...viewMemberConduct(record, one.member, one.runs),
  }));
  const down = listLeftDown(record, members, runs);
  return {
    id: record.id,
    title: record.title,
    mode: record.mode,
    state: record.closed === null ? 'open' : 'closed',
    outage_at: record.outage_at,
    ...(record.outage_corrections === undefined ? {} : { outage_corrections: record.outage_corrections }),
    declared_at: record.declared_at,
    opened: record.opened,
    closed: record.closed,
    ...(reported === undefined ? {} : { report_run: reported.id }),
    ...viewConduct(record),
    members: joinCutovers(record, members, runs),
    ...(down.length === 0 ? {} : { left_down: down }),
    total: totalOf(members, [...placed.values()], outage, record.closed !== null),
    critical: findCriticalPath(stretches, placed, outage),
  };
}

/** If a runbook has several runs, uses the first one that recovered the system, or else the latest. */
function findMemberProgress(member: MemberRecord, runs: readonly RunView[]): MemberProgress {
  const newest = [...runs].sort((a, b) => compareCodeUnits(b.id, a.id));
  const first = newest
    .filter((run) => findRestoredAt(run) !== null)
    .sort((a, b) => (findRestoredAt(a) ?? 0) - (findRestoredAt(b) ?? 0))[0];
  const run = first ?? newest[0] ?? null;
  return { member, runs: newest, run, back: run === null ? null : findRestoredAt(run) };
}

function createPathNode({ member, run, back }: MemberProgress, isClosed: boolean): PathNode {
  const base = { runbook: member.runbook.id, system: member.system, after: member.after };
  const begun =
    run === null || (back === null && isFinalRunStatus(run.state))
      ? null
      : Date.parse(run.begun_at ?? run.declared_at ?? run.outage_at ?? '');
  if (back !== null) return { ...base, begun, end: { at: back, measured: true }, expected: null };
  const forecast = run?.forecast_restored ?? null;
  if (begun !== null && !isClosed)
    return {
      ...base,
      begun,
      end: forecast === null ? null : { at: Date.parse(forecast), measured: false },
      expected: null,
    };
  return { ...base, begun: isClosed ? begun : null, end: null, expected: isClosed ? null : member.expected_ms };
}

function findStartedAfter(run: RunView | null, { begun }: PathNode): number | undefined {
  const start = run?.steps.find(({ id }) => id === 'start');
  const at = start?.forecast?.end ?? start?.finished_at;
  return at == null || begun === null ? undefined : Date.parse(at) - begun;
}

function stateOf({ run, back }: MemberProgress, lacking: readonly string[]): MemberState {
  if (back !== null) return 'recovered';
  if (run !== null) return isFinalRunStatus(run.state) ? 'ended' : 'open';
  return lacking.length > 0 ? 'blocked' : 'ready';
}

function viewMember(
  one: MemberProgress,
  all: readonly MemberProgress[],
  placed: NodeTimes | undefined,
  outage: number,
): IncidentMember {
  const { member, runs, run, back } = one;
  const lacking = member.after.filter((id) => all.find((other) => other.member.runbook.id === id)?.back === null);
  const achieved_s = back === null ? null : (run?.rto.achieved_s ?? (back - outage) / 1000);
  const { target_s } = member;
  const unrestored = run?.coverage?.not_restored;
  const to = back === null ? (placed?.to ?? null) : null;
  const state = stateOf(one, lacking);
  return {
    runbook: member.runbook.id,
    title: member.title,
    system: member.system,
    after: [...member.after],
    lacking,
    state,
    target_s,
    achieved_s: achieved_s === null ? null : Math.round(achieved_s),
    met: run === null || back === null ? null : assessRto(run, isRecovered(run)),
    ...(unrestored && { not_restored: unrestored }),
    recovered_at: back === null ? null : iso(back),
    forecast_at: to === null ? null : iso(to),
    begins_at: state === 'blocked' || state === 'ready' ? iso(placed?.from ?? null) : null,
    slack_s: target_s === null || to === null ? null : Math.round((outage + target_s * 1000 - to) / 1000),
    run: run === null ? null : viewRunOf(run),
    earlier: runs.filter(({ id }) => id !== run?.id).map(({ id }) => id),
    despite: run?.incident?.despite ?? null,
  };
}

function viewRunOf(run: RunView): IncidentRun {
  const current = run.steps.find(({ id }) => id === run.current);
  return {
    id: run.id,
    state: run.state,
    begun_at: run.begun_at ?? run.declared_at ?? '',
    finished_at: run.finished_at,
    operator: run.operator && describeOperator(run.operator),
    current:
      current === undefined || isFinalRunStatus(run.state)
        ? null
        : { number: current.number, title: current.title, state: current.state, waiting_for: current.waiting_for },
    over: run.steps.filter(({ state }) => isFinalStepStatus(state)).length,
    steps: run.steps.length,
    from: run.taken_over?.device ?? null,
  };
}

function totalOf(
  members: readonly IncidentMember[],
  placed: readonly NodeTimes[],
  outage: number,
  isClosed: boolean,
): IncidentView['total'] {
  const targets = members.flatMap(({ target_s }) => target_s ?? []);
  const achieved = members.map(({ achieved_s }) => achieved_s);
  const isBack = members.length > 0 && achieved.every((one) => one !== null);
  const ends = placed.map(({ to }) => to);
  const forecast =
    members.length > 0 && !isBack && !isClosed && ends.every((one) => one !== null)
      ? Math.max(...ends.map((one) => one ?? 0))
      : null;
  const judged = members.filter(({ target_s }) => target_s !== null);
  const isMissed = judged.some(({ met }) => met === false) || (isClosed && !isBack);
  const isMet = isBack && judged.every(({ met }) => met === true);
  return {
    target_s: targets.length === 0 ? null : Math.max(...targets),
    achieved_s: isBack ? Math.max(...achieved.map((one) => one ?? 0)) : null,
    forecast_s: forecast === null ? null : Math.max(0, Math.round((forecast - outage) / 1000)),
    forecast_at: iso(forecast),
    met: judged.length > 0 && (isMissed || isMet) ? isMet : null,
    recovered: achieved.filter((one) => one !== null).length,
    of: members.length,
  };
}

/**
 * Pure rules for which systems of an incident share a cutover, and when it is due. Adds the cutover to the need of each
 * member that waits for one.
 */
function joinCutovers(
  { plans }: Pick<IncidentRecord, 'plans'>,
  members: readonly IncidentMember[],
  runs: readonly RunView[],
): IncidentMember[] {
  const waiting = new Set(runs.filter(isAtCutover).map(({ id }) => id));
  const isReady = ({ run }: IncidentMember): boolean => run !== null && waiting.has(run.id);

  /** Nothing waits for a system that has failed, or that cannot start before a cutover. */
  const isOnItsWay = (member: IncidentMember): boolean => {
    if (member.state === 'open') return member.run?.state !== 'failed';
    const plan = plans.get(member.runbook);
    if (member.state === 'ended' || plan === undefined || plan.failure !== null) return false;
    const early = [plan.server, ...(plan.before_cutover_of ?? [])];
    const awaited = members.filter(({ runbook }) => member.lacking.includes(runbook));
    return awaited.every((one) => (isReady(one) ? early.includes(one.system) : isOnItsWay(one)));
  };

  return members.map((member) => {
    const { site, needs_operator: need } = member;
    if (need === undefined || !isReady(member)) return member;
    const neighbours = site === undefined ? [member] : members.filter((one) => one.site === site);
    const unfinished = neighbours.filter((one) => one.state !== 'recovered' && !isReady(one));
    const cutover = {
      runs: neighbours.filter(isReady).flatMap(({ run }) => run?.id ?? []),
      unfinished: unfinished.map(({ system }) => system),
      is_due: !unfinished.some(isOnItsWay),
    };
    return { ...member, needs_operator: { ...need, cutover } };
  });
}
