/** Starts the rehearsal or tabletop exercise of one system. */
import { devNull } from 'node:os';
import { EngineError } from '../contract/errors.ts';
import type { ExitStatus } from '../contract/exit-codes.ts';
import type { Runbook } from '../contract/runbook.ts';
import type { Mode } from '../contract/vocabulary.ts';
import { isBlankYaml } from '../engine/base/files/read-yaml.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { requireTabletopAnswers } from '../engine/recovery/run/manager/answers.ts';
import type { StartRequest } from '../engine/recovery/run/manager/start.ts';
import { refuseStrayClusterOptions } from './rebuild-options.ts';
import type { RecoverOptions } from './recover/read-request.ts';
import { paceAtTerminal, runInTerminal } from './run-in-terminal.ts';
import { askBeforeRehearsal } from './run-in-terminal/before-start.ts';
import { readRunParams, readStartFields, type RunOptions } from './run-options.ts';
import type { Session } from './session.ts';
import { chooseRunbook } from './system-argument.ts';
import { isInteractiveSession } from './terminal.ts';
import { rehearseWithDependencies } from './rehearse-together.ts';
import { startsDependencies } from '../engine/features/start-incident/select-systems.ts';
import { type RehearsalOptions, selectSandbox } from './select-sandbox.ts';
import { isRebuild } from '../contract/step.ts';

export type ExerciseOptions = RecoverOptions & RehearsalOptions & { keep?: boolean };

export async function startExercise(
  session: Session,
  name: string,
  mode: Exclude<Mode, 'live'>,
  options: ExerciseOptions,
): Promise<ExitStatus> {
  refuseLiveOptions(options);
  if (options.keep === true) session.shareFolder();
  const folder = await session.signing();
  const id = await chooseRunbook(session, folder.library, name);
  const read = folder.library.find(id).runbook;
  if (mode === 'rehearsal' && (isRebuild(read) || options.sandbox !== undefined))
    await selectSandbox(session, [read.front.system], options);
  const { runbook } = folder.library.find(id);
  const exercise = (): Promise<ExitStatus> => runExercise(session, folder, { id, runbook, mode }, options);
  if (options.keep !== true) return exercise();
  const { rehearseAndKeep } = await import('./keep-site.ts');
  return rehearseAndKeep(session, folder, runbook, exercise);
}

async function runExercise(
  session: Session,
  folder: DataFolder,
  { id, runbook, mode }: { id: string; runbook: Runbook; mode: Exclude<Mode, 'live'> },
  options: RunOptions,
): Promise<ExitStatus> {
  if (options.incident === undefined) warnOfOpenIncident(session, folder, runbook.front.id, mode);
  const params = readRunParams(session, runbook, mode, options);
  const request: StartRequest = { ...readStartFields(options), id, mode, params, dead: options.simulateDown };
  const isAsked = isInteractiveSession(session) && mode === 'rehearsal';
  const isScripted = options.answers !== undefined || options.jsonLines === true;
  const complete = isAsked ? await askBeforeRehearsal(session, folder, request, { isScripted }) : request;
  if (mode === 'rehearsal' && startsDependencies(folder, id))
    return rehearseWithDependencies(session, folder, complete, options);
  return runInTerminal(session, folder, options, (answers, text) => {
    // Scripts pass `{}` or the null device to state explicitly that there are no answers.
    if (mode === 'tabletop' && options.answers !== undefined && options.answers !== devNull && isBlankYaml(text))
      requireTabletopAnswers(answers, options.answers);
    return folder.runs.start(complete, paceAtTerminal(session, mode, runbook.front, options), answers);
  });
}

export function refuseLiveOptions(options: RunOptions): void {
  refuseStrayClusterOptions(options);
  const [option] = [
    ...((options.to ?? []).length > 0 ? ['--to'] : []),
    ...(options.restorePoint === undefined ? [] : ['--restore-point']),
    ...(options.backups?.[0] === undefined ? [] : ['--backups']),
    ...(options.attack === true ? ['--attack'] : []),
    ...(options.promote === true ? ['--promote'] : []),
  ];
  if (option !== undefined)
    throw new EngineError('usage', `${option} is only for a live recovery.`, { hint: `Remove ${option}.` });
}

/** Unlike a live run, a rehearsal does not join its incident automatically, and leaving it out is usually a mistake. */
function warnOfOpenIncident({ terminal }: Session, { incidents }: DataFolder, runbook: string, mode: Mode): void {
  const open = incidents
    .list()
    .find(
      (one) =>
        one.state === 'open' &&
        one.is_joint !== true &&
        one.mode === mode &&
        one.members.some((member) => member.runbook === runbook),
    );
  if (open !== undefined)
    terminal.progress(
      `${runbook} is part of open incident ${open.id}, but this run is not attached to it. To attach a run, start it with --incident ${open.id}.`,
    );
}
