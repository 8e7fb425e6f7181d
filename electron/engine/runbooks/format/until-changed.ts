import { listFiles } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** Returns a reader that repeats its last result until a file in the folder is added, removed or changed in size or mtime. */
export function cacheUntilChanged<Result>(folder: string, read: () => Result): () => Result {
  let last: { state: string; result: Result } | undefined;
  return () => {
    const state = attempt(() => JSON.stringify(listFiles(folder)));
    if (state == null) return read();
    if (last?.state !== state) last = { state, result: read() };
    return last.result;
  };
}
