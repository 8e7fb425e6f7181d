/** Words the action items for the files that a live rebuild has left in the backups. */
import { shellCommand } from '../../contract/quoting.ts';
import { MAX_LINE_LENGTH } from '../../contract/report-facts.ts';
import { iso } from '../../contract/wording.ts';
import { toItemLine } from '../audit-log/action-items/reduce-action-items.ts';
import { describeFolders, MAX_FOLDERS, type UnrestoredFiles } from '../snapshots/store/unrestored-files.ts';
import type { TaskContext } from './task.ts';

/** The hand-over has to fit into one event of the audit log. */
const MAX_BACKUPS = 4;

/** Systems that share a backup find the same files, so only the first of an incident names them. */
export function listUnrestoredFiles({ store, system, records }: TaskContext): string[] {
  const backups = store.unrestored(system.system).filter(({ folders }) => folders.length > 0);
  const titles = [...new Set(backups.map(describeBackup))];
  return titles.filter((title) => records?.isRaisedByOthers(title) !== true).slice(0, MAX_BACKUPS);
}

function describeBackup({ location, made_at, folders }: UnrestoredFiles): string {
  // The new site's backups will lack these files. --time selects the latest restore point before it.
  const time = `${iso(made_at + 1000).slice(0, 19)}Z`;
  const only = folders[0]?.path ? ['--only', folders[0].path] : [];
  const command = shellCommand(['blackstart', 'restore', ...location, '--time', time, ...only, '--to', 'NEW-FOLDER']);
  const titleWith = (count: number): string =>
    `Copy the files that are backed up but were not restored, if you need them: ${describeFolders(folders, count)}. To fetch a folder, run: ${command}`;
  let shown = MAX_FOLDERS;
  while (shown > 1 && titleWith(shown).length > MAX_LINE_LENGTH) shown -= 1;
  return toItemLine(titleWith(shown));
}
