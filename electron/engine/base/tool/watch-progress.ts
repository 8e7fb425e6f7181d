/** Ends work whose programs have stalled. Work that makes progress has no time limit. */
import { findSurvivors } from './find-survivors.ts';
import { bytesReadBy } from './process-table.ts';

const LOOKS = 12;
/** Between two looks, an idle connection's keepalives stay below this. */
const PROGRESS_BYTES = 512;

/**
 * A program that starts or reads data is progress. So is a time without programs, because the engine's own requests have
 * their timeouts.
 * @param work Its signal aborts once the programs with this marker have made no progress for `stalledMs`.
 */
export async function watchProgress<T>(
  marker: string,
  stalledMs: number,
  work: (stalled: AbortSignal) => Promise<T>,
): Promise<T> {
  const stalled = new AbortController();
  let earlier = new Map<number, number>();
  let idleLooks = 0;
  const timer = setInterval(() => {
    const read = new Map(findSurvivors({ processes: [], marker }).map(({ pid }) => [pid, bytesReadBy(pid)]));
    const isIdle = [...read].every(([pid, bytes]) => bytes - (earlier.get(pid) ?? -Infinity) < PROGRESS_BYTES);
    earlier = read;
    idleLooks = isIdle && read.size > 0 ? idleLooks + 1 : 0;
    if (idleLooks === LOOKS) stalled.abort(new DOMException('The operation timed out', 'TimeoutError'));
  }, stalledMs / LOOKS);
  try {
    return await work(stalled.signal);
  } finally {
    clearInterval(timer);
  }
}
