/** Starts a run from a scenario. Nothing is written to the audit log before this point. */
import { EngineError } from '../../../contract/errors.ts';
import type { Facts, GivenFacts } from '../../../contract/scenario/facts.ts';
import type { TabletopRequest } from '../../../contract/scenario/scenario.ts';
import type { FacilitatorAction } from '../../../contract/tabletop/plan.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Answers } from '../../recovery/run/manager/answers.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import {
  createScenarioExercise,
  type ExerciseHead,
  type ScenarioExercise,
  withRunbook,
  withScenarioPlan,
} from '../../recovery/tabletop/scenario/scenario-exercise.ts';
import { findScenario, type ScenarioFile } from '../../recovery/tabletop/scenario/scenario-files.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readCompany } from './company-facts.ts';
import { keepPreparation, readPreparation } from '../../recovery/tabletop/scenario/preparation.ts';
import { parsePersonName, personId } from '../../audit-log/people/person-name.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { systemName } from '../../../contract/wording.ts';
import type { FoundRunbook } from '../../recovery/run/manager/start.ts';

/** Fills in the scenario with the current facts. With a runbook, it is about that runbook's system alone. */
export async function planTabletop(
  options: DataFolderOptions,
  file: ScenarioFile,
  head: ExerciseHead,
  { given = {}, runbook }: { given?: GivenFacts; runbook?: Runbook | undefined },
): Promise<ScenarioExercise & { facts: Facts }> {
  const system = runbook && systemName(runbook.front.system);
  const company = await readCompany(options, system === undefined ? given : { ...given, system });
  const facts = system === undefined ? company.facts : { ...company.facts, systems: system };
  const exercise = createScenarioExercise(file, { ...company, facts }, head, options.clock.now());
  return { ...(runbook === undefined ? exercise : withRunbook(exercise, runbook)), facts };
}

export function planRequestedTabletop({ dataDir, options, library }: DataFolder, request: TabletopRequest) {
  const runbook = request.runbook && library.find(request.runbook.id).runbook;
  return planTabletop(options, findScenario(dataDir, request.id), request, { runbook });
}

async function act({ runs }: DataFolder, { id }: LiveRun, action: FacilitatorAction): Promise<void> {
  await runs.executeCommand(id, { do: 'exercise', act: action });
}

/** @param walked Undefined for a scenario without a runbook of the team. */
async function createTabletop(
  folder: DataFolder,
  { runbook, plan, added }: ScenarioExercise,
  walked: TabletopRequest['runbook'],
  answers?: Answers,
): Promise<LiveRun> {
  const titled = { ...runbook, front: { ...runbook.front, title: plan.title } };
  const ofScenario: FoundRunbook = { runbook: titled, signature: { state: 'unsigned', signers: [] } };
  const live = await folder.runs.start(
    { id: runbook.front.id, params: {}, ...walked, mode: 'tabletop', operator: plan.facilitator },
    answers === undefined ? 'step' : 'auto',
    answers,
    walked === undefined ? ofScenario : undefined,
  );
  await act(folder, live, { act: 'plan', plan });
  for (const inject of added) await act(folder, live, { act: 'add', inject });
  return live;
}

/** Starts an interactive exercise. The clock is running when this returns. */
export async function startTabletop(folder: DataFolder, request: TabletopRequest): Promise<LiveRun> {
  const { dataDir } = folder;
  for (const { name } of request.participants) personId(parsePersonName(name)); // Validate names first, so an invalid one cannot leave a partially created run.
  const live = await createTabletop(folder, await planRequestedTabletop(folder, request), request.runbook);
  for (const person of request.participants) await act(folder, live, { act: 'person', ...person, presence: 'here' });
  await act(folder, live, { act: 'start' });
  // Clear the participant list, so the next exercise starts with an empty one.
  attempt(() => keepPreparation(dataDir, { given: readPreparation(dataDir).given, participants: [] }));
  return live;
}

/**
 * Creates an exercise for an answers file, which adds the participants and starts the clock.
 * @throws EngineError `refused` if the answers do not match the scenario. Nothing is recorded in that case.
 */
export async function createUnattendedTabletop(
  folder: DataFolder,
  exercise: ScenarioExercise,
  walked: TabletopRequest['runbook'],
  answers: Answers,
): Promise<LiveRun> {
  const { reuse, plan, ratings = {} } = answers.exercise ?? {};
  if (reuse !== undefined)
    throw new EngineError(
      'refused',
      'The answers file cannot reuse an earlier plan, because a scenario defines its own.',
      {
        hint: 'Remove "reuse" from the answers file.',
      },
    );
  const planned = plan === undefined ? exercise.plan : withScenarioPlan(exercise.plan, plan);
  const ids = planned.objectives.map(({ id }) => id);
  const unknown = Object.keys(ratings).find((id) => !ids.includes(id));
  if (unknown !== undefined)
    throw new EngineError(
      'refused',
      `The answers file rates "${unknown}", which is not an objective of this scenario.`,
      {
        hint: `Use one of: ${ids.join(', ')}.`,
      },
    );
  return createTabletop(folder, { ...exercise, plan: planned }, walked, answers);
}
