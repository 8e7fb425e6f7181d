/** Starts a run from a scenario. Nothing is written to the audit log before this point. */
import { EngineError } from '../../../contract/errors.ts';
import type { GivenFacts } from '../../../contract/scenario/facts.ts';
import type { TabletopRequest } from '../../../contract/scenario/scenario.ts';
import type { FacilitatorAction } from '../../../contract/tabletop/plan.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Answers } from '../../recovery/run/manager/answers.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import {
  createScenarioExercise,
  type ExerciseHead,
  type ScenarioExercise,
  withScenarioPlan,
} from '../../recovery/tabletop/scenario/scenario-exercise.ts';
import { findScenario, type ScenarioFile } from '../../recovery/tabletop/scenario/scenario-files.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readCompany } from './company-facts.ts';
import { keepPreparation, readPreparation } from '../../recovery/tabletop/scenario/preparation.ts';
import { parsePersonName, personId } from '../../audit-log/people/person-name.ts';

/** Fills in the scenario with the current facts. */
export async function planTabletop(
  options: DataFolderOptions,
  file: ScenarioFile,
  head: ExerciseHead,
  given: GivenFacts = {},
): Promise<ScenarioExercise> {
  return createScenarioExercise(file, await readCompany(options, given), head, options.clock.now());
}

async function act({ runs }: DataFolder, { id }: LiveRun, action: FacilitatorAction): Promise<void> {
  await runs.executeCommand(id, { do: 'exercise', act: action });
}

async function createTabletop(folder: DataFolder, { runbook, plan }: ScenarioExercise, answers?: Answers) {
  const live = await folder.runs.start(
    { id: runbook.front.id, mode: 'tabletop', params: {}, operator: plan.facilitator },
    answers === undefined ? 'step' : 'auto',
    answers,
    { runbook, signature: { state: 'unsigned', signers: [] } },
  );
  await act(folder, live, { act: 'plan', plan });
  return live;
}

/** Starts an interactive exercise. The clock is running when this returns. */
export async function startTabletop(folder: DataFolder, request: TabletopRequest): Promise<LiveRun> {
  const { dataDir, options } = folder;
  for (const { name } of request.participants) personId(parsePersonName(name)); // Validate names first, so an invalid one cannot leave a partially created run.
  const live = await createTabletop(folder, await planTabletop(options, findScenario(dataDir, request.id), request));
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
  const { runbook } = exercise;
  const titled = { ...runbook, front: { ...runbook.front, title: planned.title } };
  return createTabletop(folder, { runbook: titled, plan: planned }, answers);
}
