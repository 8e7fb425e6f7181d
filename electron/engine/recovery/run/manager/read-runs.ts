/** Runs as the journal tells them: no lock, nothing written but the index. Shared by those who only look and by the engine. */
import { join } from 'node:path';
import { z } from 'zod';
import { RunDocument, type RunView } from '../../../../contract/run.ts';
import { toRunDocument, toRunSummary } from '../../../../contract/run/run-document.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { RunState } from '../../../../contract/run/state.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import { INDEX_EVERY_ENTRIES, type JournalReader } from '../../../record/journal/journal.ts';
import { isLiving } from '../../../base/tool/process-table.ts';
import { ClockChanges } from './clock-changes.ts';
import { templateVariables } from '../rules/template-variables.ts';
import { readRunState, RunIndex, unchanged } from './run-index.ts';
import { createRunView } from './run-view.ts';
import { areBlobsUnchanged, noteUsedBlobs, UsedBlobs } from './used-blobs.ts';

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
  return index
    .readableIds()
    .map((run) => createStoredRunView(index.runState(run), reader, clock, dataDir))
    .reverse();
}

/** Of the runs that belong to an incident, newest first. */
export function readIncidentRunViews(reader: JournalReader, clock: Clock, dataDir: string): RunView[] {
  const index = new RunIndex(reader);
  return index
    .incidentIds()
    .map((run) => createStoredRunView(index.runState(run), reader, clock, dataDir))
    .reverse();
}

/** Newest first. */
export function readRunSummaries(reader: JournalReader, clock: Clock, dataDir: string): RunSummary[] {
  return new RunIndex(reader)
    .summaries((runState) => toRunSummary(createStoredRunView(runState, reader, clock, dataDir)))
    .reverse();
}

/** Of runs that are over. They are many times as large as the summaries, so only those who ask for them keep them. */
const SavedDocuments = z.array(z.object({ document: unchanged(RunDocument), blobs: UsedBlobs }));

/** Newest first. */
export function readRunDocuments(reader: JournalReader, clock: Clock, dataDir: string): RunDocument[] {
  const index = new RunIndex(reader);
  const ids = index.readableIds();
  const { size } = index;
  const saved = reader.index?.read('documents', SavedDocuments) ?? { size: 0, content: [] };
  const changed = new Set<string | null>();
  if (saved.size > 0) for (const { run } of reader.events({ after: saved.size })) changed.add(run);
  const usable = new Map(
    saved.content
      .filter(({ document, blobs }) => !changed.has(document.id) && areBlobsUnchanged(reader.blobs, blobs))
      .map((kept) => [kept.document.id, kept]),
  );
  const all = ids.map((run) => usable.get(run) ?? createDocument(index.runState(run), reader, clock, dataDir));
  // If a writer went on meanwhile, no one size stands for all documents.
  if (index.size === size && size - saved.size >= INDEX_EVERY_ENTRIES) {
    const finished = all.filter(({ document }) => document.finished_at !== null);
    reader.index?.write('documents', size, finished);
  }
  return all.map(({ document }) => document).reverse();
}

function createDocument(
  runState: RunState,
  reader: JournalReader,
  clock: Clock,
  dataDir: string,
): z.infer<typeof SavedDocuments>[number] {
  const blobs: UsedBlobs = [];
  const source: Pick<JournalReader, 'blobs' | 'events'> = {
    blobs: noteUsedBlobs(reader.blobs, blobs),
    events: (filter) => reader.events(filter),
  };
  return { document: toRunDocument(createStoredRunView(runState, source, clock, dataDir)), blobs };
}

/** @param name id, unique prefix or `last` */
export function readRunView(reader: JournalReader, name: string, clock: Clock, dataDir: string): RunView {
  const view = createStoredRunView(readRunState(reader, name), reader, clock, dataDir);
  reader.index?.save();
  return view;
}

export function runDirPath(dataDir: string, run: string): string {
  return join(dataDir, 'runs', run);
}
