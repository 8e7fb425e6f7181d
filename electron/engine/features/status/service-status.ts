/** Service status: the services that are down and the runbooks that depend on them. */
import type { ServiceStatusView } from '../../../contract/service-status.ts';
import {
  createServiceStatusView,
  readServiceStatus,
  saveServiceStatus,
} from '../../audit-log/service-status/service-status.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';

export function viewServiceStatus({
  library,
  journal,
}: Pick<DataFolderReader, 'library' | 'journal'>): ServiceStatusView {
  return createServiceStatusView(library.inUse.runbooks(), readServiceStatus(journal));
}

/** Services of hidden examples can also be marked as down, because their runbooks can still run. */
export function markServicesDown(folder: DataFolder, down: readonly string[], by: string): ServiceStatusView {
  saveServiceStatus(folder.journal, folder.library.runbooks(), down, by);
  return viewServiceStatus(folder);
}
