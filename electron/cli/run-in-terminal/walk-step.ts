/** The prompts of an attended rehearsal: the answer to a step, and the time of the restored data. */
import { describeError, EngineError } from '../../contract/errors.ts';
import type { RunView, StepView } from '../../contract/run.ts';
import { listStepDetails } from '../../contract/run/checklist.ts';
import { acceptsDataTime } from '../../contract/run/stated-loss.ts';
import { describeWalk, MAX_WALK_NOTE_LENGTH, type WalkAnswer } from '../../contract/run/walk.ts';
import { formatDuration } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { dateRehearsedData } from '../../engine/features/after-incident/date-restored-data.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { chooseFrom } from './choose-from.ts';
import type { Questions } from './questions.ts';
import { askYesOrNo, indent, type PromptResult, showCommands, type TerminalPrompt } from './terminal-prompt.ts';

const ANSWERS = { done: 'done', talked: 'talked', could: 'failed' } as const satisfies Record<string, WalkAnswer>;
const PROMPT = '[d]one, [t]alked through or [c]ould not do it (? for more options): ';

function showStep(at: TerminalPrompt, view: RunView, step: StepView): void {
  const { questions, terminal } = at;
  if (step.role !== null) questions.say(`  Owner: ${step.role}`);
  if (step.budget_s !== null) questions.say(`  Planned time: ${formatDuration(step.budget_s)}`);
  if (step.asks?.kind === 'decide') questions.say(`  ${step.asks.question}`);
  else for (const detail of listStepDetails(view, step)) questions.say(indent(detail, '    '));
  showCommands({ questions }, step);
  questions.say(`  ${terminal.paint('amber', describeWalk(step.kind))}`);
}

export async function askWalk(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { questions, signal } = at;
  showStep(at, view, step);
  const options = step.asks?.kind === 'decide' ? step.asks.options.map(({ id, label }) => ({ id, name: label })) : [];
  const option = options.length === 0 ? undefined : await chooseFrom(at, options, 'Select an option by number: ');
  if (option === null) return 'other-ways';
  const said = await questions.oneOf(PROMPT, ['done', 'talked', 'could', '?'], signal);
  if (said === '?') return 'other-ways';
  const typed = await questions.line('What did you notice? (Enter to skip): ', signal);
  const note = typed.trim().slice(0, MAX_WALK_NOTE_LENGTH).toWellFormed();
  const is_action_item = note !== '' && (await askYesOrNo(at, 'Make this an action item?'));
  return { command: { do: 'walk', step: step.id, answer: ANSWERS[said], option: option?.id, note, is_action_item } };
}

export async function askDataTime(questions: Questions, folder: DataFolder, view: RunView): Promise<void> {
  if (view.coverage?.walk === undefined || !acceptsDataTime(view)) return;
  for (;;) {
    try {
      const asOf = (await questions.line('\nData restored as of (such as "2 h ago"; Enter to skip): ')).trim();
      if (asOf === '') return;
      const by = view.operator?.name ?? (await questions.line('Your name: '));
      return dateRehearsedData(folder, { run: view.id, as_of: asOf, by });
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled) return;
      if (!(thrown instanceof EngineError)) throw thrown;
      questions.say(describeError(thrown));
    }
  }
}
