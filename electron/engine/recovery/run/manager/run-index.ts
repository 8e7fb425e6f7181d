/**
 * An incremental index of all runs in a journal. Each event is read once, regardless of how often runs are queried. For
 * a finished run, only the summary stays in memory, and the full state is replayed on demand. Summaries are saved next
 * to the journal, so that the next process only replays open or new runs.
 */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import { type BlobReference, isLateRunEvent, type RunEvent, readRunEvent } from '../../../../contract/run/events.ts';
import { applyEvent } from '../state/reduce-run.ts';
import { planRun, type RunPlan } from '../state/plan.ts';
import { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { RunState } from '../state/state.ts';
import { createRunStateWithTakeover } from '../state/take-over.ts';
import { summariseFinishedRun } from './stored-run.ts';
import { RunSummary } from '../../../../contract/run/summary.ts';
import { INDEX_EVERY_ENTRIES, type JournalEvent, type JournalReader } from '../../../audit-log/journal/journal.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { selectLatestRuns } from './latest-runs.ts';
import { readTakenOverEvents } from './taken-over-events.ts';
import { areBlobsUnchanged, noteUsedBlobs, UsedBlobs } from './used-blobs.ts';

interface IndexedRun {
  /** Exactly one of `runState`, `over` and `fault` is non-null. */
  runState: RunState | null;
  over: RunSummary | null;
  /** The error that makes the run unreadable. */
  fault: EngineError | null;
  blobs: UsedBlobs;
}

/**
 * Validates a value and returns it as is. A parsed copy would reorder its properties, which would change JSON output.
 */
export function unchanged<T>(schema: z.ZodType<T>): z.ZodType<T> {
  return z.custom<T>((value) => schema.safeParse(value).success);
}

const SavedRuns = z.object({
  runs: z.array(z.object({ id: z.string(), over: unchanged(RunSummary).nullable(), blobs: UsedBlobs })),
  measured: z.array(z.tuple([z.string(), z.number()])),
});
type SavedRuns = z.infer<typeof SavedRuns>;

type Reader = Pick<JournalReader, 'events' | 'blobs' | 'index'>;

export class RunIndex {
  readonly #reader: Reader;
  readonly #runs = new Map<string, IndexedRun>();
  readonly #ids: string[] = [];
  /** IDs of readable, unfinished runs, oldest first. */
  readonly #open = new Set<string>();
  /** Finished runs of incidents. Every event of another system's run needs them again. */
  readonly #replayed = new Map<string, RunState>();
  #measured = new Map<string, number>();
  /** Cached selections of finished runs. Reset to null when those runs change. */
  #selected: { latest: RunSummary[]; inIncidents: string[] } | null = null;
  #seen = 0;
  /** Number of entries covered by the saved summaries, or null before the first read. */
  #savedSize: number | null = null;

  constructor(reader: Reader) {
    this.#reader = reader;
  }

  /** Returns all run IDs, oldest first. */
  ids(): readonly string[] {
    this.#catchUp();
    return this.#ids;
  }

  has(run: string): boolean {
    this.#catchUp();
    return this.#runs.has(run);
  }

  /**
   * Returns the IDs of the runs that this version can read, oldest first. One unreadable run must not hide the others.
   */
  readableIds(): string[] {
    return this.ids().filter((run) => this.#runs.get(run)?.fault === null);
  }

  /**
   * Returns the current run state. Throws EngineError `not-found` for an unknown run, or `refused` for an invalid one.
   */
  runState(run: string): RunState {
    this.#catchUp();
    const indexed = this.#runs.get(run);
    if (indexed === undefined)
      throw new EngineError('not-found', `Run "${run}" not found.`, {
        hint: 'To list all runs, run: blackstart runs',
      });
    if (indexed.fault !== null) throw indexed.fault;
    const runState = indexed.runState ?? this.#replayed.get(run) ?? this.#readAgain(run, this.#seen);
    if (indexed.over?.incident !== undefined) this.#replayed.set(run, runState);
    return runState;
  }

  /**
   * Returns the summaries of all readable runs, oldest first.
   * @param summariseOpen Summarises an unfinished run.
   */
  summaries(summariseOpen: (runState: RunState) => RunSummary): RunSummary[] {
    this.#catchUp();
    return [...this.#runs.values()].flatMap(
      ({ over, runState }) => over ?? (runState === null ? [] : summariseOpen(runState)),
    );
  }

  /**
   * Returns the summaries of open runs and those chosen by `selectLatestRuns`, unordered. The cost is independent of
   * the journal size.
   */
  latestSummaries(summariseOpen: (runState: RunState) => RunSummary): RunSummary[] {
    this.#catchUp();
    return [...this.#select().latest, ...this.#openStates().map(summariseOpen)];
  }

  /** Returns the IDs of readable, unfinished runs, oldest first. */
  openIds(): string[] {
    this.#catchUp();
    return [...this.#open];
  }

  /** Returns the IDs of the readable runs of the given incidents, or of all, oldest first. */
  incidentIds(incidents?: readonly string[]): readonly string[] {
    this.#catchUp();
    return this.#select().inIncidents.filter((run) => {
      const indexed = this.#runs.get(run);
      return incidents?.includes((indexed?.over ?? indexed?.runState?.created)?.incident?.id ?? '') ?? true;
    });
  }

  /** Resolves a full ID, a unique prefix or `last`. Throws EngineError `not-found` or `usage`. */
  resolveId(name: string): string {
    return name !== 'last' && this.has(name) ? name : resolveId(this.ids(), name);
  }

  /** Returns the latest measured duration of each step block in milliseconds, ignoring simulated steps. */
  measuredDurations(): Record<string, number> {
    this.#catchUp();
    return Object.fromEntries(this.#measured);
  }

  /** The number of journal entries processed so far. */
  get size(): number {
    return this.#seen;
  }

  /**
   * Saves the index if enough has been replayed to make it worthwhile. Never throws, and does nothing if the index has
   * not been read.
   */
  save(): void {
    attempt(() => {
      if (this.#savedSize === null) return;
      this.#readNewEvents();
      const { index } = this.#reader;
      index?.save();
      if (this.#seen - this.#savedSize < INDEX_EVERY_ENTRIES) return;
      const runs = [...this.#runs].map(([id, { over, blobs }]) => ({ id, over, blobs }));
      index?.write('summaries', this.#seen, { runs, measured: [...this.#measured] } satisfies SavedRuns);
      this.#savedSize = this.#seen;
    });
  }

  #catchUp(): void {
    if (this.#savedSize !== null) return this.#readNewEvents();
    this.#savedSize = this.#restore();
    this.#readNewEvents();
    this.save();
  }

  /** Loads the saved index and returns the number of entries that can be skipped. */
  #restore(): number {
    const saved = this.#reader.index?.read('summaries', SavedRuns) ?? null;
    if (saved === null || !saved.content.runs.every(({ blobs }) => areBlobsUnchanged(this.#reader.blobs, blobs)))
      return 0;
    // Read everything before changing any state, so that a failed read cannot leave a partial update.
    const runs = saved.content.runs.map((run) => ({
      ...run,
      events: run.over === null ? [...this.#reader.events({ run: run.id, until: saved.size })] : [],
    }));
    for (const { id, over, blobs, events } of runs) {
      if (over !== null) this.#add(id, { runState: null, over, fault: null, blobs });
      for (const event of events) this.#take(id, event);
    }
    this.#measured = new Map(saved.content.measured);
    this.#seen = saved.size;
    return saved.size;
  }

  #readNewEvents(): void {
    for (const event of this.#reader.events({ after: this.#seen })) {
      this.#seen = event.seq;
      if (event.run !== null) this.#take(event.run, event);
    }
  }

  #take(run: string, stored: JournalEvent): void {
    const known = this.#runs.get(run);
    if (known === undefined && stored.type !== 'run.created') return; // The run key event precedes `run.created`.
    const indexed = known ?? this.#add(run, { runState: null, over: null, fault: null, blobs: [] });
    if (indexed.fault !== null) return;
    this.#replayed.delete(run);
    try {
      const event = readRunEvent(stored);
      if (event?.type === 'run.created' && known === undefined) this.#begin(run, indexed, event);
      else if (event !== null) this.#apply(run, indexed, event);
    } catch (cause) {
      Object.assign(indexed, { fault: unreadable(run, cause), runState: null, over: null });
      this.#open.delete(run);
      this.#selected = null;
    }
  }

  #begin(run: string, indexed: IndexedRun, event: RunEvent & { type: 'run.created' }): void {
    indexed.runState = initialState(run, event, { blobs: noteUsedBlobs(this.#reader.blobs, indexed.blobs) });
    this.#open.add(run);
    if (event.data.incident !== undefined) this.#selected = null;
  }

  #apply(run: string, indexed: IndexedRun, event: RunEvent): void {
    const { runState } = indexed;
    if (runState === null) {
      if (isLateRunEvent(event.type)) this.#finish(indexed, this.#readAgain(run, event.seq));
      return;
    }
    applyEvent(runState, event);
    if (event.type === 'step.result' && event.data.ok && event.data.purpose === 'work' && event.data.duration_ms > 0)
      this.#measured.set(event.data.block, event.data.duration_ms);
    // An active run shares its state object, which may already be ahead of this event.
    if (runState.finished !== null && runState.seq === event.seq) this.#finish(indexed, runState);
  }

  #finish(indexed: IndexedRun, runState: RunState): void {
    indexed.over = summariseFinishedRun(runState, this.#reader);
    indexed.runState = null;
    this.#open.delete(runState.id);
    this.#selected = null;
  }

  #add(run: string, indexed: IndexedRun): IndexedRun {
    this.#runs.set(run, indexed);
    this.#ids.push(run);
    return indexed;
  }

  #openStates(): RunState[] {
    return [...this.#open].flatMap((run) => this.#runs.get(run)?.runState ?? []);
  }

  #select(): { latest: RunSummary[]; inIncidents: string[] } {
    this.#selected ??= {
      latest: selectLatestRuns([...this.#runs.values()].flatMap(({ over }) => over ?? [])),
      inIncidents: [...this.#runs].flatMap(([id, { over, runState }]) =>
        (over ?? runState?.created)?.incident === undefined ? [] : id,
      ),
    };
    return this.#selected;
  }

  #readAgain(run: string, until: number): RunState {
    const runState = replayRun(run, this.#reader.events({ run, until }), this.#reader);
    if (runState === null) throw new Error(`the first event of run ${run} is no longer in the journal`);
    return runState;
  }
}

/**
 * Replays a single run. Throws like `RunIndex.resolveId` and `RunIndex.runState`.
 * @param name A run ID, a unique prefix or `last`.
 */
export function readRunState(reader: Reader, name: string): RunState {
  const run = resolveId(findCandidateIds(reader, name), name);
  const events = [...reader.events({ run })];
  try {
    const runState = replayRun(run, events, reader);
    if (runState === null) throw new Error(`the first event of run ${run} is unreadable`);
    return runState;
  } catch (cause) {
    throw unreadable(run, cause);
  }
}

/** All run IDs are only needed to resolve a prefix. */
function findCandidateIds(reader: Reader, name: string): string[] {
  const types = ['run.created'];
  if (name !== 'last' && reader.events({ run: name, types }).next().done !== true) return [name];
  const after = name === 'last' ? (reader.index?.lastSeq('run.created') ?? 1) - 1 : 0;
  return [...new Set([...reader.events({ types, after })].flatMap(({ run }) => run ?? []))];
}

/** Builds the run's state from its events in `events`. Returns null if its first event is missing. */
export function replayRun(
  run: string,
  events: Iterable<JournalEvent>,
  reader: Pick<JournalReader, 'blobs'>,
): RunState | null {
  let runState: RunState | null = null;
  for (const stored of events) {
    const event = stored.run === run ? readRunEvent(stored) : null;
    if (event?.type === 'run.created') runState = initialState(run, event, reader);
    else if (event !== null && runState !== null) applyEvent(runState, event);
  }
  return runState;
}

function initialState(
  run: string,
  event: RunEvent & { type: 'run.created' },
  reader: Pick<JournalReader, 'blobs'>,
): RunState {
  const readPlan = (snapshot: BlobReference): RunPlan => planRun(readSnapshot(reader, snapshot));
  return createRunStateWithTakeover(
    run,
    readPlan(event.data.snapshot),
    event,
    (events) => readTakenOverEvents(reader, events).flatMap((entry) => readRunEvent(entry) ?? []),
    readPlan,
  );
}

function readSnapshot(reader: Pick<JournalReader, 'blobs'>, { sha256 }: BlobReference): RunSnapshot {
  return RunSnapshot.parse(JSON.parse(Buffer.from(reader.blobs.read(sha256)).toString('utf8')));
}

function unreadable(run: string, cause: unknown): EngineError {
  if (cause instanceof EngineError)
    return new EngineError('refused', `Run ${run} cannot be loaded: ${cause.message}`, {
      hint: 'To see what is missing, run: blackstart audit-log verify',
      cause,
    });
  return new EngineError(
    'refused',
    `Run ${run} cannot be loaded: it was recorded by a different version of Blackstart.`,
    {
      hint: 'Open it with that version, or export its evidence bundle. The audit log is intact.',
      cause,
    },
  );
}

function resolveId(ids: readonly string[], name: string): string {
  const last = ids.at(-1);
  if (name === 'last' && last !== undefined) return last;
  if (name === 'last')
    throw new EngineError('not-found', 'No runs found in this data folder.', {
      hint: 'Start a run, or specify a different data folder with --data-dir.',
    });
  if (ids.includes(name)) return name;
  const matching = name === '' ? [] : ids.filter((id) => id.startsWith(name));
  if (matching.length > 1)
    throw new EngineError('usage', `The ID prefix "${name}" matches ${matching.length} runs.`, {
      hint: `Use a longer prefix. Matches include: ${matching.slice(0, 4).join(', ')}.`,
    });
  const [only] = matching;
  if (only === undefined)
    throw new EngineError('not-found', `Run "${name}" not found.`, { hint: 'To list all runs, run: blackstart runs' });
  return only;
}
