/** IPC handlers for the list "Return to normal". */
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { confirmItem } from '../features/return-to-normal/confirm-item.ts';
import { viewNormalList } from '../features/return-to-normal/find-item.ts';
import { refreshNewSite, verifyNewBackups } from '../features/return-to-normal/protect-site.ts';
import { releaseJob } from '../features/return-to-normal/release-job.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import { moveServedImages } from '../features/return-to-normal/move-served-images.ts';
import { listStolenSecrets } from '../audit-log/action-items/listed-secrets.ts';
import { testReboot } from '../features/return-to-normal/test-reboot.ts';

export function normalHandlers(folder: DataFolder, publisher: EventPublisher, signal: AbortSignal) {
  const changing = async (work: () => Promise<void> | void) => {
    try {
      await work();
      return {};
    } finally {
      publisher.emitWithHomeChange({ event: 'folder.changed' });
    }
  };
  return {
    'normal.secrets': ({ incident, systems }) => listStolenSecrets(folder, incident, systems),
    'normal.view': ({ incident }) => ({ normal: viewNormalList(folder, incident) }),
    'normal.release': (request) => changing(() => releaseJob(folder, { ...request, signal })),
    'normal.confirm': (request) => changing(() => confirmItem(folder, request)),
    'normal.move-images': (request) => changing(() => moveServedImages(folder, { ...request, signal })),
    'normal.refresh': (request) => changing(() => refreshNewSite(folder, { ...request, signal })),
    'normal.reboot': (request) => changing(() => testReboot(folder, { ...request, signal })),
    'normal.verify': (request) => changing(() => verifyNewBackups(folder, { ...request, signal })),
  } satisfies Partial<Handlers>;
}
