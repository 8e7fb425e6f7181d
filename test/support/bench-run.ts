/** Runs a rehearsal in the real engine, for the benchmarks in test/bench. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { createPeople } from '../../electron/engine/audit-log/people/people.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { RunManager } from '../../electron/engine/recovery/run/manager/run-manager.ts';
import { runWithAnswers } from '../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { loadRunbook } from './load-runbook.ts';
import { createRunTool } from '../../electron/engine/base/tool/run-tool.ts';
import { secondsOf } from './bench-figures.ts';

/**
 * Returns the seconds from reading the runbook until the end of the run is durably recorded. Uses a new data folder
 * under `folder`.
 */
export async function timeRehearsal(folder: string, runbook: string): Promise<number> {
  const dataDir = mkdtempSync(join(folder, 'data-'));
  const clock = systemClock();
  const journal = openJournal({ dataDir, clock });
  const people = createPeople(journal);
  const runs = new RunManager({
    clock,
    runTool: createRunTool({ node: process.execPath }),
    journal,
    dataDir,
    people,
    processEnv: process.env,
    blackstart: 'blackstart',
    readiness: () => 'READY',
    findRunbook: (path) => ({ runbook: loadRunbook(path), signature: { state: 'signed', signers: [] } }),
  });
  try {
    return await secondsOf(async () => {
      const live = await runs.start({ id: runbook, mode: 'rehearsal', params: {} }, 'auto');
      const outcome = await runWithAnswers(live, {}, { people, env: {}, folder });
      if (outcome.state !== 'succeeded') throw new Error(outcome.why);
    });
  } finally {
    journal.close();
    rmSync(dataDir, { recursive: true, force: true });
  }
}
