/** Pure function that lists the actions available for a waiting step. It offers only what the engine would accept. */
import type { RunView, StepView } from '../../contract/run.ts';
import { canBeDoneByHand } from '../../contract/run/by-hand.ts';

export interface StepAction {
  key: string;
  words: string;
  way:
    | 'retry'
    | 'retype'
    | 'change'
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

export function availableStepActions(view: RunView, step: StepView): StepAction[] {
  const needsDecision = step.state === 'failed' || step.state === 'unknown';
  const isDeferred = step.state === 'waiting' && step.waiting_for === 'answer'; // A deferred step is prompted for again at the end.
  const isStopped = needsDecision || isDeferred;
  const survivors = view.survivors.filter(({ step: id }) => id === step.id).map(({ pid }) => pid);
  const isStillRunning = survivors.length > 0;
  const typed = step.typed_secrets ?? [];
  const byHand = canBeDoneByHand(step.kind);
  const ways: [isOffered: boolean, key: string, way: StepAction['way'], words: string][] = [
    [isStillRunning, 'k', 'kill', `stop its programs that still run (process ${survivors.join(', ')})`],
    [isStillRunning, 'w', 'look', 'check again whether they still run'],
    [isStopped && !isStillRunning, 'r', 'retry', isDeferred ? 'do it now' : 'try again'],
    [
      needsDecision && !isStillRunning && typed.length > 0,
      't',
      'retype',
      `type ${typed.join(', ')} again, then try the step again`,
    ],
    [
      view.values.length > 0 && !isStillRunning,
      'v',
      'change',
      needsDecision ? 'change a value, and try again' : 'change a value',
    ],
    [
      view.mode === 'live' && view.values.some(({ is_copy }) => is_copy) && !isStillRunning,
      'b',
      'copy',
      'take another copy of the backup',
    ],
    [view.targets.length > 0, 'c', 'command', 'run a command of your own'],
    [view.targets.length > 0, 'x', 'terminal', 'open a terminal'],
    [true, 'm', 'status', 'write a status update'],
    [true, 'i', 'read', 'read the whole runbook'],
    [step.waiting_for === 'third-party', 'u', 'unblock', 'the step is no longer blocked: continue'],
    [step.waiting_for === 'approval', 'n', 'refuse', 'refuse the approval'],
    [
      byHand && step.waiting_for !== 'confirmation',
      'h',
      'done',
      step.looked?.holds === true ? 'it worked: go on' : 'mark it as done by hand',
    ],
    [step.kind !== 'approve', 's', 'skip', 'skip the step'],
    [!isDeferred, 'd', 'defer', 'defer the step: do the other steps first, then come back to it'],
    [byHand && isStopped, 'o', 'override', 'override: continue although the step is not done'],
    [step.gotos.length > 0, 'g', 'goto', 'continue at another step'],
    [(step.output?.size ?? 0) > 0, 'p', 'output', 'show what it printed'],
    [view.edited?.problem === null, 'e', 'text', 'use the edited runbook for the steps that have not run'],
    [view.pace !== undefined, 'l', 'pace', view.pace === 'lines' ? 'go step by step' : 'go stage by stage'],
    [true, 'a', 'abort', 'abort the run'],
    [true, 'q', 'leave', 'leave the run; you can resume it later'],
  ];
  return ways.flatMap(([isOffered, key, way, words]) => (isOffered ? [{ key, words, way }] : []));
}
