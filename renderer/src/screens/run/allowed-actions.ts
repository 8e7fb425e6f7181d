/**
 * Determines which secondary actions are available for a step. This must not allow anything that the engine would
 * reject.
 */
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { canBeDoneManually } from '../../../../electron/contract/run/by-hand.ts';
import { isDeferredStepDue } from './waiting-label.ts';

export interface AllowedActions {
  byHand: boolean;
  defer: boolean;
  skip: boolean;
  override: boolean;
  elsewhere: boolean;
  undo: boolean;
  stop: boolean;
  block: boolean;
}

export const NO_ACTIONS: AllowedActions = {
  byHand: false,
  defer: false,
  skip: false,
  override: false,
  elsewhere: false,
  undo: false,
  stop: false,
  block: false,
};

export const takesNoCommands = (view: RunView): boolean =>
  view.finished_at !== null || view.state === 'interrupted' || view.in_terminal === true || view.abort_only === true;

type Judged = Pick<StepView, 'kind' | 'state' | 'waiting_for' | 'gotos' | 'undoable'>;

export function allowedActions(step: Judged): AllowedActions {
  const failed = step.state === 'failed';
  const needsDecision = failed || step.state === 'unknown';
  const waits = step.state === 'waiting' && step.waiting_for !== 'third-party';
  const last = isDeferredStepDue(step);
  const byHand = canBeDoneManually(step.kind);
  // A command that has not started can also be run manually on another host.
  const waitsToRun =
    waits && (step.waiting_for === 'start' || (step.kind === 'run' && step.waiting_for !== 'approval'));
  return {
    // An unknown outcome is resolved in a separate dialog, which first checks for surviving processes.
    byHand: byHand && (failed || last || waitsToRun),
    // An approval can be granted, rejected or deferred, but never skipped.
    skip: step.kind !== 'approve' && (failed || waits),
    override: byHand && (failed || last),
    defer: (needsDecision || waits) && !last,
    elsewhere: needsDecision && step.gotos.length > 0,
    undo: step.undoable,
    stop: step.state === 'running',
    block: waits || step.state === 'running',
  };
}
