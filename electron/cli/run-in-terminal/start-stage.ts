/** Prompt for starting a stage. Shows the run's progress and the steps that will run, then waits for Enter. */
import type { RunView, StepView } from '../../contract/run.ts';
import { stagesOfRun, needsPerson, openSteps } from '../../contract/run/stages.ts';
import { formatStage } from '../run-text.ts';
import { showCommandPreview, type PromptResult, type TerminalPrompt } from './terminal-prompt.ts';

export async function askToStart(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { questions, terminal } = at;
  const line = stagesOfRun(view, Date.now()).find(({ steps }) => steps.includes(step));
  const isWhole = view.pace === 'lines' && line !== undefined;
  questions.say('');
  questions.say(terminal.paint('bold', isWhole ? `Stage ${line.number}: ${line.title}` : stepHeading(view, step)));
  if (isWhole)
    for (const one of at.isBrief === true ? [] : openSteps(line))
      questions.say(`    ${one.title}${needsPerson(one) ? terminal.paint('amber', ' (needs input)') : ''}`);
  else if (step.simulated) questions.say('  Simulated: no commands will run.');
  else showCommandPreview(at, step);
  const what = isWhole ? `${line.status === 'ready' ? 'start' : 'continue'} stage ${line.number}` : 'run this step';
  const other = view.pace === 'lines' ? 'step mode' : 'stage mode';
  await questions.discardTypedLines();
  const said = (
    await questions.line(`Press Enter to ${what} (l for ${other}; ? for more options): `, at.signal)
  ).trim();
  if (said === '') return { command: { do: 'start', step: step.id } };
  if (said.toLowerCase() === 'l') return switchPace(view);
  return said === '?' ? 'other-ways' : 'again';
}

export function switchPace({ pace }: RunView): PromptResult {
  return { command: { do: 'pace', pace: pace === 'lines' ? 'steps' : 'lines' } };
}

/** Prints all stages before the first prompt of each stage. */
export function showStagesBefore(
  { questions, terminal, isBrief }: TerminalPrompt,
  view: RunView,
  step: StepView,
): void {
  if (step.starts_line !== true || isBrief === true) return;
  const lines = stagesOfRun(view, Date.now());
  questions.print(['', ...lines.map((line) => formatStage(terminal, line, lines))].join('\n'));
}

export function stepHeading(view: RunView, step: StepView): string {
  if (view.pace === undefined) return `Step ${step.number} of ${view.steps.length}: ${step.title}`;
  const line = stagesOfRun(view, Date.now()).find(({ steps }) => steps.includes(step));
  return `${line === undefined ? 'Step' : `Stage ${line.number}, step`} ${step.number}: ${step.title}`;
}
