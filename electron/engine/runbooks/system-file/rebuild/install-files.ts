/** Installs a snapshot's folders and files on the host, with their numeric owners and modes. */
import type { StepAction } from '../../../../contract/step.ts';
import { script } from '../../../databases/core/load-target.ts';
import { keepFiles } from './keep-files.ts';
import { decryptCommand, forEachInput, type RebuildSite } from './rebuild-target.ts';
import { task } from './declared-tasks.ts';

/** An existing folder is left alone, because other software may own it. */
const CREATE_FOLDER = [
  '[ ! -d "$3" ] || exit 0',
  'umask 022',
  'mkdir -p -- "$3"',
  '[ "$(id -u)" != 0 ] || chown -- "$1" "$3"',
  'chmod -- "$2" "$3"',
];

const EXTRACT = script(['umask 022', 'tar -x -p --numeric-owner -f - -C /']);

export function installFiles(site: RebuildSite): StepAction[] {
  return [
    {
      title: 'Create missing folders',
      run: site.there(forEachInput(3, CREATE_FOLDER), true),
      by_hand: 'The input is UID:GID, mode and path of each folder in snapshot.json.',
      ...task('folders'),
    },
    keepFiles(site, task('keep-files')),
    {
      title: 'Extract the configuration, secrets and certificates',
      run: site.there(EXTRACT, true),
      by_hand: `The input is: ${decryptCommand(site, 'files.tar.age')}. Then replace IP addresses of the old host in the extracted files.`,
      ...task('files'),
    },
  ];
}

/**
 * A restore replaces a folder entirely, including what was installed in it.
 * @param folders `database` selects the data folders that are restored before the database starts.
 */
export function reinstallFiles(site: RebuildSite, folders: 'database' | 'all'): StepAction[] {
  return [
    keepFiles(site, task('keep-files-in-data', { folders })),
    {
      title: 'Put back the configuration inside restored folders',
      run: site.there(EXTRACT, true),
      by_hand: 'The input is the installed files that are inside a restored folder. Skip this if there are none.',
      ...task('files-in-data', { folders }),
    },
  ];
}
