/** The prompts before a command: the value of a blank, and the confirmation of a command that may change something. */
import type { StepView } from '../../contract/run.ts';
import { describeExample, NOT_READ_ONLY } from '../../contract/run/command-prompts.ts';
import { type PromptResult, showCommandPreview, type TerminalPrompt } from './terminal-prompt.ts';

export async function askParameter(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  if (step.asks?.kind !== 'parameter') return 'other-ways';
  const { name, label, example, choices } = step.asks;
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
