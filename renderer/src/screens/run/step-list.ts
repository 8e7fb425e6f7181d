/** Groups steps by stage for the step list. Finished stages collapse to one row. */
import { formatDuration } from '../../../../electron/contract/wording.ts';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { deviationOf } from '../../../../electron/contract/run/outcome.ts';
import { isFinalStepStatus } from '../../../../electron/contract/run/final-status.ts';
import { STEP_LIST } from './texts.ts';

export interface PhaseRow {
  id: string;
  title: string;
  steps: StepView[];
  /** True if all steps have finished, none is selected and none deviated from the runbook. */
  folded: boolean;
  done: number;
  seconds: number;
  measured: boolean;
}

export function phaseRows(view: Pick<RunView, 'phases' | 'steps'>, selected: string | null): PhaseRow[] {
  const known = new Set(view.phases.map((phase) => phase.id));
  const stray = view.steps.filter((step) => !known.has(step.phase));
  const rows = view.phases.map((phase) =>
    row(
      phase.id,
      phase.title,
      view.steps.filter((step) => step.phase === phase.id),
      selected,
    ),
  );
  return [...rows, ...(stray.length === 0 ? [] : [row('', STEP_LIST.furtherSteps, stray, selected)])].filter(
    (phase) => phase.steps.length > 0,
  );
}

function row(id: string, title: string, steps: StepView[], selected: string | null): PhaseRow {
  const done = steps.filter((step) => isFinalStepStatus(step.state)).length;
  const remarkable = steps.some((step) => step.id === selected || deviationOf(step) !== null);
  return {
    id,
    title,
    steps,
    done,
    folded: done === steps.length && !remarkable,
    seconds: steps.reduce((sum, step) => sum + step.tool_s + step.human_s, 0),
    measured: steps.some(
      (step) => step.kind === 'run' || step.kind === 'check' || step.kind === 'secret' || step.kind === 'wait',
    ),
  };
}

/** Returns a step's actual duration, or its planned duration if it has not finished. */
export function formatStepTime(step: StepView): string {
  if (step.finished_at === null || step.started_at === null)
    return step.budget_s === null ? '' : formatDuration(step.budget_s);
  return formatDuration((Date.parse(step.finished_at) - Date.parse(step.started_at)) / 1000);
}

/** Returns a step's elapsed seconds, or null if it has not started. */
export function stepSeconds(step: Pick<StepView, 'started_at' | 'finished_at'>, now: number): number | null {
  if (step.started_at === null) return null;
  const end = step.finished_at === null ? now : Date.parse(step.finished_at);
  return Math.max(0, (end - Date.parse(step.started_at)) / 1000);
}
