/** Runs the readiness checks that have no result on this laptop, before a recovery starts. */
import type { SystemOutlook } from '../../contract/incident-start.ts';
import { runReadinessChecks } from '../../engine/data-folder/open/run-readiness-checks.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import { interruptible } from '../interruptible.ts';
import type { StartDraft } from './start-draft.ts';
import { withSharedReads } from '../../engine/backups/core/shared-reads.ts';

export async function runUnchecked(draft: StartDraft, systems: readonly SystemOutlook[]): Promise<void> {
  const { folder, questions, request } = draft;
  questions.say('Running the checks (Ctrl-C to skip them)…');
  await interruptible(['SIGINT'], (signal) =>
    withSharedReads(folder.dataDir, async (reads) => {
      for (const { system, runbook } of selectSystems(folder, request)) {
        const unchecked = systems.find((one) => one.system === system)?.run?.unchecked;
        if (unchecked === undefined || signal.aborted) continue;
        const { checks: only, params } = unchecked;
        const { checks } = await runReadinessChecks(folder, runbook, { only, params, signal, reads });
        for (const { title, summary } of checks.filter(({ id }) => only.includes(id)))
          questions.say(`  ${draft.about(system, `${title}: ${summary}`)}`);
      }
    }),
  );
}
