/** Derives the result of an incident from its runs and the answers given at its closing. */
import { CUTOVER_STEP } from './cutover.ts';
import type { Closing } from './closing.ts';
import { assessSystem } from './incident-outcome.ts';
import {
  type Attempt,
  type IncidentFacts,
  type IncidentSummary,
  type IncidentSystem,
  orderAttempts,
} from './incident-summary.ts';
import type { IncidentView } from './incident-view.ts';
import type { RunView, StepView } from './run.ts';
import { type CreatedRole, isRoleFixed } from './run/created-roles.ts';
import { hasBroughtBack, isFinalRunStatus } from './run/final-status.ts';
import { listRunEvents } from './run/key-events.ts';
import { isServiceRecovered } from './run/outcome.ts';
import { recoveryEndOf } from './run/recovery-end.ts';
import { hasUnrestored } from './recovery-time.ts';
import { listOldAddressLists } from './handover-lists.ts';

type FollowUp = Pick<IncidentFacts, 'action_items' | 'rotation' | 'normal'>;
const NO_FOLLOW_UP: FollowUp = { action_items: [], rotation: { secrets: [], incomplete: [] } };

export function toIncidentFacts(incident: IncidentView, followUp = NO_FOLLOW_UP): IncidentFacts {
  const { id, title, mode, outage_at, closed, members, critical } = incident;
  return {
    id,
    title,
    outage_at,
    closed,
    is_rehearsal: mode === 'rehearsal',
    what: incident.what ?? '',
    is_attack: incident.is_attack ?? false,
    restore_point: incident.restore_point ?? null,
    tampering: incident.tampering ?? null,
    ...(incident.failed_tests && { failed_tests: incident.failed_tests }),
    ...(incident.provisioning && { provisioning: incident.provisioning }),
    members: members.map(({ system, after, target_s }) => ({
      system,
      after: members.filter(({ runbook }) => after.includes(runbook)).map((member) => member.system),
      rto_s: target_s,
    })),
    critical: critical.map(({ system, from, to, measured, why }) => ({ system, from, to, measured, why })),
    ...followUp,
  };
}

/** @param runs all runs of one incident */
export function summariseIncident(
  runs: readonly RunView[],
  closing: Closing | null,
  incident?: IncidentFacts,
): IncidentSummary {
  // The closing dialog previews answers that the runs do not have yet.
  const ordered = orderAttempts(runs).map((run) => (closing === null ? run : { ...run, closing }));
  const since = ordered[0]?.outage_at ?? ordered[0]?.begun_at ?? incident?.outage_at ?? '';
  const members = incident?.members ?? [];
  const systems = [...new Set([...members, ...ordered].map(({ system }) => system))];
  const runsOf = (system: string): RunView[] => ordered.filter((run) => run.system === system);
  const roles = systems.flatMap((system) => listRolesToFix(runsOf(system)).map((role) => ({ ...role, system })));
  const replaced = listReplaced(ordered);
  const descriptions = [closing?.what, incident?.what, ...ordered.map(({ what }) => what)];
  return {
    since,
    what: descriptions.find((text) => (text ?? '') !== '') ?? '',
    systems: systems.map((system): IncidentSystem => {
      const last = runsOf(system).at(-1);
      const ofOwners = (last?.rpo.data_owners ?? []).flatMap((owner) => listHoldingData(runsOf(owner)));
      const measured = summariseSystem(system, runsOf(system), { since, closing, ofOwners });
      const assessed = { ...measured, assessment: assessSystem(measured, last) };
      if (last !== undefined) return assessed;
      const rto_s = members.find((member) => member.system === system)?.rto_s ?? null;
      return { ...assessed, is_unstarted: true, rto_s };
    }),
    attempts: ordered.map((run) => toAttempt(run, since)),
    closing,
    ...(roles.length === 0 ? {} : { roles_to_mend: roles }),
    ...(replaced.length === 0 ? {} : { replaced }),
    ...(incident === undefined ? {} : { incident }),
  };
}

/** The result of one run by itself, with the recovery time that it measured. */
export function summariseAttempt(run: RunView): IncidentSummary {
  return summariseIncident([run], run.closing ?? null);
}

function listReplaced(runs: readonly RunView[]): string[] {
  return runs.flatMap(({ restored }) => restored.flatMap(({ kept }) => (kept ? [kept] : [])));
}

export function listRebuildItems(runs: readonly RunView[]): string[] {
  return [...new Set(runs.flatMap(({ rebuild }) => rebuild?.handover?.action_items ?? []))];
}

export function listRolesToFix(runs: readonly RunView[]): CreatedRole[] {
  const commands = runs.flatMap((run) => run.commands);
  return runs.flatMap(({ created_roles = [] }) => created_roles).filter((role) => !isRoleFixed(role, commands));
}

/**
 * A system may need several runbooks. It is recovered when the last attempt of each one reports so, except for runbooks
 * that another one replaced.
 * @param ofOwners The runs that have restored its databases on other systems. What they have lost, it has lost too.
 */
function summariseSystem(
  system: string,
  runs: readonly RunView[],
  { since, closing, ofOwners }: { since: string; closing: Closing | null; ofOwners: readonly RunView[] },
): IncidentSystem {
  const counted = listCounted(runs);
  const last = counted.at(-1);
  const isDone = last !== undefined && counted.every(hasBroughtBack);
  const end = isDone ? recoveryEndOf(last) : null;
  const isBack = isDone && (last.restored_at !== null || last.mode !== 'live' || isServiceRecovered(last));
  const holding = listHoldingData(runs);
  const target = runs.findLast((run) => run.restored.length > 0 || (run === last && isDone))?.site;
  const { state, said, back_at } = evaluateRecoveryState(system, closing, end, isBack);
  const until = state === 'restored' ? end : back_at;
  const measured: IncidentSystem = {
    system,
    state,
    said,
    back_at,
    back_by:
      back_at !== null && back_at === last?.restored_at
        ? (last.steps.find(({ restores_service, state: step }) => restores_service === true && step === 'succeeded')
            ?.title ?? null)
        : null,
    down_s: until === null ? null : measureDowntime(last, since, until),
    rto_s: last?.rto.target_s ?? null,
    rpo_s: last?.rpo.target_s ?? null,
    ...worstLoss([...holding, ...ofOwners], since),
    copies: holding.flatMap(({ copies, restored }) =>
      copies.filter(({ name }) => restored.some(({ copy }) => copy === name)),
    ),
    // A rebuild updates the system file, so only the first attempt knows the old site.
    ...(target === undefined ? {} : { site: { old: runs[0]?.site?.old ?? target.old, new: target.new } }),
  };
  const deciding = holding.filter((run) => counted.includes(run));
  return withUnrestored(measured, deciding);
}

function listCounted(runs: readonly RunView[]): RunView[] {
  return runs.filter((run, index) => !isFinalRunStatus(run.state) || hasBroughtBack(run) || index === runs.length - 1);
}

/** The clock only counts if the run has no time of its own, or if a closing that is not recorded yet changes it. */
function measureDowntime(last: RunView | undefined, since: string, until: string): number {
  const byClock = Math.max(0, Date.parse(until) - Date.parse(since)) / 1000;
  const isOwnEnd = last !== undefined && until === recoveryEndOf({ ...last, closing: undefined });
  return isOwnEnd ? (last.rto.achieved_s ?? byClock) : byClock;
}

/** The loss of the restored parts says nothing about the rest. Only the operator can call such a system working. */
function withUnrestored(system: IncidentSystem, runs: readonly RunView[]): IncidentSystem {
  const names = new Set(runs.flatMap(({ coverage }) => coverage?.not_restored ?? []));
  if (names.size === 0) return system;
  const state = system.state === 'back' && system.said === null ? 'partly' : system.state;
  return { ...system, state, lost_s: null, not_restored: [...names] };
}

/** Returns the runs whose data is on the server. That includes an aborted run, until its backups are restored again. */
function listHoldingData(runs: readonly RunView[]): RunView[] {
  const counted = listCounted(runs);
  return runs.filter((run, index) => {
    const later = runs.slice(index + 1);
    const isRepeated = later.some(({ runbook, state }) => runbook.id === run.runbook.id && state === 'succeeded');
    const isRestoredAgain = (backup: string): boolean =>
      later.some(({ restored }) => restored.some((copy) => copy.backup === backup));
    const isOverwritten = run.restored.length > 0 && run.restored.every(({ backup }) => isRestoredAgain(backup));
    const isOnLastSite = run.site?.new === runs.at(-1)?.site?.new;
    return !isRepeated && !isOverwritten && (counted.includes(run) || (run.restored.length > 0 && isOnLastSite));
  });
}

/**
 * The operator's answer takes precedence over a step's result.
 * @param end The end of the recovery time, if the runs have finished the recovery.
 * @param isBack The runs themselves have brought the service back.
 */
function evaluateRecoveryState(
  system: string,
  closing: Closing | null,
  end: string | null,
  isBack: boolean,
): Pick<IncidentSystem, 'state' | 'said' | 'back_at'> {
  const said = closing?.works[system] ?? null;
  const worksAt = said === null ? (isBack ? end : null) : (end ?? closing?.works_at ?? closing?.at ?? null);
  const state =
    said === 'no' ? 'down' : said === 'partly' ? said : worksAt !== null ? 'back' : end !== null ? 'restored' : 'down';
  const back_at = state === 'back' || state === 'partly' ? worksAt : null;
  return { state, said, back_at };
}

/**
 * A loss that is unknown because of a backup taken after the incident started ranks worse than any loss within the RPO.
 */
function worstLoss(
  runs: readonly RunView[],
  since: string,
): Pick<
  IncidentSystem,
  'lost_s' | 'newest_at' | 'loss_stated_by' | 'is_by_copy' | 'has_late_copy' | 'has_future_copy' | 'has_no_data'
> {
  const hasLateCopy = runs.some(({ rpo }) => rpo.has_late_copy === true);
  // An aborted attempt reports no figure for a part of the data, but a later one may have restored the rest.
  const lossOf = ({ rpo, coverage }: RunView): number | null =>
    hasUnrestored(coverage) && rpo.newest_at !== null
      ? Math.max(0, Date.parse(since) - Date.parse(rpo.newest_at)) / 1000
      : rpo.achieved_s;
  const worst = runs
    .filter(({ rpo }) => !hasLateCopy || rpo.met === false)
    .toSorted((a, b) => (lossOf(b) ?? -1) - (lossOf(a) ?? -1))[0];
  return {
    ...(runs.length > 0 && runs.every(({ rpo }) => rpo.has_no_data) ? { has_no_data: true } : {}),
    ...(hasLateCopy ? { has_late_copy: true } : {}),
    ...(runs.some(({ rpo }) => rpo.has_future_copy) ? { has_future_copy: true } : {}),
    lost_s: worst === undefined ? null : lossOf(worst),
    newest_at: worst?.rpo.newest_at ?? null,
    ...(worst?.rpo.stated_by === undefined ? {} : { loss_stated_by: worst.rpo.stated_by }),
    is_by_copy:
      worst?.restored.some(
        (one) => Date.parse(one.part_made_at ?? one.made_at) === Date.parse(worst.rpo.newest_at ?? ''),
      ) ?? false,
  };
}

/** Returns null if the step was only delayed because Blackstart itself was interrupted. */
function endOfTrouble({ state, attempts, by_hand }: StepView): Attempt['troubles'][number]['end'] | null {
  if (state !== 'succeeded') return state === 'failed' || state === 'unknown' ? 'failed' : 'left';
  if (by_hand === true) return 'by-hand';
  return attempts > 1 ? 'mended' : null;
}

function toAttempt(run: RunView, since: string): Attempt {
  const failed = new Set(run.spans.filter(({ what }) => what === 'halted').map(({ step }) => step));
  return {
    run: run.id,
    system: run.system,
    title: run.title,
    state: run.state,
    begun_at: run.begun_at ?? since,
    finished_at: run.finished_at,
    operators: run.operators ?? [],
    aborted: run.aborted ?? null,
    troubles: run.steps
      .filter(({ id, state, by_person }) => failed.has(id) || state === 'overridden' || by_person === true)
      .flatMap((step) => {
        const end = endOfTrouble(step);
        return end === null ? [] : [{ number: step.number, title: step.title, end }];
      }),
    interruptions: run.interruptions,
    changed_values: run.changed_values,
    ...(run.open_warnings === undefined ? {} : { open_warnings: run.open_warnings }),
    ...(run.findings === undefined ? {} : { findings: run.findings }),
    ...(run.health_checks === undefined ? {} : { health_checks: run.health_checks }),
    commands: run.commands.map(({ output: _, ...command }) => command),
    key_events: listRunEvents(run),
    ...toAttemptDetails(run),
    ...toMilestones(run),
  };
}

function toMilestones({ rebuild, steps }: RunView): Pick<Attempt, 'rebuilt_at' | 'cutover_at'> {
  if (rebuild === undefined) return {};
  const endOf = (id: string) =>
    steps.find((step) => step.id === id && step.state === 'succeeded' && !step.simulated)?.finished_at;
  const rebuilt = endOf('compare');
  const cutover = endOf(CUTOVER_STEP);
  return { ...(rebuilt != null && { rebuilt_at: rebuilt }), ...(cutover != null && { cutover_at: cutover }) };
}

type AttemptDetails = Pick<
  Attempt,
  | 'site'
  | 'steps'
  | 'warnings'
  | 'notes'
  | 'restored'
  | 'untested_steps'
  | 'dns'
  | 'old_address_lists'
  | 'action_items'
  | 'comparison'
>;

function toAttemptDetails({ site, steps, lookout, notes, restored, mode, coverage, rebuild }: RunView): AttemptDetails {
  const { dns, action_items } = rebuild?.handover ?? {};
  const lists = listOldAddressLists(rebuild?.handover ?? {});
  return {
    ...(site === undefined ? {} : { site }),
    steps: steps
      .filter(({ off_path, not_needed }) => off_path !== true && not_needed !== true)
      .map(({ number, title, state, started_at, finished_at, reason }) => ({
        number,
        title,
        state,
        started_at,
        finished_at,
        ...(reason === undefined ? {} : { reason }),
      })),
    warnings: lookout,
    notes,
    restored,
    ...(mode === 'rehearsal' ? { untested_steps: coverage?.untested_steps ?? 0 } : {}),
    ...(rebuild?.comparison === undefined ? {} : { comparison: rebuild.comparison }),
    ...(mode === 'live' && dns !== undefined ? { dns, action_items } : {}),
    ...(lists.length > 0 && { old_address_lists: lists }),
  };
}
