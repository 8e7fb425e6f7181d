/** Context shared by all prompts during a run. */
import type { RunCommand, StepView } from '../../contract/run.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { Actor } from '../../engine/recovery/run/rules/decide-command.ts';
import { formatForShell } from '../own-command.ts';
import type { Terminal } from '../terminal.ts';
import type { Questions } from './questions.ts';
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import { actionsShown } from '../../contract/run/step-commands.ts';

export interface TerminalPrompt {
  folder: DataFolder;
  terminal: Terminal;
  questions: Questions;
  /** Resolves a path entered at a prompt against the working directory. */
  path(typed: string): string;
  /** Cancels an open prompt when the run is interrupted. */
  signal: AbortSignal;
  /** Prints one line for each finished step, and omits commands, their output, previews and rarely used actions. */
  isBrief?: boolean;
}

/**
 * The result of a prompt: a command (with `actor` if it is not from the operator), or a request to prompt again, show
 * the action menu or quit.
 */
export type PromptResult = { command: RunCommand; actor?: Actor } | 'again' | 'other-ways' | 'leave';

export function indent(text: string, by = '  '): string {
  return text
    .split('\n')
    .map((line) => `${by}${line}`.trimEnd())
    .join('\n');
}

/**
 * Prints commands so they can be pasted into a shell, with a line break after each pipe. For a step with several rows
 * or actions, prints only the remaining ones.
 */
export function showCommands(
  { questions, isBrief }: Pick<TerminalPrompt, 'questions' | 'isBrief'>,
  step: Pick<StepView, 'rows' | 'commands' | 'place' | 'entered'>,
  by = '    ',
): void {
  if (isBrief === true) return;
  const comment = (text: string): void => questions.print(indent(text, `${by}# `));
  if (step.place !== undefined) comment(`On ${step.place}`);
  for (const { label, value } of step.entered ?? []) comment(`${label}: ${value}`);
  const actions = actionsShown(step);
  for (const { name, commands } of step.rows?.filter(({ done }) => !done) ?? [{ ...step, name: '' }]) {
    if (actions.length > 0) comment(name);
    if (commands.length > 0) questions.print(indent(commands.map(formatForShell).join(' |\n  '), by));
  }
}

/**
 * Prints a short preview before a step starts. For several actions, shows their names and only the first command, which
 * identifies the target.
 */
export function showCommandPreview(
  at: Pick<TerminalPrompt, 'questions'>,
  step: Pick<StepView, 'rows' | 'commands' | 'place' | 'entered'>,
): void {
  const first = actionsShown(step).find(({ commands }) => commands.length > 0);
  if (first === undefined || (step.rows?.length ?? 0) <= 3) return showCommands(at, step);
  showCommands(at, {
    ...step,
    rows: step.rows?.map((row) => (row.name === first.name ? row : { ...row, commands: [] })),
  });
  at.questions.say('    To see all commands, type ? and then i.');
}

/** Enter selects `byDefault`. */
export async function askYesOrNo(
  { questions, signal }: Pick<TerminalPrompt, 'questions'> & { signal?: AbortSignal },
  question: string,
  byDefault: 'yes' | 'no' = 'no',
): Promise<boolean> {
  const prompt = `${question} ${byDefault === 'yes' ? '[Y/n]' : '[y/N]'} `;
  const answer = await questions.oneOf(prompt, ['yes', 'no', ''], signal);
  return (answer || byDefault) === 'yes';
}

/**
 * Prompts for the reason to record with a command. Empty input goes back, in case the action was selected by mistake.
 */
export async function askReason(
  { questions, signal }: TerminalPrompt,
  command: (reason: string) => RunCommand,
): Promise<PromptResult> {
  const reason = (await questions.line('Reason (recorded in the audit log; Enter to go back): ', signal)).trim();
  return reason === '' ? 'again' : { command: command(reason) };
}

/**
 * Returns null on empty input, so a user who has forgotten the passphrase can go back. A revoked person is rejected
 * with EngineError `refused`.
 */
export async function askPassphrase(
  { folder, questions, signal }: Pick<TerminalPrompt, 'folder' | 'questions'> & { signal?: AbortSignal },
  { id, name }: { id: string; name: string },
): Promise<string | null> {
  for (;;) {
    const passphrase = await questions.hidden(`Passphrase for ${name}: `, signal);
    if (passphrase === '') return null;
    try {
      await folder.people.unlock(id, passphrase);
      return passphrase;
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      const { message, hint } = toEnvelope(thrown);
      questions.say(`${message}${hint === undefined ? '' : ` ${hint}`}`);
    }
  }
}
