/** Reads what a kit is compared with. A kit's rebuild files and programs only fit the steps that it was packed for. */
import { hash } from 'node:crypto';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { CurrentSystems } from '../../data-folder/open/kit-status.ts';
import { readSuspicions, type SuspicionSources } from '../../data-folder/open/read-suspicions.ts';
import { readPrintedSteps } from './cached-steps.ts';

export type KitSources = SuspicionSources & { readonly dataDir: string };

export function readCurrentSystems(folder: KitSources, now: number): CurrentSystems {
  const { dataDir, journal, library } = folder;
  const runbooks = ownRunbooksIn(library.list()).sort((a, b) => compareCodeUnits(a.front.id, b.front.id));
  const suspicions = readSuspicions(folder);
  return {
    runbooks,
    digestSteps(system) {
      const own = runbooks.filter(({ front }) => front.system === system);
      const { procedures, snapshot } = readPrintedSteps(
        { dataDir, journal, suspicions: suspicions.get(system) },
        own,
        now,
      );
      return hash('sha256', JSON.stringify([procedures, snapshot]));
    },
  };
}
