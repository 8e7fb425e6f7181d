/** Stops a program that gets no more data from its store. A server with a hung disk still answers SSH's keepalives. */
import { STORE_IS_SILENT } from '../../../contract/transfer-progress.ts';
import { formatDuration } from '../../../contract/wording.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import type { BackupContext } from './context.ts';
import { InconclusiveError } from './outcome.ts';

const LOOK_MS = 60_000;
const FIRST_LIMIT_MS = 5 * 60_000;
const LONGEST_LIMIT_MS = 40 * 60_000;

/** An idle program also reads a few bytes, for its timers. */
const MIN_PROGRESS_BYTES = 65_536;

/** A very slow link can look like a stall, so each further read of that store may be silent for twice as long. */
const limits = new Map<string, number>();

export interface WatchedStore {
  at: string;
  /** That of the whole read, because a pass only reports bytes. */
  progress: BackupContext['progress'];
  /** Returns a number that changes while the program writes to disk. */
  measure?: () => number;
}

interface Activity {
  chunks: number;
  /** The program cannot write while its output is not being read. */
  isPaused: boolean;
}

function startWatch({ at, progress, measure }: WatchedStore, context: BackupContext, activity: Activity) {
  const stop = new AbortController();
  const limit = limits.get(at) ?? FIRST_LIMIT_MS;
  const watch = async (): Promise<void> => {
    let last = '';
    for (let silentMs = 0; silentMs < limit;) {
      const { chunks } = activity;
      await context.clock.sleep(LOOK_MS, stop.signal);
      if (stop.signal.aborted) return;
      const now = activity.isPaused || activity.chunks > chunks ? '' : String(measure?.());
      silentMs = now !== '' && now === last ? silentMs + LOOK_MS : 0;
      last = now;
      if (silentMs === LOOK_MS) progress(STORE_IS_SILENT);
    }
    limits.set(at, Math.min(2 * limit, LONGEST_LIMIT_MS));
    throw new InconclusiveError(
      'unreachable',
      `The store of ${at} has sent no data for ${formatDuration(limit / 1000)}.`,
    );
  };
  watch().catch((thrown: unknown) => stop.abort(thrown));
  return { host: { ...context, signal: AbortSignal.any([context.signal, stop.signal]) }, end: () => stop.abort() };
}

/** Counts what a process has read and written, also on pipes and sockets. Only Linux shows that. */
function measureProcess(pid: number | null): number | null {
  const counts = /^rchar: (\d+)\nwchar: (\d+)/u.exec(tryReadText(`/proc/${pid}/io`) ?? '');
  return counts && Math.floor((Number(counts[1]) + Number(counts[2])) / MIN_PROGRESS_BYTES);
}

/**
 * Watches a program that may print nothing for a long time. If nothing shows its progress, it is never stopped.
 * @param store Null for a local repository, which is not watched.
 * @throws InconclusiveError `unreachable`
 */
export async function unlessStalled<T>(
  store: WatchedStore | null,
  context: BackupContext,
  work: (host: BackupContext) => Promise<T>,
): Promise<T> {
  if (store === null) return work(context);
  let pid: number | null = null;
  const runTool: RunTool = (request) => context.runTool({ ...request, onSpawn: (started) => void (pid = started.pid) });
  const measure = (): number => measureProcess(pid) ?? store.measure?.() ?? Math.random();
  const { host, end } = startWatch({ ...store, measure }, context, { chunks: 0, isPaused: false });
  return work({ ...host, runTool }).finally(end);
}

/** Like `unlessStalled`, for a program whose output also shows its progress. */
export async function* readUnlessStalled(
  store: WatchedStore | null,
  context: BackupContext,
  read: (host: BackupContext) => AsyncIterable<Buffer, void>,
): AsyncGenerator<Buffer, void> {
  if (store === null) return yield* read(context);
  const activity = { chunks: 0, isPaused: false };
  const { host, end } = startWatch(store, context, activity);
  try {
    for await (const chunk of read(host)) {
      activity.chunks += 1;
      activity.isPaused = true;
      yield chunk;
      activity.isPaused = false;
    }
  } finally {
    end();
  }
}
