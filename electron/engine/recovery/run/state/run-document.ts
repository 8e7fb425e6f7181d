/** Converts a run view to JSON output and stored summaries by dropping the fields that only the window needs. */
import type { RunDocument, RunStepDocument, RunView, StepView } from '../../../../contract/run.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import { judgeRun } from '../../../../contract/run/outcome.ts';

/** Returns exactly the fields of the `RUN` JSON document. */
export function toRunDocument(view: RunView): RunDocument {
  const { coverage, incident, taken_over, left_running, left_behind, server_isolated, tabletop } = view;
  return {
    id: view.id,
    runbook: view.runbook,
    mode: view.mode,
    state: view.state,
    outage_at: view.outage_at,
    ...(view.outage_corrections === undefined ? {} : { outage_corrections: view.outage_corrections }),
    declared_at: view.declared_at,
    finished_at: view.finished_at,
    ...(view.abort_only && { abort_only: true }),
    rto: view.rto,
    rpo: view.rpo,
    ...(coverage === undefined ? {} : { coverage }),
    clocks: view.clocks,
    forecast_finish: view.forecast_finish,
    ...(incident === undefined ? {} : { incident }),
    ...(taken_over === undefined ? {} : { taken_over }),
    ...(left_running === undefined ? {} : { left_running }),
    ...(left_behind === undefined ? {} : { left_behind }),
    ...(server_isolated === undefined ? {} : { server_isolated }),
    ...(tabletop === undefined ? {} : { tabletop }),
    ...(view.rebuild === undefined ? {} : { rebuild: view.rebuild }),
    ...(view.health_checks === undefined ? {} : { health_checks: view.health_checks }),
    steps: view.steps.map(toStepDocument),
  };
}

function toStepDocument(step: StepView): RunStepDocument {
  const { unjudged, due, reason, failure, said, there, walked } = step;
  return {
    id: step.id,
    kind: step.kind,
    state: step.state,
    attempts: step.attempts,
    started_at: step.started_at,
    finished_at: step.finished_at,
    budget_s: step.budget_s,
    tool_s: step.tool_s,
    human_s: step.human_s,
    exit_codes: step.exit_codes,
    assertions: step.assertions,
    ...(unjudged === undefined ? {} : { unjudged }),
    ...(due === undefined ? {} : { due }),
    ...(reason === undefined ? {} : { reason }),
    ...(failure === undefined ? {} : { failure }),
    ...(said === undefined ? {} : { said }),
    ...(there === undefined ? {} : { there }),
    ...(walked === undefined ? {} : { walked }),
  };
}

export function toRunSummary(view: RunView): RunSummary {
  const { steps: _steps, rebuild: _rebuild, health_checks: _checks, ...rest } = toRunDocument(view);
  const outcome = judgeRun(view);
  const judged = outcome && { result: outcome.verdict, flaws: outcome.flaws };
  return { ...rest, title: view.title, system: view.system, ...judged };
}
