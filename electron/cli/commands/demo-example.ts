/** The first half of `demo NAME`: shows the prerequisites, and lets the user break and repair them. */
import { BREAKS, type Example, type ExampleDemo } from '../../contract/demo.ts';
import { Prerequisite } from '../../contract/prerequisites.ts';
import { systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { openExample, setBroken } from '../../engine/features/demo/examples/example-demo.ts';
import { printPrerequisites } from '../print-systems.ts';
import { chooseFrom } from '../run-in-terminal/choose-from.ts';
import { Questions, requireAnswer } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';

interface ExampleRequest {
  example: Example;
  isInteractive: boolean;
  fresh?: boolean | undefined;
  break?: Prerequisite | undefined;
}

export async function introduceExample(session: Session, folder: DataFolder, request: ExampleRequest): Promise<void> {
  const { terminal } = session;
  const { example, isInteractive } = request;
  const questions = new Questions(session.io);
  // Standard output is reserved for the result of the run.
  const show = (heading: string, { prerequisites }: ExampleDemo): void => {
    terminal.progress('', heading);
    printPrerequisites({ ...terminal, line: terminal.progress }, prerequisites);
  };
  const opened = await openExample(folder, example, request.fresh);
  terminal.progress('', terminal.paint('bold', `${systemName(example)}: ${opened.title}`));
  const facts = [{ label: 'Scenario', text: opened.scenario }, ...opened.facts];
  for (const { label, text } of facts) terminal.progress(`  ${terminal.paint('bold', `${label}:`)} ${text}`);
  show('Prerequisites:', opened);
  const askNext = async (): Promise<Prerequisite | undefined> =>
    isInteractive ? askWhatToBreak(questions) : undefined;
  for (let next = request.break ?? (await askNext()); next !== undefined; next = await askNext()) {
    show(`${BREAKS[next]}:`, await setBroken(folder, example, next, true));
    if (isInteractive) await requireAnswer(questions.line('Press Enter to repair it: '));
    show('After the repair:', await setBroken(folder, example, next, false));
  }
  terminal.progress('');
}

async function askWhatToBreak(questions: Questions): Promise<Prerequisite | undefined> {
  const choices = Prerequisite.options.map((id) => ({ id, name: BREAKS[id] }));
  questions.say('\nYou can break a prerequisite to see its check fail:');
  const prompt = 'Type a number, or press Enter to start the recovery: ';
  return (await requireAnswer(chooseFrom({ questions, empty: null }, choices, prompt)))?.id;
}
