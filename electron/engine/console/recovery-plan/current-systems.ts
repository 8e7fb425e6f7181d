/** Reads what a kit is compared with. A kit's rebuild files and programs only fit the steps that it was packed for. */
import { hash } from 'node:crypto';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { systemSteps } from '../../system/stock-steps/system-steps.ts';
import type { CurrentSystems } from '../data-folder/kit-status.ts';
import { readSuspicions, type SuspicionSources } from '../data-folder/read-suspicions.ts';

export type KitSources = SuspicionSources & { readonly dataDir: string };

export function readCurrentSystems(folder: KitSources): CurrentSystems {
  const { dataDir, journal, library } = folder;
  const runbooks = ownRunbooksIn(library.list()).sort((a, b) => compareCodeUnits(a.front.id, b.front.id));
  const suspicions = readSuspicions(folder);
  return {
    runbooks,
    digestSteps(system) {
      const own = runbooks.filter(({ front }) => front.system === system);
      const { procedures, snapshot } = systemSteps({ dataDir, journal, suspicions: suspicions.get(system) }, own);
      return hash('sha256', JSON.stringify([procedures, snapshot]));
    },
  };
}
