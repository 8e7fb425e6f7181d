/** Runs as the journal tells them: no lock, nothing written. Shared by those who only look and by the engine. */
import { join } from 'node:path';
import type { RunView } from '../../../contract/run.ts';
import type { RunState } from '../../../contract/run/state.ts';
import type { Clock } from '../../platform/clock.ts';
import type { JournalReader } from '../../journal/journal.ts';
import { isLiving } from '../../tool/process-table.ts';
import { CLOCK_EVENT_TYPES, ClockChanges } from './clock-changes.ts';
import { templateVariables } from '../rules/template-variables.ts';
import { RunIndex } from './run-index.ts';
import { createRunView } from './run-view.ts';

/** Whether the process that owns a run lives: same boot, same pid, same start. */
export function isOwnedByLivingProcess({ engine, finished, parked }: RunState, boot: string): boolean {
  if (finished !== null || parked !== null) return false;
  return engine.boot === boot && isLiving({ pid: engine.pid, startTime: engine.start_time });
}

/** The view of a run that this process does not own; @param isOwned whether another one does, when that is known */
export function createStoredRunView(
  runState: RunState,
  reader: Pick<JournalReader, 'blobs' | 'events'>,
  clock: Clock,
  dataDir: string,
  isOwned: boolean = isOwnedByLivingProcess(runState, clock.bootId()),
): RunView {
  const now = { wall: clock.now(), boot: clock.bootId(), up: clock.uptime() };
  return createRunView(
    {
      runState,
      journal: reader,
      secrets: { get: () => null },
      redactor: () => ({ text: (text) => text }),
      now: () => now,
      checkpointWords: null,
      diskProblem: null,
      lastOutputAt: () => null,
      clockChanges: () => new ClockChanges(reader, runState).read(),
      templateVariables: (scope) =>
        templateVariables(runState, scope, {
          run_dir: runState.created.run_dir,
          data_dir: dataDir,
          blackstart: 'blackstart',
        }),
    },
    isOwned,
  );
}

/** Newest first. */
export function readRunViews(reader: JournalReader, clock: Clock, dataDir: string): RunView[] {
  const index = new RunIndex(reader);
  // One look spares one for each run: clocks are seldom set.
  const isSteady = reader.events({ types: CLOCK_EVENT_TYPES }).next().done === true;
  const source = isSteady ? { blobs: reader.blobs, events: () => [].values() } : reader;
  return index
    .readableIds()
    .map((run) => createStoredRunView(index.runState(run), source, clock, dataDir))
    .reverse();
}

/** @param name id, unique prefix or `last` */
export function readRunView(reader: JournalReader, name: string, clock: Clock, dataDir: string): RunView {
  const index = new RunIndex(reader);
  return createStoredRunView(index.runState(index.resolveId(name)), reader, clock, dataDir);
}

export function runDirPath(dataDir: string, run: string): string {
  return join(dataDir, 'runs', run);
}
