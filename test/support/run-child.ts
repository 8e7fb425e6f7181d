/**
 * Executes a run in a separate process so that a test can kill it: `run-child.ts DATA BOOK start|resume`. Each
 * acknowledged event is printed to stdout as `seq type step` before anything else happens.
 */
import { writeSync } from 'node:fs';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { createPeople } from '../../electron/engine/audit-log/people/people.ts';
import { loadRunbook } from './load-runbook.ts';
import { runWithAnswers } from '../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { RunManager } from '../../electron/engine/recovery/run/manager/run-manager.ts';
import { createRunTool } from '../../electron/engine/base/tool/run-tool.ts';

const [dataDir = '', book = '', what = 'start'] = process.argv.slice(2);
const clock = systemClock();
const journal = openJournal({ dataDir, clock });
journal.subscribe((events) => {
  for (const { seq, type, data } of events)
    writeSync(1, `${seq} ${type} ${typeof data['step'] === 'string' ? data['step'] : '-'}\n`);
});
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
  findRunbook: () => ({ runbook: loadRunbook(book), signature: { state: 'signed', signers: [] } }),
});
const live =
  what === 'start'
    ? await runs.start({ id: book, mode: 'rehearsal', params: {} }, 'auto')
    : await runs.resume('last', { pace: 'auto' });
const driven = await runWithAnswers(live, {}, { people, env: {}, folder: dataDir });
writeSync(1, `0 exit ${driven.exit}\n`);
await runs.close();
journal.close();
