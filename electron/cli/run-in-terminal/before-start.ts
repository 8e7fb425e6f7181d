/** Prompts for what any run needs before it starts. Those of a live recovery are in `recover/`. */
import { EngineError } from '../../contract/errors.ts';
import { NOT_ISOLATED } from '../../contract/isolation.ts';
import type { ParamQuestion } from '../../contract/run-methods.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { RestorePointListings } from '../../engine/recovery/point-selection/offer-restore-points.ts';
import type { StartRequest } from '../../engine/recovery/run/manager/start.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';
import { Questions } from './questions.ts';
import { askYesOrNo } from './terminal-prompt.ts';
import { isForPeople } from '../../engine/recovery/run/state/walk.ts';
import { isRebuild } from '../../contract/step.ts';

/** @throws EngineError `waiting` if the user cancels, in which case nothing has been started */
export async function askBeforeRehearsal(
  session: Session,
  folder: DataFolder,
  request: StartRequest,
  { isScripted }: { isScripted: boolean },
): Promise<StartRequest> {
  const questions = new Questions(session.io);
  const listings: RestorePointListings = new Map();
  return failIfCancelled(async () => {
    const params = { ...request.params };
    for (;;) {
      const prepared = await folder.runs.prepare({ ...request, params }, listings);
      const open = prepared.questions.find(({ problem }) => problem !== null);
      if (open !== undefined) {
        Object.assign(params, await askParam(session, questions, open));
        continue;
      }
      if (prepared.is_unisolated === true && !isScripted) {
        questions.say(NOT_ISOLATED.beforeRehearsal);
        if (!(await askYesOrNo({ questions }, 'Rehearse without isolation?'))) throw new QuestionCancelled('declined');
      }
      if (isScripted) return { ...request, params };
      const operator = request.operator ?? (await askLeader(questions, folder, request));
      return { ...request, params, operator, isAttended: true };
    }
  });
}

/** The report of an attended rehearsal says who has answered its steps. */
async function askLeader(questions: Questions, folder: DataFolder, { id }: StartRequest): Promise<string | undefined> {
  const { runbook } = folder.library.find(id);
  if (isRebuild(runbook) || !runbook.steps.some(({ rehearsed, block }) => isForPeople(rehearsed ?? block)))
    return undefined;
  const name = await questions.line('Who leads this rehearsal? (Enter to skip): ');
  return name.trim() || undefined;
}

/** Returns the parameter with its value, or nothing on empty input. */
export async function askParam(
  { typedPath }: Session,
  questions: Questions,
  { name, type, problem }: ParamQuestion,
): Promise<Record<string, string>> {
  questions.say(`${name}: ${problem ?? ''}`);
  const value = (await questions.line(`Value for ${name}: `)).trim();
  return value === '' ? {} : { [name]: type === 'file' || type === 'directory' ? typedPath(value) : value };
}

export async function failIfCancelled<T>(ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (thrown) {
    if (thrown instanceof QuestionCancelled)
      throw new EngineError('waiting', 'The run was not started.', { hint: 'To start it, run the command again.' });
    throw thrown;
  }
}
