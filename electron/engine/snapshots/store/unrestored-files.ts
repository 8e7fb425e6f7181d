/** What a file backup holds that no system restores or stores. It has the names of folders, but never those of files. */
import { z } from 'zod';
import { joinWithAnd, pluralize } from '../../../contract/wording.ts';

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

export const MAX_FOLDERS = 8;

export function describeFolders(folders: readonly UnrestoredFolder[], limit = MAX_FOLDERS): string {
  const named = folders.slice(0, limit).map(({ path, files, total }) => {
    const share = files < total ? `${files} of ` : '';
    return `${path || 'the top level'} (${share}${pluralize(total, 'file', 'files')})`;
  });
  const rest = folders.length - named.length;
  return joinWithAnd(rest === 0 ? named : [...named, pluralize(rest, 'more folder', 'more folders')]);
}
