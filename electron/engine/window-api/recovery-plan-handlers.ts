/** IPC handlers for the recovery plan. The shell prints the PDF, so the page reports back when it is saved. */
import { EngineError } from '../../contract/errors.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { readOrganisation } from '../features/recovery-plan/organisation.ts';
import { listPlannedRunbooks } from '../features/recovery-plan/plan-content.ts';
import { readPlanStatus } from '../features/recovery-plan/plan-status.ts';
import { type PlanDigests, recordPrintedPlan } from '../features/recovery-plan/printed-plan.ts';
import { savePlanForPrinting, signPlanForPrinting } from '../features/recovery-plan/build-plan.ts';
import type { Handlers } from './serve-page.ts';

export function recoveryPlanHandlers(folder: DataFolder, onPrinted: () => void) {
  // What was printed is the plan as it was built, even if a system changes while the save dialog is open.
  let built: PlanDigests | null = null;
  return {
    'recovery-plan.view': async () =>
      folder.library.withOneListing(async () => ({
        status: await readPlanStatus(folder, folder.options.clock.now()),
        organisation: readOrganisation(folder),
        has_systems: listPlannedRunbooks(folder).length > 0,
      })),
    'recovery-plan.build': async ({ organisation }) => {
      const { id, html, gaps, digests } = await signPlanForPrinting(folder, organisation);
      built = digests;
      return { id, html, gaps };
    },
    'recovery-plan.printed': ({ id }) => {
      if (built?.id !== id)
        throw new EngineError('not-found', 'The saved plan could not be recorded as printed.', {
          hint: 'Save the plan again.',
        });
      recordPrintedPlan(folder.journal, built);
      onPrinted();
      return {};
    },
    'recovery-plan.write': async (request) => {
      const { gaps } = await savePlanForPrinting(folder, request);
      onPrinted();
      return { gaps };
    },
  } satisfies Partial<Handlers>;
}
