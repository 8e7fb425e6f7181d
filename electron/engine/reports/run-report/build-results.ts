/** Builds the report's results section: RTO, RPO and a one-sentence verdict. */
import { shellCommand } from '../../../contract/quoting.ts';
import type { Report } from '../../../contract/report.ts';
import type { RunView, StepView } from '../../../contract/run.ts';
import { pluralize, formatDuration } from '../../../contract/wording.ts';
import { describeResult, isPassed } from '../../../contract/tabletop/result.ts';
import type { ReportHistory } from './report-history.ts';
import type { RunFacts } from './run-facts.ts';
import {
  formatRecoveryTime,
  hasFailedComparison,
  isComplete,
  recoveryTimeOf,
  describeLinkCondition,
  secondsOverRto,
  describeUnrestored,
  hasFailedResult,
} from '../../../contract/recovery-time.ts';
import { hasFailedCheck, describeOverrides } from '../../../contract/run/outcome.ts';
import { describeComparisons } from '../../../contract/comparison-view.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';
import { countFindings, findingsFor } from '../../../contract/findings.ts';

export function buildResults(
  view: RunView,
  facts: RunFacts,
  history: ReportHistory,
  notVerified: number,
): Report['results'] {
  const { rto, rpo } = measuredTargets(view);
  const { tabletop, clocks } = view;
  if (tabletop !== undefined) {
    const { outcome } = tabletop;
    const verdict_by = history.facts.verdict_by ?? 'Blackstart, based on the ratings and points';
    return { rto, rpo, clocks, met: isPassed(outcome), verdict: describeResult(tabletop), verdict_by, outcome };
  }
  const overrides = describeOverrides(view);
  return {
    rto,
    rpo,
    ...(view.coverage === undefined ? {} : { coverage: view.coverage }),
    ...(overrides.length === 0 ? {} : { overrides }),
    clocks,
    met: isMet(view, rto.met, rpo.met),
    verdict: verdict(view, facts, notVerified),
    verdict_by: history.facts.verdict_by ?? 'Blackstart, based on the measured times',
  };
}

/** A tabletop exercise has no measurements, because discussion time is not recovery time. */
function measuredTargets({ mode, rto, rpo }: RunView): Pick<Report['results'], 'rto' | 'rpo'> {
  const measured = ({ target_s, achieved_s, met }: RunView['rto']) => ({
    target_s,
    achieved_s: mode === 'tabletop' ? null : achieved_s,
    met: mode === 'tabletop' ? null : met,
  });
  return { rto: measured(rto), rpo: { ...measured(rpo), ...(rpo.has_no_data && { has_no_data: true }) } };
}

function isMet({ state, left_behind, coverage }: RunView, rto: boolean | null, rpo: boolean | null): boolean | null {
  if (hasFailedResult(coverage)) return false;
  if (state === 'aborted' || (state === 'succeeded' && left_behind !== undefined)) return false;
  if (state !== 'succeeded' || (rto === null && rpo === null)) return null;
  return rto !== false && rpo !== false;
}

const NOT_AS_WRITTEN: ReadonlySet<StepView['state']> = new Set(['failed', 'unknown', 'deferred', 'overridden']);

/**
 * A rehearsal that omits work understates the recovery time. Approvals, decisions and notifications are excluded
 * because they take no machine time.
 */
function notMeasured(view: RunView, facts: RunFacts, notVerified: number): string {
  if (notVerified === 0) return '';
  const isShorter = view.steps.some(
    ({ id, kind, simulated }) =>
      (simulated || facts.skippedByMode.has(id)) && !['approve', 'decide', 'notify'].includes(kind),
  );
  return ` ${pluralize(notVerified, 'step was', 'steps were')} not verified by this rehearsal${isShorter ? ', so a live recovery will take longer' : ''}.`;
}

/** Lists the services that were left running, so that the reader can find and stop them. */
function stillRunning({ left_running = [] }: RunView): string {
  return left_running
    .map(
      ({ step, pids, command, stop }) =>
        ` Still running from step ${step}: ${command} (PID ${pids.join(', ')}). To stop it, run: ${shellCommand(stop)}.`,
    )
    .join('');
}

function differing({ rebuild, findings = [] }: RunView): string {
  const open = findingsFor('return-to-normal', findings);
  if (open.length > 0) return ` It has ${countFindings(open)}.`;
  const comparison = rebuild?.comparison;
  return comparison?.rows.some(isOpenDifference) === true ? ` ${describeComparisons([comparison])}` : '';
}

/** Returns the report's opening sentence, which states whether the objectives were met. */
function verdict(view: RunView, facts: RunFacts, notVerified: number): string {
  const isLive = view.mode === 'live';
  if (view.state !== 'succeeded')
    return `${isLive ? 'The system was not recovered' : 'The rehearsal did not complete'} (run status: ${view.state}).`;
  const open = view.steps.filter(
    ({ id, state, by_hand }) => NOT_AS_WRITTEN.has(state) || by_hand === true || facts.skippedByPeople.has(id),
  ).length;
  const rest = `${differing(view)}${stillRunning(view)}${open === 0 ? '' : ` ${pluralize(open, 'step', 'steps')} deviated from the runbook.`}${notMeasured(view, facts, notVerified)}`;
  if (view.left_behind !== undefined)
    return `The rehearsal does not count because cleanup was incomplete: ${view.left_behind.join('; ')}.${rest}`;
  if (view.coverage?.not_restored !== undefined) return `${describeUnrestored(view.coverage.not_restored)}${rest}`;
  if (hasFailedComparison(view.coverage)) return `The rehearsal failed.${rest}`;
  const done = isLive ? 'Recovered' : 'Rehearsed';
  const time = recoveryTimeOf(view);
  const gap = formatDuration(secondsOverRto(view));
  const link = describeLinkCondition(time);
  if (view.rto.met === false) return `${done}, but the recovery time exceeded the RTO by ${gap}${link}.${rest}`;
  if (view.rpo.met === false) return `${done}, but the data loss exceeded the RPO.${rest}`;
  if (time !== null && !isComplete(time))
    return `Recovery time: ${formatRecoveryTime(time)}. Only a full rehearsal is compared with the RTO.${rest}`;
  if (hasFailedCheck(view)) return `The runbook completed, but the system failed a check.${rest}`;
  if (view.rto.met === null) return `${done}. The runbook does not define an RTO.${rest}`;
  if (link !== '') return `${done} within the RTO${link}.${rest}`;
  return `${done} within the RTO, with ${gap} to spare.${rest}`;
}
