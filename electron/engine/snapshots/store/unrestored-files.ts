/** What a file backup holds that no system restores or stores. It has the names of folders, but never those of files. */
import { z } from 'zod';
import { joinWithAnd, pluralize, iso } from '../../../contract/wording.ts';
import type { Finding } from '../../../contract/findings.ts';
import { shellCommand } from '../../../contract/quoting.ts';
import { createFinding } from '../../findings/create-finding.ts';

/** `path` is empty for the top level of the backup. `total` also counts the files that do come back. */
const UnrestoredFolder = z.object({ path: z.string(), files: z.int(), total: z.int() });
export type UnrestoredFolder = z.infer<typeof UnrestoredFolder>;

export const UnrestoredFiles = z.object({
  /** The id of the backup's check. */
  check: z.string(),
  /** The arguments of `blackstart restore` that locate the backup. */
  location: z.array(z.string()),
  made_at: z.number(),
  folders: z.array(UnrestoredFolder),
});
export type UnrestoredFiles = z.infer<typeof UnrestoredFiles>;

const MAX_NAMED = 20;

/** Earlier releases stored the folders in another order. */
const largestFirst = (folders: readonly UnrestoredFolder[]) => folders.toSorted((a, b) => b.files - a.files);

export function describeFolders(folders: readonly UnrestoredFolder[]): string {
  const rest = largestFirst(folders);
  const named = rest.splice(0, MAX_NAMED).map(({ path, files, total }) => {
    const share = files < total ? `${files} of ` : '';
    return `${path || 'the top level'} (${share}${pluralize(total, 'file', 'files')})`;
  });
  const count = pluralize(
    rest.reduce((sum, { files }) => sum + files, 0),
    'file',
    'files',
  );
  if (rest.length > 0) named.push(`${pluralize(rest.length, 'smaller folder', 'smaller folders')} (${count})`);
  return joinWithAnd(named);
}

/** A note until a recovery leaves them behind. Its id changes with the folders, but not with their files. */
export function findingsOfUnrestored(system: string, { location, made_at, folders }: UnrestoredFiles): Finding[] {
  const [largest] = largestFirst(folders);
  if (largest === undefined) return [];
  // The new site's backups will lack these files. --time selects the latest restore point before it.
  const time = `${iso(made_at + 1000).slice(0, 19)}Z`;
  const only = largest.path === '' ? [] : ['--only', largest.path];
  const command = shellCommand(['blackstart', 'restore', ...location, '--time', time, ...only, '--to', 'NEW-FOLDER']);
  const finding = createFinding(system, {
    code: 'unrestored-files',
    level: 'note',
    subject: JSON.stringify([location, folders.map(({ path }) => path).toSorted()]),
    text: `The backup has files that no system restores: ${describeFolders(folders)}.`,
    evidence: `To fetch a folder, run: ${command}`,
    is_shared: true,
    can_accept: true,
  });
  return [{ ...finding, subject: 'Unrestored files' }];
}
