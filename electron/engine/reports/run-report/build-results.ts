/** Builds the report's results section: RTO, RPO and a one-sentence verdict. */
import { shellCommand } from '../../../contract/quoting.ts';
import type { Report } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import { pluralize } from '../../../contract/wording.ts';
import { describeResult, isPassed } from '../../../contract/tabletop/result.ts';
import type { ReportHistory } from './report-history.ts';
import type { RunFacts } from './run-facts.ts';
import { RunOutcome } from '../../../contract/run/conclusion.ts';
import { describeOverrides, judgeRun, objectiveWarnings } from '../../../contract/run/outcome.ts';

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
  const judgement = judgeRun(view);
  return {
    rto,
    rpo,
    ...(view.coverage === undefined ? {} : { coverage: view.coverage }),
    ...(overrides.length === 0 ? {} : { overrides }),
    clocks,
    met: isMet(view, judgement),
    verdict:
      judgement === null
        ? `The run has not finished (status: ${view.state}).`
        : `${judgement.title}. ${[judgement.summary, ...objectiveWarnings(view)].join(' ')}${stillRunning(view)}${notMeasured(view, facts, notVerified)}`,
    ...(judgement === null ? {} : { judgement: RunOutcome.parse(judgement) }),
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
  return {
    rto: measured(rto),
    rpo: {
      ...measured(rpo),
      ...(rpo.has_no_data && { has_no_data: true }),
      ...(rpo.stated_by === undefined ? {} : { stated_by: rpo.stated_by }),
    },
  };
}

function isMet({ rto, rpo, coverage }: RunView, judgement: RunOutcome | null): boolean | null {
  if (judgement?.grade === 'failed') return false;
  if (coverage?.scope === 'data') return null;
  const hasObjective = rto.met !== null || rpo.met !== null;
  return hasObjective && judgement?.grade === 'passed' ? true : null;
}

/**
 * A rehearsal that omits work understates the recovery time. Approvals, decisions and notifications are excluded
 * because they take no machine time.
 */
function notMeasured(view: RunView, facts: RunFacts, notVerified: number): string {
  if (notVerified === 0 || view.coverage?.scope === 'attended') return '';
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
