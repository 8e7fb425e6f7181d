/** Prompts the operator for the input that a step needs, offering the same actions as the window. */
import { toEnvelope } from '../../contract/errors.ts';
import type { RunView, StepView } from '../../contract/run.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { askForm } from './forms.ts';
import { showStagesBefore, stepHeading } from './start-stage.ts';
import { indent, type TerminalPrompt, type PromptResult } from './terminal-prompt.ts';
import { chooseStepAction, askAfterFailure } from './after-failure.ts';
import { isAtClientResults } from '../../contract/failed-checks.ts';
import { askAfterFailedChecks } from './failed-checks.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { needsInspection } from '../../engine/recovery/run/rules/next-actions.ts';

/** Asks the user to answer the most urgent waiting step. Returns false if the user quits the run. */
export async function askOperator(at: TerminalPrompt, live: LiveRun, given?: 'other-ways'): Promise<boolean> {
  // Wait for the engine to check an interrupted step before prompting about it.
  if (live.runState.order.some((one) => needsInspection(live.runState, one))) {
    await live.nextChange();
    return true;
  }
  const view = at.folder.runs.view(live.id);
  const step = nextStepNeedingPerson(view);
  if (step === null) return true;
  try {
    const first = given ?? (await askStep(at, view, step));
    const said = first === 'other-ways' ? await chooseStepAction(at, view, step) : first;
    if (said === 'leave') return false;
    if (typeof said === 'object')
      await at.folder.runs.executeCommand(live.id, said.command, said.actor === undefined ? {} : { actor: said.actor });
  } catch (thrown) {
    if (thrown instanceof QuestionCancelled) return false;
    const { message, hint } = toEnvelope(thrown);
    at.questions.say(`  ${at.terminal.paint('red', message)}${hint === undefined ? '' : ` ${hint}`}`);
  }
  return true;
}

/** Failed steps come first, then steps waiting for the operator, then steps waiting for third parties. */
export function nextStepNeedingPerson({ steps, pace, current }: RunView): StepView | null {
  const open = steps.filter(({ waiting_for }) => waiting_for !== null);
  return (
    open.find(({ id }) => pace !== undefined && id === current) ??
    open.find(({ state }) => state === 'failed' || state === 'unknown') ??
    open.find(({ waiting_for }) => waiting_for !== 'third-party') ??
    open[0] ??
    null
  );
}

async function askStep(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  showStagesBefore(at, view, step);
  if (step.waiting_for === 'start') return askForm(at, view, step);
  const { questions, terminal } = at;
  const needsDecision =
    step.waiting_for === 'answer' || step.waiting_for === 'outcome' || step.waiting_for === 'third-party';
  questions.say('');
  questions.say(terminal.paint('bold', stepHeading(view, step)));
  if (!needsDecision && step.prose.trim() !== '') questions.say(indent(step.prose.trim()));
  if (isAtClientResults(view, step)) return askAfterFailedChecks(at, view, step);
  return needsDecision ? askAfterFailure(at, view, step) : askForm(at, view, step);
}
