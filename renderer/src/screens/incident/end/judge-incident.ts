/** Pure functions that judge how an incident ended. It is only green if every system is verified and met its objectives. */
import type { IncidentView } from '../../../../../electron/contract/incident-view.ts';
import { metRpo, metRto, type IncidentSystem } from '../../../../../electron/contract/incident-summary.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import {
  deviationOf,
  isDataUnverified,
  isServiceRecovered,
  judgeRun,
  type RunOutcome,
} from '../../../../../electron/contract/run/outcome.ts';
import type { StatusLabel } from '../../../components/texts.ts';
import { recoveryTime } from '../../run/objectives.ts';
import { hasExpiredCertificate, readHealth } from '../../run/rebuild/rebuild-facts.ts';
import { HEALTH_LABELS, VERDICT } from './texts.ts';
import { COMPARISON_TITLE } from '../../../../../electron/contract/comparison-view.ts';
import { effectOf } from '../../../../../electron/contract/production-comparison.ts';
import { hasFailedComparison } from '../../../../../electron/contract/recovery-time.ts';

export interface SystemResult extends IncidentSystem {
  /** Its last run. */
  view: RunView | undefined;
  result: 'recovered' | 'unverified' | 'down';
  /** Null if there is no objective, or the figure does not prove that it was met. */
  isRtoMet: boolean | null;
  isRpoMet: boolean | null;
}

/** @param runs oldest first */
export function listResults(systems: readonly IncidentSystem[], runs: readonly RunView[]): SystemResult[] {
  return systems.map((system) => {
    const view = runs.findLast((run) => run.system === system.system);
    const isConfirmed =
      system.said === 'yes' || (view !== undefined && isServiceRecovered(view) && !hasFailedComparison(view.coverage));
    const result =
      system.state === 'down' ? 'down' : system.state === 'back' && isConfirmed ? 'recovered' : 'unverified';
    const isPartial = view?.mode === 'rehearsal' && recoveryTime(view, system.down_s ?? 0).met === null;
    const inTime = metRto(system);
    const isRtoMet = inTime === true && (result !== 'recovered' || isPartial) ? null : inTime;
    return { ...system, view, result, isRtoMet, isRpoMet: metRpo(system) };
  });
}

/** The report's figures can differ from the run's, because of earlier attempts and the answers given at closing. */
function warningsOf({ view, isRtoMet, isRpoMet, state, copies }: SystemResult): string[] {
  const outcome = view === undefined ? undefined : judgeRun(view);
  return [
    view === undefined && VERDICT.notStarted,
    outcome === null && VERDICT.unfinished,
    outcome?.result === 'failure' && outcome.summary,
    state === 'partly' && VERDICT.partly,
    isRtoMet === false && view?.rto.met !== false && VERDICT.missed('RTO'),
    isRpoMet === false && view?.rpo.met !== false && VERDICT.missed('RPO'),
    ...copies.flatMap(({ suspect }) => suspect ?? []),
    ...(outcome?.warnings ?? []),
  ].filter((warning) => warning !== false);
}

export function judgeIncident(incident: IncidentView, systems: readonly SystemResult[]): RunOutcome {
  const noun = VERDICT.noun(incident.mode);
  const all = systems.flatMap((one) => warningsOf(one).map((warning) => ({ system: one.system, warning })));
  const warnings = [...Map.groupBy(all, ({ warning }) => warning)].map(([warning, owners]) =>
    systems.length === 1 ? warning : VERDICT.warning(owners, warning),
  );
  const down = systems.filter(({ result }) => result === 'down');
  const unverified = systems.filter(({ result }) => result === 'unverified');
  if (down.length > 0 || systems.length === 0)
    return { result: 'failure', title: VERDICT.incomplete(noun), summary: VERDICT.down(down, systems), warnings };
  if (unverified.length > 0)
    return { result: 'warning', title: VERDICT.notVerified(noun), summary: VERDICT.unverified(unverified), warnings };
  const late = systems.filter(({ isRtoMet, isRpoMet }) => isRtoMet === false || isRpoMet === false);
  const summary = VERDICT.recovered(incident, systems, late);
  return warnings.length > 0
    ? { result: 'warning', title: VERDICT.withWarnings(noun), summary, warnings }
    : { result: 'success', title: VERDICT.complete(noun), summary, warnings };
}

/** Returns null if the run does not rely on a comparison. */
function judgeComparison({ rebuild, coverage }: RunView): StatusLabel | null {
  const effect = effectOf(rebuild?.comparison?.rows ?? []);
  if (effect !== null) return effect === 'not-ready' ? HEALTH_LABELS.failed : HEALTH_LABELS.different;
  if (isDataUnverified(coverage)) return HEALTH_LABELS.incomplete;
  return rebuild?.comparison?.measured_at == null ? null : HEALTH_LABELS.passed;
}

/** Without an automated health check, the comparison is the check, or else the step that stopped the RTO clock. */
export function readSystemHealth({ view, said }: SystemResult): { check: string; status: StatusLabel } {
  const steps = view?.steps.filter(({ off_path }) => off_path !== true) ?? [];
  const automated = view === undefined ? null : readHealth(view);
  const step = steps.findLast(({ verb, restores_service }) =>
    automated === null ? restores_service === true : verb === 'health-check',
  );
  const check = step?.captures['health_url']?.replace(/^https?:\/\//u, '') ?? step?.title ?? '';
  if (said === 'no' || said === 'partly') return { check, status: HEALTH_LABELS.disputed };
  const compared = view !== undefined && automated === null ? judgeComparison(view) : null;
  if (compared !== null) return { check: COMPARISON_TITLE, status: compared };
  if (step === undefined) return { check, status: view === undefined ? HEALTH_LABELS.notRun : HEALTH_LABELS.none };
  const deviation = deviationOf(step);
  const isManual = deviation === 'manual' || (deviation === null && step.asks !== null);
  if (isManual) return { check, status: HEALTH_LABELS.manual };
  if (deviation === null)
    return { check, status: hasExpiredCertificate(step) ? HEALTH_LABELS.expired : HEALTH_LABELS.passed };
  const hasFailed = step.attempts > 0 && (deviation === 'failed' || deviation === 'overridden');
  return { check, status: hasFailed ? HEALTH_LABELS.failed : HEALTH_LABELS.notRun };
}
