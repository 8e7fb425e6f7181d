/** IPC handlers that refresh a system's snapshot. */
import { EngineError } from '../../contract/errors.ts';
import { nameCopied } from '../../contract/software.ts';
import { systemName } from '../../contract/wording.ts';
import { STAGES } from '../features/add-system/report-progress.ts';
import { refreshSystem } from '../features/refresh/refresh-system.ts';
import type { CopyProgress } from '../snapshots/store/write-snapshot.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../data-folder/open/own-system-files.ts';
import type { LongTasks } from './long-tasks.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

export function refreshHandlers(folder: DataFolder, publisher: EventPublisher, tasks: LongTasks) {
  return {
    'system.refresh': async ({ system }) => {
      const file = listOwnSystemFiles(folder.library).find(({ definition }) => definition.system === system);
      if (file === undefined)
        throw new EngineError('not-found', `System ${system} was not found.`, {
          hint: 'Return to the list of systems.',
        });
      if (tasks.find('refresh', system) !== undefined)
        throw new EngineError('refused', `The snapshot of ${system} is already being refreshed.`, {
          hint: 'Wait until the refresh has finished.',
        });
      const title = `Refreshing ${systemName(system)}`;
      return tasks.run(
        { kind: 'refresh', subject: system, title, stages: [STAGES.read, STAGES.copy] },
        async (task) => {
          const { signal } = task;
          const onProgress = ({ software, done, total }: CopyProgress): void => {
            const doing = `Copying the ${nameCopied(software)}`;
            task.report({ stage: STAGES.copy, doing, done_bytes: done, total_bytes: total });
          };
          task.report({ stage: STAGES.read });
          try {
            const result = await refreshSystem(folder, file, { by: null, signal, onProgress });
            return { result: signal.aborted && result.error !== null ? null : result };
          } finally {
            publisher.emitWithHomeChange({ event: 'folder.changed' });
          }
        },
      );
    },
  } satisfies Partial<Handlers>;
}
