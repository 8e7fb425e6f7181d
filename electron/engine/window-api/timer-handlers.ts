/** IPC handlers for installing and removing the nightly schedule. */
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { removeTimer } from '../features/nightly/timer.ts';
import { viewNightly } from '../features/nightly/view-nightly.ts';
import { resolveTypedPath } from './backup-opener.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

export function timerHandlers(folder: DataFolder, publisher: EventPublisher, closing: AbortSignal) {
  const changed = (): void => publisher.emitWithHomeChange({ event: 'runbooks.changed' });
  return {
    'timer.view': () => viewNightly(folder),
    'timer.set': async (setup) => {
      // Imported lazily, because the readers of production would slow down startup.
      const { setUpNightly } = await import('../features/nightly/set-up-nightly.ts');
      const prometheus = setup.prometheus && resolveTypedPath(setup.prometheus);
      return { problems: await setUpNightly(folder, { ...setup, prometheus }, closing).finally(changed) };
    },
    'timer.remove': async () => {
      await removeTimer(folder.options).finally(changed);
      return {};
    },
  } satisfies Partial<Handlers>;
}
