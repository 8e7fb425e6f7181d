/** The prompts before a command: the value of a blank, and the confirmation of a command that may change something. */
import type { RunView, StepView } from '../../contract/run.ts';
import { describeExample, NOT_READ_ONLY } from '../../contract/run/command-prompts.ts';
import { type PromptResult, showCommandPreview, type TerminalPrompt } from './terminal-prompt.ts';
import { findLatestOutput } from '../../contract/run/step-commands.ts';
import { showOutput } from './after-failure.ts';

export async function askParameter(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  if (step.asks?.kind !== 'parameter') return 'other-ways';
  const { name, label, example, choices } = step.asks;
  // The value is often in a list that an earlier step has printed.
  const earlier = findLatestOutput(view.steps, step);
  if (earlier !== null) {
    at.questions.say(`  Output of step ${earlier.number} (${earlier.title}):`);
    showOutput(at, view, earlier);
    at.questions.say('  Command of this step:');
  }
  showCommandPreview(at, step);
  if (choices.length > 0) at.questions.say(`  One of: ${choices.join(', ')}`);
  if (example !== null) at.questions.say(`  ${describeExample(example)}`);
  const value = (await at.questions.line(`${label} (? for more options): `, at.signal)).trim();
  if (value === '?') return 'other-ways';
  return value === '' ? 'again' : { command: { do: 'enter', step: step.id, name, value } };
}

export async function askToConfirmFirst(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  showCommandPreview(at, step);
  at.questions.say(`  ${at.terminal.paint('amber', NOT_READ_ONLY)}`);
  await at.questions.discardTypedLines();
  const said = (await at.questions.line('Press Enter to run this step (? for more options): ', at.signal)).trim();
  if (said === '?') return 'other-ways';
  return /^(?:y|yes)?$/iu.test(said) ? { command: { do: 'start', step: step.id } } : 'again';
}
