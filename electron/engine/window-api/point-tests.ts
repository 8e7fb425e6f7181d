/** Runs the restore tests of the start form, and stops them when the form or the engine no longer needs them. */
import { keyOfRestorePoint } from '../../contract/timeline/test-points.ts';
import { testOfferedRestorePoint } from '../features/test-and-restore/test-offered-restore-point.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import type { Handlers } from './serve-page.ts';

interface RunningTest {
  key: string;
  stop: AbortController;
  ended: Promise<unknown>;
}

export interface PointTests {
  handlers: Pick<Handlers, 'run.prove-copy' | 'run.prove-copy.stop'>;
  /** Waits until the tests have removed their restored data. */
  close(): Promise<void>;
}

export function createPointTests(folders: RealAndDemoFolders): PointTests {
  const running = new Set<RunningTest>();
  async function stopAll(tests: readonly RunningTest[]): Promise<void> {
    for (const { stop } of tests) stop.abort();
    await Promise.allSettled(tests.map(({ ended }) => ended));
  }
  return {
    handlers: {
      'run.prove-copy': async (request) => {
        const stop = new AbortController();
        const ended = testOfferedRestorePoint(folders.ofRunbook(request.id), request, stop.signal);
        const test = { key: keyOfRestorePoint(request), stop, ended };
        running.add(test);
        const { summary } = await ended.finally(() => running.delete(test));
        return { summary };
      },
      'run.prove-copy.stop': async (copy) => {
        await stopAll([...running].filter(({ key }) => key === keyOfRestorePoint(copy)));
        return {};
      },
    },
    close: () => stopAll([...running]),
  };
}
