/** What every question of a run at the terminal has available. */
import type { RunCommand, StepView } from '../../contract/run.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import type { Actor } from '../../engine/recovery/run/rules/decide-command.ts';
import { quoteForShell } from '../own-command.ts';
import type { Terminal } from '../terminal.ts';
import type { Questions } from './questions.ts';
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import { actionsShown } from '../../contract/run/step-commands.ts';

export interface TerminalPrompt {
  folder: DataFolder;
  terminal: Terminal;
  questions: Questions;
  /** A path as it was typed, from the caller's folder on. */
  path(typed: string): string;
  /** Ends a question when the run is to be left. */
  signal: AbortSignal;
}

/** What became of a question: a command, by whom where it is not the operator; nothing yet; a wish for the other ways on; or the person leaves. */
export type PromptResult = { command: RunCommand; actor?: Actor } | 'again' | 'other-ways' | 'leave';

export function indent(text: string, by = '  '): string {
  return text
    .split('\n')
    .map((line) => `${by}${line}`.trimEnd())
    .join('\n');
}

/** As they can be pasted into a shell; a pipe ends its line. Of a table or of several actions, those that are left. */
export function showCommands(
  { questions }: Pick<TerminalPrompt, 'questions'>,
  step: Pick<StepView, 'rows' | 'commands' | 'place'>,
  by = '    ',
): void {
  const comment = (text: string): void => questions.print(indent(text, `${by}# `));
  if (step.place !== undefined) comment(`On ${step.place}`);
  const actions = actionsShown(step);
  for (const { name, commands } of step.rows?.filter(({ done }) => !done) ?? [{ ...step, name: '' }]) {
    if (actions.length > 0) comment(name);
    if (commands.length > 0)
      questions.print(indent(commands.map((argv) => argv.map(quoteForShell).join(' ')).join(' |\n  '), by));
  }
}

/** Before a start: of several actions their names, and the first command, which says where they act. */
export function showInShort(
  at: Pick<TerminalPrompt, 'questions'>,
  step: Pick<StepView, 'rows' | 'commands' | 'place'>,
): void {
  const first = actionsShown(step).find(({ commands }) => commands.length > 0);
  if (first === undefined || (step.rows?.length ?? 0) <= 3) return showCommands(at, step);
  showCommands(at, {
    ...step,
    rows: step.rows?.map((row) => (row.name === first.name ? row : { ...row, commands: [] })),
  });
  at.questions.say('    To read all its commands, type ? and then i.');
}

/** Enter means no. */
export async function askYesOrNo(
  { questions, signal }: Pick<TerminalPrompt, 'questions'> & { signal?: AbortSignal },
  question: string,
  byDefault: 'yes' | 'no' = 'no',
): Promise<boolean> {
  const answer = await questions.line(`${question} y or n (Enter for ${byDefault}): `, signal);
  return /^y/iu.test(answer.trim() || byDefault);
}

/** A command with a reason for the record; the person who chose it by mistake goes back. */
export async function askReason(
  { questions, signal }: TerminalPrompt,
  command: (reason: string) => RunCommand,
): Promise<PromptResult> {
  const reason = (await questions.line('Reason, for the record (Enter to go back): ', signal)).trim();
  return reason === '' ? 'again' : { command: command(reason) };
}

/** Null when nothing is typed: the person who forgot it goes back. EngineError `refused` for somebody who was revoked. */
export async function askPassphrase(
  { folder, questions, signal }: Pick<TerminalPrompt, 'folder' | 'questions'> & { signal?: AbortSignal },
  { id, name }: { id: string; name: string },
): Promise<string | null> {
  for (;;) {
    const passphrase = await questions.hidden(`Passphrase of ${name}: `, signal);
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
