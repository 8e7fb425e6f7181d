/** Implements `runbook new --from EXAMPLE --as NAME`. */
import { join } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import { currentAuthor } from '../engine/features/editing/runbooks.ts';
import { SYSTEM_FILE } from '../engine/runbooks/system-file/read-system.ts';
import {
  copyExample,
  type ExampleCopy,
  listOpenValues,
  type OpenValue,
  planCopy,
  requireFreeFolder,
  setValue,
} from '../engine/features/system-plan/templates/copy-example.ts';
import { savePlan } from '../engine/features/system-plan/save-plan.ts';
import { QuestionCancelled } from './question-cancelled.ts';
import { Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';
import { RUNBOOK_SUFFIX } from '../engine/runbooks/format/library.ts';

export interface CopyOptions {
  as?: string;
  output?: string;
  param?: Record<string, string>;
}

const KEEP_THE_REST = '.';

export async function copyExampleSystem(session: Session, example: string, options: CopyOptions): Promise<void> {
  const { terminal } = session;
  const { as: system, param: given = {} } = options;
  if (system === undefined)
    throw new EngineError('usage', `${example} is an example system, so a name for the copy is required.`, {
      hint: 'Add --as NAME, for example --as shop.',
    });
  const copy = copyExample(example, system, currentAuthor());
  const folder = session.path(options.output ?? system);
  requireFreeFolder(folder);
  for (const [name, value] of Object.entries(given)) setValue(copy, name, value);
  if (terminal.interactive) await askValues(session, copy);
  const { plan, ids: runbooks } = planCopy(copy, folder);
  savePlan(plan);
  terminal.document({ system, path: folder, runbooks });
  terminal.line(`Created system ${system} in ${folder} with these draft runbooks: ${runbooks.join(', ')}.`);
  terminal.line(
    `Its parameters, targets and backups are defined in ${join(folder, SYSTEM_FILE)}. Review them, and define a sandbox under "rehearsal".`,
  );
  terminal.line(
    'The people in contacts.yaml are fictional, and the RTO, RPO and known gaps come from the example. Replace them with your own.',
  );
  terminal.line(
    `Hosts, databases, files and workloads keep their names from the example ${example}. Change those that differ in your installation.`,
  );
  terminal.line(`To lint the runbooks, run: ${session.command(['runbook', 'lint', folder])}`);
  terminal.line(
    `To review the commands, run: ${session.command(['runbook', 'show', join(folder, `${runbooks[0] ?? ''}${RUNBOOK_SUFFIX}`), '--commands'])}`,
  );
  terminal.line('When a runbook is ready, remove its "draft: true" line.');
  terminal.line(`To add the system to this laptop, run: ${session.command(['runbook', 'add', folder, '--link'])}`);
}

async function askValues({ io }: Session, copy: ExampleCopy): Promise<void> {
  const questions = new Questions(io);
  const open = listOpenValues(copy);
  questions.say(
    `The system has ${open.length} parameters. Press Enter to accept the default in brackets, or type "${KEEP_THE_REST}" to accept all remaining defaults.`,
  );
  try {
    for (const { name } of open) {
      // Look the parameter up again, because an earlier answer may have changed it.
      const value = listOpenValues(copy).find((one) => one.name === name);
      if (value !== undefined && !(await askValue(questions, copy, value))) return;
    }
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('usage', 'The prompt was cancelled. Nothing was written.', {
      hint: 'Run the command again.',
    });
  }
}

/** @returns false if the user accepted all remaining defaults */
async function askValue(questions: Questions, copy: ExampleCopy, { name, param, note }: OpenValue): Promise<boolean> {
  const help = param.prompt ?? note;
  if (help !== null) questions.say(help);
  for (;;) {
    const typed = (await questions.line(`${name} [${String(param.default)}]: `)).trim();
    if (typed === '' || typed === KEEP_THE_REST) return typed === '';
    try {
      setValue(copy, name, typed);
      return true;
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      questions.say(thrown.message);
    }
  }
}
