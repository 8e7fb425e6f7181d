/** Creates a runbook from the answers to five questions, or from a template. */
import { homedir } from 'node:os';
import { EngineError } from '../../contract/errors.ts';
import { NEW_RUNBOOK_QUESTIONS, NO_ANSWERS, type NewRunbookAnswers } from '../../contract/new-runbook.ts';
import { CliCommand } from '../cli-command.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import { newRunbookPath, OUT_OPTION } from '../runbook-file.ts';
import type { Session } from '../session.ts';
import { copyTemplate, printTemplates } from '../templates.ts';
import { parseTypedPath } from '../../engine/base/files/typed-path.ts';
import { composeRunbook } from '../../engine/features/editing/runbooks.ts';
import { savePlan } from '../../engine/features/system-plan/save-plan.ts';
import { listExamples } from '../../engine/features/system-plan/templates/copy-example.ts';
import { copyExampleSystem, type CopyOptions } from '../copy-example.ts';
import { appendParam } from '../option-values.ts';

/** The option that answers each question. */
const ANSWER_OPTIONS = {
  what: { flag: '--system', key: 'system' },
  backup: { flag: '--backup', key: 'backup' },
  onto: { flag: '--target', key: 'target' },
  works: { flag: '--health-check', key: 'healthCheck' },
  tell: { flag: '--notify', key: 'notify' },
} as const;

type NewOptions = Partial<Record<(typeof ANSWER_OPTIONS)[keyof NewRunbookAnswers]['key'], string>> &
  CopyOptions & { from?: string | true };

async function askMissing({ terminal, io }: Session, given: NewOptions): Promise<NewRunbookAnswers> {
  const answers = { ...NO_ANSWERS };
  for (const { name } of NEW_RUNBOOK_QUESTIONS) answers[name] = given[ANSWER_OPTIONS[name].key]?.trim() ?? '';
  const missing = NEW_RUNBOOK_QUESTIONS.filter(({ name }) => answers[name] === '');
  const unanswered = new EngineError('usage', 'Required answers are missing. Nothing was written.', {
    hint: `Answer the prompts in a terminal, or add ${missing.map(({ name }) => `${ANSWER_OPTIONS[name].flag} TEXT`).join(' ')}.`,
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
  const command = new CliCommand('new').description('create a runbook from five questions or from a template');
  for (const { name, question } of NEW_RUNBOOK_QUESTIONS)
    command.option(`${ANSWER_OPTIONS[name].flag} <text>`, `answer to "${question}"`);
  return command
    .option('--from [name]', 'copy a template, such as wordpress, or an example system; omit the name to list them')
    .option('--as <name>', 'name for the copy of an example system')
    .option(
      '--param <name=value>',
      'set a parameter of the copy (repeatable); in a terminal, you are prompted for the rest',
      appendParam,
    )
    .option(...OUT_OPTION)
    .example('blackstart runbook new')
    .handle(async (session, options: NewOptions) => {
      if (options.from === true) return printTemplates(session);
      const example = listExamples().find(({ name }) => name === String(options.from).toLowerCase());
      if (example !== undefined) return copyExampleSystem(session, example.name, options);
      if ((options.as ?? options.param) !== undefined)
        throw new EngineError('usage', '--as and --param only apply when copying an example system.', {
          hint: `Add --from with one of: ${listExamples()
            .map(({ name }) => name)
            .join(', ')}.`,
        });
      if (options.from !== undefined) {
        const unused = Object.values(ANSWER_OPTIONS).find(({ key }) => key !== 'backup' && options[key] !== undefined);
        if (unused !== undefined)
          throw new EngineError('usage', `${unused.flag} cannot be used with --from.`, {
            hint: 'Omit it, and edit the runbook afterwards.',
          });
        return copyTemplate(session, options.from, options);
      }
      const { terminal } = session;
      const answers = await askMissing(session, options);
      const place = session.path(parseTypedPath(answers.backup, homedir()));
      const { known, plan } = await composeRunbook(session.writer, answers, place);
      const path = (plan.path = newRunbookPath(session, plan.id, options.output));
      savePlan(plan);
      terminal.document({ id: plan.id, path });
      terminal.line(`Created draft runbook ${path}.`);
      terminal.line(
        known === null
          ? 'The backup could not be read, so the runbook asks the operator to check it manually.'
          : `Its check restores the latest backup from ${known.at}.`,
      );
      terminal.line(`To rehearse it, run: ${session.command(['rehearse', path])}`);
      terminal.line(`To add it to this laptop, run: ${session.command(['runbook', 'add', path, '--link'])}`);
    });
}
