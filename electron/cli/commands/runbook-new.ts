/** Creates a runbook from the answers to five questions, or from a template. */
import { homedir } from 'node:os';
import { EngineError } from '../../contract/errors.ts';
import { NEW_RUNBOOK_QUESTIONS, NO_ANSWERS, type NewRunbookAnswers } from '../../contract/new-runbook.ts';
import { CliCommand } from '../cli-command.ts';
import { QuestionCancelled, Questions } from '../run-in-terminal/questions.ts';
import { OUT_OPTION, saveNewRunbook } from '../runbook-file.ts';
import type { Session } from '../session.ts';
import { copyStarter, printStarters } from '../starters.ts';
import { parseTypedPath } from '../../engine/base/files/typed-path.ts';
import { composeRunbook } from '../../engine/console/tasks/runbooks.ts';
import { listExamples } from '../../engine/runbooks/starters/copy-example.ts';
import { copyExampleSystem, type CopyOptions } from '../copy-example.ts';
import { appendParam } from '../option-values.ts';

type NewOptions = Partial<NewRunbookAnswers> & CopyOptions & { from?: string | true };

async function askMissing({ terminal, io }: Session, given: NewOptions): Promise<NewRunbookAnswers> {
  const answers = { ...NO_ANSWERS };
  for (const { name } of NEW_RUNBOOK_QUESTIONS) answers[name] = given[name]?.trim() ?? '';
  const missing = NEW_RUNBOOK_QUESTIONS.filter(({ name }) => answers[name] === '');
  const unanswered = new EngineError('usage', 'Nothing was written, because answers are missing.', {
    hint: `Answer at a terminal, or add ${missing.map(({ name }) => `--${name} TEXT`).join(' ')}.`,
  });
  if (missing.length > 0 && !terminal.interactive) throw unanswered;
  const questions = new Questions(io);
  try {
    for (const { name, question, example } of missing) {
      questions.say(`${question} For example: ${example}`);
      while (answers[name] === '') answers[name] = (await questions.line('> ')).trim();
    }
  } catch (thrown) {
    throw thrown instanceof QuestionCancelled ? unanswered : thrown;
  }
  return answers;
}

export function runbookNewCommand(): CliCommand {
  const command = new CliCommand('new').description(
    'write a short runbook from five questions, or copy a ready-made runbook',
  );
  for (const { name, question } of NEW_RUNBOOK_QUESTIONS) command.option(`--${name} <text>`, `answers "${question}"`);
  return command
    .option(
      '--from [name]',
      'copy a ready-made runbook, such as wordpress, or an example system; without a name, list them',
    )
    .option('--as <name>', 'the name of your copy of an example system')
    .option(
      '--param <name=value>',
      'a value of that copy (repeatable); at a terminal the others are asked',
      appendParam,
    )
    .option(...OUT_OPTION)
    .example('blackstart runbook new')
    .handle(async (session, options: NewOptions) => {
      if (options.from === true) return printStarters(session);
      const example = listExamples().find(({ name }) => name === String(options.from).toLowerCase());
      if (example !== undefined) return copyExampleSystem(session, example.name, options);
      if ((options.as ?? options.param) !== undefined)
        throw new EngineError('usage', '--as and --param are for the copy of an example system.', {
          hint: `Add --from with one of ${listExamples()
            .map(({ name }) => name)
            .join(', ')}.`,
        });
      if (options.from !== undefined) return copyStarter(session, options.from, options);
      const { terminal } = session;
      const answers = await askMissing(session, options);
      const place = session.path(parseTypedPath(answers.backup, homedir()));
      const { known, ...written } = await composeRunbook(session.writer, answers, place);
      const path = saveNewRunbook(session, written, options.out);
      terminal.document({ id: written.id, path });
      terminal.line(`Wrote ${path}, a draft.`);
      terminal.line(
        known === null
          ? 'Blackstart could not read the backup, so the runbook asks the operator to check it by hand.'
          : `Its check restores the newest of ${known.at}.`,
      );
      terminal.line(`Rehearse it: ${session.command(['run', path, '--mode', 'rehearsal'])}`);
      terminal.line(`Add it to this laptop: ${session.command(['runbook', 'add', path, '--link'])}`);
    });
}
