/** The panes of a run, which the run screen and the incident screen both show. */
import type { ReactNode } from 'react';
import { Button } from '../../components/Buttons.tsx';
import type { Result } from '../completion/Completion.tsx';
import { ActionBar } from './ActionBar.tsx';
import { takesNoCommands } from './allowed-actions.ts';
import { Reminder } from './comms/Reminder.tsx';
import { CurrentStep } from './CurrentStep.tsx';
import { StageList } from './stages/StageList.tsx';
import { StepFormContext } from './step-form.ts';
import { DETAILS } from './texts.ts';
import type { RunControls } from './use-run-controls.ts';
import { ProjectorButton } from './walk/WalkButtons.tsx';

/** Shown after the clocks. */
export function RunReminders({ controls: { run, view, dialog, showDetails } }: { controls: RunControls }) {
  return (
    <div className="clocks-end">
      <Reminder view={view} received={run.received} onDialog={takesNoCommands(view) ? null : dialog.show} />
      <ProjectorButton view={view} />
      <Button look="quiet" letter="V" onPress={showDetails}>
        {DETAILS.open}
      </Button>
    </div>
  );
}

interface RunPanesProps {
  controls: RunControls;
  /** Replaces the step list. */
  list?: ReactNode;
  /** Shown above the step. */
  heading?: ReactNode;
  /** Replaces the run's own result. */
  result?: Result;
  hasActions: boolean;
  /** True while a dialog of the incident is open. */
  isCovered?: boolean;
}

export function RunPanes({ controls, list, heading, result, hasActions, isCovered = false }: RunPanesProps) {
  const { run, view, step, look, dialog, tools, outcome, answers, action, press } = controls;
  const current = { run, view, step, onDialog: dialog.show };
  const covered = isCovered || dialog.isOpen || run.onResumed !== null;
  return (
    <StepFormContext value={answers}>
      {list ?? <StageList {...current} onSelect={look} />}
      <CurrentStep {...current} heading={heading} outcome={outcome} result={result} onSelect={look} covered={covered}>
        {hasActions && (
          <ActionBar {...current} action={action} answer={answers.current} tools={tools} onPress={press} />
        )}
      </CurrentStep>
      {dialog.drawn}
    </StepFormContext>
  );
}
