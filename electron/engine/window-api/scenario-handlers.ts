/** IPC handlers for planning a tabletop exercise. */
import { exercisePaper } from '../recovery/tabletop/exercise-handouts.ts';
import { toPaperSource } from '../recovery/tabletop/scenario/scenario-exercise.ts';
import {
  findScenario,
  importScenario,
  listScenarios,
  removeScenario,
  saveScenario,
} from '../recovery/tabletop/scenario/scenario-files.ts';
import { writeReport } from '../reports/run-report/write-report.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { readCompany } from '../features/plan-tabletop/company-facts.ts';
import { keepPreparation } from '../recovery/tabletop/scenario/preparation.ts';
import { planRequestedTabletop, startTabletop } from '../features/plan-tabletop/start-tabletop.ts';
import type { Handlers } from './serve-page.ts';

export function scenarioHandlers(folder: DataFolder) {
  const { dataDir, options } = folder;
  return {
    'scenario.list': () => ({ scenarios: listScenarios(dataDir) }),
    'scenario.company': () => readCompany(options),
    'scenario.prepare': (preparation) => {
      keepPreparation(dataDir, preparation);
      return {};
    },
    'scenario.save': ({ id, scenario }) => ({ id: saveScenario(dataDir, id, scenario) }),
    'scenario.remove': ({ id }) => {
      removeScenario(dataDir, id);
      return {};
    },
    'scenario.import': ({ path }) => ({ id: importScenario(dataDir, path) }),
    'scenario.export': ({ id, path }) => {
      writeReport(path, findScenario(dataDir, id).text);
      return {};
    },
    'scenario.paper': async ({ paper, ...request }) => {
      const exercise = await planRequestedTabletop(folder, request);
      return { html: folder.exportPaper(exercisePaper(paper, toPaperSource(exercise, request.participants))) };
    },
    'scenario.start': async (request) => ({ run: (await startTabletop(folder, request)).id }),
  } satisfies Partial<Handlers>;
}
