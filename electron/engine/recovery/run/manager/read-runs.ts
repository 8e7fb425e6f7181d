/**
 * Reads runs from the journal without taking the lock. Only the index is written. Used by read-only commands and by the
 * engine.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { RunDocument, type RunView } from '../../../../contract/run.ts';
import { toRunDocument, toRunSummary } from '../state/run-document.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { RunState } from '../state/state.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import { INDEX_EVERY_ENTRIES, type JournalReader } from '../../../audit-log/journal/journal.ts';
import { isLiving } from '../../../base/tool/process-table.ts';
import { ClockChanges } from './clock-changes.ts';
import { storedRunSource } from './stored-run.ts';
import { readRunState, RunIndex, unchanged } from './run-index.ts';
import { createRunView } from './run-view.ts';
import { areBlobsUnchanged, noteUsedBlobs, UsedBlobs } from './used-blobs.ts';

/** Returns true if the run's owner process is alive, identified by boot ID, PID and start time. */
export function isOwnedByLivingProcess({ engine, finished, parked }: RunState, boot: string): boolean {
  if (finished !== null || parked !== null) return false;
  return engine.boot === boot && isLiving({ pid: engine.pid, startTime: engine.start_time });
}

/**
 * Builds the view of a run that this process does not own.
 * @param isOwned Whether another process owns the run, if known.
 */
export function createStoredRunView(
  runState: RunState,
  reader: Pick<JournalReader, 'blobs' | 'events'>,
  clock: Clock,
  dataDir: string,
  isOwned: boolean = isOwnedByLivingProcess(runState, clock.bootId()),
): RunView {
  const now = { wall: clock.now(), boot: clock.bootId(), up: clock.uptime() };
  const clockChanges = () => new ClockChanges(reader, runState).read();
  return createRunView({ ...storedRunSource(runState, reader, dataDir), now: () => now, clockChanges }, isOwned);
}

/** Returns the views of all runs, latest first. */
export function readRunViews(reader: JournalReader, clock: Clock, dataDir: string): RunView[] {
  const index = new RunIndex(reader);
  return index
    .readableIds()
    .map((run) => createStoredRunView(index.runState(run), reader, clock, dataDir))
    .reverse();
}

/** Returns the views of the runs of the given incidents, or of all, latest first. */
export function readIncidentRunViews(
  reader: JournalReader,
  clock: Clock,
  dataDir: string,
  incidents?: readonly string[],
): RunView[] {
  if (incidents?.length === 0) return [];
  const index = new RunIndex(reader);
  return index
    .incidentIds(incidents)
    .map((run) => createStoredRunView(index.runState(run), reader, clock, dataDir))
    .reverse();
}

/** Returns the summaries of all runs, latest first. */
export function readRunSummaries(reader: JournalReader, clock: Clock, dataDir: string): RunSummary[] {
  return new RunIndex(reader)
    .summaries((runState) => toRunSummary(createStoredRunView(runState, reader, clock, dataDir)))
    .reverse();
}

/** Cached documents of finished runs. They are much larger than summaries, so they are only saved on request. */
const SavedDocuments = z.array(z.object({ document: unchanged(RunDocument), blobs: UsedBlobs }));

/** Returns the documents of all runs, latest first. */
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
  // If another process appended in the meantime, the documents do not share one journal size and cannot be cached.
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

/** @param name A run ID, a unique prefix or `last`. */
export function readRunView(reader: JournalReader, name: string, clock: Clock, dataDir: string): RunView {
  const view = createStoredRunView(readRunState(reader, name), reader, clock, dataDir);
  reader.index?.save();
  return view;
}

export function runDirPath(dataDir: string, run: string): string {
  return join(dataDir, 'runs', run);
}
