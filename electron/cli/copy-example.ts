/** Implements `runbook new --from EXAMPLE --as NAME`. */
import { join } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import { currentAuthor } from '../engine/console/tasks/runbooks.ts';
import { SYSTEM_FILE } from '../engine/runbooks/format/system/read-system.ts';
import {
  copyExample,
  type ExampleCopy,
  listKeptNames,
  listOpenValues,
  type OpenValue,
  requireFreeFolder,
  saveCopy,
  setValue,
} from '../engine/runbooks/starters/copy-example.ts';
import { QuestionCancelled, Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';
import { RUNBOOK_SUFFIX } from '../engine/runbooks/format/library.ts';

export interface CopyOptions {
  as?: string;
  out?: string;
  param?: Record<string, string>;
}

const KEEP_THE_REST = '.';

export async function copyExampleSystem(session: Session, example: string, options: CopyOptions): Promise<void> {
  const { terminal } = session;
  const { as: system, param: given = {} } = options;
  if (system === undefined)
    throw new EngineError('usage', `${example} is a whole system, and its copy needs a name.`, {
      hint: 'Add --as NAME, such as --as shop.',
    });
  const copy = copyExample(example, system, currentAuthor());
  const folder = session.path(options.out ?? system);
  requireFreeFolder(folder);
  for (const [name, value] of Object.entries(given)) setValue(copy, name, value);
  if (terminal.interactive) await askValues(session, copy);
  const runbooks = saveCopy(copy, folder);
  terminal.document({ system, path: folder, runbooks });
  terminal.line(`Wrote the system ${system} into ${folder}, with these drafts: ${runbooks.join(', ')}.`);
  terminal.line(
    `Its values, places and backups stand in ${join(folder, SYSTEM_FILE)}. Read them, and name a sandbox under "rehearsal".`,
  );
  terminal.line(
    'The people in contacts.yaml are invented, and the targets and known gaps are those of the example. Put in your own.',
  );
  const kept = listKeptNames(copy, example);
  if (kept.length > 0)
    terminal.line(
      `These names belong to the application, and were kept: ${kept.join(', ')}. Change them if you run another.`,
    );
  terminal.line(`Check it: ${session.command(['runbook', 'lint', folder])}`);
  terminal.line(
    `Read its commands: ${session.command(['runbook', 'show', join(folder, `${runbooks[0] ?? ''}${RUNBOOK_SUFFIX}`), '--commands'])}`,
  );
  terminal.line('When a runbook is right, remove its line "draft: true".');
  terminal.line(`Add it to this laptop: ${session.command(['runbook', 'add', folder, '--link'])}`);
}

async function askValues({ io }: Session, copy: ExampleCopy): Promise<void> {
  const questions = new Questions(io);
  const open = listOpenValues(copy);
  questions.say(
    `The system has ${open.length} values. Enter keeps the one in brackets; "${KEEP_THE_REST}" keeps all that are left.`,
  );
  try {
    for (const { name } of open) {
      // Look the parameter up again, because an earlier answer may have changed it.
      const value = listOpenValues(copy).find((one) => one.name === name);
      if (value !== undefined && !(await askValue(questions, copy, value))) return;
    }
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('usage', 'Nothing was written, because the questions were left.', {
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
