/** Groups the runbook's steps into stages for the tabletop outline. */
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { isFinalStepStatus } from '../../../../electron/contract/run/final-status.ts';
import { stagesOfRun } from '../../../../electron/contract/run/stages.ts';

export interface Stage {
  id: string;
  /** Stage number as on the runbook screen, or null if the stage has only notifications or cleanup steps. */
  number: number | null;
  title: string;
  target_s: number | null;
  taken: StepView[];
  notTaken: StepView[];
  done: number;
}

export function stagesOf(view: Pick<RunView, 'phases' | 'steps' | 'spans'>): Stage[] {
  const lines = stagesOfRun(view, 0);
  return view.phases.flatMap(({ id, title, budget_s }) => {
    const steps = view.steps.filter(({ phase }) => phase === id);
    const taken = steps.filter(({ off_path }) => off_path !== true);
    const number = lines.find((line) => line.id === id)?.number ?? null;
    const stage = {
      id,
      number,
      title: title.startsWith(`${number}. `) ? title.slice(`${number}. `.length) : title,
      target_s: budget_s,
      taken,
      notTaken: steps.filter(({ off_path }) => off_path === true),
      done: taken.filter(({ state }) => isFinalStepStatus(state)).length,
    };
    return steps.length === 0 ? [] : [stage];
  });
}
