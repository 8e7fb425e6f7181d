/** Pure function that lists the actions available for a waiting step. It offers only what the engine would accept. */
import { isClientChecks } from '../../contract/failed-checks.ts';
import type { RunView, StepView } from '../../contract/run.ts';
import { canBeDoneManually } from '../../contract/run/by-hand.ts';

export interface StepAction {
  key: string;
  words: string;
  way:
    | 'retry'
    | 'retype'
    | 'change'
    | 'dns'
    | 'copy'
    | 'command'
    | 'terminal'
    | 'status'
    | 'read'
    | 'done'
    | 'skip'
    | 'defer'
    | 'override'
    | 'goto'
    | 'unblock'
    | 'kill'
    | 'look'
    | 'output'
    | 'text'
    | 'pace'
    | 'refuse'
    | 'abort'
    | 'leave';
}

const isConfirmedAtPrompt = ({ waiting_for }: StepView): boolean =>
  waiting_for === 'confirmation' || waiting_for === 'walk';

export function availableStepActions(view: RunView, step: StepView, canCorrectDns = false): StepAction[] {
  const needsDecision = step.state === 'failed' || step.state === 'unknown';
  const isDeferred = step.state === 'waiting' && step.waiting_for === 'answer'; // A deferred step is prompted for again at the end.
  const isStopped = needsDecision || isDeferred;
  const survivors = view.survivors.filter(({ step: id }) => id === step.id).map(({ pid }) => pid);
  const isStillRunning = survivors.length > 0;
  const typed = step.typed_secrets ?? [];
  const byHand = canBeDoneManually(step.kind);
  const isChecks = isClientChecks(step);
  const retry = isChecks ? 'run the checks again' : 'retry the step';
  const override = isChecks && view.mode === 'live' ? 'cut over anyway' : 'continue without completing the step';
  const actions: [isOffered: boolean, key: string, way: StepAction['way'], words: string][] = [
    [isStillRunning, 'k', 'kill', `stop the processes that are still running (PID ${survivors.join(', ')})`],
    [isStillRunning, 'w', 'look', 'check again whether they are still running'],
    [isStopped && !isStillRunning, 'r', 'retry', isDeferred ? 'run the step now' : retry],
    [canCorrectDns, 'f', 'dns', 'correct the old addresses in the rebuilt DNS servers'],
    [needsDecision && !isStillRunning && typed.length > 0, 't', 'retype', `re-enter ${typed.join(', ')} and retry`],
    [
      view.values.length > 0 && !isStillRunning,
      'v',
      'change',
      needsDecision ? 'change a parameter and retry' : 'change a parameter',
    ],
    [
      view.mode === 'live' && view.values.some(({ is_copy }) => is_copy) && !isStillRunning,
      'b',
      'copy',
      'select a different restore point',
    ],
    [view.targets.length > 0, 'c', 'command', 'run an ad-hoc command'],
    [view.targets.length > 0, 'x', 'terminal', 'open a terminal'],
    [true, 'm', 'status', 'write a status update'],
    [true, 'i', 'read', 'view the full runbook'],
    [step.waiting_for === 'third-party', 'u', 'unblock', 'mark the step as unblocked and continue'],
    [step.waiting_for === 'approval', 'n', 'refuse', 'reject the approval request'],
    [
      byHand && !isConfirmedAtPrompt(step),
      'h',
      'done',
      step.looked?.holds === true ? 'mark as succeeded and continue' : 'mark as completed manually',
    ],
    [step.kind !== 'approve', 's', 'skip', 'skip the step'],
    [!isDeferred, 'd', 'defer', 'defer the step until the other steps are done'],
    [byHand && isStopped, 'o', 'override', `override: ${override}`],
    [step.gotos.length > 0, 'g', 'goto', 'go to another step'],
    [(step.output?.size ?? 0) > 0, 'p', 'output', 'show the step output'],
    [view.edited?.problem === null, 'e', 'text', 'use the edited runbook for steps that have not run'],
    [view.pace !== undefined, 'l', 'pace', view.pace === 'lines' ? 'switch to step mode' : 'switch to stage mode'],
    [true, 'a', 'abort', 'abort the run'],
    [true, 'q', 'leave', 'quit; you can resume the run later'],
  ];
  return actions.flatMap(([isOffered, key, way, words]) => (isOffered ? [{ key, words, way }] : []));
}
