/**
 * Prints the latest unfinished run in the data folder and in its demo folder as JSON: `[{title, resume}]`. `npm
 * start` runs this with the toolchain's Node to read the audit log after the window exits unexpectedly. The optional
 * argument is the value of `--data-dir`.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { shellCommand } from '../electron/contract/quoting.ts';
import { systemClock } from '../electron/engine/base/platform/clock.ts';
import { findDataDir } from '../electron/engine/base/platform/data-dir.ts';
import { demoDataDir } from '../electron/engine/features/demo/demo-data-dir.ts';
import { openJournalReader } from '../electron/engine/audit-log/journal/read-journal.ts';
import { readRunSummaries } from '../electron/engine/recovery/run/manager/read-runs.ts';

interface OpenRun {
  title: string;
  /** The arguments that resume the run, quoted for a shell. */
  resume: string;
}

const OVER = ['succeeded', 'aborted'];

/** @param dataDir Null for the default data folder. */
function newestOpen(folder: string, dataDir: string | null): OpenRun[] {
  if (!existsSync(join(folder, 'journal.sqlite'))) return [];
  const reader = openJournalReader(folder);
  try {
    const run = readRunSummaries(reader, systemClock(), folder).find(({ state }) => !OVER.includes(state));
    if (run === undefined) return [];
    const options = dataDir === null ? [] : ['--data-dir', dataDir];
    return [{ title: run.title, resume: shellCommand(['resume', run.id, ...options]) }];
  } finally {
    reader.close();
  }
}

const named = process.argv[2];
const around = { platform: process.platform, env: process.env, home: homedir(), cwd: process.cwd() };
const folder = findDataDir(named, around);
const isDefault = folder === findDataDir(undefined, { ...around, env: { ...around.env, BLACKSTART_DATA: undefined } });
const demo = demoDataDir(folder);
process.stdout.write(JSON.stringify([...newestOpen(folder, isDefault ? null : folder), ...newestOpen(demo, demo)]));
