/** The panes of a run, which the run screen and the incident screen both show. */
import type { ReactNode } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { ActionBar } from './ActionBar.tsx';
import { takesNoCommands } from './allowed-actions.ts';
import { Reminder } from './comms/Reminder.tsx';
import { CurrentStep } from './CurrentStep.tsx';
import { LineList } from './lines/LineList.tsx';
import { SidePanel } from './SidePanel.tsx';
import { StepFormContext } from './step-form.ts';
import { StepList } from './StepList.tsx';
import { DETAILS } from './texts.ts';
import type { RunControls } from './use-run-controls.ts';

/** Shown after the clocks. */
export function RunReminders({ controls: { run, view, dialog, showDetails } }: { controls: RunControls }) {
  return (
    <div className="clocks-end">
      <Reminder view={view} received={run.received} onDialog={takesNoCommands(view) ? null : dialog.show} />
      <Button look="quiet" letter="V" onPress={showDetails}>
        {DETAILS.open}
      </Button>
    </div>
  );
}

function Steps({ controls: { run, view, step, dialog, look } }: { controls: RunControls }) {
  const selected = step?.id ?? null;
  const move = (by: 1 | -1): void => look(neighbour(view.steps, ({ id }) => id === selected, by)?.id ?? null);
  useShortcuts(view.pace === undefined ? listShortcuts('step', move) : []);
  return view.pace === undefined ? (
    <StepList view={view} selected={selected} onSelect={look} />
  ) : (
    <LineList run={run} view={view} step={step} onDialog={dialog.show} onSelect={look} />
  );
}

interface RunPanesProps {
  controls: RunControls;
  /** Replaces the step list and the side panel. */
  list?: ReactNode;
  /** Shown above the step. */
  heading?: ReactNode;
  hasActions: boolean;
  /** True while a dialog of the incident is open. */
  isCovered?: boolean;
}

export function RunPanes({ controls, list, heading, hasActions, isCovered = false }: RunPanesProps) {
  const { run, view, step, look, dialog, tools, outcome, answers, action, press } = controls;
  const current = { run, view, step, onDialog: dialog.show };
  const covered = isCovered || dialog.isOpen || run.onResumed !== null;
  return (
    <StepFormContext value={answers}>
      {list ?? <Steps controls={controls} />}
      <CurrentStep {...current} heading={heading} outcome={outcome} onSelect={look} covered={covered}>
        {hasActions && (
          <ActionBar {...current} action={action} answer={answers.current} tools={tools} onPress={press} />
        )}
      </CurrentStep>
      {list === undefined && view.pace === undefined && (
        <SidePanel
          view={view}
          received={run.received}
          step={step}
          onSelect={look}
          onTell={(audience) => dialog.show({ kind: 'tell', audience })}
        />
      )}
      {dialog.drawn}
    </StepFormContext>
  );
}
