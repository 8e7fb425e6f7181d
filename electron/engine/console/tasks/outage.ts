/** Which services are down, and which runbooks depend on them. */
import type { OutageView } from '../../../contract/outage.ts';
import { createOutageView, readOutageStatus, saveOutageStatus } from '../../record/outage/outage.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';

export function viewOutage({ library, journal }: Pick<DataFolderReader, 'library' | 'journal'>): OutageView {
  return createOutageView(library.inUse.runbooks(), readOutageStatus(journal));
}

/** A service of a hidden example may be marked too: its runbook can still be run. */
export function markOutage(folder: DataFolder, down: readonly string[], by: string): OutageView {
  saveOutageStatus(folder.journal, folder.library.runbooks(), down, by);
  return viewOutage(folder);
}
