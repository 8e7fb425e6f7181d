/** UI strings for the storage of a server. */
import type { StorageEntry } from '../../../../../electron/contract/storage-view.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const STORAGE = {
  title: 'Storage',
  needs: 'A recovery needs',
  browse: 'Browse',
  change: 'Change…',
  actionFor: (action: string, name: string) => `${action.replace('…', '')}: ${name}`,
  describe: ({ name, files, note }: StorageEntry) =>
    `${name}${files === null ? '' : `, ${pluralize(files, 'file', 'files')}`}${note === '' ? '' : `. ${note}`}`,
  rest: (count: number) => `${count} more`,
  filter: 'Filter',
  noMatch: 'Nothing matches the filter.',
  more: (count: number) => `${count} more are not shown. Use the filter to find them.`,
  columns: ['Name', 'Note', { numeric: 'Files' }, { numeric: 'Size' }],
  packageColumns: ['Package', 'Version'],
  survives: 'Say why it survives the loss of the server. To withdraw that, clear the field.',
  uncovered: 'Some data is in no backup. See Storage.',
};
