/** Pure functions that determine the primary action of the run screen. */
import type { RunCommand, RunView, StepView } from '../../../../electron/contract/run.ts';
import { isFinalRunStatus } from '../../../../electron/contract/run/final-status.ts';
import { cannotBeUndone, stagesOfRun, type RunStage } from '../../../../electron/contract/run/stages.ts';
import { suspectValues } from '../../../../electron/contract/run/sort-values.ts';
import { NEXT_ACTION, RUN } from './texts.ts';
import { STEP_PARAMS, TOOLS } from './unplanned/texts.ts';
import { isDeferredStepDue } from './waiting-label.ts';
import { findTargetToChange } from '../../../../electron/contract/cutover.ts';
import { isAtClientResults } from '../../../../electron/contract/failed-checks.ts';
import { HEALTH_TEXTS } from '../../../../electron/contract/health-table.ts';
import { HANDOVER } from './rebuild/texts.ts';
import { WALK_LABELS } from '../../../../electron/contract/run/walk.ts';

/** The effect of the primary button: it sends a command, opens a dialog or navigates. */
export type NextAction =
  | { kind: 'command'; id: string; label: string; command: RunCommand }
  | { kind: 'dialog'; id: string; label: string; dialog: 'outcome' | 'abort' }
  | { kind: 'change'; id: string; label: string; name: string } // Opens the dialog for this parameter.
  | { kind: 'resume'; id: string; label: string }
  | { kind: 'answer'; id: string; label: string } // Submits the step's form.
  | { kind: 'look'; id: string; label: string; step: string }
  | { kind: 'report'; id: string; label: string }
  | { kind: 'incident'; id: string; label: string; incident: string }
  | { kind: 'elsewhere'; id: string; label: string; run(): void } // Concerns another system of the incident.
  | { kind: 'none'; why: string };

/** Returns an ID that changes whenever the action's meaning changes, so that a held Enter key cannot trigger it. */
function identity(step: StepView): string {
  const key = step.asks?.kind === 'host-key' ? [step.asks.fingerprint] : [];
  const blank = step.asks?.kind === 'parameter' ? [step.asks.name] : [];
  return [step.id, step.state, step.waiting_for ?? '', ...key, ...blank, step.attempts, step.approvals.length].join(
    ' ',
  );
}

export function nextAction(view: RunView, step: StepView | null): NextAction {
  if (isFinalRunStatus(view.state)) return actionAtEnd(view);
  if (view.in_terminal === true) return { kind: 'none', why: NEXT_ACTION.inTerminal };
  if (view.abort_only === true)
    return { kind: 'dialog', id: `abort ${view.id}`, label: NEXT_ACTION.abort, dialog: 'abort' };
  if (view.state === 'interrupted') return resumeAction(view);
  const action = step === null ? null : (stepAction(view, step) ?? actionOnOtherStep(view, step));
  if (action !== null && action.kind !== 'none') return action;
  if (view.resumable === true) return resumeAction(view); // No step needs input, and the run is not advancing.
  return action ?? { kind: 'none', why: NEXT_ACTION.aboutToEnd };
}

/** An open incident is closed, or attempted again, on its own screen. */
function actionAtEnd({ id, mode, incident, closing }: RunView): NextAction {
  return mode !== 'live' || incident === undefined || closing !== undefined
    ? { kind: 'report', id: `report ${id}`, label: NEXT_ACTION.openReport }
    : { kind: 'incident', id: `incident ${id}`, label: RUN.backToIncident, incident: incident.id };
}

/** Resuming a live run prompts for the operator. Other runs resume immediately. */
function resumeAction({ id, mode }: RunView): NextAction {
  return { kind: 'resume', id: `resume ${id}`, label: NEXT_ACTION.resume(mode === 'live') };
}

/**
 * Returns the stage that Enter starts at this step. An irreversible step is started on its own, with its command
 * visible.
 */
export function lineStartedBy(view: RunView, step: StepView): RunStage | undefined {
  if (step.waiting_for !== 'start' || step.starts_line !== true || (cannotBeUndone(step) && !step.simulated))
    return undefined;
  return stagesOfRun(view, 0).find(({ steps }) => steps.includes(step));
}

/** Returns the confirmation to show, if any. Without `pace: lines`, every command already waits for Enter. */
export function inlineConfirmation({ pace }: RunView, step: StepView): 'approval' | 'no-return' | 'destructive' | null {
  if (step.waiting_for === 'point-of-no-return') return 'no-return';
  if (step.simulated) return null;
  if (step.waiting_for === 'start' && step.point_of_no_return) return 'no-return';
  if (step.waiting_for === 'approval') return 'approval';
  if (pace === undefined) return null;
  return step.waiting_for === 'start' && step.destructive !== undefined ? 'destructive' : null;
}

function stepAction(view: RunView, step: StepView): NextAction | null {
  const id = identity(step);
  const line = lineStartedBy(view, step);
  if (line !== undefined) {
    const label = NEXT_ACTION.startLine(line.status !== 'ready');
    return { kind: 'command', id: `line ${id}`, label, command: { do: 'start', step: step.id } };
  }
  switch (step.waiting_for) {
    case 'parameter':
      return { kind: 'answer', id, label: NEXT_ACTION.useValue };
    case 'confirm-first':
    case 'start':
      return startAction(step, id);
    case 'point-of-no-return':
      return { kind: 'answer', id, label: NEXT_ACTION.run(step.number) };
    case 'approval':
      return { kind: 'answer', id, label: NEXT_ACTION.approve(step.number) };
    case 'walk':
      return { kind: 'answer', id, label: WALK_LABELS.done };
    case 'decision':
      return { kind: 'answer', id, label: NEXT_ACTION.decide };
    case 'confirmation':
      return { kind: 'answer', id, label: NEXT_ACTION.confirmAsDone };
    case 'attestation':
      return { kind: 'answer', id, label: NEXT_ACTION.signOff };
    case 'host-key':
      return { kind: 'answer', id, label: NEXT_ACTION.acceptHostKey };
    case 'secret':
      return { kind: 'answer', id, label: NEXT_ACTION.provideSecret };
    case 'message':
      return { kind: 'answer', id, label: NEXT_ACTION.markAsNotified };
    case 'answer':
      return failureAction(view, step, id);
    case 'outcome':
      return { kind: 'dialog', id, label: NEXT_ACTION.enterWhatHappened, dialog: 'outcome' };
    case 'third-party':
      return { kind: 'command', id, label: NEXT_ACTION.thirdPartyDone, command: { do: 'unblock', step: step.id } };
    case null:
      return step.state === 'deferred' ? laterAction(step, id) : null;
  }
}

function laterAction(step: StepView, id: string): NextAction {
  return { kind: 'command', id, label: NEXT_ACTION.doNow(step.number), command: { do: 'retry', step: step.id } };
}

function startAction(step: StepView, id: string): NextAction {
  if (step.simulated)
    return {
      kind: 'command',
      id,
      label: NEXT_ACTION.simulate(step.number),
      command: { do: 'start', step: step.id },
    };
  if (step.point_of_no_return) return { kind: 'answer', id, label: NEXT_ACTION.run(step.number) };
  return { kind: 'command', id, label: NEXT_ACTION.run(step.number), command: { do: 'start', step: step.id } };
}

function failureAction(view: RunView, step: StepView, id: string): NextAction {
  if (isDeferredStepDue(step)) return laterAction(step, id);
  if (view.survivors.some((survivor) => survivor.step === step.id))
    return { kind: 'dialog', id, label: NEXT_ACTION.checkRunningProcesses, dialog: 'outcome' };
  if (isAtClientResults(view, step)) return { kind: 'answer', id, label: HEALTH_TEXTS.retry };
  const target = step.verb === 'check-target' ? findTargetToChange(view) : undefined;
  if (target !== undefined) return { kind: 'change', id, label: HANDOVER.changeTarget, name: target.name };
  const [value] = suspectValues(view, step);
  if (value !== undefined)
    return { kind: 'change', id, label: value.is_copy ? STEP_PARAMS.otherCopy : TOOLS.change, name: value.name };
  const label = step.is_health_check === true ? HEALTH_TEXTS.retry : NEXT_ACTION.tryAgain;
  return { kind: 'command', id, label, command: { do: 'retry', step: step.id } };
}

/** Returns an action for another step that needs input when the selected step does not. */
function actionOnOtherStep(view: RunView, step: StepView): NextAction {
  const due = view.steps.find(
    (other) => other.id !== step.id && other.waiting_for !== null && other.waiting_for !== 'third-party',
  );
  if (due !== undefined)
    return {
      kind: 'look',
      id: `look ${due.id}`,
      label: due.kind === 'notify' ? NEXT_ACTION.openNotification : NEXT_ACTION.goTo(due.number),
      step: due.id,
    };
  if (view.current !== null && view.current !== step.id) {
    const current = view.steps.find((other) => other.id === view.current);
    if (current !== undefined)
      return { kind: 'look', id: `look ${current.id}`, label: NEXT_ACTION.backTo(current.number), step: current.id };
  }
  if (step.state === 'running') return { kind: 'none', why: step.tty ? NEXT_ACTION.answerProgram : NEXT_ACTION.wait };
  return { kind: 'none', why: NEXT_ACTION.idle };
}
