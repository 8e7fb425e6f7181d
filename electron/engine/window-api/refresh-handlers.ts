/** IPC handlers that refresh a system's snapshot. */
import { EngineError } from '../../contract/errors.ts';
import { refreshSystem } from '../features/refresh/refresh-system.ts';
import type { CopyProgress } from '../snapshots/store/write-snapshot.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../data-folder/open/own-system-files.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

export function refreshHandlers(folder: DataFolder, publisher: EventPublisher, closing: AbortSignal) {
  const running = new Map<string, AbortController>();
  return {
    'system.refresh': async ({ system }) => {
      const file = listOwnSystemFiles(folder.library).find(({ definition }) => definition.system === system);
      if (file === undefined)
        throw new EngineError('not-found', `System ${system} was not found.`, {
          hint: 'Return to the list of systems.',
        });
      if (running.has(system))
        throw new EngineError('refused', `The snapshot of ${system} is already being refreshed.`, {
          hint: 'Wait until the refresh has finished.',
        });
      const stop = new AbortController();
      const signal = AbortSignal.any([stop.signal, closing]);
      const onProgress = (progress: CopyProgress): void =>
        publisher.emit({ event: 'system.refreshing', system, ...progress });
      running.set(system, stop);
      try {
        const result = await refreshSystem(folder, file, { by: null, signal, onProgress });
        return { result: signal.aborted && result.error !== null ? null : result };
      } finally {
        running.delete(system);
        publisher.emitWithHomeChange({ event: 'folder.changed' });
      }
    },
    'system.refresh.stop': ({ system }) => {
      running.get(system)?.abort();
      return {};
    },
  } satisfies Partial<Handlers>;
}
