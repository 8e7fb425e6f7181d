/** Service status: the services that are down and the runbooks that depend on them. */
import type { OutageView } from '../../../contract/outage.ts';
import { createOutageView, readOutageStatus, saveOutageStatus } from '../../audit-log/service-status/outage.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';

export function viewOutage({ library, journal }: Pick<DataFolderReader, 'library' | 'journal'>): OutageView {
  return createOutageView(library.inUse.runbooks(), readOutageStatus(journal));
}

/** Services of hidden examples can also be marked as down, because their runbooks can still run. */
export function markOutage(folder: DataFolder, down: readonly string[], by: string): OutageView {
  saveOutageStatus(folder.journal, folder.library.runbooks(), down, by);
  return viewOutage(folder);
}
